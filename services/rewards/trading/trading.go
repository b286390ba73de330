// Package trading is the part of the rewards fold that decides who owns each trading pin. It is pure, and stores nothing until the log has
// a [fact.EditionsAdopted]. It follows these rules:
//
//  1. A command takes effect in full, or derives one [fact.TradeRefused]. Only a refusal as [fact.TradeSoldOut] has an effect: it counts
//     the visit.
//  2. An edition that has copies cannot be removed or moved to another series. Its limit can only fall, and not below the issued copies.
//  3. A wearer starts with one pack. Each new highest friend count adds one, unless the maximum is waiting.
//  4. A pack's random bytes draw its copies by weight, among the day's editions that have copies left. A day that the wearer has already
//     left counts as their latest day, so a change of time zone does not reset the daily limit.
//  5. A place gives each wearer one copy.
//  6. An offer never changes. It ends when it is answered, its copy moves, the friendship ends, or one of the two is erased.
//  7. An erased wearer's copies leave circulation, and are not issued again.
//  8. Under [fact.Pacing], rule 4 draws only open editions. A pack's last copy may come from the [Pool] instead, unless the pack is the
//     wearer's first or is opened early.
//  9. Each new owner of a limited copy with a recorded appearance gets a [fact.CopyReceived], after the command's other derived facts.
//
// The fold does not know the friendships from before the first adoption, so gateways check them. It only refuses an offer that a later
// ending has overtaken.
package trading

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Step applies a fact, and returns the derived facts. The roster in tx must already reflect the fact.
func Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	switch f := e.Fact.(type) {
	case fact.EditionsAdopted, fact.PackOpened, fact.PlaceVisited, fact.CopyOffered, fact.OfferAnswered:
		derived := command(tx, e)
		return append(derived, receipts(tx, derived)...)
	case fact.FriendshipFormed:
		if Adopted(tx) && tx.Get(bucketParted, pairKey(f.Lo, f.Hi)) != nil {
			tx.Delete(bucketParted, pairKey(f.Lo, f.Hi))
		}
	case fact.FriendshipEnded:
		if Adopted(tx) {
			tx.Put(bucketParted, pairKey(f.Lo, f.Hi), []byte{1})
			return endOffers(tx, slices.Concat(openOffers(tx, bucketSent, pairKey(f.Lo, f.Hi)), openOffers(tx, bucketSent, pairKey(f.Hi, f.Lo))),
				fact.OfferNotFriends)
		}
	case fact.WearerErased:
		if Adopted(tx) {
			return erase(tx, f.Wearer)
		}
	}
	return nil
}

func command(tx kv.Tx, e fact.Entry) []fact.Fact {
	if o, wearer := judge(tx, e.Fact); o.Done || o.Refusal != 0 {
		if o.Done {
			o.Refusal = fact.TradeRepeated
		}
		if Adopted(tx) {
			store(tx, bucketRefused, seqKey(e.Seq), refusal{o.Refusal, o.Edition})
		}
		return []fact.Fact{fact.TradeRefused{Wearer: wearer, Edition: o.Edition, Refusal: o.Refusal}}
	}
	switch f := e.Fact.(type) {
	case fact.EditionsAdopted:
		storeEditions(tx, e.Seq, f.Editions)
	case fact.PackOpened:
		return openPack(tx, f)
	case fact.PlaceVisited:
		return visit(tx, f)
	case fact.CopyOffered:
		makeOffer(tx, e.Seq, f)
	case fact.OfferAnswered:
		return answer(tx, f)
	}
	return nil
}

// receipts returns the [fact.CopyReceived] facts for the copies that a command issued or moved.
func receipts(r kv.Reader, derived []fact.Fact) (list []fact.Fact) {
	receive := func(w fact.WearerID, c fact.Copy, limit uint32) {
		if appearance := appearanceOf(r, c.Edition); limit != 0 && appearance.Recorded() {
			list = append(list, fact.CopyReceived{Wearer: w, Copy: c, Limit: limit, Appearance: appearance})
		}
	}
	for _, f := range derived {
		switch f := f.(type) {
		case fact.CopyIssued:
			receive(f.Wearer, f.Copy, f.Limit)
		case fact.CopiesTraded:
			editions := editionsOf(r)
			given, _ := find(editions, f.Given.Edition)
			returned, _ := find(editions, f.Returned.Edition)
			receive(f.To, f.Given, given.Limit)
			receive(f.From, f.Returned, returned.Limit)
		}
	}
	return list
}

