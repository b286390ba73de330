package crowd

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// Shares sets how much a crowd trades if the event has trading on. Each share is a fraction of the taps, from 0 to 1. [Config.Seed] selects
// the taps, but the gateway draws the packs, so the pins differ between runs.
//
// The daily limit on packs counts the gateway's real days, not the simulated ones. A run within one real day therefore opens at most one
// day's packs per person.
type Shares struct {
	Packs  float64 // after which one of the two people opens a pack, if they have one and may open it
	Trades float64 // after which one offers a trading pin, if they have one, and the other accepts
}

// Trading holds what a crowd did with trading pins in one run.
type Trading struct {
	Packs  int `json:"packs"`  // number of opened packs
	Copies int `json:"copies"` // number of trading pins in those packs
	Trades int `json:"trades"` // number of swaps and gifts
}

const (
	tradeAtOnce = 64
	// marketStream is the random stream of the market. The phones' habits use the streams from 1.
	marketStream = 1 << 63
)

// A deal is what two people do once their tap is in the log.
type deal struct {
	a, b        *phone // a opens the pack and makes the offer
	pack, trade bool
	choice      uint32 // selects among equally useful pins
	missing     int    // halves that are not in the log yet
	seq         uint64 // of the later half
}

// A market plays the deals of one run, concurrently with the uploads.
type market struct {
	crowd  *Crowd
	shares Shares
	rng    *rand.Rand // used only by plan
	due    chan *deal // has room for every deal, so that uploads never wait for trading

	mu      sync.Mutex
	waiting map[client.Signature]*deal // by half
	done    Trading
}

func newMarket(c *Crowd, taps, day int) *market {
	return &market{
		crowd: c, shares: *cmp.Or(c.config.Shares, &Shares{Packs: 0.2, Trades: 0.1}), rng: rand.New(rand.NewPCG(c.config.Seed, marketStream+uint64(day))),
		due: make(chan *deal, taps), waiting: map[client.Signature]*deal{},
	}
}

// plan returns the deal of the next tap, or nil.
func (m *market) plan(a, b *phone) *deal {
	if m.rng.IntN(2) == 0 {
		a, b = b, a
	}
	pack, trade := m.rng.Float64() < m.shares.Packs && !a.never, m.rng.Float64() < m.shares.Trades && !a.never && !b.never
	if !pack && !trade {
		return nil
	}
	return &deal{a: a, b: b, pack: pack, trade: trade, choice: m.rng.Uint32(), missing: 2}
}

// await makes a deal wait for its tap's halves.
func (m *market) await(d *deal, one, other client.Signed) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.waiting[one.Signature], m.waiting[other.Signature] = d, d
}

// accepted reports that a statement is in the log.
func (m *market) accepted(s client.Signed, seq uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if d := m.waiting[s.Signature]; d != nil {
		delete(m.waiting, s.Signature)
		if d.missing, d.seq = d.missing-1, max(d.seq, seq); d.missing == 0 {
			m.due <- d
		}
	}
}

// run plays the deals until due is closed. It returns at once if trading is off.
func (m *market) run(ctx context.Context) error {
	var editions *gatewayv1.Editions
	if err := client.Persist(ctx, func(ctx context.Context) (err error) {
		editions, err = m.crowd.gateway.Editions(ctx)
		return err
	}, nil); err != nil {
		return fmt.Errorf("list editions: %w", err)
	}
	if !editions.GetOn() {
		return nil
	}
	traders, ctx := errgroup.WithContext(ctx)
	for range tradeAtOnce {
		traders.Go(func() error {
			for {
				select {
				case <-ctx.Done():
					return ctx.Err()
				case d, open := <-m.due:
					if !open {
						return nil
					}
					if err := m.play(ctx, d); err != nil {
						return fmt.Errorf("trade for pin %v: %w", d.a.pin.ID(), err)
					}
				}
			}
		})
	}
	return traders.Wait()
}

