package rewards

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/view"
	"pinfold/internal/testkit/testseed"
	"pinfold/services/rewards/trading"
)

var tradingSeeds = flag.Uint64("trading-seeds", 24, "number of logs in TestTradingModel")

const firstDay fact.Day = 18831

// dealer draws facts, most of which make sense in the model's state.
type dealer struct {
	*rand.Rand
	*market
	day   fact.Day
	paces bool // whether adoptions may have pacing and appearances
}

func pick[T any](d *dealer, list ...T) (v T) {
	if len(list) > 0 {
		v = list[d.IntN(len(list))]
	}
	return v
}

// mostly returns usual, and one time in eight one of the others.
func mostly[T any](d *dealer, usual T, others ...T) T {
	if d.IntN(8) > 0 {
		return usual
	}
	return pick(d, others...)
}

func (d *dealer) anyEdition() fact.EditionID { return fact.EditionID(d.IntN(9)) }

func (d *dealer) newEdition(id fact.EditionID) fact.Edition {
	e := fact.Edition{ID: id, Limit: pick[uint32](d, 0, 0, 1, 3, 8), First: pick(d, 0, 0, d.day-1, d.day+1), Last: pick(d, 0, 0, d.day+1, d.day+4)}
	if e.Series = uint32(d.IntN(3)); e.Series != 0 {
		e.Weight = uint32(d.IntN(4))
	}
	if d.paces {
		e.Appearance.Art[0] = byte(d.IntN(4))
	}
	return e
}

func (d *dealer) adoption() fact.Fact {
	next := fact.Editions{Off: d.IntN(8) == 0, Packs: fact.Packs{Size: 1 + d.Uint32N(3), Waiting: 1 + d.Uint32N(3), PerDay: 1 + d.Uint32N(2)}}
	if d.paces && d.IntN(6) > 0 {
		next.Pacing = fact.Pacing{Attendees: 1 + d.Uint32N(8), First: pick(d, 0, 0, d.day-1, d.day, d.day+1), Last: pick(d, 0, d.day+1, d.day+4)}
	}
	changed := d.anyEdition()
	for id := fact.EditionID(1); id <= 7; id++ {
		old, fresh := d.edition(id), d.newEdition(id)
		if old.ID != 0 && id != changed {
			fresh = old
		} else if old.ID != 0 && d.IntN(2) == 0 {
			fresh.Series, fresh.Weight = old.Series, old.Weight
		}
		if id != changed || d.IntN(4) > 0 {
			next.List = append(next.List, fresh)
		}
	}
	if d.adopted != 0 {
		next = mostly(d, next, d.rules)
	}
	return fact.EditionsAdopted{Editions: next, After: mostly(d, d.adopted, 0, d.adopted+1)}
}

func (d *dealer) next() fact.Fact {
	i := d.IntN(len(people))
	a, b := people[i], people[(i+1+d.IntN(len(people)-1))%len(people)]
	switch n := d.IntN(200); {
	case n < 1:
		return fact.WearerErased{Wearer: a}
	case n < 3:
		return fact.RulesAdopted{Rules: rulesWith(1, 1, fact.Thresholds{Bronze: 1, Silver: 2, Gold: 3})}
	case n < 13, n < 30 && d.rules.Off:
		return d.adoption()
	case n < 45:
		return formed(a, b)
	case n < 55:
		return ended(a, b)
	case n < 95:
		d.day += mostly[fact.Day](d, 0, 1, 1, 1, -1, -2, -3)
		next := uint32(len(d.person(a).opened)) + 1
		f := fact.PackOpened{Wearer: a, Pack: mostly(d, next, 0, 1, next-1, next+1), Day: d.day, Early: d.paces && d.IntN(8) == 0}
		for i := range f.Random {
			f.Random[i] = byte(d.Uint32())
		}
		return f
	case n < 110:
		places := slices.DeleteFunc(slices.Clone(d.rules.List), func(e fact.Edition) bool { return e.Series != 0 })
		return fact.PlaceVisited{Wearer: a, Edition: mostly(d, pick(d, places...).ID, d.anyEdition()), Day: d.day}
	case n < 160:
		f := fact.CopyOffered{Wearer: a, Friend: mostly(d, b, a), Copy: mostly(d, pick(d, d.copies(a)...), pick(d, d.copies(b)...))}
		f.Wanted = mostly(d, pick(d, d.copies(b)...).Edition, 0, d.anyEdition())
		if o := pick(d, d.open(func(*trading.Offer) bool { return true })...); o != nil && d.IntN(3) == 0 {
			return pick(d, // a retry, the same copy for another friend, or a crossed offer
				fact.CopyOffered{Wearer: o.From, Friend: o.To, Copy: o.Copy, Wanted: o.Wanted},
				fact.CopyOffered{Wearer: o.From, Friend: b, Copy: o.Copy},
				fact.CopyOffered{Wearer: o.To, Friend: o.From, Copy: pick(d, d.copies(o.To)...), Wanted: o.Copy.Edition})
		}
		return f
	}
	recent := pick(d, d.offers[max(0, len(d.offers)-8):]...)
	if o := pick(d, append(d.open(func(*trading.Offer) bool { return true }), recent, recent)...); o != nil {
		return fact.OfferAnswered{Wearer: mostly(d, o.To, o.From, o.From, a), Offer: mostly(d, o.ID, o.ID, 0, o.ID+1), Accept: d.IntN(4) > 0}
	}
	return fact.OfferAnswered{Wearer: a, Offer: 1, Accept: true}
}

