package limits

import (
	"errors"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"pinfold/internal/domain/fact"
)

// TestAllowance compares with a bucket that fills.
func TestAllowance(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := allowance{every: time.Duration(rapid.IntRange(1, 50).Draw(t, "every")), burst: rapid.IntRange(1, 9).Draw(t, "burst")}
		var whole, now time.Duration
		level := a.depth()
		for range rapid.IntRange(1, 200).Draw(t, "calls") {
			passed := time.Duration(rapid.IntRange(0, 99).Draw(t, "passed"))
			now += passed
			level = min(a.depth(), level+passed)
			if got, want := a.wait(whole, now), max(0, a.every-level); got != want {
				t.Fatalf("at %d: wait %d, want %d", now, got, want)
			}
			if level >= a.every {
				whole = a.take(whole, now)
				level -= a.every
			}
		}
	})
}

// TestBegun: within any five minutes there are at most 30 for a pin, and so many there are.
func TestBegun(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		c := NewCalls()
		var now time.Duration
		taken := map[fact.PinID][]time.Duration{}
		for range rapid.IntRange(1, 300).Draw(t, "calls") {
			now += time.Duration(rapid.IntRange(0, 20_000).Draw(t, "passed")) * time.Millisecond
			pin := fact.PinID{byte(rapid.IntRange(0, 1).Draw(t, "pin"))}
			lately := slices.DeleteFunc(slices.Clone(taken[pin]), func(at time.Duration) bool { return at <= now-5*time.Minute })
			err := c.begin(pin, now)
			if (err == nil) != (len(lately) < 30) {
				t.Fatalf("got %v with %d in the last five minutes", err, len(lately))
			}
			if err == nil {
				taken[pin] = append(taken[pin], now)
			} else if over, ok := errors.AsType[*Over](err); !ok || over.Wait != lately[0]+5*time.Minute-now || over.Most != 30 {
				t.Fatalf("got %+v, want to wait until the first one is past", over)
			}
		}
	})
}

// TestLedger: what goes on is always there, and what is worth something unless so many others came since. What is held is bounded.
func TestLedger(t *testing.T) {
	type value struct {
		set   int
		until time.Duration
		goes  bool
	}
	rapid.Check(t, func(t *rapid.T) {
		most := rapid.IntRange(1, 6).Draw(t, "most")
		l := newLedger[int](most, func(v *value, now time.Duration) worth {
			switch {
			case v.goes:
				return goesOn
			case v.until > now:
				return something
			}
			return nothing
		})
		var now time.Duration
		kept := map[int]value{}
		var order []int // the latest last
		peak := 0       // of those that went on at the same time
		for n := range rapid.IntRange(1, 200).Draw(t, "calls") {
			now += time.Duration(rapid.IntRange(0, 3).Draw(t, "passed"))
			key := rapid.IntRange(0, 3*most).Draw(t, "key")
			going := 0
			for _, v := range kept {
				if v.goes {
					going++
				}
			}
			peak = max(peak, going)
			since := len(order) - 1 - slices.Index(order, key) // others that came since
			got, was := l.at(key, now), kept[key]
			if *got != was && (was.goes || was.until > now && since+going < most) {
				t.Fatalf("key %d: got %+v, want %+v: %d others came since, %d go on", key, *got, was, since, going)
			}
			*got = value{n + 1, now + time.Duration(rapid.IntRange(0, 20).Draw(t, "lasts")), rapid.IntRange(0, 5).Draw(t, "goes") == 0}
			kept[key] = *got
			order = append(slices.DeleteFunc(order, func(k int) bool { return k == key }), key)
			if held := len(l.entries); held > most+2*peak+1 {
				t.Fatalf("%d are held, want at most %d, and two for each of %d that went on", held, most, peak)
			}
		}
	})
}

// TestShares compares with counting.
func TestShares(t *testing.T) {
	callers := []Caller{{anAddress, [16]byte{1}}, {anAddress, [16]byte{2}}, {aVenue, [16]byte{3}}, {anAddress, [16]byte{4}}}
	rapid.Check(t, func(t *rapid.T) {
		s := newShares[int]()
		each, all := rapid.IntRange(1, 5).Draw(t, "each"), rapid.IntRange(1, 12).Draw(t, "all")
		have := map[Caller][]*link[held[int]]{}
		total := 0
		for n := range rapid.IntRange(1, 100).Draw(t, "steps") {
			who := rapid.SampledFrom(callers).Draw(t, "who")
			if mine := have[who]; len(mine) > 0 && rapid.Bool().Draw(t, "back") {
				i := rapid.IntRange(0, len(mine)-1).Draw(t, "which")
				s.giveBack(mine[i])
				have[who] = slices.Delete(mine, i, i+1)
				total--
			} else {
				have[who] = append(mine, s.take(who, n))
				total++
			}
			of := s.tooLarge(who, each, all)
			switch {
			case who.kind != aVenue && len(have[who]) > each:
				if of == nil || of.who != who {
					t.Fatalf("%v has more than %d: got %v", who, each, of)
				}
			case total <= all:
				if of != nil {
					t.Fatalf("got %v with %d of %d", of, total, all)
				}
				continue
			}
			if of == nil {
				t.Fatalf("got none with %d of %d", total, all)
			}
			mine := have[of.who]
			if of.size != len(mine) || of.things.oldest() != mine[0] || of.things.newest() != mine[len(mine)-1] {
				t.Fatalf("%v: it has %d things, want %d in the order in which they were taken", of.who, of.size, len(mine))
			}
			if len(have[who]) > each && who.kind != aVenue {
				continue
			}
			for other, theirs := range have {
				if len(theirs)*of.who.times() > len(mine)*other.times() {
					t.Fatalf("%v has to shrink with %d, and %v has %d", of.who, len(mine), other, len(theirs))
				}
			}
		}
	})
}
