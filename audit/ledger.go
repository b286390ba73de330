package audit

import (
	"encoding/binary"
	"fmt"
	"math"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// TradingTotals counts the trading facts of a log.
type TradingTotals struct {
	Copies uint64 `json:"copies"` // number of CopyIssued facts
	Trades uint64 `json:"trades"` // number of CopiesTraded facts, which include gifts
}

// The buckets of the ledger. Keys and values are fixed-size structs in big-endian order.
const (
	ledgerFriends     = "friends"     // two wearers -> the time until which they count as friends
	ledgerErased      = "erased"      // wearer -> the sequence of the erasure
	ledgerPending     = "pending"     // sequence -> the payload of an EditionsAdopted or a Restored
	ledgerOffers      = "offers"      // sequence -> terms, until the offer ends
	ledgerAcceptances = "acceptances" // sequence -> acceptance
	ledgerIssued      = "issued"      // edition -> its highest number
	ledgerOwners      = "owners"      // copy -> wearer
)

// staleFriendship is how long a gateway may go on seeing a friendship that has ended. It matters only for an ending before the first
// adoption, because the rewards service enforces later ones.
const staleFriendship = time.Hour

type terms struct {
	From, To fact.WearerID
	Copy     fact.Copy
	Wanted   fact.EditionID
}

type acceptance struct {
	Offer   fact.Seq
	Wearer  fact.WearerID
	Friends bool // whether the offer's parties were friends at the acceptance
}

// A ledger checks that trading pins are conserved. It follows the recorded facts and shares no code with the rewards fold, so it also
// finds a fault that the replay would repeat. Its state is in a scratch file.
//
// A derived fact can appear long after its cause. The ledger therefore judges it by the friendships, erasures and editions at its cause.
type ledger struct {
	store view.Store
	tx    kv.Tx // the open transaction
	out   *findings
	days  dayCheck

	totals   *TradingTotals     // nil until the first EditionsAdopted
	pending  []eventlog.Message // restores, and adoptions that may still be refused, without their payloads
	rarity   *rarityLog
	editions map[fact.EditionID]fact.Edition
}

func (l *ledger) run(runs <-chan *run) error {
	for c := range runs {
		if err := l.update(func() {
			for i, m := range c.messages {
				if !c.skip[i] && c.errs[i] == nil {
					l.days.check(c.entries[i], l.out)
					l.enter(c.entries[i], m.Payload)
				}
			}
		}); err != nil {
			return err
		}
	}
	return nil
}

// end checks the last adoptions, up to the cause of the first award that is outstanding. A later one may still be refused.
func (l *ledger) end(outstanding fact.Seq) error {
	if l.totals == nil {
		return nil
	}
	return l.update(func() { l.adoptBefore(outstanding) })
}

func (l *ledger) update(f func()) error {
	if err := l.store.Update(func(tx kv.Tx) error { l.tx = tx; f(); return nil }); err != nil {
		return fmt.Errorf("audit: ledger of trading pins: %w", err)
	}
	return nil
}

func (l *ledger) enter(e fact.Entry, payload []byte) {
	if e.Fact.Family() == fact.Award {
		l.adoptBefore(e.Derivation.Cause)
	}
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		l.put(ledgerFriends, pairOf(f.Lo, f.Hi), int64(math.MaxInt64))
	case fact.FriendshipEnded:
		if l.totals == nil {
			l.put(ledgerFriends, pairOf(f.Lo, f.Hi), int64(e.Stored.Add(staleFriendship)))
		} else {
			l.tx.Delete(ledgerFriends, pairOf(f.Lo, f.Hi))
		}
	case fact.WearerErased:
		if !l.erased(f.Wearer, e.Seq) {
			l.put(ledgerErased, f.Wearer[:], e.Seq)
		}
	case fact.EditionsAdopted:
		if l.totals == nil {
			l.totals = &TradingTotals{}
		}
		l.postpone(e, payload)
	case fact.Restored:
		l.postpone(e, payload)
	case fact.PackOpened:
		l.rarity.open(e.Seq, f)
	case fact.CopyOffered:
		l.put(ledgerOffers, e.Seq, terms{f.Wearer, f.Friend, f.Copy, f.Wanted})
	case fact.OfferAnswered:
		var offer terms
		var until int64
		if f.Accept && l.get(ledgerOffers, f.Offer, &offer) {
			friends := l.get(ledgerFriends, pairOf(offer.From, offer.To), &until) && int64(e.Stored) <= until
			l.put(ledgerAcceptances, e.Seq, acceptance{f.Offer, f.Wearer, friends})
		}
	case fact.TradeRefused:
		l.tx.Delete(ledgerPending, encoded(e.Derivation.Cause))
		l.tx.Delete(ledgerOffers, encoded(e.Derivation.Cause))
	case fact.OfferEnded:
		l.tx.Delete(ledgerOffers, encoded(f.Offer))
	case fact.CopyIssued:
		l.issue(e, f)
	case fact.CopiesTraded:
		l.trade(e, f)
	case fact.CopyReceived:
		l.receive(e, f)
	}
}

