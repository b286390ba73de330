package rewards

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/services/rewards/trading"
)

// market is a model of the rules of trading. It keeps one owner per copy and one list of offers, and searches them for every answer.
type market struct {
	rules   fact.Editions
	adopted fact.Seq
	owners  map[fact.Copy]fact.WearerID // including erased ones
	people  map[fact.WearerID]*collector
	offers  []*trading.Offer
	trades  []trading.Offer
	parted  map[[2]fact.WearerID]bool
	started map[uint32][]fact.Day // the days of the earned packs in each series without dates

	receipts []fact.Fact // of the current step
}

type collector struct {
	erased               bool
	friends, mostFriends uint32
	waiting              uint32
	opened               []fact.Day // the day on which each pack counted
	sinceReset           int        // the index in opened of the first pack of the latest day
	visited              []fact.EditionID
}

func newMarket() *market {
	return &market{
		owners: map[fact.Copy]fact.WearerID{}, people: map[fact.WearerID]*collector{}, parted: map[[2]fact.WearerID]bool{},
		started: map[uint32][]fact.Day{},
	}
}

func (m *market) person(w fact.WearerID) *collector {
	if m.people[w] == nil {
		m.people[w] = &collector{waiting: 1}
	}
	return m.people[w]
}

func (m *market) edition(id fact.EditionID) fact.Edition { return editionIn(m.rules.List, id) }

func editionIn(list []fact.Edition, id fact.EditionID) fact.Edition {
	for _, e := range list {
		if e.ID == id {
			return e
		}
	}
	return fact.Edition{}
}

func (m *market) count(id fact.EditionID) (n trading.Count) {
	for c, owner := range m.owners {
		if c.Edition == id {
			if n.Issued++; m.person(owner).erased {
				n.Retired++
			}
		}
	}
	for _, p := range m.people {
		if slices.Contains(p.visited, id) {
			n.Visits++
		}
	}
	return n
}

func (m *market) copies(w fact.WearerID) []fact.Copy {
	list := slices.DeleteFunc(slices.Collect(maps.Keys(m.owners)), func(c fact.Copy) bool { return m.owners[c] != w || m.person(w).erased })
	slices.SortFunc(list, func(a, b fact.Copy) int { return cmp.Or(int(a.Edition)-int(b.Edition), int(a.Number)-int(b.Number)) })
	return list
}

func (m *market) open(matches func(*trading.Offer) bool) []*trading.Offer {
	return slices.DeleteFunc(slices.Clone(m.offers), func(o *trading.Offer) bool { return o.Accepted || o.Ending != 0 || !matches(o) })
}

func (m *market) between(from, to fact.WearerID) []*trading.Offer {
	return m.open(func(o *trading.Offer) bool { return o.From == from && o.To == to })
}

func end(offers []*trading.Offer, ending fact.OfferEnding) (derived []fact.Fact) {
	for _, o := range offers {
		o.Ending = ending
		derived = append(derived, fact.OfferEnded{Offer: o.ID, From: o.From, To: o.To, Ending: ending})
	}
	return derived
}

func (m *market) step(seq fact.Seq, f fact.Fact) []fact.Fact {
	m.receipts = nil
	derived := m.apply(seq, f)
	return append(derived, m.receipts...)
}

func (m *market) give(c fact.Copy, w fact.WearerID) {
	m.owners[c] = w
	if e := m.edition(c.Edition); e.Limit != 0 && e.Appearance != (fact.Appearance{}) {
		m.receipts = append(m.receipts, fact.CopyReceived{Wearer: w, Copy: c, Limit: e.Limit, Appearance: e.Appearance})
	}
}

