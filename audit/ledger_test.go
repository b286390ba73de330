package audit_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
)

// The editions of a market: two in packs, and a place with two copies.
const commonEdition, rareEdition, placeEdition fact.EditionID = 101, 110, 900

func marketEditions() fact.Editions {
	return fact.Editions{Packs: fact.Packs{Size: 3, Waiting: 3, PerDay: 3}, List: []fact.Edition{
		{ID: commonEdition, Series: 1, Weight: 10}, {ID: rareEdition, Series: 1, Weight: 10, Limit: 2}, {ID: placeEdition, Limit: 2},
	}}
}

func placeCopy(n uint32) fact.Copy { return fact.Copy{Edition: placeEdition, Number: n} }

// A market is a log with three friends, from before trading began. Ana has visited the place, and owns its first copy.
type market struct {
	*verifyWorld
	ana, ben, cleo fact.WearerID
	adopted        fact.Seq
}

func openMarket(w *verifyWorld) *market {
	all := w.crowdOf(3)
	m := &market{verifyWorld: w, ana: wearerOf(all[0]), ben: wearerOf(all[1]), cleo: wearerOf(all[2])}
	m.adopted = w.add(fact.EditionsAdopted{Editions: marketEditions()})
	m.visit(m.ana)
	return m
}

func (m *market) today() fact.Day { return rules.DayAt(verifyRules().Zone, m.now) }

func (m *market) visit(w fact.WearerID) fact.Seq {
	return m.add(fact.PlaceVisited{Wearer: w, Edition: placeEdition, Day: m.today()})
}

// offer offers the place's first copy.
func (m *market) offer(from, to fact.WearerID, wanted fact.EditionID) fact.Seq {
	return m.add(fact.CopyOffered{Wearer: from, Friend: to, Copy: placeCopy(1), Wanted: wanted})
}

func (m *market) accept(w fact.WearerID, offer fact.Seq) fact.Seq {
	return m.add(fact.OfferAnswered{Wearer: w, Offer: offer, Accept: true})
}

func (m *market) block(w, other fact.WearerID) fact.Blocked {
	return fact.Blocked{Wearer: w, Pin: m.pinOf(w).ID(), Other: other}
}

// limit returns an adoption that changes the place's limit.
func (m *market) limit(n uint32) fact.EditionsAdopted {
	e := marketEditions()
	e.List[2].Limit = n
	return fact.EditionsAdopted{Editions: e, After: m.adopted}
}

// play adds every kind of trading fact. The place's first copy goes from Ana to Ben and then to Cleo, who is erased.
func (m *market) play() {
	for i, w := range []fact.WearerID{m.ana, m.ben, m.cleo, m.cleo} {
		m.add(fact.PackOpened{Wearer: w, Pack: 1, Day: m.today(), Random: [16]byte{byte(i)}})
	}
	m.visit(m.ben)
	m.visit(m.cleo) // sold out
	m.add(m.limit(3))
	m.add(fact.OfferAnswered{Wearer: m.ben, Offer: m.offer(m.ana, m.ben, 0)})
	m.add(fact.OfferAnswered{Wearer: m.ana, Offer: m.offer(m.ana, m.ben, 0)})
	late := m.offer(m.ana, m.cleo, 0)
	m.accept(m.ben, m.offer(m.ana, m.ben, commonEdition))
	m.accept(m.cleo, late)
	m.accept(m.cleo, m.offer(m.ben, m.cleo, 0))
	m.offer(m.cleo, m.ana, 0)
	m.add(fact.WearerErased{Wearer: m.cleo})
	off := marketEditions()
	off.Off = true
	m.adopted = m.add(fact.EditionsAdopted{Editions: off, After: m.adopted})
	m.visit(m.ben)
}

// forge returns the log with more facts at its end, which no service has folded. Derived ones have the given cause, or else the fact
// before them.
func (m *market) forge(cause fact.Seq, facts ...fact.Fact) []eventlog.Message {
	messages := m.messages()
	for _, f := range facts {
		r, last := fact.Record{Fact: f}, fact.Seq(len(messages))
		if f.Family().Derived() {
			if r.Derivation = (fact.Derivation{Cause: cause, Count: 1}); cause == 0 {
				r.Derivation.Cause = last
			}
		}
		payload, err := eventlog.Encode(r)
		if err != nil {
			m.t.Fatal(err)
		}
		messages = append(messages, eventlog.Message{Seq: last + 1, Stored: m.now, Family: f.Family(), Payload: payload})
	}
	return messages
}

