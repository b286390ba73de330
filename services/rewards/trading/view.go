package trading

import (
	"bytes"
	"encoding/binary"
	"slices"
	"sort"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// The buckets in the rewards view. A value is its struct's fields in order, big-endian, so the structs are a stored format.
const (
	bucketRules    = "trade-rules"    // keyHead -> head; keyList -> []fact.Edition
	bucketCounts   = "trade-counts"   // edition -> Count
	bucketPacks    = "trade-packs"    // wearer -> packs
	bucketCopies   = "trade-copies"   // wearer -> []fact.Copy, sorted
	bucketVisits   = "trade-visits"   // wearer, edition -> the number of the issued copy, or 0
	bucketOffers   = "trade-offers"   // id -> Offer, also after it has ended
	bucketSent     = "trade-sent"     // sender, recipient -> the id of the open offer
	bucketReceived = "trade-received" // recipient, sender -> the id of the open offer
	bucketTrades   = "trade-recent"   // wearer -> the ids of their latest accepted offers
	bucketParted   = "trade-parted"   // lower wearer, higher wearer -> 1, from the end of their friendship until a new one
	bucketRefused  = "trade-refused"  // a command's sequence -> refusal
)

var keyHead, keyList = []byte("head"), []byte("list")

type head struct {
	Adopted fact.Seq
	Off     bool
	Packs   fact.Packs
}

type refusal struct {
	Refusal fact.TradeRefusal
	Edition fact.EditionID
}

func seqKey(seq fact.Seq) []byte          { return binary.BigEndian.AppendUint64(nil, uint64(seq)) }
func editionKey(id fact.EditionID) []byte { return binary.BigEndian.AppendUint32(nil, uint32(id)) }
func pairKey(a, b fact.WearerID) []byte   { return slices.Concat(a[:], b[:]) }

func visitKey(w fact.WearerID, id fact.EditionID) []byte { return slices.Concat(w[:], editionKey(id)) }

func load[T any](r kv.Reader, bucket string, key []byte) (v T, found bool) {
	_, err := binary.Decode(r.Get(bucket, key), binary.BigEndian, &v)
	return v, err == nil
}

func store(tx kv.Tx, bucket string, key []byte, v any) {
	value, _ := binary.Append(nil, binary.BigEndian, v) // it fails only for types without a fixed size
	tx.Put(bucket, key, value)
}

func loadList[T any](r kv.Reader, bucket string, key []byte) []T {
	value := r.Get(bucket, key)
	list := make([]T, len(value)/binary.Size(new(T)))
	_, _ = binary.Decode(value, binary.BigEndian, list) // the list fits the value
	return list
}

func storeList[T any](tx kv.Tx, bucket string, key []byte, list []T) {
	if len(list) == 0 {
		tx.Delete(bucket, key)
	} else {
		store(tx, bucket, key, list)
	}
}

func headOf(r kv.Reader) head {
	h, _ := load[head](r, bucketRules, keyHead)
	return h
}

func editionsOf(r kv.Reader) []fact.Edition { return loadList[fact.Edition](r, bucketRules, keyList) }

// CopiesOf returns a wearer's copies, ordered by edition and number.
func CopiesOf(r kv.Reader, w fact.WearerID) []fact.Copy { return ReadCopies(r, w, []fact.Copy{}) }

// ReadCopies is like [CopiesOf], but reuses the memory of list.
func ReadCopies(r kv.Reader, w fact.WearerID, list []fact.Copy) []fact.Copy {
	value := r.Get(bucketCopies, w[:]) // decoded without reflection, because one request reads the copies of all friends
	list = slices.Grow(list[:0], len(value)/8)[:len(value)/8]
	for i := range list {
		list[i] = fact.Copy{Edition: fact.EditionID(binary.BigEndian.Uint32(value[8*i:])), Number: binary.BigEndian.Uint32(value[8*i+4:])}
	}
	return list
}

// addCopy inserts a copy without decoding the list, whose bytes sort as its copies do.
func addCopy(tx kv.Tx, w fact.WearerID, c fact.Copy) {
	value, added := tx.Get(bucketCopies, w[:]), binary.BigEndian.AppendUint32(editionKey(c.Edition), c.Number)
	at := 8 * sort.Search(len(value)/8, func(i int) bool { return bytes.Compare(value[8*i:8*i+8], added) >= 0 })
	tx.Put(bucketCopies, w[:], slices.Concat(value[:at], added, value[at:]))
}
