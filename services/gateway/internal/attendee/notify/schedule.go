package notify

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/roster"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/jobstore"
	"pinfold/services/gateway/internal/attendee/social"
	"pinfold/services/gateway/internal/core/watch"
)

// kind is a kind of mail, as it appears in unsubscribe links.
type kind string

const (
	noticeMail   kind = "requests"
	contactsMail kind = "contacts"
)

// taskID names a message that may be due.
type taskID struct {
	wearer fact.WearerID
	kind   kind
}

type task struct {
	taskID
	order       uint64
	notBefore   time.Time
	failures    int
	unconfirmed bool  // a copy may have been delivered
	fault       error // of the latest attempt, unless that reached the SMTP server
}

// schedule is one gateway's list of who may be due. Only Run uses it.
type schedule struct {
	*Handler
	tasks   map[taskID]*task
	added   uint64
	round   round
	delayed fact.Seq // the requests up to it have waited for the delay
	changes uint32   // of the settings, and resumes. Each one ends the backoffs
}

// Run sends the messages that become due, until the context ends.
func (h *Handler) Run(ctx context.Context) error {
	poll := min(h.delay, time.Second)
	var group sync.WaitGroup
	defer group.Wait()
	group.Go(func() { // a slow SMTP server must not delay this
		for announced := false; retry.Sleep(ctx, poll); {
			if sends := h.Mail.SendsMail(); sends != announced { // open apps offer email only if GetGames reports it
				announced = sends
				h.Hub.Updates.MarkAll(watch.Games, 0)
			}
			_ = h.storeShown(ctx) // the next call tries again
		}
	})
	s := &schedule{Handler: h, tasks: map[taskID]*task{}}
	for more, failing := false, false; ctx.Err() == nil && (more || retry.Sleep(ctx, poll)); {
		err := s.update()
		if more = false; err == nil {
			more, err = s.work(ctx)
		}
		if errors.Is(err, jobstore.ErrBusy) {
			err = nil
		}
		if job.Report(ctx, cmp.Or(err, s.fault())); err != nil && !failing && ctx.Err() == nil && !errors.Is(err, vault.ErrRetry) {
			h.Logger.Warn("the attendees' mail was interrupted, retrying", "error", err)
		}
		failing = err != nil
	}
	return nil
}

// fault returns the error of a task that waits for another attempt, or nil. The outbox reports the SMTP server's failures.
func (s *schedule) fault() error {
	for _, t := range s.tasks {
		if t.fault != nil && s.Mail.SendsMail() {
			return t.fault
		}
	}
	return nil
}

// add schedules a check. It does not shorten the backoff after a failure.
func (s *schedule) add(w fact.WearerID, k kind) {
	id := taskID{w, k}
	if t := s.tasks[id]; t == nil {
		s.added++
		s.tasks[id] = &task{taskID: id, order: s.added}
	} else if t.failures == 0 {
		t.notBefore = time.Time{}
	}
}

// update adds the tasks for what has changed. After a start, every subscriber counts as changed.
func (s *schedule) update() error {
	if err := s.addRequests(); err != nil {
		return err
	}
	if err := s.Vault.ReadyNow(); err != nil {
		return err
	}
	if err := s.subscribers.refresh(s.Vault); err != nil || s.subscribers.isEmpty() {
		return err
	}
	life, err := s.lifecycle()
	if err != nil {
		return err
	}
	if r := roundAt(life, s.Now().Add(-s.delay)); r != s.round {
		s.round = r
		for w, one := range s.subscribers.all() {
			if r.isDue(one) {
				s.add(w, contactsMail)
			}
		}
	}
	for w, choseNotices := range s.subscribers.takeChanged() {
		if choseNotices {
			s.requests.wanted.Store(true) // first, so that the queue gets every request after the position
			s.requests.add(request{wearer: w, seq: s.Hub.Position()})
		}
		if s.round.isDue(s.subscribers.get(w)) {
			s.add(w, contactsMail)
		} else {
			delete(s.tasks, taskID{w, contactsMail})
		}
	}
	return nil
}

// addRequests skips the halves of ordinary QR taps, because each task costs a write to the vault.
func (s *schedule) addRequests() error {
	for _, r := range s.requests.takeOlder(s.delay) {
		var author roster.Pin
		if s.delayed = max(s.delayed, r.seq); r.half != nil {
			if err := s.Runner.Query(func(_ fact.Seq, v view.Reader) error {
				author, _ = roster.PinByID(v, r.half.Pin)
				peer, _ := roster.PinByID(v, r.half.Peer)
				r.wearer = peer.Wearer
				return nil
			}); err != nil {
				return err
			}
		}
		if s.subscribers.get(r.wearer).notices == "" {
			continue
		}
		badges := badgestore.Of(s.Vault, r.wearer)
		if s.Vault.ReadyNow() != nil || len(badges) > 0 && (r.half == nil || social.FromBadge(badges, author.Wearer, r.half.PeerNonce[:])) {
			s.add(r.wearer, noticeMail)
		}
	}
	return nil
}

// work sends for one turn if there are tasks and no other gateway is sending. It reports whether it left any for the next turn.
func (s *schedule) work(ctx context.Context) (more bool, err error) {
	state := emailstore.State(s.Vault)
	if _, _, busy := jobstore.AttendeeMail.Progress(s.Vault); len(s.tasks) == 0 || busy || emailstore.IsPaused(s.Vault) {
		return false, nil
	}
	if changes := state.GetResumes() + s.Mail.SettingsVersion(); changes != s.changes {
		s.changes = changes
		for _, t := range s.tasks {
			t.notBefore = time.Time{}
		}
	}
	if s.Mail.Outbox.Backoff(mailing.Background) > 0 || !s.Mail.SendsMail() { // GetAttendeeMail reports the reason
		return false, nil
	}
	ready := s.ready()
	if len(ready) == 0 || s.Timekeeper.Check().Jumped {
		return false, nil
	}
	claim, err := jobstore.AttendeeMail.Claim(ctx, s.Vault)
	if err != nil {
		return false, err
	}
	err = claim.Hold(ctx, func(ctx context.Context) (err error) {
		more, err = s.turn(ctx, ready)
		return err
	})
	return more, err
}

// ready returns the tasks to try now. Notices go first because requests expire, and earlier failures go last.
func (s *schedule) ready() (ready []*task) {
	now := time.Now()
	for _, t := range s.tasks {
		if !t.notBefore.After(now) {
			ready = append(ready, t)
		}
	}
	slices.SortFunc(ready, func(a, b *task) int {
		return cmp.Or(cmp.Compare(a.failures, b.failures), cmp.Compare(one(a.kind != noticeMail), one(b.kind != noticeMail)), cmp.Compare(a.order, b.order))
	})
	return ready
}