func (m *market) apply(seq fact.Seq, f fact.Fact) []fact.Fact {
	switch f := f.(type) {
	case fact.FriendshipFormed:
		m.befriend(f.Lo, f.Hi, true)
	case fact.FriendshipEnded:
		m.befriend(f.Lo, f.Hi, false)
		return end(slices.Concat(m.between(f.Lo, f.Hi), m.between(f.Hi, f.Lo)), fact.OfferNotFriends)
	case fact.WearerErased:
		m.person(f.Wearer).erased = true
		return end(m.open(func(o *trading.Offer) bool { return o.From == f.Wearer || o.To == f.Wearer }), fact.OfferNotFriends)
	case fact.EditionsAdopted:
		return m.adopt(seq, f)
	case fact.PackOpened:
		return m.openPack(f)
	case fact.PlaceVisited:
		return m.visit(f)
	case fact.CopyOffered:
		return m.offer(seq, f)
	case fact.OfferAnswered:
		return m.answer(f)
	}
	return nil
}

func (m *market) befriend(a, b fact.WearerID, formed bool) {
	for _, p := range []*collector{m.person(a), m.person(b)} {
		before := p.friends
		if formed {
			p.friends++
		} else if p.friends > 0 {
			p.friends--
		}
		if m.adopted != 0 {
			if p.mostFriends = max(p.mostFriends, before); p.friends > p.mostFriends {
				if p.mostFriends++; p.waiting < m.rules.Packs.Waiting {
					p.waiting++
				}
			}
		}
	}
	if m.adopted != 0 {
		m.parted[[2]fact.WearerID{a, b}], m.parted[[2]fact.WearerID{b, a}] = !formed, !formed
	}
}

func (m *market) adopt(seq fact.Seq, f fact.EditionsAdopted) []fact.Fact {
	next := f.Editions
	if m.adopted != 0 && next.Off == m.rules.Off && next.Packs == m.rules.Packs && next.Pacing == m.rules.Pacing && slices.Equal(next.List, m.rules.List) {
		return []fact.Fact{fact.TradeRefused{Refusal: fact.TradeRepeated}}
	}
	if f.After != m.adopted {
		return []fact.Fact{fact.TradeRefused{Refusal: fact.TradeStale}}
	}
	const unlimited = 1 << 30
	for _, was := range m.rules.List {
		is, issued := editionIn(next.List, was.ID), m.count(was.ID).Issued
		limit := cmp.Or(is.Limit, unlimited)
		if issued > 0 && (is.ID == 0 || is.Series != was.Series || limit < issued || limit > cmp.Or(was.Limit, unlimited)) {
			return []fact.Fact{fact.TradeRefused{Edition: was.ID, Refusal: fact.TradeHasCopies}}
		}
	}
	m.rules, m.adopted = next, seq
	return nil
}

// refuse returns the first refusal that applies to a wearer's command, or nil.
func (m *market) refuse(w fact.WearerID, place fact.EditionID, repeated bool, own ...condition) []fact.Fact {
	common := []condition{{m.person(w).erased, fact.TradeErased}, {repeated, fact.TradeRepeated}, {m.adopted == 0 || m.rules.Off, fact.TradeOff}}
	for _, c := range append(common, own...) {
		if c.applies {
			return []fact.Fact{fact.TradeRefused{Wearer: w, Edition: place, Refusal: c.refusal}}
		}
	}
	return nil
}

type condition struct {
	applies bool
	refusal fact.TradeRefusal
}

func (m *market) soldOut(e fact.Edition) bool { return e.Limit != 0 && m.count(e.ID).Issued == e.Limit }

func inDays(e fact.Edition, day fact.Day) bool { return e.First <= day && day <= cmp.Or(e.Last, day) }

// tickets lists each edition that a pack can contain, as often as its weight.
func (m *market) tickets(day fact.Day) (list []fact.Edition) {
	for _, e := range m.rules.List {
		if inDays(e, day) && !m.soldOut(e) && (e.Limit == 0 || m.rules.Pacing.Attendees == 0) {
			list = append(list, slices.Repeat([]fact.Edition{e}, int(e.Weight))...)
		}
	}
	return list
}

// pooled lists the editions that paced packs draw from the pool.
func (m *market) pooled(day fact.Day) []fact.Edition {
	return slices.DeleteFunc(slices.Clone(m.rules.List), func(e fact.Edition) bool {
		return m.rules.Pacing.Attendees == 0 || e.Limit == 0 || e.Weight == 0 || !inDays(e, day)
	})
}

