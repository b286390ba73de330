package harness

import (
	"context"
	"iter"
	"maps"
	"slices"
	"sync"
	"testing"

	"pinfold/client"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// Ledger records the packs and trades that a gateway confirmed to a crowd, and compares them with the API and the log.
type Ledger struct {
	mu     sync.Mutex
	packs  map[packID][]fact.Copy
	trades map[fact.Seq]fact.CopiesTraded
	owners map[fact.Copy]fact.WearerID
}

// offersPerEpoch is what each restore adds to the ids of offers, which are otherwise their sequences.
const offersPerEpoch = 1 << 40

type packID struct {
	wearer fact.WearerID
	pack   uint32
}

// NewLedger returns a ledger of the crowd that c will create.
func NewLedger(t testing.TB, c *crowd.Config) *Ledger {
	l := &Ledger{packs: map[packID][]fact.Copy{}, trades: map[fact.Seq]fact.CopiesTraded{}, owners: map[fact.Copy]fact.WearerID{}}
	move := func(c fact.Copy, from, to fact.WearerID) {
		if l.owners[c] != from {
			t.Errorf("copy %v went from %v to %v, but its owner was %v", c, from, to, l.owners[c])
		}
		l.owners[c] = to
	}
	c.Opened = func(wearer client.WearerID, pack uint32, copies []*logv1.Copy) {
		l.mu.Lock()
		defer l.mu.Unlock()
		id := packID{wearer, pack}
		for _, c := range copies {
			l.packs[id] = append(l.packs[id], eventlog.CopyFromProto(c))
			move(eventlog.CopyFromProto(c), fact.WearerID{}, wearer)
		}
	}
	c.Traded = func(o *rewardsv1.TradeOffer) {
		l.mu.Lock()
		defer l.mu.Unlock()
		f := fact.CopiesTraded{Offer: fact.Seq(o.GetId() % offersPerEpoch), Given: eventlog.CopyFromProto(o.GetCopy()), Returned: eventlog.CopyFromProto(o.GetReturned())}
		f.From, _ = fact.ParseWearerID(o.GetSender()) // an invalid id owns no copy
		f.To, _ = fact.ParseWearerID(o.GetRecipient())
		l.trades[f.Offer] = f
		if move(f.Given, f.From, f.To); o.GetWanted() != 0 {
			move(f.Returned, f.To, f.From)
		}
	}
	return l
}

// Counts returns the totals that the crowd's summary must have.
func (l *Ledger) Counts() crowd.Trading {
	return crowd.Trading{Packs: len(l.packs), Copies: len(l.owners), Trades: len(l.trades)}
}

// CheckHoldings checks that the API shows exactly the confirmed owners, and no open offer. The crowd must have finished.
func (l *Ledger) CheckHoldings(t testing.TB, people *crowd.Crowd) {
	t.Helper()
	var minSeq uint64
	for id := range l.trades {
		minSeq = max(minSeq, uint64(id))
	}
	owners, count := map[fact.Copy]fact.WearerID{}, 0
	for i := range people.Pins() {
		var h *rewardsv1.Holdings
		if err := client.Persist(t.Context(), func(ctx context.Context) (err error) {
			h, err = people.Session(i).Holdings(ctx, minSeq)
			return err
		}, nil); err != nil || len(h.GetOffers()) > 0 {
			t.Fatalf("person %d: got the offers %v, %v, want none", i, h.GetOffers(), err)
		}
		count, minSeq = count+len(h.GetCopies()), max(minSeq, h.GetSeq())
		for _, c := range h.GetCopies() {
			owners[eventlog.CopyFromProto(c)] = people.Session(i).Wearer()
		}
	}
	if count != len(l.owners) || !maps.Equal(owners, l.owners) {
		t.Errorf("the API shows %d copies, which differ from the %d confirmed ones or have other owners", count, len(l.owners))
	}
}

// CheckLog checks that the log has each confirmed pack and trade exactly once, and no other.
func (l *Ledger) CheckLog(t testing.TB, log iter.Seq[fact.Entry]) {
	t.Helper()
	commands, packs, trades, refused := map[fact.Seq]packID{}, map[packID][]fact.Copy{}, maps.Clone(l.trades), 0
	for e := range log {
		switch f := e.Fact.(type) {
		case fact.PackOpened:
			commands[e.Seq] = packID{f.Wearer, f.Pack}
		case fact.CopyIssued:
			id := commands[e.Derivation.Cause]
			packs[id] = append(packs[id], f.Copy)
		case fact.CopiesTraded:
			if trades[f.Offer] != f {
				t.Errorf("sequence %d: the trade %+v is repeated, or was not confirmed", e.Seq, f)
			}
			delete(trades, f.Offer)
		case fact.TradeRefused:
			refused++
		}
	}
	t.Logf("confirmed %+v; the fold refused %d commands", l.Counts(), refused)
	if len(trades) > 0 {
		t.Errorf("confirmed trades are not in the log: %+v", trades)
	}
	if !maps.EqualFunc(packs, l.packs, slices.Equal) {
		t.Errorf("the log's %d packs differ from the %d confirmed ones", len(packs), len(l.packs))
	}
}
