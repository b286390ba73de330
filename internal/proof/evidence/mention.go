package evidence

import (
	"encoding/binary"
	"iter"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// What the log has of one pin or wearer is found by mentions. A record for each pin, written anew for each half, would cost a
// notary nearly as much as all else that it does. So they are kept in shards: what is entered together takes one write for each
// shard, at its end, and who asks for one pin reads a 64th of all mentions.
const (
	// mentionBucket: shard u8, sequence u64 of the first mention -> mentions, in log order.
	mentionBucket = "evidence.mention"
	// refusedBucket: sequence u64 of a half -> its refusal u8.
	refusedBucket = "evidence.refused"
	// revokedBucket: cause u64 and index u32 of an award -> sequence u64 of the AwardRevoked.
	revokedBucket = "evidence.revoked"
)

const shards = 64

// subject is a pin, or the first half of a wearer's id: all are random, and no two alike.
type subject [8]byte

func wearerSubject(w fact.WearerID) subject { return subject(w[:8]) }

func (s subject) shard() byte { return s[0] % shards }

// mention says that a fact is about a subject: 8 bytes, the fact's sequence u64, tap u32.
type mention struct {
	of  subject
	seq fact.Seq
	// tap is the beginning of the nonce that a half's author made for its tap, 0 of other facts. By it the two halves of a
	// tap find each other, and a repeat what it repeats. Of 4,000 taps of a pin, chance makes two alike once in 500 pins.
	tap uint32
}

const mentionSize = 8 + 8 + 4

// tapOf returns what a mention keeps of a nonce.
func tapOf(n fact.Nonce) uint32 { return binary.BigEndian.Uint32(n[:]) }

// mentions are those of facts that are entered together, by shard.
type mentions [shards][]byte

func (all *mentions) add(m mention) {
	b := append(all[m.of.shard()], m.of[:]...)
	b = binary.BigEndian.AppendUint64(b, uint64(m.seq))
	all[m.of.shard()] = binary.BigEndian.AppendUint32(b, m.tap)
}

func (all *mentions) put(tx kv.Tx) {
	for shard, b := range all {
		if b != nil {
			tx.Put(mentionBucket, appendSeq([]byte{byte(shard)}, seqAt(b[8:], 0)), b)
		}
	}
}

// mentionsOf goes through the facts about the subjects, those of one subject in log order.
func mentionsOf(r kv.Reader, subjects ...subject) iter.Seq[mention] {
	var of [shards][]subject
	for _, s := range subjects {
		of[s.shard()] = append(of[s.shard()], s)
	}
	return func(yield func(mention) bool) {
		for shard, wanted := range of {
			if wanted == nil {
				continue
			}
			for _, v := range r.Scan(mentionBucket, []byte{byte(shard)}, nil) {
				for ; len(v) > 0; v = v[mentionSize:] {
					if s := subject(v); slices.Contains(wanted, s) && !yield(mention{s, seqAt(v[8:], 0), binary.BigEndian.Uint32(v[16:])}) {
						return
					}
				}
			}
		}
	}
}

// Delivered reports whether the index has a half or a step report of a paired pin.
func Delivered(r kv.Reader, id fact.PinID) bool {
	pin, _ := roster.PinByID(rosterReader{r}, id)
	for m := range mentionsOf(r, subject(id)) {
		if m.seq > pin.Paired && m.seq != pin.Retired {
			return true
		}
	}
	return false
}

// refusalOf returns why the half was refused; 0 if it was not.
func refusalOf(r kv.Reader, half fact.Seq) fact.Refusal {
	if v := r.Get(refusedBucket, appendSeq(nil, half)); v != nil {
		return fact.Refusal(v[0])
	}
	return 0
}

func revokedKey(cause fact.Seq, index uint32) []byte {
	return binary.BigEndian.AppendUint32(appendSeq(nil, cause), index)
}
