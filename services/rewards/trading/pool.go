package trading

import (
	"cmp"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
)

const (
	releaseDays = 3   // over which a series releases its limited copies
	rareDraw    = 255 // selects the random number for the pool, which no position in a pack uses
)

// Share is one limited edition's part of the pool.
type Share struct {
	Edition fact.Edition
	Copies  uint32 // released, and not issued yet
}

// Pool returns a share for each of the editions in force that paced packs can hold on a day. docs/reference/formats/log.md specifies it.
func Pool(r kv.Reader, list []fact.Edition, day fact.Day) (pool []Share) {
	pacing := pacingOf(r)
	if !pacing.On() {
		return nil
	}
	for _, e := range list {
		if e.Limit == 0 || e.Weight == 0 || !e.IssuedOn(day) {
			continue
		}
		first := max(e.First, pacing.First)
		if first == 0 {
			first = startOf(r, e.Series, day)
		}
		days := fact.Day(releaseDays)
		for _, last := range []fact.Day{e.Last, pacing.Last} {
			if last != 0 {
				days = max(min(days, last-first+1), 1)
			}
		}
		n := released(e, uint32(min(max(day-first+1, 0), days)), uint32(days))
		pool = append(pool, Share{Edition: e, Copies: n - min(n, CountOf(r, e.ID).Issued)})
	}
	return pool
}

// released returns the copies in the first n of an edition's equal parts. Consecutive editions round differently, so that three editions
// of one copy appear on three days.
func released(e fact.Edition, n, parts uint32) uint32 {
	return (e.Limit*n + uint32(e.ID)%parts) / parts
}

// startOf returns the first day of a series without dates, assuming that an earned pack is opened on day.
func startOf(r kv.Reader, series uint32, day fact.Day) fact.Day {
	start, _ := load[fact.Day](r, bucketStarts, seriesKey(series))
	return min(cmp.Or(start, day), day)
}

// drawRare decides whether a pack holds a copy from the pool. It also starts the series that have no dates.
func drawRare(tx kv.Tx, list []fact.Edition, f fact.PackOpened) (e fact.Edition, lucky bool) {
	pacing := pacingOf(tx)
	if !pacing.On() || f.Pack == 1 || f.Early {
		return e, false
	}
	pool := Pool(tx, list, f.Day)
	var copies uint64
	for _, share := range pool {
		copies += uint64(share.Copies)
		if series := share.Edition.Series; max(share.Edition.First, pacing.First) == 0 {
			store(tx, bucketStarts, seriesKey(series), startOf(tx, series, f.Day))
		}
	}
	// People open about half of the packs that a day allows, so each copy has two tickets.
	tickets := max(uint64(pacing.Attendees)*uint64(headOf(tx).Packs.PerDay), 2*copies)
	position := randomNumber(f.Random, rareDraw) % tickets / 2
	for _, share := range pool {
		if position < uint64(share.Copies) {
			return share.Edition, true
		}
		position -= uint64(share.Copies)
	}
	return e, false
}