func ledgerFindings(r audit.Report) (list []string) {
	for _, f := range r.Findings {
		if slices.Contains([]audit.Kind{audit.CopyDuplicated, audit.CopyOverIssued, audit.CopyLost, audit.LimitChanged, audit.BadTrade}, f.Kind) {
			list = append(list, f.String())
		}
	}
	return list
}

// TestPlantedCopies forges one fault at a time. The ledger must report only that fault, and name its copy.
func TestPlantedCopies(t *testing.T) {
	t.Parallel()
	issue := func(w fact.WearerID, n uint32) fact.Fact {
		return fact.CopyIssued{Wearer: w, Copy: placeCopy(n), Limit: 2}
	}
	// gift forges an offer, an answer and their trade.
	gift := func(m *market, from, to, answers fact.WearerID, c fact.Copy, wanted fact.EditionID) []eventlog.Message {
		offer := fact.Seq(len(m.messages()) + 1)
		return m.forge(0, fact.CopyOffered{Wearer: from, Friend: to, Copy: c, Wanted: wanted}, fact.OfferAnswered{Wearer: answers, Offer: offer, Accept: true},
			fact.CopiesTraded{Offer: offer, From: from, To: to, Given: c})
	}
	for _, tt := range []struct {
		name  string
		kind  audit.Kind
		names string
		forge func(m *market) []eventlog.Message
	}{
		{"issued twice", audit.CopyDuplicated, "900/1", func(m *market) []eventlog.Message { return m.forge(0, issue(m.ben, 1)) }},
		{"a receipt for someone else", audit.CopyDuplicated, "900/1", func(m *market) []eventlog.Message {
			return m.forge(0, fact.CopyReceived{Wearer: m.ben, Copy: placeCopy(1), Limit: 2})
		}},
		{"a receipt with a lower limit", audit.CopyDuplicated, "900/1", func(m *market) []eventlog.Message {
			return m.forge(0, fact.CopyReceived{Wearer: m.ana, Copy: placeCopy(1), Limit: 1})
		}},
		{"given to two friends", audit.CopyDuplicated, "900/1", func(m *market) []eventlog.Message {
			m.accept(m.ben, m.offer(m.ana, m.ben, 0))
			return gift(m, m.ana, m.cleo, m.cleo, placeCopy(1), 0)
		}},
		{"issued again after an erasure", audit.CopyDuplicated, "900/1", func(m *market) []eventlog.Message {
			m.add(fact.WearerErased{Wearer: m.ana})
			return m.forge(0, issue(m.ben, 1))
		}},
		{"beyond the limit", audit.CopyOverIssued, "900/3", func(m *market) []eventlog.Message {
			m.visit(m.ben)
			return m.forge(0, issue(m.cleo, 3))
		}},
		{"beyond a lowered limit", audit.CopyOverIssued, "900/2", func(m *market) []eventlog.Message {
			m.add(m.limit(1))
			return m.forge(m.visit(m.ben), issue(m.ben, 2))
		}},
		{"under a refused limit", audit.CopyOverIssued, "900/3", func(m *market) []eventlog.Message {
			m.visit(m.ben)
			m.add(m.limit(3))
			return m.forge(0, fact.CopyIssued{Wearer: m.cleo, Copy: placeCopy(3), Limit: 3})
		}},
		{"of no edition", audit.CopyOverIssued, "7/1", func(m *market) []eventlog.Message {
			return m.forge(0, fact.CopyIssued{Wearer: m.ben, Copy: fact.Copy{Edition: 7, Number: 1}})
		}},
		{"removed from the log", audit.CopyLost, "900/1", func(m *market) []eventlog.Message {
			m.visit(m.ben)
			i, _ := find[fact.CopyIssued](t, m.messages(), 0)
			return renumber(slices.Delete(m.messages(), i, i+1))
		}},
		{"given to an erased wearer", audit.CopyLost, "900/1", func(m *market) []eventlog.Message {
			m.add(fact.WearerErased{Wearer: m.ben})
			return gift(m, m.ana, m.ben, m.ben, placeCopy(1), 0)
		}},
		{"taken from an erased wearer", audit.BadTrade, "900/1", func(m *market) []eventlog.Message {
			m.add(fact.WearerErased{Wearer: m.ana})
			return gift(m, m.ana, m.ben, m.ben, placeCopy(1), 0)
		}},
		{"never issued", audit.BadTrade, "900/2", func(m *market) []eventlog.Message { return gift(m, m.ana, m.ben, m.ben, placeCopy(2), 0) }},
		{"accepted by the sender", audit.BadTrade, "900/1", func(m *market) []eventlog.Message { return gift(m, m.ana, m.ben, m.ana, placeCopy(1), 0) }},
		{"half of a swap", audit.BadTrade, "900/1", func(m *market) []eventlog.Message {
			return gift(m, m.ana, m.ben, m.ben, placeCopy(1), commonEdition)
		}},
		{"withdrawn", audit.BadTrade, "900/1", func(m *market) []eventlog.Message {
			offer := m.offer(m.ana, m.ben, 0)
			m.add(fact.OfferAnswered{Wearer: m.ana, Offer: offer})
			return m.forge(m.accept(m.ben, offer), fact.CopiesTraded{Offer: offer, From: m.ana, To: m.ben, Given: placeCopy(1)})
		}},
		{"after a block", audit.BadTrade, "900/1", func(m *market) []eventlog.Message {
			m.add(m.block(m.ben, m.ana))
			return gift(m, m.ana, m.ben, m.ben, placeCopy(1), 0)
		}},
		{"between strangers, which the fold allows", audit.BadTrade, "900/1", func(m *market) []eventlog.Message {
			stranger := wearerOf(m.wearer())
			m.accept(stranger, m.offer(m.ana, stranger, 0))
			return m.messages()
		}},
		{"limit raised", audit.LimitChanged, "edition 900", func(m *market) []eventlog.Message { return m.forge(0, m.limit(3)) }},
		{"limit lifted", audit.LimitChanged, "edition 900", func(m *market) []eventlog.Message { return m.forge(0, m.limit(0)) }},
		{"edition removed", audit.LimitChanged, "edition 900", func(m *market) []eventlog.Message {
			return m.forge(0, fact.EditionsAdopted{Editions: fact.Editions{Packs: marketEditions().Packs}, After: m.adopted})
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			report := verify(t, tt.forge(openMarket(newVerifyWorld(t))), audit.Options{})
			got := ledgerFindings(report)
			if report.Verdict != audit.Broken || len(got) != 1 || !strings.Contains(got[0], string(tt.kind)) || !strings.Contains(got[0], tt.names) {
				t.Errorf("got %s with %q, want one %s that names %s", report.Verdict, got, tt.kind, tt.names)
			}
		})
	}
}