// pool lists an edition once for each copy that is not issued, and whose day has come.
func (m *market) pool(day fact.Day) (list []fact.Edition) {
	pacing := m.rules.Pacing
	for _, e := range m.pooled(day) {
		days := []fact.Day{cmp.Or(max(e.First, pacing.First), slices.Min(append([]fact.Day{day}, m.started[e.Series]...)))}
		for next := days[0] + 1; len(days) < 3 && next <= cmp.Or(e.Last, next) && next <= cmp.Or(pacing.Last, next); next++ {
			days = append(days, next)
		}
		parts := uint32(len(days))
		for number := m.count(e.ID).Issued + 1; number <= e.Limit; number++ {
			if days[(number*parts-uint32(e.ID)%parts-1)/e.Limit] <= day {
				list = append(list, e)
			}
		}
	}
	return list
}

// rare returns the edition that a pack draws from the pool, or the zero edition.
func (m *market) rare(f fact.PackOpened) fact.Edition {
	if m.rules.Pacing.Attendees == 0 || f.Pack == 1 || f.Early {
		return fact.Edition{}
	}
	for _, e := range m.pooled(f.Day) {
		if e.First == 0 && m.rules.Pacing.First == 0 {
			m.started[e.Series] = append(m.started[e.Series], f.Day)
		}
	}
	var tickets []fact.Edition
	for _, e := range m.pool(f.Day) {
		tickets = append(tickets, e, e)
	}
	for len(tickets) < int(m.rules.Pacing.Attendees*m.rules.Packs.PerDay) {
		tickets = append(tickets, fact.Edition{})
	}
	sum := sha256.Sum256(slices.Concat(f.Random[:], []byte{255}))
	return tickets[binary.BigEndian.Uint64(sum[:8])%uint64(len(tickets))]
}

// openedOn returns the packs that count against the limit of a day.
func (p *collector) openedOn(day fact.Day) uint32 {
	if n := len(p.opened); n > 0 && day <= p.opened[n-1] && day >= p.opened[n-1]-2 {
		return uint32(n - p.sinceReset)
	}
	return 0
}

func (m *market) issue(w fact.WearerID, e fact.Edition) fact.Fact {
	c := fact.Copy{Edition: e.ID, Number: m.count(e.ID).Issued + 1}
	m.give(c, w)
	return fact.CopyIssued{Wearer: w, Copy: c, Series: e.Series, Limit: e.Limit}
}

func (m *market) openPack(f fact.PackOpened) (derived []fact.Fact) {
	p := m.person(f.Wearer)
	opened := uint32(len(p.opened))
	if refused := m.refuse(f.Wearer, 0, f.Pack > 0 && f.Pack == opened,
		condition{f.Pack > 0 && f.Pack < opened, fact.TradeRepeated},
		condition{f.Pack != opened+1 || p.waiting == 0, fact.TradeNoPack},
		condition{p.openedOn(f.Day) >= m.rules.Packs.PerDay, fact.TradeDailyLimit},
		condition{len(m.tickets(f.Day)) == 0, fact.TradeNoEditions},
	); refused != nil {
		return refused
	}
	if p.waiting--; p.openedOn(f.Day) == 0 {
		p.sinceReset, p.opened = len(p.opened), append(p.opened, f.Day)
	} else {
		p.opened = append(p.opened, p.opened[opened-1])
	}
	rare := m.rare(f)
	for i := range m.rules.Packs.Size {
		if rare.ID != 0 && i+1 == m.rules.Packs.Size {
			derived = append(derived, m.issue(f.Wearer, rare))
		} else if tickets := m.tickets(f.Day); len(tickets) > 0 {
			sum := sha256.Sum256(slices.Concat(f.Random[:], []byte{byte(i)}))
			derived = append(derived, m.issue(f.Wearer, tickets[binary.BigEndian.Uint64(sum[:8])%uint64(len(tickets))]))
		}
	}
	return derived
}

