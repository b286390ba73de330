package evidence

import (
	"encoding/binary"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// refusedCommandBucket: sequence u64 of a refused trading command -> 1.
const refusedCommandBucket = "evidence.refused-command"

// receiptBucket: copySubject -> sequence u64 of the copy's last CopyReceived.
const receiptBucket = "evidence.receipt"

// copySubject starts with the number's low byte, which spreads an edition over the shards.
func copySubject(c fact.Copy) (s subject) {
	binary.LittleEndian.PutUint64(s[:], uint64(c.Edition)<<32|uint64(c.Number))
	return s
}

// enterTrading indexes a trading fact under its wearers and the copies that it moves. Packs, visits and answers appear through their
// outcomes.
func enterTrading(tx kv.Tx, about *mentions, e fact.Entry) {
	add := func(subjects ...subject) {
		for _, s := range subjects {
			if s != (subject{}) {
				about.add(mention{of: s, seq: e.Seq})
			}
		}
	}
	switch f := e.Fact.(type) {
	case fact.CopyOffered:
		add(wearerSubject(f.Wearer), wearerSubject(f.Friend))
	case fact.CopyIssued:
		add(wearerSubject(f.Wearer), copySubject(f.Copy))
	case fact.CopiesTraded:
		add(wearerSubject(f.From), wearerSubject(f.To), copySubject(f.Given), copySubject(f.Returned))
	case fact.CopyReceived: // timelines already show the issue or the trade
		key := copySubject(f.Copy)
		tx.Put(receiptBucket, key[:], appendSeq(nil, e.Seq))
	case fact.OfferEnded:
		add(wearerSubject(f.From), wearerSubject(f.To))
	case fact.TradeRefused:
		add(wearerSubject(f.Wearer))
		tx.Put(refusedCommandBucket, appendSeq(nil, e.Derivation.Cause), []byte{1})
	}
}

// commandOf returns the sequence of the command that a line needs besides its own fact, or 0.
func commandOf(e fact.Entry) fact.Seq {
	switch f := e.Fact.(type) {
	case fact.FriendshipEnded, fact.TradeRefused:
		return e.Derivation.Cause
	case fact.OfferEnded:
		return f.Offer
	}
	return 0
}

// newOwner returns the wearer to whom a fact gives a copy.
func newOwner(f fact.Fact, c fact.Copy) fact.WearerID {
	switch f := f.(type) {
	case fact.CopyIssued:
		return f.Wearer
	case fact.CopiesTraded:
		if c == f.Returned {
			return f.From
		}
		return f.To
	}
	return fact.WearerID{}
}

// tellTrading sets the text and the details of a trading event.
func (l *line) tellTrading(ev *Event) {
	var b gatewayv1.EventDetail_builder
	offered := func(o fact.CopyOffered) (terms string) {
		b.Copy, b.Edition, ev.Other = eventlog.CopyToProto(o.Copy), uint32(o.Wanted), l.other(o.Wearer, o.Friend)
		if o.Wanted == 0 {
			return fmt.Sprintf("copy %v as a gift", o.Copy)
		}
		return fmt.Sprintf("copy %v for a copy of edition %d", o.Copy, o.Wanted)
	}
	switch f := l.Fact.(type) {
	case fact.CopyIssued:
		b.Type, b.Copy, ev.Text = gatewayv1.EventType_EVENT_TYPE_COPY_FROM_PACK, eventlog.CopyToProto(f.Copy), "Opened a pack"
		if f.Series == 0 {
			b.Type, ev.Text = gatewayv1.EventType_EVENT_TYPE_COPY_FROM_PLACE, "Visited a place"
		}
		ev.Text += fmt.Sprintf(" and received copy %v.", f.Copy)
	case fact.CopyOffered:
		b.Type, ev.Text = gatewayv1.EventType_EVENT_TYPE_OFFER_RECEIVED, "Was offered "+offered(f)+"."
		if f.Wearer == l.of {
			b.Type, ev.Text, ev.Order = gatewayv1.EventType_EVENT_TYPE_OFFER_SENT, "Offered "+offered(f)+".", f.Order
		}
	case fact.OfferEnded:
		offer, _ := l.command.Fact.(fact.CopyOffered)
		b.Type, b.OfferEnding = gatewayv1.EventType_EVENT_TYPE_OFFER_ENDED, logv1.OfferEnding(f.Ending)
		ev.Text = "The offer of " + offered(offer) + " ended: " + offerEndings[f.Ending] + "."
	case fact.CopiesTraded:
		l.tellTrade(ev, &b, f)
	case fact.TradeRefused:
		b.Type, b.Edition, b.TradeRefusal = gatewayv1.EventType_EVENT_TYPE_TRADE_REFUSED, uint32(f.Edition), logv1.TradeRefusal(f.Refusal)
		switch command := l.command.Fact.(type) {
		case fact.PackOpened:
			b.Type, ev.Order, ev.Text = gatewayv1.EventType_EVENT_TYPE_PACK_REFUSED, command.Order, "A pack was not opened"
		case fact.PlaceVisited:
			b.Type, ev.Order, ev.Text = gatewayv1.EventType_EVENT_TYPE_VISIT_REFUSED, command.Order, fmt.Sprintf("Place %d gave no pin", f.Edition)
		case fact.CopyOffered:
			ev.Order, ev.Text = command.Order, "The offer of "+offered(command)+" was refused"
		case fact.OfferAnswered:
			ev.Order, ev.Text = command.Order, fmt.Sprintf("The answer to the offer at sequence %d was refused", command.Offer)
		}
		ev.Text += ": " + tradeRefusals[f.Refusal] + "."
	}
	ev.Kind, ev.Detail = AboutTrading, b.Build()
}

func (l *line) tellTrade(ev *Event, b *gatewayv1.EventDetail_builder, f fact.CopiesTraded) {
	received, given := f.Given, f.Returned
	if f.From == l.of {
		received, given = given, received
	}
	b.Copy, b.Given, ev.Other = eventlog.CopyToProto(received), eventlog.CopyToProto(given), l.other(f.From, f.To)
	switch {
	case b.Given == nil:
		b.Type, ev.Text = gatewayv1.EventType_EVENT_TYPE_GIFT_RECEIVED, fmt.Sprintf("Received copy %v as a gift.", received)
	case b.Copy == nil:
		b.Type, ev.Text = gatewayv1.EventType_EVENT_TYPE_GIFT_GIVEN, fmt.Sprintf("Gave away copy %v.", given)
	default:
		b.Type, ev.Text = gatewayv1.EventType_EVENT_TYPE_SWAPPED, fmt.Sprintf("Gave copy %v and received copy %v.", given, received)
	}
}

func (l *line) other(a, b fact.WearerID) fact.WearerID {
	if a == l.of {
		return b
	}
	return a
}

var offerEndings = map[fact.OfferEnding]string{
	fact.OfferDeclined:   "the recipient declined it",
	fact.OfferWithdrawn:  "it was withdrawn",
	fact.OfferCopyMoved:  "the copy changed owners in another trade",
	fact.OfferNotFriends: "the friendship ended, or one of the two was erased",
}

// tradeRefusals omits the refusals of adoptions, which are in no wearer's timeline.
var tradeRefusals = map[fact.TradeRefusal]string{
	fact.TradeOff:            "trading was off",
	fact.TradeErased:         "the wearer was erased",
	fact.TradeRepeated:       "an earlier request had already done this",
	fact.TradeNoPack:         "no pack was waiting",
	fact.TradeDailyLimit:     "the day's packs were already open",
	fact.TradeNoEditions:     "no series was in packs that day",
	fact.TradeUnknownEdition: "the edition or place had been removed",
	fact.TradeWrongDay:       "it was not one of the place's days",
	fact.TradeSoldOut:        "no copy was left",
	fact.TradeNotFriends:     "the two were no longer friends",
	fact.TradeNotOwner:       "the sender no longer owned the copy",
	fact.TradeOfferPending:   "another offer to that friend was open",
	fact.TradeTooManyOffers:  "too many offers were open",
	fact.TradeOfferEnded:     "the offer had ended",
	fact.TradeLacksWanted:    "the recipient had no copy of the wanted edition",
}