// adoptBefore applies the restores before a cause, and the adoptions that were not refused.
func (l *ledger) adoptBefore(cause fact.Seq) {
	for ; len(l.pending) > 0 && l.pending[0].Seq < cause; l.pending = l.pending[1:] {
		m := l.pending[0]
		record, _ := eventlog.Decode(m.Family, l.tx.Get(ledgerPending, encoded(m.Seq)))
		change := RarityChange{Seq: m.Seq, Stored: m.Stored.String()}
		switch f := record.Fact.(type) {
		case fact.Restored:
			l.rarity.restore(change, f)
		case fact.EditionsAdopted:
			l.adopt(m.Seq, byID(f.Editions.List))
			l.rarity.adopt(change, f)
		}
	}
}

// postpone stores a fact until the derived facts of earlier causes have passed.
func (l *ledger) postpone(e fact.Entry, payload []byte) {
	l.pending = append(l.pending, eventlog.Message{Seq: e.Seq, Stored: e.Stored, Family: e.Fact.Family()})
	l.tx.Put(ledgerPending, encoded(e.Seq), payload)
}

func (l *ledger) adopt(seq fact.Seq, next map[fact.EditionID]fact.Edition) {
	for id, was := range l.editions {
		is, kept := next[id]
		if issued := l.issued(id); issued > 0 && (!kept || capacity(is) > capacity(was) || capacity(is) < issued) {
			found := "its removal"
			if kept {
				found = describeLimit(is.Limit)
			}
			l.out.add(seq, LimitChanged, fmt.Sprintf("edition %d, which has %d copies, to keep or lower %s", id, issued, describeLimit(was.Limit)), found)
		}
	}
	l.editions = next
}

// receive checks the fact that a certificate proves.
func (l *ledger) receive(e fact.Entry, f fact.CopyReceived) {
	edition := l.editions[f.Copy.Edition]
	want := fact.CopyReceived{Copy: f.Copy, Limit: edition.Limit, Appearance: edition.Appearance}
	if !l.get(ledgerOwners, f.Copy, &want.Wearer) || f != want {
		l.out.add(e.Seq, CopyDuplicated, fmt.Sprintf("a receipt with the owner, limit and appearance of copy %v", f.Copy), describe(f))
	}
}

func (l *ledger) issue(e fact.Entry, f fact.CopyIssued) {
	if l.totals != nil {
		l.totals.Copies++
	}
	c, highest := f.Copy, l.issued(f.Copy.Edition)
	var owner fact.WearerID
	if l.get(ledgerOwners, c, &owner) {
		l.out.add(e.Seq, CopyDuplicated, fmt.Sprintf("one copy %v, which wearer %v owns", c, owner), fmt.Sprintf("a second one for wearer %v", f.Wearer))
		return
	}
	switch edition, known := l.editions[c.Edition]; {
	case !known:
		l.out.add(e.Seq, CopyOverIssued, "a copy of an adopted edition", fmt.Sprintf("copy %v", c))
	case c.Number == 0 || c.Number > capacity(edition) || f.Limit != edition.Limit:
		l.out.add(e.Seq, CopyOverIssued, fmt.Sprintf("a copy of edition %d under %s", c.Edition, describeLimit(edition.Limit)),
			fmt.Sprintf("copy %v under %s", c, describeLimit(f.Limit)))
	case c.Number > highest:
		if c.Number > highest+1 {
			l.out.add(e.Seq, CopyLost, fmt.Sprintf("the issue of copy %v", fact.Copy{Edition: c.Edition, Number: highest + 1}), fmt.Sprintf("a jump to copy %v", c))
		}
		l.put(ledgerIssued, c.Edition, c.Number)
		l.rarity.issue(edition)
	}
	l.give(e, c, f.Wearer)
}

