package wall_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/wall"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// model is the wall as its rules say it, counted anew from the whole story each time.
type model struct {
	now                     fact.UnixMilli
	paired, allowed, erased map[string]bool
	story                   []event
}

// event is that a friendship formed or ended, or that somebody got a medal.
type event struct {
	a, b   string // of a medal the same one
	more   int    // -1 = the friendship ended
	medal  fact.Medal
	at     fact.UnixMilli
	counts fact.UnixMilli // from when on
	spark  bool
}

func (m *model) stands(name string) bool { return m.paired[name] && m.allowed[name] && !m.erased[name] }

func (m *model) add(e event) {
	e.at, e.counts = m.now, m.now
	later := !m.stands(e.a) || !m.stands(e.b)
	e.spark = later && e.more > 0
	for _, before := range m.story {
		if before.counts <= m.now {
			continue
		}
		same := before.a == e.a && before.b == e.b
		follows := e.medal != 0 && (before.a == e.a || before.b == e.a)
		later = later || same || follows
	}
	if later {
		e.counts = m.now.Add(90 * time.Second)
	}
	m.story = append(m.story, e)
}

func (m *model) friends(a, b string) bool {
	n := 0
	for _, e := range m.story {
		if e.a == a && e.b == b {
			n += e.more
		}
	}
	return n > 0
}

// counted returns how many friends the wall may say that somebody has, and their best medal.
func (m *model) counted(name string) (friends int, medal fact.Medal) {
	for _, e := range m.story {
		if e.counts <= m.now && (e.a == name || e.b == name) {
			friends += e.more
			medal = max(medal, e.medal)
		}
	}
	return friends, medal
}

// page is what somebody sees who takes the messages of one viewing.
type page struct {
	viewing wall.Viewing
	people  map[uint32]*gatewayv1.WallPerson
	friends map[[2]uint32]bool
	sparks  int
	totals  *gatewayv1.WallTotals
	leaders []*gatewayv1.WallPlace
}

func (p *page) take(t *rapid.T, c wall.Change) {
	for m := range p.viewing.Messages(c) {
		if m.GetAnew() {
			p.people, p.friends = map[uint32]*gatewayv1.WallPerson{}, map[[2]uint32]bool{}
		}
		for _, one := range m.GetPeople() {
			p.people[one.GetNumber()] = one
		}
		for _, number := range m.GetGone() {
			if p.people[number] == nil {
				t.Fatalf("%d is gone, who never was there", number)
			}
			delete(p.people, number)
			maps.DeleteFunc(p.friends, func(at [2]uint32, _ bool) bool { return at[0] == number || at[1] == number })
		}
		at := func(f *gatewayv1.WallFriendship) [2]uint32 {
			if p.people[f.GetA()] == nil || p.people[f.GetB()] == nil {
				t.Fatalf("a friendship of %d and %d, who are not both there", f.GetA(), f.GetB())
			}
			return [2]uint32{min(f.GetA(), f.GetB()), max(f.GetA(), f.GetB())}
		}
		for _, f := range m.GetFriendships() {
			p.friends[at(f)] = true
		}
		for _, f := range m.GetEnded() {
			delete(p.friends, at(f))
		}
		p.sparks += int(m.GetSparks())
		if m.HasTotals() {
			p.totals = m.GetTotals()
		}
		if len(m.GetLeaders()) > 0 {
			p.leaders = m.GetLeaders()
		}
	}
}

// shows returns the people and the friendships, by name and in order.
func (p *page) shows() (lines []string) {
	for _, one := range p.people {
		lines = append(lines, fmt.Sprintf("%s %d %s", one.GetName(), one.GetFriends(), one.GetMedal()))
	}
	for at := range p.friends {
		a, b := p.people[at[0]].GetName(), p.people[at[1]].GetName()
		lines = append(lines, min(a, b)+"-"+max(a, b))
	}
	slices.Sort(lines)
	return lines
}

func (m *model) shows(names []string) (lines []string) {
	for i, a := range names {
		if !m.stands(a) {
			continue
		}
		friends, medal := m.counted(a)
		text := ""
		if medal != 0 {
			text = medal.String()
		}
		lines = append(lines, fmt.Sprintf("%s %d %s", a, friends, text))
		for _, b := range names[i+1:] {
			if m.stands(b) && m.friends(a, b) {
				lines = append(lines, a+"-"+b)
			}
		}
	}
	slices.Sort(lines)
	return lines
}

