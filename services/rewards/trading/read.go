package trading

import (
	"cmp"
	"encoding/binary"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// Adopted reports whether the log has adopted editions.
func Adopted(r kv.Reader) bool { return r.Get(bucketRules, keyHead) != nil }

// InForce returns the rules of trading and the sequence of their adoption, which is 0 if there was none.
func InForce(r kv.Reader) (fact.Editions, fact.Seq) {
	h, list := headOf(r), editionsOf(r)
	for i, e := range list {
		list[i].Appearance = appearanceOf(r, e.ID)
	}
	return fact.Editions{Off: h.Off, Packs: h.Packs, List: list, Pacing: pacingOf(r)}, h.Adopted
}

// Count holds the totals of an edition.
type Count struct {
	Issued  uint32
	Retired uint32 // issued copies whose owner was erased
	Visits  uint32 // wearers who have visited the place
}

// CountOf returns the totals of an edition.
func CountOf(r kv.Reader, id fact.EditionID) Count {
	c, _ := load[Count](r, bucketCounts, editionKey(id))
	return c
}

// PacksOf returns a wearer's unopened packs, how many more the limit of a day allows, and the number of their next pack.
func PacksOf(r kv.Reader, w fact.WearerID, day fact.Day) (waiting, leftToday, next uint32) {
	if !Adopted(r) || roster.Erased(r, w) {
		return 0, 0, 0
	}
	p, perDay := packsOf(r, w).on(day), headOf(r).Packs.PerDay
	return p.Waiting, perDay - min(p.OpenedOnDay, perDay), p.Opened + 1
}

// OffersOf returns the open offers from and to a wearer, oldest first.
func OffersOf(r kv.Reader, w fact.WearerID) []Offer {
	list := slices.Concat(openOffers(r, bucketSent, w[:]), openOffers(r, bucketReceived, w[:]))
	slices.SortFunc(list, func(a, b Offer) int { return cmp.Compare(a.ID, b.ID) })
	return list
}

// TradesOf returns a wearer's last ten accepted offers, in the order of their acceptance.
func TradesOf(r kv.Reader, w fact.WearerID) (list []Offer) {
	for _, id := range loadList[fact.Seq](r, bucketTrades, w[:]) {
		o, _ := offerAt(r, id)
		list = append(list, o)
	}
	return list
}

// VisitsOf returns the editions of the places that a wearer has visited.
func VisitsOf(r kv.Reader, w fact.WearerID) (list []fact.EditionID) {
	for key := range r.Scan(bucketVisits, w[:], nil) {
		list = append(list, fact.EditionID(binary.BigEndian.Uint32(key[len(w):])))
	}
	return list
}

// Spares returns the editions that have several copies in one list, and none in the other. Both lists are from [CopiesOf].
func Spares(of, lackedBy []fact.Copy) (editions []fact.EditionID) {
	for i := 1; i < len(of); i++ {
		id := of[i].Edition
		for len(lackedBy) > 0 && lackedBy[0].Edition < id {
			lackedBy = lackedBy[1:]
		}
		second := of[i-1].Edition == id && (i == 1 || of[i-2].Edition != id)
		if second && (len(lackedBy) == 0 || lackedBy[0].Edition != id) {
			editions = append(editions, id)
		}
	}
	return editions
}