// TestTradingModel folds seeded facts, and compares the derived facts and every query with the model.
func TestTradingModel(t *testing.T) {
	t.Parallel()
	seen, fromPool := map[string]bool{}, 0
	for i := range *tradingSeeds {
		w, seed := newWorld(t), testseed.Default()*1000+i
		if i%12 == 0 {
			bolt, err := view.OpenScratch(t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = bolt.Close() })
			w.view = bolt
		}
		d := &dealer{Rand: rand.New(rand.NewPCG(seed, 0)), market: newMarket(), day: firstDay, paces: i%2 == 0}
		for step := range 400 {
			f := d.next()
			seq, got := w.fold(f)
			got = slices.DeleteFunc(got, func(f fact.Fact) bool {
				_, medal := f.(fact.MedalAwarded)
				_, background := f.(fact.BackgroundUnlocked)
				return medal || background
			})
			if want := d.step(seq, f); !slices.Equal(got, want) {
				t.Fatalf("seed %d, fact %d: %T%+v\ngot  %+v\nwant %+v", seed, seq, f, f, got, want)
			}
			for _, f := range got {
				switch f := f.(type) {
				case fact.TradeRefused:
					seen[f.Refusal.String()] = true
				case fact.CopyIssued:
					if d.rules.Pacing.On() && f.Series != 0 && f.Limit != 0 {
						fromPool++
					}
				case fact.OfferEnded:
					seen["ending "+f.Ending.String()] = true
				}
			}
			w.check()
			w.read(func(r kv.Reader) {
				if d.compareOutcome(t, r, seq, f, got); step%10 == 9 {
					d.compare(t, r)
				}
			})
			if t.Failed() {
				t.Fatalf("seed %d, after fact %d: %T%+v", seed, seq, f, f)
			}
		}
	}
	if fromPool == 0 {
		t.Error("no pack drew from the pool")
	}
	if len(seen) != int(fact.TradeHasCopies)-1+int(fact.OfferNotFriends) {
		t.Errorf("got %v, want every ending, and every refusal but TOO_MANY_OFFERS", seen)
	}
}

// compareOutcome checks that a gateway would report a command as its derived facts do.
func (d *dealer) compareOutcome(t *testing.T, r kv.Reader, seq fact.Seq, f fact.Fact, derived []fact.Fact) {
	switch f.(type) {
	case fact.EditionsAdopted, fact.PackOpened, fact.PlaceVisited, fact.CopyOffered, fact.OfferAnswered:
	default:
		return
	}
	var refusal fact.TradeRefusal
	var copies []fact.Copy
	for _, f := range derived {
		switch f := f.(type) {
		case fact.TradeRefused:
			refusal = f.Refusal
		case fact.CopyIssued:
			copies = append(copies, f.Copy)
		}
	}
	got := trading.OutcomeOf(r, f, seq)
	if got.Done && (refusal == fact.TradeRepeated || refusal == fact.TradeSoldOut) {
		return
	}
	if got.Done != (refusal == 0) || got.Refusal != refusal || !slices.Equal(got.Copies, copies) {
		t.Errorf("got the outcome %+v for %+v", got, derived)
	}
}