// TestTradingRaces appends several commands before any service responds. Such logs are valid, also if they are cut off anywhere.
func TestTradingRaces(t *testing.T) {
	t.Parallel()
	accept := func(m *market) fact.Fact {
		return fact.OfferAnswered{Wearer: m.ben, Offer: m.offer(m.ana, m.ben, 0), Accept: true}
	}
	visit := func(m *market) fact.Fact {
		return fact.PlaceVisited{Wearer: m.ben, Edition: placeEdition, Day: m.today()}
	}
	for name, tt := range map[string]struct {
		race func(m *market) []fact.Fact
		want audit.TradingTotals
	}{
		"block, then accept": {func(m *market) []fact.Fact { return []fact.Fact{m.block(m.ana, m.ben), accept(m)} }, audit.TradingTotals{Copies: 1, Trades: 1}},
		"accept, then erasure": {func(m *market) []fact.Fact {
			return []fact.Fact{accept(m), fact.WearerErased{Wearer: m.ana}, fact.WearerErased{Wearer: m.ben}}
		}, audit.TradingTotals{Copies: 1, Trades: 1}},
		"erasure, then accept": {func(m *market) []fact.Fact { return []fact.Fact{fact.WearerErased{Wearer: m.ana}, accept(m)} }, audit.TradingTotals{Copies: 1}},
		"visit, then a limit":  {func(m *market) []fact.Fact { return []fact.Fact{visit(m), m.limit(1)} }, audit.TradingTotals{Copies: 2}},
		"a limit, then visit":  {func(m *market) []fact.Fact { return []fact.Fact{m.limit(1), visit(m)} }, audit.TradingTotals{Copies: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMarket(newVerifyWorld(t))
			commands := tt.race(m)
			end := len(m.messages()) + len(commands)
			m.addTogether(commands...)
			if got := verify(t, m.messages(), audit.Options{}); got.Verdict != audit.Clean || *got.Trading != tt.want {
				t.Errorf("got %v and %+v, want no findings and %+v", got.Findings, got.Trading, tt.want)
			}
			for ; end < len(m.messages()); end++ {
				if got := verify(t, m.messages()[:end], audit.Options{Unfinished: true}); got.Verdict != audit.Clean {
					t.Errorf("the first %d facts: %v", end, got.Findings)
				}
			}
		})
	}
}

