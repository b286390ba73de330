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
	bucketRules    = "trade-rules"    // keyHead -> head; keyList -> []storedEdition; keyPacing -> fact.Pacing, if it is on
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
	bucketLooks    = "trade-looks"    // edition -> fact.Appearance, if it is recorded
	bucketStarts   = "trade-starts"   // series -> the day of its first earned pack, if it is paced and has no dates
)

var keyHead, keyList, keyPacing = []byte("head"), []byte("list"), []byte("pacing")

type storedEdition struct {
	ID                    fact.EditionID
	Series, Limit, Weight uint32
	First, Last           fact.Day
}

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
func seriesKey(series uint32) []byte      { return binary.BigEndian.AppendUint32(nil, series) }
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

// editionsOf returns the editions without their appearance.
func editionsOf(r kv.Reader) []fact.Edition {
	stored := loadList[storedEdition](r, bucketRules, keyList)
	list := make([]fact.Edition, len(stored))
	for i, e := range stored {
		list[i] = fact.Edition{ID: e.ID, Series: e.Series, Limit: e.Limit, Weight: e.Weight, First: e.First, Last: e.Last}
	}
	return list
}

func appearanceOf(r kv.Reader, id fact.EditionID) (a fact.Appearance) {
	value := r.Get(bucketLooks, editionKey(id))
	n := copy(a.Name[:], value)
	copy(a.Art[:], value[n:])
	return a
}

func pacingOf(r kv.Reader) fact.Pacing {
	p, _ := load[fact.Pacing](r, bucketRules, keyPacing)
	return p
}

// storeEditions replaces the rules. Pacing and appearance have their own keys, so that the views of earlier logs keep their digests.
func storeEditions(tx kv.Tx, adopted fact.Seq, editions fact.Editions) {
	for _, old := range editionsOf(tx) {
		if appearanceOf(tx, old.ID).Recorded() {
			tx.Delete(bucketLooks, editionKey(old.ID))
		}
	}
	list := make([]storedEdition, len(editions.List))
	for i, e := range editions.List {
		list[i] = storedEdition{ID: e.ID, Series: e.Series, Limit: e.Limit, Weight: e.Weight, First: e.First, Last: e.Last}
		if e.Appearance.Recorded() {
			store(tx, bucketLooks, editionKey(e.ID), e.Appearance)
		}
	}
	store(tx, bucketRules, keyHead, head{Adopted: adopted, Off: editions.Off, Packs: editions.Packs})
	storeList(tx, bucketRules, keyList, list)
	if editions.Pacing.On() {
		store(tx, bucketRules, keyPacing, editions.Pacing)
	} else if pacingOf(tx).On() {
		tx.Delete(bucketRules, keyPacing)
	}
}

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
