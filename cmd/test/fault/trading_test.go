package fault

import (
	"path/filepath"
	"slices"
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestRestoreTrading trades after a backup, restores it, and continues with apps that remember the lost facts.
func TestRestoreTrading(t *testing.T) {
	t.Parallel()
	ctx, lost, backups := t.Context(), t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	e.Start(lost)
	board := eventtest.NewTradingBoard(t, e.Organiser(t))
	signs := board.Save(eventtest.AddPlaces(0, "Red", "Blue")).GetSigns()
	people := eventtest.People(1, 4)
	e.Enrol(t, people...)
	var apps [4]eventtest.Trader
	var pins [4]fact.Copy
	for i, p := range people {
		apps[i] = eventtest.AppOf(t, p).Trader()
		if pins[i] = apps[i].Visit(signs[min(i, 1)]); i > 0 {
			apps[0].Has(e.Befriend(t, people[0], p))
		}
	}
	ann, ben, blocked, erased := apps[0], apps[1], apps[2], apps[3]
	swap := ann.Offer(ben, pins[0], pins[1].Edition)
	blocked.Offer(ann, pins[2], 0)
	erased.Offer(ann, pins[3], 0)
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	e.Must(ben.Answer(swap, true))
	ann.Pack(1)
	ann.Pack(2)
	ann.Pack(3)
	_, err := ann.Block(ctx, blocked.Wearer(), 0, ann.Device.Counter())
	e.Must(err)
	e.Must(erased.EraseMe(ctx))
	newer := board.Save(eventtest.AddPlaces(0, "Newer")).GetSigns()[2]
	var lostGifts []uint64
	for i := range 9 { // five facts apart, so that offers that are three apart reuse a sequence. Taking turns avoids a pause
		from, to := i%2, 1-i%2
		lostGifts = append(lostGifts, apps[from].Offer(apps[to], pins[to], 0))
		e.Must(apps[from].Answer(lostGifts[i], false))
		ben.Has(e.Befriend(t, people[0], people[1]))
	}
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data, func(c *servecmd.UpCommand) { c.Join = true })
	for i, p := range people[:3] {
		apps[i] = e.AnotherTrader(t, p)
	}
	ann, ben, blocked = apps[0], apps[1], apps[2]
	end, _ := e.LogEnd(t)
	for i, app := range []eventtest.Trader{ann, ben, blocked} {
		app.WantPins(end, pins[i])
	}
	restored := ann.Has(end)
	if len(restored.GetOffers()) != 0 || len(restored.GetTrades()) != 0 {
		t.Fatalf("got %v, want no offer and no trade", restored)
	}
	eventtest.WantTradeRefused(t, "an offer of the backup", ben.Answer(1<<40|swap, true), fact.TradeOfferEnded)
	for _, pack := range []uint32{3, 4} {
		_, err = ann.TryPack(pack)
		eventtest.WantTradeRefused(t, "a pack number from before the restore", err, fact.TradeNoPack)
	}
	_, err = ann.TryVisit(newer.GetCode())
	eventtest.WantTradeRefused(t, "a sign that is newer than the backup", err, fact.TradeUnknownEdition)

	// They ask for each other's pin, until an offer has the sequence of a gift that an app may still show.
	for from, to, reused := 0, 1, false; !reused; from, to = to, from {
		offer := apps[from].Offer(apps[to], pins[from], pins[to].Edition)
		seq := offer % (1 << 40)
		if seq > slices.Max(lostGifts) {
			t.Fatalf("no offer has reused one of the sequences %v", lostGifts)
		}
		if reused = slices.Contains(lostGifts, seq); reused {
			eventtest.WantTradeRefused(t, "a gift from before the restore", apps[to].Answer(seq, true), fact.TradeOfferEnded)
			ann.WantPins(0, pins[0])
		}
		e.Must(apps[from].Answer(offer, false))
	}

	e.Must(ben.Answer(ann.Offer(ben, pins[0], pins[1].Edition), true))
	ann.WantPins(0, append(ann.Pack(restored.GetNextPack()), pins[1])...)
	ben.WantPins(0, pins[0])
	if got := blocked.Visit(signs[0]); got != (fact.Copy{Edition: pins[0].Edition, Number: 2}) {
		t.Errorf("a printed sign: got %v, want the second copy", got)
	}
	if got := eventtest.NewTradingBoard(t, e.Organiser(t)).Get(0).GetEditions().GetPlaces(); !slices.EqualFunc(got, []string{"Red", "Blue"},
		func(p *gatewayv1.Edition, name string) bool { return p.GetName() == name }) {
		t.Errorf("got the places %v, want those of the backup", got)
	}
	e.Stop()
	harness.VerifyStopped(t, data, harness.NewReceipts())
}

// TestRestoreRevokedSigns restores a backup from while trading was off. Since then, a gift was withdrawn, a sign was replaced twice, and
// a place was removed.
func TestRestoreRevokedSigns(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	e.Start(lost)
	board := eventtest.NewTradingBoard(t, e.Organiser(t))
	revoked := board.Save(eventtest.AddPlaces(0, "Leaked", "Removed")).GetSigns()
	people := eventtest.People(1, 2)
	e.Enrol(t, people...)
	ann, ben := eventtest.AppOf(t, people[0]).Trader(), eventtest.AppOf(t, people[1]).Trader()
	ann.Has(e.Befriend(t, people[0], people[1]))
	gift := ann.Offer(ben, ann.Visit(revoked[0]), 0)
	board.Save(func(e *gatewayv1.Editions) { e.SetOn(false) })
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)

	replace := func() *gatewayv1.Sign {
		req := board.Edit(func(e *gatewayv1.Editions) {
			e.SetOn(true)
			e.SetPlaces(e.GetPlaces()[:1])
		})
		req.SetReplaceCodes([]uint32{revoked[0].GetEdition()})
		setup, err := board.SaveTrading(t.Context(), req)
		e.Must(err)
		return setup.GetSigns()[0]
	}
	revoked = append(revoked, replace())
	printed := replace()
	e.Must(ann.Answer(gift, false))
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data, func(c *servecmd.UpCommand) { c.Join = true })
	board, ben = eventtest.NewTradingBoard(t, e.Organiser(t)), e.AnotherTrader(t, people[1])
	if got := board.Get(0); got.GetEditions().GetOn() || got.GetSigns()[1].GetCode() != "" {
		t.Errorf("got %v, want trading off, and no code for the removed place", got)
	}
	board.Save(func(e *gatewayv1.Editions) { e.SetOn(true) })
	eventtest.WantTradeRefused(t, "the withdrawn gift", ben.Answer(1<<40|gift, true), fact.TradeOfferEnded)
	for _, sign := range revoked {
		_, err := ben.TryVisit(sign.GetCode())
		eventtest.WantTradeRefused(t, "a revoked sign", err, fact.TradeUnknownEdition)
	}
	ben.WantPins(0, ben.Visit(printed))

	lost, backups = data, filepath.Join(t.TempDir(), "backups") // the first restore has stored the labels in chunks
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	printed = replace()
	e.Stop()
	data, _ = e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data, func(c *servecmd.UpCommand) { c.Join = true })
	e.AnotherTrader(t, people[0]).Visit(printed)
	e.Stop()
	harness.VerifyStopped(t, data, harness.NewReceipts())
}