func (d *dealer) compare(t *testing.T, r kv.Reader) {
	same := func(what string, got, want any) {
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s:\ngot  %+v\nwant %+v", what, got, want)
		}
	}
	editions, adopted := trading.InForce(r)
	same("rules", []any{editions, adopted}, []any{d.rules, d.adopted})
	for day := d.day - 1; day <= d.day+3; day++ {
		var pool []fact.Edition
		for _, share := range trading.Pool(r, editions.List, day) {
			pool = append(pool, slices.Repeat([]fact.Edition{share.Edition}, int(share.Copies))...)
		}
		if want := d.pool(day); !slices.Equal(pool, want) {
			t.Errorf("pool on %v:\ngot  %+v\nwant %+v", day, pool, want)
		}
	}
	for _, e := range d.rules.List {
		same("count", trading.CountOf(r, e.ID), d.count(e.ID))
	}
	for _, w := range people {
		p, copies := d.person(w), d.copies(w)
		same("copies", trading.CopiesOf(r, w), copies)
		same("visits", trading.VisitsOf(r, w), slices.Sorted(slices.Values(p.visited)))
		var offers []trading.Offer
		for _, o := range d.open(func(o *trading.Offer) bool { return o.From == w || o.To == w }) {
			offers = append(offers, *o)
		}
		same("offers", trading.OffersOf(r, w), offers)
		trades := slices.DeleteFunc(slices.Clone(d.trades), func(o trading.Offer) bool { return p.erased || o.From != w && o.To != w })
		same("trades", trading.TradesOf(r, w), trades[max(0, len(trades)-10):])
		var packs [3]uint32
		if d.adopted != 0 && !p.erased {
			packs = [3]uint32{p.waiting, uint32(max(0, int(d.rules.Packs.PerDay)-int(p.openedOn(d.day)))), uint32(len(p.opened)) + 1}
		}
		waiting, left, next := trading.PacksOf(r, w, d.day)
		same("packs", [3]uint32{waiting, left, next}, packs)
		others, owned := d.copies(people[0]), map[fact.EditionID]int{}
		var spares []fact.EditionID
		for _, c := range copies {
			if owned[c.Edition]++; owned[c.Edition] == 2 && !slices.ContainsFunc(others, func(o fact.Copy) bool { return o.Edition == c.Edition }) {
				spares = append(spares, c.Edition)
			}
		}
		same("spares", trading.Spares(copies, others), spares)
	}
}

func TestDrawFollowsWeights(t *testing.T) {
	t.Parallel()
	const packs, size = 1000, 9
	editions := rules.DefaultEditions(fact.Rules{}, rules.MaxCopies)
	editions.Packs.Size = size
	log := []fact.Entry{{Seq: 1, Record: fact.Record{Fact: fact.EditionsAdopted{Editions: editions}}}}
	for i := range packs {
		w := wearer(fmt.Sprint(i))
		log = append(log, fact.Entry{Seq: fact.Seq(i + 2), Record: fact.Record{Fact: fact.PackOpened{Wearer: w, Pack: 1, Random: w}}})
	}
	drawn := map[fact.EditionID]float64{}
	for _, f := range foldAll(t, view.NewMemory(), log) {
		drawn[f.(fact.CopyIssued).Copy.Edition]++
	}
	for _, e := range editions.List {
		if want := packs * size * float64(e.Weight) / 96; math.Abs(drawn[e.ID]-want) > 3*math.Sqrt(want) {
			t.Errorf("edition %d: drawn %v times, want %v within three standard deviations", e.ID, drawn[e.ID], want)
		}
	}
}

