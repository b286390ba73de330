package evidence

import (
	"encoding/binary"
	"iter"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/storage/eventlog"
)

// The buckets of the index. Integers are big-endian; a wearer is 16 bytes, a pin 8.
const (
	// awardBucket: wearer, medal u8 (0 = a background), the background's id -> sequence u64, cause u64, index u32, count u32.
	awardBucket = "evidence.award"
	// friendshipBucket, both ways: wearer, cause u64 of the friendship -> sequence u64 of FriendshipFormed, mate u64,
	// sequence u64 of FriendshipEnded (0 = it has not ended). By cause is by the order in which they were formed, since
	// derived facts stand in the order of their causes.
	friendshipBucket = "evidence.friendship"
	// registeredBucket: pin -> sequence u64 of the PinRegistered that took effect.
	registeredBucket = "evidence.registered"
	// rulesBucket: sequence u64 of each RulesAdopted -> 1.
	rulesBucket = "evidence.rules"
	// rosterPrefix stands before the names of the buckets of package roster, which decides what takes effect.
	rosterPrefix = "evidence.roster."
)

// Enter folds the next messages of the log into the index. It decodes all families but that of time; its error is that of a
// message there which cannot be decoded. The caller keeps the position, and enters each message once. Many at once cost less.
func Enter(tx kv.Tx, messages ...eventlog.Message) error {
	var about mentions
	for _, m := range messages {
		if m.Family == fact.Clock {
			continue
		}
		e, err := m.Decode()
		if err != nil {
			return err
		}
		switch m.Family {
		case fact.Roster:
			enterRoster(tx, &about, e)
		case fact.Friendship, fact.Award:
			enterDerived(tx, e)
		default:
			enterReported(tx, &about, e)
		}
		enterTrading(tx, &about, e)
	}
	about.put(tx)
	return nil
}

// enterDerived notes what became of halves, and what was earned.
func enterDerived(tx kv.Tx, e fact.Entry) {
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		v := appendSeq(nil, e.Seq, f.Mate, 0)
		tx.Put(friendshipBucket, friendshipKey(f.Lo, e.Derivation.Cause), v)
		tx.Put(friendshipBucket, friendshipKey(f.Hi, e.Derivation.Cause), v)
	case fact.FriendshipEnded:
		end(tx, friendshipKey(f.Lo, f.Friendship), e.Seq)
		end(tx, friendshipKey(f.Hi, f.Friendship), e.Seq)
	case fact.HalfRefused:
		tx.Put(refusedBucket, appendSeq(nil, f.Half), []byte{byte(f.Refusal)})
	case fact.MedalAwarded, fact.BackgroundUnlocked:
		enterAward(tx, e)
	}
}

// enterReported notes whom a fact is about. Unfriended and FriendshipRevoked are found by the end of the friendship.
func enterReported(tx kv.Tx, about *mentions, e fact.Entry) {
	switch f := e.Fact.(type) {
	case fact.HalfReported:
		about.add(mention{subject(f.Half.Pin), e.Seq, tapOf(f.Half.Nonce)})
	case fact.StepsReported:
		about.add(mention{of: subject(f.Report.Pin), seq: e.Seq})
	case fact.Blocked:
		about.add(mention{of: wearerSubject(f.Wearer), seq: e.Seq})
	case fact.Unblocked:
		about.add(mention{of: wearerSubject(f.Wearer), seq: e.Seq})
	case fact.BackgroundChosen:
		about.add(mention{of: wearerSubject(f.Wearer), seq: e.Seq})
	case fact.StepGoalReached:
		about.add(mention{of: wearerSubject(f.Wearer), seq: e.Seq})
	case fact.AwardRevoked:
		tx.Put(revokedBucket, revokedKey(f.Cause, f.Index), appendSeq(nil, e.Seq))
	}
}

// end notes the end of a friendship. One that the log never formed is passed over.
func end(tx kv.Tx, key []byte, seq fact.Seq) {
	v := tx.Get(friendshipBucket, key)
	if v == nil {
		return
	}
	s := decodeStay(key, v)
	tx.Put(friendshipBucket, key, appendSeq(nil, s.formed, s.mate, seq))
}

// enterAward notes an award. The first in the log counts.
func enterAward(tx kv.Tx, e fact.Entry) {
	w, what, _, _ := given(e.Fact)
	key := awardKey(w, what)
	if tx.Get(awardBucket, key) != nil {
		return
	}
	v := appendSeq(nil, e.Seq, e.Derivation.Cause)
	v = binary.BigEndian.AppendUint32(v, e.Derivation.Index)
	tx.Put(awardBucket, key, binary.BigEndian.AppendUint32(v, e.Derivation.Count))
}

