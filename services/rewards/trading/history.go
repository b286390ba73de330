package trading

import (
	"encoding/binary"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

// FirstOffer returns the first offer with a command's parties and terms whose id is at least from. The offer may have ended.
func FirstOffer(r kv.Reader, f fact.CopyOffered, from fact.Seq) (Offer, bool) {
	const senderAt = 8 // in a stored Offer
	for id, value := range r.Scan(bucketOffers, nil, seqKey(from)) {
		if fact.WearerID(value[senderAt:]) != f.Wearer { // much cheaper than decoding
			continue
		}
		if o, _ := offerAt(r, fact.Seq(binary.BigEndian.Uint64(id))); o.To == f.Friend && o.Copy == f.Copy && o.Wanted == f.Wanted {
			return o, true
		}
	}
	return Offer{}, false
}

// WithdrawAll returns the commands that withdraw every open offer, if they are appended from the sequence next. The fold refuses
// withdrawals while trading is off, so they then come between two adoptions that turn it on and off again.
func WithdrawAll(r kv.Reader, next fact.Seq, by fact.Order) (commands []fact.Fact) {
	for _, o := range openOffers(r, bucketSent, nil) {
		commands = append(commands, fact.OfferAnswered{Wearer: o.From, Offer: o.ID, Order: by})
	}
	editions, adopted := InForce(r)
	if len(commands) == 0 || !editions.Off {
		return commands
	}
	on := fact.EditionsAdopted{Editions: editions, After: adopted, Order: by}
	on.Editions.Off = false
	commands = append([]fact.Fact{on}, commands...)
	return append(commands, fact.EditionsAdopted{Editions: editions, After: next, Order: by})
}
