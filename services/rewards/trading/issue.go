package trading

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
)

// maxZoneShift is the number of days by which a change of time zone can move the date back. A larger step is a corrected clock.
const maxZoneShift = 2

// packs is a wearer's record of packs.
type packs struct {
	MostFriends uint32 // the highest count before a friendship ended
	Waiting     uint32
	Opened      uint32
	Day         fact.Day // the latest on which a pack was opened
	OpenedOnDay uint32
	Last        [rules.MaxPackSize]fact.Copy // the last pack's copies, for a retry
}

func packsOf(r kv.Reader, w fact.WearerID) packs {
	if p, found := load[packs](r, bucketPacks, w[:]); found {
		return p
	}
	return packs{Waiting: 1}
}

// on returns the record as it is on a day.
func (p packs) on(day fact.Day) packs {
	if day > p.Day || day < p.Day-maxZoneShift {
		p.Day, p.OpenedOnDay = day, 0
	}
	return p
}

// CountFriends applies a change of the friend count of a wearer who is not erased.
func CountFriends(tx kv.Tx, w fact.WearerID, before, after uint32) {
	if !Adopted(tx) {
		return
	}
	p := packsOf(tx, w)
	switch {
	case after < before:
		p.MostFriends = max(p.MostFriends, before)
	case after > p.MostFriends && p.Waiting < headOf(tx).Packs.Waiting:
		p.Waiting++
	default: // most friendships cost no write
		return
	}
	store(tx, bucketPacks, w[:], p)
}

func judgePack(r kv.Reader, f fact.PackOpened) Outcome {
	switch p := packsOf(r, f.Wearer).on(f.Day); {
	case f.Pack == p.Opened && f.Pack > 0:
		return Outcome{Done: true, Copies: slices.DeleteFunc(p.Last[:], func(c fact.Copy) bool { return c.Number == 0 })}
	case f.Pack < p.Opened && f.Pack > 0:
		return Outcome{Refusal: fact.TradeRepeated}
	case f.Pack != p.Opened+1 || p.Waiting == 0:
		return Outcome{Refusal: fact.TradeNoPack}
	case p.OpenedOnDay >= headOf(r).Packs.PerDay:
		return Outcome{Refusal: fact.TradeDailyLimit}
	case len(drawable(r, editionsOf(r), f.Day)) == 0:
		return Outcome{Refusal: fact.TradeNoEditions}
	}
	return Outcome{}
}

// drawable removes the editions that a pack cannot draw by weight on a day.
func drawable(r kv.Reader, list []fact.Edition, day fact.Day) []fact.Edition {
	paced := pacingOf(r).On()
	return slices.DeleteFunc(list, func(e fact.Edition) bool {
		return e.Weight == 0 || !e.IssuedOn(day) || paced && e.Limit != 0 || soldOut(r, e)
	})
}

func soldOut(r kv.Reader, e fact.Edition) bool {
	return e.Limit != 0 && CountOf(r, e.ID).Issued >= e.Limit
}

func openPack(tx kv.Tx, f fact.PackOpened) (derived []fact.Fact) {
	p := packsOf(tx, f.Wearer).on(f.Day)
	p.Waiting--
	p.Opened++
	p.OpenedOnDay++
	clear(p.Last[:])
	list, size := editionsOf(tx), headOf(tx).Packs.Size
	rare, lucky := drawRare(tx, list, f)
	for i := range size {
		if list = drawable(tx, list, f.Day); len(list) == 0 {
			break
		}
		e := draw(list, f.Random, byte(i))
		if lucky && i == size-1 {
			e = rare
		}
		issued := issue(tx, f.Wearer, e)
		p.Last[i], derived = issued.Copy, append(derived, issued)
	}
	store(tx, bucketPacks, f.Wearer[:], p)
	return derived
}

// draw picks the edition of a pack's ith copy. docs/reference/formats/log.md specifies it.
func draw(list []fact.Edition, random [16]byte, i byte) fact.Edition {
	var total uint64
	for _, e := range list {
		total += uint64(e.Weight)
	}
	ticket := randomNumber(random, i) % total
	for ticket >= uint64(list[0].Weight) {
		ticket, list = ticket-uint64(list[0].Weight), list[1:]
	}
	return list[0]
}

func randomNumber(random [16]byte, i byte) uint64 {
	sum := sha256.Sum256(append(random[:], i))
	return binary.BigEndian.Uint64(sum[:])
}

func issue(tx kv.Tx, w fact.WearerID, e fact.Edition) fact.CopyIssued {
	count := CountOf(tx, e.ID)
	count.Issued++
	store(tx, bucketCounts, editionKey(e.ID), count)
	c := fact.Copy{Edition: e.ID, Number: count.Issued}
	addCopy(tx, w, c)
	return fact.CopyIssued{Wearer: w, Copy: c, Series: e.Series, Limit: e.Limit}
}

func judgeVisit(r kv.Reader, f fact.PlaceVisited) Outcome {
	o := Outcome{Edition: f.Edition}
	number, visited := load[uint32](r, bucketVisits, visitKey(f.Wearer, f.Edition))
	switch e, known := find(editionsOf(r), f.Edition); {
	case visited:
		if o.Done = true; number != 0 {
			o.Copies = []fact.Copy{{Edition: f.Edition, Number: number}}
		}
	case !known || e.Series != 0:
		o.Refusal = fact.TradeUnknownEdition
	case !e.IssuedOn(f.Day):
		o.Refusal = fact.TradeWrongDay
	}
	return o
}

func visit(tx kv.Tx, f fact.PlaceVisited) []fact.Fact {
	count := CountOf(tx, f.Edition)
	count.Visits++
	store(tx, bucketCounts, editionKey(f.Edition), count)
	e, _ := find(editionsOf(tx), f.Edition)
	if soldOut(tx, e) {
		store(tx, bucketVisits, visitKey(f.Wearer, f.Edition), uint32(0))
		return []fact.Fact{fact.TradeRefused{Wearer: f.Wearer, Edition: f.Edition, Refusal: fact.TradeSoldOut}}
	}
	issued := issue(tx, f.Wearer, e)
	store(tx, bucketVisits, visitKey(f.Wearer, f.Edition), issued.Copy.Number)
	return []fact.Fact{issued}
}