// Outcome is what a command has done. If it is not Done and has no Refusal, the command would take effect now.
type Outcome struct {
	Done    bool // this command or an equal one has taken effect
	Refusal fact.TradeRefusal
	Edition fact.EditionID // as in [fact.TradeRefused]
	Copies  []fact.Copy    // issued by the pack or the visit
	Offer   Offer          // made or named by the command, if the wearer is one of its parties
}

// OutcomeOf returns the outcome of a command that the view has folded at seq. If seq is 0, the command need not be in the log.
func OutcomeOf(r kv.Reader, command fact.Fact, seq fact.Seq) Outcome {
	o, _ := judge(r, command)
	if seq == 0 {
		return o
	}
	refused, found := load[refusal](r, bucketRefused, seqKey(seq))
	switch {
	case !Adopted(r):
	case !found:
		o.Done, o.Refusal = true, 0
		if _, made := command.(fact.CopyOffered); made {
			o.Offer, _ = offerAt(r, seq)
		}
	case !o.Done:
		o.Refusal, o.Edition = refused.Refusal, refused.Edition
	}
	return o
}

// judge decides a command without applying it, and also returns its wearer.
func judge(r kv.Reader, command fact.Fact) (o Outcome, wearer fact.WearerID) {
	switch f := command.(type) {
	case fact.EditionsAdopted:
		return judgeAdoption(r, f), wearer
	case fact.PackOpened:
		o, wearer = judgePack(r, f), f.Wearer
	case fact.PlaceVisited:
		o, wearer = judgeVisit(r, f), f.Wearer
	case fact.CopyOffered:
		o, wearer = judgeOffer(r, f), f.Wearer
	case fact.OfferAnswered:
		o, wearer = judgeAnswer(r, f), f.Wearer
	}
	switch h := headOf(r); {
	case roster.Erased(r, wearer):
		return Outcome{Refusal: fact.TradeErased, Edition: o.Edition}, wearer
	case !o.Done && (h.Adopted == 0 || h.Off):
		o.Refusal = fact.TradeOff
	}
	return o, wearer
}

func judgeAdoption(r kv.Reader, f fact.EditionsAdopted) Outcome {
	old, adopted := InForce(r)
	switch {
	case adopted != 0 && old.Equal(f.Editions):
		return Outcome{Done: true}
	case f.After != adopted, rules.CheckEditions(f.Editions) != nil: // the log's codec admits no invalid editions
		return Outcome{Refusal: fact.TradeStale}
	}
	for _, was := range old.List {
		issued := CountOf(r, was.ID).Issued
		is, kept := find(f.Editions.List, was.ID)
		raised := was.Limit != 0 && (is.Limit == 0 || is.Limit > was.Limit)
		if issued > 0 && (!kept || is.Series != was.Series || raised || is.Limit != 0 && is.Limit < issued) {
			return Outcome{Refusal: fact.TradeHasCopies, Edition: was.ID}
		}
	}
	return Outcome{}
}

func find(list []fact.Edition, id fact.EditionID) (fact.Edition, bool) {
	if i := slices.IndexFunc(list, func(e fact.Edition) bool { return e.ID == id }); i >= 0 {
		return list[i], true
	}
	return fact.Edition{}, false
}

func erase(tx kv.Tx, w fact.WearerID) []fact.Fact {
	for _, c := range CopiesOf(tx, w) {
		count := CountOf(tx, c.Edition)
		count.Retired++
		store(tx, bucketCounts, editionKey(c.Edition), count)
	}
	for _, bucket := range []string{bucketCopies, bucketPacks, bucketTrades} {
		tx.Delete(bucket, w[:])
	}
	return endOffers(tx, OffersOf(tx, w), fact.OfferNotFriends)
}
