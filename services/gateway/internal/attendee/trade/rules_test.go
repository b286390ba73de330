package trade

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

func TestPauses(t *testing.T) {
	now := fact.UnixMilli(1e12)
	p, ann, ben := newPauses(func() fact.UnixMilli { return now }), fact.WearerID{1}, fact.WearerID{2}
	offer := func(edition fact.EditionID, number uint32) fact.CopyOffered {
		return fact.CopyOffered{Wearer: ann, Friend: ben, Copy: fact.Copy{Edition: edition, Number: number}}
	}
	end := func(times int, ending fact.OfferEnding) {
		for range times {
			p.observe(offer(1, 1))
			p.observe(fact.OfferEnded{From: ann, To: ben, Ending: ending})
		}
	}
	want := func(what string, f fact.CopyOffered, want time.Duration) {
		t.Helper()
		if until, _ := p.until(f); max(until, now) != now.Add(want) {
			t.Errorf("%s: got a pause until %v at %v, want %v", what, until, now, want)
		}
	}
	counter := fact.CopyOffered{Wearer: ben, Friend: ann, Copy: fact.Copy{Edition: 2}}

	end(1, fact.OfferWithdrawn)
	want("a withdrawn offer", offer(1, 1), 0)
	end(1, fact.OfferDeclined)
	want("another copy of a declined pin", offer(1, 2), time.Minute)
	want("another pin", offer(2, 1), 0)
	end(2, fact.OfferWithdrawn)
	want("the fifth offer", offer(2, 1), time.Minute)
	end(1, fact.OfferCopyMoved)
	want("the sixth offer", offer(2, 1), 2*time.Minute)
	end(100, fact.OfferDeclined)
	want("the longest pause", offer(2, 1), 64*time.Minute)
	want("a counter-offer", counter, 0)
	now = now.Add(-time.Hour)
	want("after the clock was set back", offer(2, 1), 0)
	now = now.Add(5 * time.Hour)
	end(1, fact.OfferWithdrawn)
	want("hours later", offer(1, 1), 0)
	for _, interest := range []fact.Fact{counter, fact.CopiesTraded{From: ann, To: ben}} {
		end(5, fact.OfferDeclined)
		p.observe(interest)
		want("after the friend has shown interest", offer(1, 1), 0)
	}
}

func TestLeavesOne(t *testing.T) {
	for name, tt := range map[string]struct {
		copies   uint32
		sent     []uint32 // numbers
		received []uint64 // ids
		parting
		want bool
	}{
		"a spare":                     {2, nil, nil, parting{offered: 2}, true},
		"the only copy":               {1, nil, nil, parting{offered: 1}, false},
		"the lowest copy":             {2, nil, nil, parting{offered: 1}, false},
		"one spare for two friends":   {2, []uint32{2}, nil, parting{offered: 2}, true},
		"the other copy is on offer":  {2, []uint32{1}, nil, parting{offered: 2}, false},
		"a friend asks for the spare": {2, nil, []uint64{5}, parting{offered: 2}, false},
		"accepting the first":         {2, nil, []uint64{5, 6}, parting{accepted: 5}, true},
		"accepting the second":        {2, nil, []uint64{5, 6}, parting{accepted: 6}, false},
		"enough for both":             {3, nil, []uint64{5, 6}, parting{accepted: 6}, true},
		"accepting while offering":    {2, []uint32{2}, []uint64{5}, parting{accepted: 5}, false},
	} {
		var b rewardsv1.Holdings_builder
		tt.edition = 7
		for n := range tt.copies {
			b.Copies = append(b.Copies, eventlog.CopyToProto(fact.Copy{Edition: 7, Number: n + 1}))
		}
		for _, n := range tt.sent {
			b.Offers = append(b.Offers, rewardsv1.TradeOffer_builder{Sender: tt.wearer.String(), Copy: b.Copies[n-1]}.Build())
		}
		for _, id := range tt.received {
			b.Offers = append(b.Offers, rewardsv1.TradeOffer_builder{Id: id, Wanted: 7}.Build())
		}
		if got := tt.leavesOne(b.Build()); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}
}