// TestWall lets few people do everything in any order, while three look: one takes each change, one several as one, and one has just
// come. They see the same, which is what the model says: nobody who does not allow it, no friendship of theirs, and nothing of what they do
// for 30 s.
func TestWall(t *testing.T) {
	names := []string{"ann", "ben", "cho", "dee", "eve"}
	rapid.Check(t, func(t *rapid.T) {
		w := wall.New(rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0)))
		m := &model{paired: map[string]bool{}, allowed: map[string]bool{}, erased: map[string]bool{}}
		var steady, slow page
		var missed []wall.Change
		steady.take(t, w.Whole())
		slow.take(t, w.Whole())
		seq := fact.Seq(0)
		step := func(f fact.Fact) {
			seq++
			w.Step(fact.Entry{Seq: seq, Stored: m.now, Record: fact.Record{Fact: f, Derivation: fact.Derivation{Cause: seq}}})
		}
		one := rapid.SampledFrom(names)
		for range rapid.IntRange(1, 60).Draw(t, "acts") {
			a, b := one.Draw(t, "a"), one.Draw(t, "b")
			lo, hi := pair(a, b)
			a, b = min(a, b), max(a, b)
			switch act := rapid.SampledFrom([]string{"pair", "allow", "allow", "withdraw", "erase", "meet", "meet", "meet", "part", "medal", "wait", "wait"}).Draw(t, "act"); act {
			case "pair":
				m.paired[a] = true
				step(fact.PinPaired{Wearer: lo})
			case "allow", "withdraw":
				m.allowed[a] = act == "allow"
				if w.Withdraw(lo); m.allowed[a] {
					w.Allow(lo, wall.Card{Name: a})
				}
			case "erase":
				m.erased[a] = true
				step(fact.WearerErased{Wearer: lo})
			case "meet", "part":
				if a != b && m.friends(a, b) == (act == "part") {
					m.add(event{a: a, b: b, more: map[string]int{"meet": 1, "part": -1}[act]})
				}
				if act == "meet" { // of friends, or of one with themselves, it changes nothing
					step(fact.FriendshipFormed{Lo: lo, Hi: hi})
				} else {
					step(fact.FriendshipEnded{Lo: lo, Hi: hi})
				}
			case "medal":
				medal := rapid.SampledFrom(fact.Medals()).Draw(t, "medal")
				m.add(event{a: a, b: a, medal: medal})
				step(fact.MedalAwarded{Wearer: lo, Medal: medal})
			case "wait":
				m.now = m.now.Add(time.Duration(rapid.IntRange(0, 50_000).Draw(t, "ms")) * time.Millisecond)
				w.Pass(m.now)
			}
			if rapid.IntRange(0, 2).Draw(t, "unseen") == 0 { // several acts make one change
				continue
			}
			change, news := w.Next()
			if news {
				steady.take(t, change)
				missed = append(missed, change)
			}
			if len(missed) > 0 && rapid.IntRange(0, 4).Draw(t, "slow") == 0 {
				slow.take(t, wall.Merge(missed...))
				missed = nil
			}
			want := m.shows(names)
			if got := steady.shows(); !slices.Equal(got, want) {
				t.Fatalf("shown: %q\nwant:  %q", got, want)
			}
			m.checkNumbers(t, &steady)
		}
		if change, news := w.Next(); news {
			steady.take(t, change)
			missed = append(missed, change)
		}
		if len(missed) > 0 {
			slow.take(t, wall.Merge(missed...))
		}
		var late page
		late.take(t, w.Whole())
		if got, late := slow.shows(), late.shows(); !slices.Equal(got, steady.shows()) || !slices.Equal(late, steady.shows()) || slow.sparks != steady.sparks {
			t.Fatalf("who is slow sees %q and %d sparks, who has come %q, and who takes each change %q and %d", got, slow.sparks, late, steady.shows(), steady.sparks)
		}
	})
}

// checkNumbers compares sparks and sums.
func (m *model) checkNumbers(t *rapid.T, p *page) {
	var least, most int
	var friendships uint64
	for _, e := range m.story {
		if e.spark && e.at.Add(90*time.Second) <= m.now {
			least++
		}
		if e.spark && e.at.Add(30*time.Second) <= m.now {
			most++
		}
		if e.counts <= m.now {
			friendships += uint64(e.more)
		}
	}
	if p.sparks < least || p.sparks > most {
		t.Fatalf("%d sparks, want %d to %d", p.sparks, least, most)
	}
	if got := p.totals.GetFriendships(); got != friendships {
		t.Fatalf("%d friendships in all, want %d", got, friendships)
	}
	for _, l := range p.leaders {
		if one := p.people[l.GetNumber()]; l.GetNumber() == 0 && l.GetFriends() != 0 || l.GetNumber() != 0 && uint64(one.GetFriends()) != l.GetFriends() {
			t.Fatalf("leader %v, who is %v", l, one)
		}
	}
}

// TestCrowded: a wall is never fuller than it may be, and who waited comes when somebody leaves.
func TestCrowded(t *testing.T) {
	w := wall.New(rand.New(rand.NewPCG(1, 1)))
	name := func(i int) fact.WearerID { return id(fmt.Sprint("w", i)) }
	for i := range wall.MaxPeople + 2 {
		w.Step(fact.Entry{Record: fact.Record{Fact: fact.PinPaired{Wearer: name(i)}}})
		w.Allow(name(i), wall.Card{})
	}
	if c, _ := w.Next(); len(c.People) != wall.MaxPeople {
		t.Errorf("%d people, want %d", len(c.People), wall.MaxPeople)
	}
	w.Withdraw(name(7))
	if c, _ := w.Next(); len(c.People) != 1 || len(c.Gone) != 1 {
		t.Errorf("one left: got %+v, want one in their place", c)
	}
}

// TestClockGoesBack: what waits when the time of the log is corrected comes 90 s later by the new time.
func TestClockGoesBack(t *testing.T) {
	p := newPlayer()
	p.wall.Pass(1e12)
	p.step(fact.FriendshipFormed{Lo: id("ann"), Hi: id("ben")})
	p.wall.Pass(1e9)
	if c, _ := p.wall.Next(); c.Sparks != 0 || c.Totals != nil {
		t.Errorf("at once: %+v", c)
	}
	p.wall.Pass(1e9 + 90_000)
	if c, _ := p.wall.Next(); c.Sparks != 1 || c.Totals == nil {
		t.Errorf("90 s later: %+v", c)
	}
}