// addTogether appends facts, and folds the log strictly in order, so that all derived facts come after the last of them.
func (w *verifyWorld) addTogether(facts ...fact.Fact) {
	batches := [][]fact.Record{nil}
	for _, f := range facts {
		batches[0] = append(batches[0], fact.Record{Fact: f})
	}
	for ; len(batches) > 0; batches = batches[1:] {
		if _, err := w.log.Append(w.t.Context(), eventlog.Batch{Records: batches[0]}); err != nil {
			w.t.Fatal(err)
		}
		for _, m := range w.messages()[w.next-1:] {
			w.next++
			batches = append(batches, w.fold(m)...)
		}
	}
}

func TestTradingDays(t *testing.T) {
	t.Parallel()
	const midnight fact.UnixMilli = 1_600_095_600_000 // in Tokyo
	today := rules.DayAt(verifyRules().Zone, midnight)
	moveWest := func(m *market) {
		r := verifyRules()
		r.Zone = []fact.ZoneOffset{{Quarters: -40}}
		m.add(fact.RulesAdopted{Rules: r})
	}
	for name, tt := range map[string]struct {
		at     time.Duration // since midnight
		before func(m *market)
		day    fact.Day
		want   string
		late   bool // a sign may have been scanned offline on that day, so only the pack is suspect
	}{
		"today":                 {at: 12 * time.Hour, day: today, want: audit.Clean},
		"tomorrow":              {at: 12 * time.Hour, day: today + 1, want: audit.Suspect},
		"yesterday":             {at: 2 * time.Hour, day: today - 1, want: audit.Suspect, late: true},
		"48 hours ago":          {at: 23 * time.Hour, day: today - 2, want: audit.Suspect, late: true},
		"50 hours ago":          {at: 2 * time.Hour, day: today - 3, want: audit.Suspect},
		"across midnight":       {at: time.Minute, day: today - 1, want: audit.Clean},
		"a fast gateway":        {at: -time.Minute, day: today, want: audit.Clean},
		"the new zone":          {at: 12 * time.Hour, before: moveWest, day: today - 1, want: audit.Clean},
		"across a zone change":  {at: 12 * time.Hour, before: moveWest, day: today, want: audit.Clean},
		"the old zone, later":   {at: 12 * time.Hour, before: func(m *market) { moveWest(m); m.pass(m.now.Add(2 * time.Hour)) }, day: today, want: audit.Suspect},
		"a wrong clock at NATS": {at: 12 * time.Hour, before: func(m *market) { m.now = m.now.Add(400 * day) }, day: today, want: audit.Clean},
		"a corrected time": {at: 12 * time.Hour, day: today - 9, want: audit.Clean, before: func(m *market) {
			m.add(fact.TimeCorrected{Time: m.now.Add(-9 * day)})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			m := openMarket(newVerifyWorld(t))
			if m.pass(midnight.Add(tt.at)); tt.before != nil {
				tt.before(m)
			}
			pack := m.add(fact.PackOpened{Wearer: m.ben, Pack: 1, Day: tt.day})
			visit := m.add(fact.PlaceVisited{Wearer: m.ben, Edition: placeEdition, Day: tt.day})
			got := verify(t, m.messages(), audit.Options{})
			wrong := []at{{pack, audit.WrongDay}}
			if !tt.late {
				wrong = append(wrong, at{visit, audit.WrongDay})
			}
			if got.Verdict != tt.want || tt.want == audit.Suspect && !slices.Equal(placesOf(got), wrong) {
				t.Errorf("got %s with %v, want %s", got.Verdict, got.Findings, tt.want)
			}
		})
	}
}

