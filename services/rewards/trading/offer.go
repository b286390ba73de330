package trading

import (
	"bytes"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
)

// The limits on a wearer's open offers. Together, they bound the facts that an erasure derives.
const (
	MaxSent     = 20
	MaxReceived = 100
)

// recentTrades is how many completed trades [TradesOf] returns.
const recentTrades = 10

// Offer is an offer and its state.
type Offer struct {
	ID       fact.Seq
	From, To fact.WearerID
	Copy     fact.Copy
	Wanted   fact.EditionID // 0 for a gift
	Accepted bool
	Returned fact.Copy        // once an offer with a Wanted edition is accepted
	Ending   fact.OfferEnding // once it has ended without a trade
}

func (o Offer) open() bool { return !o.Accepted && o.Ending == 0 }

func offerAt(r kv.Reader, id fact.Seq) (Offer, bool) { return load[Offer](r, bucketOffers, seqKey(id)) }

// openOffers returns the offers of an index whose keys have the prefix.
func openOffers(r kv.Reader, index string, prefix []byte) (list []Offer) {
	for _, id := range r.Scan(index, prefix, nil) {
		o, _ := load[Offer](r, bucketOffers, id)
		list = append(list, o)
	}
	return list
}

func parted(r kv.Reader, a, b fact.WearerID) bool {
	if bytes.Compare(a[:], b[:]) > 0 {
		a, b = b, a
	}
	return a == b || r.Get(bucketParted, pairKey(a, b)) != nil
}

func judgeOffer(r kv.Reader, f fact.CopyOffered) Outcome {
	pending := openOffers(r, bucketSent, pairKey(f.Wearer, f.Friend))
	switch _, known := find(editionsOf(r), f.Wanted); {
	case len(pending) > 0 && pending[0].Copy == f.Copy && pending[0].Wanted == f.Wanted:
		return Outcome{Done: true, Offer: pending[0]}
	case parted(r, f.Wearer, f.Friend), roster.Erased(r, f.Friend):
		return Outcome{Refusal: fact.TradeNotFriends}
	case !slices.Contains(CopiesOf(r, f.Wearer), f.Copy):
		return Outcome{Refusal: fact.TradeNotOwner}
	case f.Wanted != 0 && !known:
		return Outcome{Refusal: fact.TradeUnknownEdition}
	case len(pending) > 0:
		return Outcome{Refusal: fact.TradeOfferPending}
	case len(openOffers(r, bucketSent, f.Wearer[:])) >= MaxSent, len(openOffers(r, bucketReceived, f.Friend[:])) >= MaxReceived:
		return Outcome{Refusal: fact.TradeTooManyOffers}
	}
	// The friend need not have the wanted edition yet. A refusal would reveal the pins of a friend in ghost mode.
	return Outcome{}
}

func makeOffer(tx kv.Tx, id fact.Seq, f fact.CopyOffered) {
	store(tx, bucketOffers, seqKey(id), Offer{ID: id, From: f.Wearer, To: f.Friend, Copy: f.Copy, Wanted: f.Wanted})
	tx.Put(bucketSent, pairKey(f.Wearer, f.Friend), seqKey(id))
	tx.Put(bucketReceived, pairKey(f.Friend, f.Wearer), seqKey(id))
}

func judgeAnswer(r kv.Reader, f fact.OfferAnswered) Outcome {
	offer, found := offerAt(r, f.Offer)
	if !found || f.Wearer != offer.To && (f.Accept || f.Wearer != offer.From) {
		return Outcome{Refusal: fact.TradeOfferEnded}
	}
	o := Outcome{Offer: offer}
	switch {
	case f.Accept && offer.Accepted, !f.Accept && offer.Ending != 0:
		o.Done = true
	case offer.Ending == fact.OfferCopyMoved:
		o.Refusal = fact.TradeNotOwner
	case offer.Ending == fact.OfferNotFriends:
		o.Refusal = fact.TradeNotFriends
	case !offer.open():
		o.Refusal = fact.TradeOfferEnded
	case f.Accept && offer.Wanted != 0 && inReturn(r, offer).Number == 0:
		o.Refusal = fact.TradeLacksWanted
	}
	return o
}

// inReturn returns the copy that the recipient would give, or the zero copy. It prefers the copy of a crossed offer, which then ends.
func inReturn(r kv.Reader, o Offer) (highest fact.Copy) {
	if crossed := openOffers(r, bucketSent, pairKey(o.To, o.From)); len(crossed) > 0 && crossed[0].Copy.Edition == o.Wanted {
		return crossed[0].Copy
	}
	for _, c := range CopiesOf(r, o.To) {
		if c.Edition == o.Wanted {
			highest = c
		}
	}
	return highest
}

func answer(tx kv.Tx, f fact.OfferAnswered) []fact.Fact {
	o, _ := offerAt(tx, f.Offer)
	switch {
	case !f.Accept && f.Wearer == o.To:
		return endOffers(tx, []Offer{o}, fact.OfferDeclined)
	case !f.Accept:
		return endOffers(tx, []Offer{o}, fact.OfferWithdrawn)
	}
	o.Accepted, o.Returned = true, inReturn(tx, o)
	closeOffer(tx, o)
	for _, w := range []fact.WearerID{o.From, o.To} {
		trades := append(loadList[fact.Seq](tx, bucketTrades, w[:]), o.ID)
		storeList(tx, bucketTrades, w[:], trades[max(0, len(trades)-recentTrades):])
	}
	derived := []fact.Fact{fact.CopiesTraded{Offer: o.ID, From: o.From, To: o.To, Given: o.Copy, Returned: o.Returned}}
	derived = append(derived, move(tx, o.Copy, o.From, o.To)...)
	if o.Wanted != 0 {
		derived = append(derived, move(tx, o.Returned, o.To, o.From)...)
	}
	return derived
}

// move changes a copy's owner, and ends the other offers of that copy.
func move(tx kv.Tx, c fact.Copy, from, to fact.WearerID) []fact.Fact {
	storeList(tx, bucketCopies, from[:], slices.DeleteFunc(CopiesOf(tx, from), func(own fact.Copy) bool { return own == c }))
	addCopy(tx, to, c)
	return endOffers(tx, slices.DeleteFunc(openOffers(tx, bucketSent, from[:]), func(o Offer) bool { return o.Copy != c }), fact.OfferCopyMoved)
}

func endOffers(tx kv.Tx, offers []Offer, ending fact.OfferEnding) (derived []fact.Fact) {
	for _, o := range offers {
		o.Ending = ending
		closeOffer(tx, o)
		derived = append(derived, fact.OfferEnded{Offer: o.ID, From: o.From, To: o.To, Ending: ending})
	}
	return derived
}

func closeOffer(tx kv.Tx, o Offer) {
	store(tx, bucketOffers, seqKey(o.ID), o)
	tx.Delete(bucketSent, pairKey(o.From, o.To))
	tx.Delete(bucketReceived, pairKey(o.To, o.From))
}