// play carries out a deal. A person is in one deal at a time, so a retry finds the pack or the offer as the lost attempt left it.
func (m *market) play(ctx context.Context, d *deal) error {
	people := []*phone{d.a}
	if d.trade {
		people = append(people, d.b)
	}
	slices.SortFunc(people, func(a, b *phone) int { return a.name - b.name })
	for _, p := range people {
		p.dealing.Lock()
		defer p.dealing.Unlock()
	}
	if d.pack {
		if err := m.openPack(ctx, d.a, d.seq); err != nil && !refused(err) {
			return err
		}
	}
	if d.trade {
		if err := m.trade(ctx, d); !refused(err) {
			return err
		}
	}
	return nil
}

// refused reports whether the rules of the game prevented a command.
func refused(err error) bool {
	return slices.Contains([]gatewayv1.Reason{
		gatewayv1.Reason_REASON_TRADE_REFUSED, gatewayv1.Reason_REASON_CLOSED, gatewayv1.Reason_REASON_SUSPENDED, gatewayv1.Reason_REASON_ACCOUNT_LIMIT,
	}, client.ReasonOf(err))
}

func (p *phone) holdings(ctx context.Context, minSeq uint64) (h *rewardsv1.Holdings, err error) {
	err = client.Persist(ctx, func(ctx context.Context) (err error) { h, err = p.session.Holdings(ctx, minSeq); return err }, p.failed)
	return h, err
}

func (m *market) openPack(ctx context.Context, p *phone, minSeq uint64) error {
	h, err := p.holdings(ctx, minSeq)
	if err != nil || h.GetPacks() == 0 || h.GetPacksLeftToday() == 0 {
		return err
	}
	pack := max(h.GetNextPack(), p.lastPack+1) // a replica may not have the last pack yet
	var copies []*logv1.Copy
	if err := client.Persist(ctx, func(ctx context.Context) (err error) { copies, err = p.session.OpenPack(ctx, pack); return err }, p.failed); err != nil {
		return err
	}
	p.lastPack = pack
	if opened := m.crowd.config.Opened; opened != nil {
		opened(p.session.Wearer(), pack, copies)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.done.Packs++
	m.done.Copies += len(copies)
	return nil
}

func (m *market) trade(ctx context.Context, d *deal) error {
	ours, err := d.a.holdings(ctx, d.seq)
	if err != nil || len(ours.GetCopies()) == 0 {
		return err
	}
	theirs, err := d.b.holdings(ctx, d.seq)
	if err != nil {
		return err
	}
	given := bestToGive(ours.GetCopies(), theirs.GetCopies(), d.choice)
	others := slices.DeleteFunc(theirs.GetCopies(), func(c *logv1.Copy) bool { return c.GetEdition() == given.GetEdition() })
	wanted := bestToGive(others, ours.GetCopies(), d.choice).GetEdition() // a gift if there is none
	var offer *rewardsv1.TradeOffer
	if err := client.Persist(ctx, func(ctx context.Context) (err error) {
		offer, err = d.a.session.MakeOffer(ctx, d.b.session.Wearer(), given, wanted)
		return err
	}, d.a.failed); err != nil {
		return err
	}
	id := offer.GetId()
	err = client.Persist(ctx, func(ctx context.Context) (err error) { offer, err = d.b.session.AcceptOffer(ctx, id); return err }, d.b.failed)
	if refused(err) { // an open offer would block the pair's next one
		return client.Persist(ctx, func(ctx context.Context) error { return d.a.session.EndOffer(ctx, id) }, d.a.failed)
	} else if err != nil {
		return err
	}
	if traded := m.crowd.config.Traded; traded != nil {
		traded(offer)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.done.Trades++
	return nil
}

// bestToGive returns a copy of the edition in which the giver is furthest ahead of the receiver, or nil if the giver has no copy.
func bestToGive(giver, receiver []*logv1.Copy, choice uint32) *logv1.Copy {
	if len(giver) == 0 {
		return nil
	}
	lead := map[uint32]int{}
	for _, c := range giver {
		lead[c.GetEdition()]++
	}
	for _, c := range receiver {
		lead[c.GetEdition()]--
	}
	first := choice % uint32(len(giver))
	return slices.MaxFunc(slices.Concat(giver[first:], giver[:first]), func(a, b *logv1.Copy) int { return lead[a.GetEdition()] - lead[b.GetEdition()] })
}
