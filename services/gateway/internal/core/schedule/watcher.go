package schedule

import (
	"context"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/platform/job"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/settingstore"
	"pinfold/services/gateway"
)

// inputs identifies a state of everything that the editions follow.
type inputs struct {
	editions, rules fact.Seq
	settings        uint64
	guests          int
}

// A watcher calls [Mover.Follow] once its inputs have changed and settled, so that an import causes one adoption. While nothing changes,
// it reads only this gateway's memory.
type watcher struct {
	*Mover
	seen, followed inputs
}

func (w *watcher) poll(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, job.Grace)
	defer cancel()
	previous := w.seen
	if !w.read(ctx) || w.seen != previous || w.seen == w.followed {
		return nil
	}
	if err := w.Follow(ctx); err != nil {
		return err
	}
	w.followed = w.seen
	return nil
}

// read updates w.seen. It returns false if the editions follow nothing, or during an outage, which other jobs report.
func (w *watcher) read(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, rewardsTimeout)
	defer cancel()
	c, err := w.Editions.Current(ctx)
	if err != nil || !c.Hashed() {
		return false
	}
	w.seen.editions, w.seen.settings, w.seen.guests = c.Adopted, settingstore.Revision(w.Vault), invitationstore.Invited(w.Vault)
	return w.Barrier.Check(ctx, func(r kv.Reader) error {
		w.seen.rules = gateway.LastAdoption(r)
		return nil
	}) == nil
}