func (m *market) visit(f fact.PlaceVisited) []fact.Fact {
	p, e := m.person(f.Wearer), m.edition(f.Edition)
	if refused := m.refuse(f.Wearer, f.Edition, slices.Contains(p.visited, f.Edition),
		condition{e.ID == 0 || e.Series != 0, fact.TradeUnknownEdition},
		condition{!inDays(e, f.Day), fact.TradeWrongDay},
	); refused != nil {
		return refused
	}
	if p.visited = append(p.visited, e.ID); m.soldOut(e) {
		return []fact.Fact{fact.TradeRefused{Wearer: f.Wearer, Edition: e.ID, Refusal: fact.TradeSoldOut}}
	}
	return []fact.Fact{m.issue(f.Wearer, e)}
}

func (m *market) offer(seq fact.Seq, f fact.CopyOffered) []fact.Fact {
	pending := m.between(f.Wearer, f.Friend)
	refused := m.refuse(f.Wearer, 0, len(pending) > 0 && pending[0].Copy == f.Copy && pending[0].Wanted == f.Wanted,
		condition{f.Wearer == f.Friend || m.parted[[2]fact.WearerID{f.Wearer, f.Friend}] || m.person(f.Friend).erased, fact.TradeNotFriends},
		condition{m.owners[f.Copy] != f.Wearer, fact.TradeNotOwner},
		condition{m.edition(f.Wanted).ID != f.Wanted, fact.TradeUnknownEdition},
		condition{len(pending) > 0, fact.TradeOfferPending},
	)
	if refused == nil {
		m.offers = append(m.offers, &trading.Offer{ID: seq, From: f.Wearer, To: f.Friend, Copy: f.Copy, Wanted: f.Wanted})
	}
	return refused
}

func (m *market) answer(f fact.OfferAnswered) []fact.Fact {
	i := slices.IndexFunc(m.offers, func(o *trading.Offer) bool {
		return o.ID == f.Offer && (o.To == f.Wearer || o.From == f.Wearer && !f.Accept)
	})
	if i < 0 {
		return m.refuse(f.Wearer, 0, false, condition{true, fact.TradeOfferEnded})
	}
	o := m.offers[i]
	var returned fact.Copy
	candidates := m.copies(o.To)
	for _, crossed := range m.between(o.To, o.From) {
		candidates = append(candidates, crossed.Copy)
	}
	for _, c := range candidates {
		if c.Edition == o.Wanted {
			returned = c
		}
	}
	if refused := m.refuse(f.Wearer, 0, f.Accept && o.Accepted || !f.Accept && o.Ending != 0,
		condition{o.Ending == fact.OfferCopyMoved, fact.TradeNotOwner},
		condition{o.Ending == fact.OfferNotFriends, fact.TradeNotFriends},
		condition{o.Ending != 0 || o.Accepted, fact.TradeOfferEnded},
		condition{f.Accept && returned.Edition != o.Wanted, fact.TradeLacksWanted},
	); refused != nil {
		return refused
	}
	if !f.Accept {
		return end(m.offers[i:i+1], map[fact.WearerID]fact.OfferEnding{o.To: fact.OfferDeclined, o.From: fact.OfferWithdrawn}[f.Wearer])
	}
	o.Accepted, o.Returned = true, returned
	m.give(o.Copy, o.To)
	if m.trades = append(m.trades, *o); o.Wanted != 0 {
		m.give(returned, o.From)
	}
	derived := []fact.Fact{fact.CopiesTraded{Offer: o.ID, From: o.From, To: o.To, Given: o.Copy, Returned: returned}}
	for _, moved := range []fact.Copy{o.Copy, returned} {
		others := m.open(func(other *trading.Offer) bool { return other.Copy == moved })
		slices.SortFunc(others, func(a, b *trading.Offer) int { return slices.Compare(a.To[:], b.To[:]) })
		derived = append(derived, end(others, fact.OfferCopyMoved)...)
	}
	return derived
}