// TestMostDerivedFacts builds the worst cases for the limit of 256 facts in a step: an erasure, a trade, and the end of a friendship.
func TestMostDerivedFacts(t *testing.T) {
	t.Parallel()
	w, ann, ben := newWorld(t), wearer("Ann"), wearer("Ben")
	want := func(f fact.Fact, n int) (fact.Seq, []fact.Fact) {
		t.Helper()
		seq, derived := w.fold(f)
		if len(derived) != n || n > 256 {
			t.Fatalf("%T%+v: got %d facts, want %d and at most 256", f, f, len(derived), n)
		}
		return seq, derived
	}
	collect := func(p fact.WearerID) fact.Copy {
		_, derived := want(fact.PlaceVisited{Wearer: p, Edition: 1}, 1)
		return derived[0].(fact.CopyIssued).Copy
	}
	tooMany := func(f fact.CopyOffered) {
		t.Helper()
		if _, derived := want(f, 1); derived[0].(fact.TradeRefused).Refusal != fact.TradeTooManyOffers {
			t.Errorf("got %+v, want TOO_MANY_OFFERS", derived)
		}
	}
	offerToAll := func(from, last fact.WearerID, c fact.Copy) fact.Seq {
		for i := range trading.MaxSent - 1 {
			want(fact.CopyOffered{Wearer: from, Friend: wearer(fmt.Sprint(i)), Copy: c}, 0)
		}
		seq, _ := want(fact.CopyOffered{Wearer: from, Friend: last, Copy: c, Wanted: 1}, 0)
		tooMany(fact.CopyOffered{Wearer: from, Friend: wearer("late"), Copy: c})
		return seq
	}
	want(fact.EditionsAdopted{Editions: fact.Editions{Packs: fact.Packs{Size: 1, Waiting: 1, PerDay: 1}, List: []fact.Edition{{ID: 1}}}}, 0)
	first, second := collect(ann), collect(ben)
	offerToAll(ben, ann, second)
	want(fact.OfferAnswered{Wearer: ben, Offer: offerToAll(ann, ben, first), Accept: true}, 2*trading.MaxSent)

	offerToAll(ann, ben, second)
	want(fact.CopyOffered{Wearer: ben, Friend: ann, Copy: first}, 0)
	want(formed(ann, ben), 0)
	want(formed(ann, wearer("0")), 0)
	want(formed(ben, wearer("0")), 0)
	sports := make([]string, rules.MaxSports)
	for i := range sports {
		sports[i] = fmt.Sprint("sport-", i)
	}
	want(fact.RulesAdopted{Rules: rulesWith(1, rules.MaxSports, fact.Thresholds{Bronze: 1, Silver: 2, Gold: 3}, sports...)}, 0)
	want(ended(ann, ben), 2*(rules.MaxSports+1)+2)
	if most := 2*(rules.MaxSports+len(fact.Medals())) + 2; most > 256 {
		t.Errorf("with all medals, the end of a friendship derives %d facts", most)
	}

	want(fact.CopyOffered{Wearer: ann, Friend: wearer("other"), Copy: second}, 0)
	for i := range trading.MaxReceived {
		p := wearer(fmt.Sprint(i))
		want(fact.CopyOffered{Wearer: p, Friend: ann, Copy: collect(p)}, 0)
	}
	tooMany(fact.CopyOffered{Wearer: wearer("late"), Friend: ann, Copy: collect(wearer("late"))})
	want(fact.WearerErased{Wearer: ann}, trading.MaxSent+trading.MaxReceived)
	w.check()
}

// bucketSpy records the buckets that a fold writes to.
type bucketSpy struct {
	kv.Tx
	written map[string]bool
}

func (s bucketSpy) Put(bucket string, key, value []byte) {
	s.written[bucket] = true
	s.Tx.Put(bucket, key, value)
}

// TestNothingStoredWithoutEditions protects the digests of released logs.
func TestNothingStoredWithoutEditions(t *testing.T) {
	t.Parallel()
	d, written := &dealer{Rand: rand.New(rand.NewPCG(testseed.Default(), 0)), market: newMarket()}, map[string]bool{}
	if err := view.NewMemory().Update(func(tx kv.Tx) error {
		for seq := range fact.Seq(1000) {
			f := d.next()
			if _, adoption := f.(fact.EditionsAdopted); !adoption {
				Core{}.Step(bucketSpy{tx, written}, fact.Entry{Seq: seq + 1, Record: fact.Record{Fact: f}})
			}
		}
		return nil
	}); err != nil || !written[wearers] {
		t.Fatalf("got %v and the buckets %v", err, written)
	}
	for bucket := range written {
		if strings.HasPrefix(bucket, "trade") {
			t.Errorf("the fold wrote to %s", bucket)
		}
	}
}