func TestOwners(t *testing.T) {
	m := openMarket(newVerifyWorld(t))
	m.play()
	messages := m.messages()
	owners := func(filter audit.CopyFilter) []audit.CopyHistory {
		list, err := audit.Owners(t.Context(), each(messages, nil), filter)
		if err != nil {
			t.Fatal(err)
		}
		return list
	}
	owner := func(w fact.WearerID, by string, i int) audit.Owner {
		return audit.Owner{Wearer: w.String(), By: by, Seq: messages[i].Seq, Stored: messages[i].Stored.String()}
	}
	issued, _ := find[fact.CopyIssued](t, messages, 0)
	swapped, swap := find[fact.CopiesTraded](t, messages, 0)
	given, _ := find[fact.CopiesTraded](t, messages, 1)
	want := []audit.CopyHistory{{Edition: placeEdition, Number: 1, Limit: 2, Retired: true, Owners: []audit.Owner{
		owner(m.ana, "place", issued), owner(m.ben, "swap", swapped), owner(m.cleo, "gift", given),
	}}}
	if got := owners(audit.CopyFilter{Edition: placeEdition, Number: 1}); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if got := owners(audit.CopyFilter{Edition: placeEdition}); len(got) != 2 || got[1].Number != 2 || got[1].Retired {
		t.Errorf("the edition: got %+v", got)
	}
	anas := owners(audit.CopyFilter{Wearer: m.ana})
	i := slices.IndexFunc(anas, func(h audit.CopyHistory) bool {
		return h.Edition == swap.Returned.Edition && h.Number == swap.Returned.Number
	})
	if len(anas) != 5 || i < 0 || anas[i].Owners[0].Wearer != m.ben.String() || anas[i].Owners[1] != owner(m.ana, "swap", swapped) {
		t.Errorf("Ana's pack, place pin and swap: got %+v", anas)
	}
}

// TestReplaysIgnoreTrading compares the results of the other replays on two logs that differ only in trading.
func TestReplaysIgnoreTrading(t *testing.T) {
	var results []string
	for _, trading := range []bool{false, true} {
		w := newVerifyWorld(t)
		var all []*client.Pin
		if trading {
			m := openMarket(w)
			m.offer(m.ana, m.ben, 0) // the block ends it
			all = w.pins
		} else {
			all = w.crowdOf(3)
		}
		ana := wearerOf(all[0])
		w.add(fact.Blocked{Wearer: ana, Pin: all[0].ID(), Other: wearerOf(all[1])})
		w.meet(all[0], w.wearer())
		w.meet(all[0], w.wearer())
		w.add(awardOf(t, w, ana, "bronze"))
		if trading {
			w.add(fact.PackOpened{Wearer: ana, Pack: 1})
		}
		other := whatIf(t, w.messages(), settings("medals.gold=6", "medals.silver=5"))
		state, err := audit.WearerAt(t.Context(), each(w.messages(), nil), audit.Moment{}, ana)
		if err != nil || len(state.Medals) != 1 || state.Medals[0].Seq == 0 {
			t.Fatalf("got %+v, %v, want the silver medal and its sequence", state, err)
		}
		results = append(results, fmt.Sprint(other.Before, other.After, slices.Collect(other.Changes()), state.Friends, state.Medals[0].Award, len(state.Backgrounds)))
	}
	if results[0] != results[1] {
		t.Errorf("without trading: %s\nwith trading:    %s", results[0], results[1])
	}
}

// TestCompareTrading inserts one fact, which changes the sequences that later trading facts name.
func TestCompareTrading(t *testing.T) {
	var logs [2][]eventlog.Message
	for i := range logs {
		w := newVerifyWorld(t)
		if i == 1 {
			w.add(fact.TimePassed{Time: 1})
			w.now -= 1000
		}
		m := &market{verifyWorld: w, ana: fact.WearerID{1}, ben: fact.WearerID{2}, cleo: fact.WearerID{3}}
		m.adopted = w.add(fact.EditionsAdopted{Editions: marketEditions()})
		m.visit(m.ana)
		m.play()
		logs[i] = w.messages()
	}
	if d := compareLogs(t, logs[0], logs[1]).Difference; d == nil || d.Kind != audit.OnlyInB || d.OnlyB != 1 {
		t.Errorf("got %+v, want one fact only in B", d)
	}
}