func (l *ledger) trade(e fact.Entry, f fact.CopiesTraded) {
	if l.totals != nil {
		l.totals.Trades++
	}
	var offer terms
	var accepted acceptance
	expected := ""
	switch gift := f.Returned == (fact.Copy{}); {
	case !l.get(ledgerOffers, f.Offer, &offer) || offer != terms{f.From, f.To, f.Given, f.Returned.Edition} || gift != (offer.Wanted == 0):
		expected = "an open offer with the same terms"
	case !l.get(ledgerAcceptances, e.Derivation.Cause, &accepted) || accepted.Offer != f.Offer || accepted.Wearer != f.To:
		expected = "the recipient's acceptance"
	case !accepted.Friends:
		expected = "a trade between friends"
	}
	if expected != "" {
		l.out.add(e.Seq, BadTrade, expected, describe(f))
	}
	l.tx.Delete(ledgerOffers, encoded(f.Offer))
	l.move(e, f.Given, f.From, f.To)
	if f.Returned != (fact.Copy{}) {
		l.move(e, f.Returned, f.To, f.From)
	}
}

func (l *ledger) move(e fact.Entry, c fact.Copy, from, to fact.WearerID) {
	var owner fact.WearerID
	switch found := fmt.Sprintf("a trade of it by wearer %v", from); {
	case !l.get(ledgerOwners, c, &owner):
		l.out.add(e.Seq, BadTrade, fmt.Sprintf("the issue of copy %v", c), found)
	case owner != from:
		l.out.add(e.Seq, CopyDuplicated, fmt.Sprintf("one copy %v, which wearer %v owns", c, owner), found)
	case l.erased(from, e.Derivation.Cause):
		l.out.add(e.Seq, BadTrade, fmt.Sprintf("copy %v to retire with its erased owner", c), found)
	}
	l.give(e, c, to)
}

func (l *ledger) give(e fact.Entry, c fact.Copy, to fact.WearerID) {
	if l.erased(to, e.Derivation.Cause) {
		l.out.add(e.Seq, CopyLost, fmt.Sprintf("an owner for copy %v", c), fmt.Sprintf("the erased wearer %v", to))
	}
	l.put(ledgerOwners, c, to[:])
}

func (l *ledger) issued(id fact.EditionID) (highest uint32) {
	l.get(ledgerIssued, id, &highest)
	return highest
}

func (l *ledger) erased(w fact.WearerID, before fact.Seq) bool {
	var at fact.Seq
	return l.get(ledgerErased, w[:], &at) && at < before
}

func (l *ledger) put(bucket string, key, value any) { l.tx.Put(bucket, encoded(key), encoded(value)) }

func (l *ledger) get(bucket string, key, value any) (found bool) {
	_, err := binary.Decode(l.tx.Get(bucket, encoded(key)), binary.BigEndian, value)
	return err == nil
}

func encoded(v any) []byte {
	b, _ := binary.Append(nil, binary.BigEndian, v) // it fails only for types without a fixed size
	return b
}

func pairOf(a, b fact.WearerID) []byte {
	if string(a[:]) > string(b[:]) {
		a, b = b, a
	}
	return append(a[:], b[:]...)
}

func capacity(e fact.Edition) uint32 {
	if e.Limit == 0 {
		return math.MaxUint32
	}
	return e.Limit
}

func describeLimit(limit uint32) string {
	if limit == 0 {
		return "no limit"
	}
	return fmt.Sprintf("a limit of %d", limit)
}