// enterRoster notes what takes effect.
func enterRoster(tx kv.Tx, about *mentions, e fact.Entry) {
	if _, ok := e.Fact.(fact.RulesAdopted); ok {
		tx.Put(rulesBucket, appendSeq(nil, e.Seq), []byte{1})
		return
	}
	if !roster.Apply(newRosterTx(tx), e) {
		return
	}
	switch f := e.Fact.(type) {
	case fact.PinRegistered:
		pin := f.Key.PinID()
		tx.Put(registeredBucket, pin[:], appendSeq(nil, e.Seq))
		about.add(mention{of: subject(pin), seq: e.Seq})
	case fact.PinPaired:
		about.add(mention{of: subject(f.Proof.Pin), seq: e.Seq})
	case fact.PinRetired:
		about.add(mention{of: subject(f.Pin), seq: e.Seq})
	case fact.WearerErased:
		about.add(mention{of: wearerSubject(f.Wearer), seq: e.Seq})
	}
}

// Ref is where an award stands in the log.
type Ref struct {
	Seq        fact.Seq
	Derivation fact.Derivation
}

// Find returns where the award of the wearer stands, and whether there is one. An award that was revoked since is found
// too: it was given.
func Find(r kv.Reader, w fact.WearerID, what Award) (Ref, bool) {
	v := r.Get(awardBucket, awardKey(w, what))
	if v == nil {
		return Ref{}, false
	}
	return decodeRef(v), true
}

func decodeRef(v []byte) Ref {
	return Ref{Seq: seqAt(v, 0), Derivation: fact.Derivation{
		Cause: seqAt(v, 1), Index: binary.BigEndian.Uint32(v[16:]), Count: binary.BigEndian.Uint32(v[20:]),
	}}
}

// awardsOf goes through all awards that the wearer was ever given.
func awardsOf(r kv.Reader, w fact.WearerID) iter.Seq2[Award, Ref] {
	return func(yield func(Award, Ref) bool) {
		for k, v := range r.Scan(awardBucket, w[:], nil) {
			what := Award{Medal: fact.Medal(k[len(w)]), Background: string(k[len(w)+1:])}
			if !yield(what, decodeRef(v)) {
				return
			}
		}
	}
}

// stay is a friendship of a wearer as the index has it.
type stay struct {
	cause  fact.Seq // the later half
	formed fact.Seq
	mate   fact.Seq // the first half
	ended  fact.Seq // 0 = not
}

// at reports whether the friendship was there once the fact at seq had its effect.
func (s stay) at(seq fact.Seq) bool { return s.formed <= seq && (s.ended == 0 || s.ended > seq) }

func decodeStay(k, v []byte) stay {
	return stay{cause: seqAt(k[len(fact.WearerID{}):], 0), formed: seqAt(v, 0), mate: seqAt(v, 1), ended: seqAt(v, 2)}
}

// staysOf goes through all friendships that the wearer ever had, in the order in which they were formed.
func staysOf(r kv.Reader, w fact.WearerID) iter.Seq[stay] {
	return func(yield func(stay) bool) {
		for k, v := range r.Scan(friendshipBucket, w[:], nil) {
			if !yield(decodeStay(k, v)) {
				return
			}
		}
	}
}

// Adoptions returns the sequence of each RulesAdopted, in ascending order.
func Adoptions(r kv.Reader) (all []fact.Seq) {
	for k := range r.Scan(rulesBucket, nil, nil) {
		all = append(all, seqAt(k, 0))
	}
	return all
}

// rulesBefore returns the sequence of the last RulesAdopted before seq; 0 if there is none.
func rulesBefore(r kv.Reader, seq fact.Seq) fact.Seq {
	var last fact.Seq
	for k := range r.Scan(rulesBucket, nil, nil) {
		adopted := seqAt(k, 0)
		if adopted >= seq {
			break
		}
		last = adopted
	}
	return last
}

// enrolled returns where the pin was registered and paired; 0 where it was not.
func enrolled(r kv.Reader, id fact.PinID) (registered, paired fact.Seq) {
	if v := r.Get(registeredBucket, id[:]); v != nil {
		registered = seqAt(v, 0)
	}
	pin, _ := roster.PinByID(rosterReader{r}, id)
	return registered, pin.Paired
}

func awardKey(w fact.WearerID, what Award) []byte {
	return append(append(w[:len(w):len(w)], byte(what.Medal)), what.Background...)
}

func friendshipKey(w fact.WearerID, cause fact.Seq) []byte {
	return appendSeq(w[:len(w):len(w)], cause)
}

func appendSeq(b []byte, seqs ...fact.Seq) []byte {
	for _, seq := range seqs {
		b = binary.BigEndian.AppendUint64(b, uint64(seq))
	}
	return b
}

func seqAt(b []byte, i int) fact.Seq { return fact.Seq(binary.BigEndian.Uint64(b[8*i:])) }
