package mailings

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
)

const (
	// Another gateway takes over at most leaseTime after a crash.
	leaseTime, renewInterval = 10 * time.Second, 2 * time.Second
	// A message reflects every change that was confirmed more than maxStaleness before it.
	maxStaleness = 100 * time.Millisecond
	// The mailing pauses once the SMTP server has accepted nothing for retryFor.
	retryFor = 15 * time.Minute
)

var errStopped = errors.New("the mailing was paused or replaced, or has new settings")

// Run sends the event's mailing whenever one is running and no other sender has the lease, until the context ends.
func (h *Handler) Run(ctx context.Context) error {
	for logged := uint32(0); retry.Sleep(ctx, eventmail.PollInterval); {
		saved, err := h.Saved()
		if err != nil || !saved.HasServer() && h.Flags.Settings == nil {
			job.Report(ctx, err)
			continue
		}
		if saved.HasServer() && h.Flags.Settings != nil && saved.GetVersion() != logged {
			logged = saved.GetVersion()
			h.Logger.Info("the SMTP settings that were saved on the board override --smtp until they are reset", "server", saved.GetServer().GetAddress())
		}
		m, err := h.latest()
		if err != nil || !h.isRunning(m) || h.Vault.ReadyNow() != nil {
			job.Report(ctx, err)
			continue
		}
		if err = h.work(ctx, m, saved); errors.Is(err, jobstore.ErrBusy) || errors.Is(err, errStopped) {
			err = nil
		}
		if job.Report(ctx, err); err != nil && ctx.Err() == nil {
			h.Logger.Warn("the mailing was interrupted, retrying", "error", err)
			retry.Sleep(ctx, time.Second)
		}
	}
	return nil
}

// work sends under the lease. If the mailing ends or needs an organiser, it stores that.
func (h *Handler) work(ctx context.Context, m *vaultv1.Mailing, saved *vaultv1.SMTPSettings) error {
	s := &sender{Handler: h, mailing: m, smtp: saved, refused: map[vault.InvitationID]bool{}}
	if err := s.renew(ctx); err != nil {
		return err
	}
	defer func() { _ = jobstore.Mail.Release(context.WithoutCancel(ctx), h.Vault, h.holder) }() // otherwise it expires
	sending, stop := context.WithCancelCause(ctx)
	supervised := make(chan struct{})
	go func() {
		defer close(supervised)
		stop(s.supervise(sending))
	}()
	err := s.sendAll(sending, ctx)
	if sending.Err() != nil {
		err = context.Cause(sending)
	}
	stop(nil)
	<-supervised

	_, isNotice := errors.AsType[notice.Notice](err)
	switch {
	case err == nil:
		h.Logger.Info("the mailing is done")
		var problem *gatewayv1.Notice
		for _, n := range counted("mail_refused", len(s.refused),
			"Messages that were refused for an unclear reason: %d. Check the sender and the quota. The next mailing tries them again.") {
			problem = n.Proto()
		}
		return h.setState(ctx, m, done, problem)
	case isNotice || errors.Is(err, mailing.ErrServer):
		problem := eventmail.ProblemOf(err)
		h.Logger.Warn("the mailing is paused until an organiser resumes it", "problem", problem.GetCode()) // the text may have an address
		return h.setState(ctx, m, paused, problem)
	}
	return err
}

// sender is one gateway's turn at a mailing.
type sender struct {
	*Handler
	mailing  *vaultv1.Mailing
	smtp     *vaultv1.SMTPSettings // as saved when the turn began
	settings mailing.Settings
	letters  letters

	leaseEnd atomic.Pointer[time.Time]
	caughtUp time.Time
	refused  map[vault.InvitationID]bool // left for the next mailing
	waiting  bool                        // the mailing shows a temporary problem
}

// letters is what a mailing sends.
type letters interface {
	// due returns the guests to mail, in order.
	due() ([]*guestlist.Row, error)
	// message reads a guest again, and returns their message, or nil if they are no longer due.
	message(vault.InvitationID) (*mailer.Message, error)
	// store records the result of a guest's latest message.
	store(ctx context.Context, id vault.InvitationID, result mailing.Result, reason string) error
}

func (s *sender) renew(ctx context.Context) error {
	end := time.Now().Add(leaseTime)
	err := jobstore.Mail.Acquire(ctx, s.Vault, s.holder, leaseTime)
	if err == nil {
		s.leaseEnd.Store(&end)
	}
	return err
}

// supervise renews the lease, and returns the reason once the sender must stop. That also interrupts a backoff.
func (s *sender) supervise(ctx context.Context) error {
	for renewed := time.Now(); retry.Sleep(ctx, eventmail.PollInterval); {
		if err := s.check(); err != nil && !errors.Is(err, vault.ErrRetry) {
			return err
		}
		if time.Since(renewed) < renewInterval {
			continue
		}
		if err := s.renew(ctx); errors.Is(err, jobstore.ErrBusy) {
			return err
		}
		if err := s.checkOpen(ctx); err != nil {
			return err
		}
		renewed = time.Now()
	}
	return nil
}

// check fails unless this sender may send now.
func (s *sender) check() error {
	if time.Now().After(*s.leaseEnd.Load()) {
		return errors.New("the mail lease has expired")
	}
	m, err := s.latest()
	if errors.Is(err, vault.ErrEnded) || err == nil && (m.GetId() != s.mailing.GetId() || !s.isRunning(m) || !proto.Equal(m.GetOptions(), s.mailing.GetOptions())) {
		return errStopped
	}
	saved, savedErr := s.Saved()
	if savedErr == nil && saved.GetVersion() != s.smtp.GetVersion() {
		return errStopped
	}
	return cmp.Or(err, savedErr, s.CheckSaver(saved))
}

// checkOpen fails once the event has closed, or for an announcement once the finish has begun.
func (s *sender) checkOpen(ctx context.Context) error {
	if s.mailing.GetAnnouncement() != "" {
		if begun, _ := lifecycle.FinishBegun(s.Vault); begun { // the finish also removes the mailing, so an error can wait
			return eventmail.ErrFinished
		}
		return nil
	}
	if err := s.CheckOpen(ctx); serve.Reason(err) == "CLOSED" {
		return errClosed
	}
	return nil
}

// sendAll mails guests until none is due. It records results with the context "recording", which a pause does not end.
func (s *sender) sendAll(ctx, recording context.Context) (err error) {
	if s.settings, err = s.SettingsWith(s.smtp); err != nil {
		return err
	}
	if err := cmp.Or(s.CheckURL(), s.CheckLinks(s.settings), s.checkOpen(ctx)); err != nil {
		return asNotice(err)
	}
	newLetters := s.newInvitationLetters
	if s.mailing.GetAnnouncement() != "" {
		newLetters = s.newAnnouncementLetters
	}
	if s.letters, err = newLetters(); err != nil {
		return err
	}
	s.waiting = s.mailing.HasProblem()
	s.Outbox.Retry()
	d := &mailing.Delivery[vault.InvitationID]{
		Outbox: s.Outbox, Settings: s.settings, Rate: int(optionsOf(s.mailing, s.settings).GetRate()), RetryFor: retryFor,
		Prepare: func(queue []vault.InvitationID) (*mailer.Message, error) { return s.prepare(ctx, queue[0]) },
		Record: func(id vault.InvitationID, r mailing.Result, reason string) error {
			return s.record(recording, id, r, reason)
		},
		Waiting: func(reason string, delay time.Duration) error {
			s.waiting = true
			return s.setState(ctx, s.mailing, running, notice.Notice{
				Code: "mail_waiting", Text: fmt.Sprintf("%s. Waiting %v.", strings.TrimSuffix(reason, "."), delay.Round(time.Second)),
			}.Proto())
		},
	}
	for {
		queue, err := s.queue(ctx)
		if err != nil || len(queue) == 0 {
			return err
		}
		if err := d.Run(ctx, queue); err != nil {
			return err
		}
	}
}

// asNotice makes an error pause the mailing.
func asNotice(err error) error {
	if s, ok := status.FromError(err); ok {
		err = errors.New(s.Message())
	}
	return notice.Of(err, "mail_failed")
}

func (s *sender) queue(ctx context.Context) (queue []vault.InvitationID, err error) {
	if err := s.CatchUp(ctx); err != nil {
		return nil, err
	}
	due, err := s.letters.due()
	for _, r := range due {
		if !s.refused[r.ID] {
			queue = append(queue, r.ID)
		}
	}
	return queue, err
}

// prepare reads the guest again, and returns their message if they are still due.
func (s *sender) prepare(ctx context.Context, id vault.InvitationID) (*mailer.Message, error) {
	if began := time.Now(); began.Sub(s.caughtUp) > maxStaleness {
		if err := s.Vault.CatchUp(ctx); err != nil {
			return nil, err
		}
		s.caughtUp = began
	}
	if err := s.check(); err != nil {
		return nil, err
	}
	return s.letters.message(id)
}

// record stores a result.
func (s *sender) record(ctx context.Context, id vault.InvitationID, result mailing.Result, reason string) error {
	if result == mailing.Refused {
		s.refused[id] = true
	}
	err := s.letters.store(ctx, id, result, reason)
	if job.Report(ctx, err); err != nil || !s.waiting || result != mailing.Sent {
		return err
	}
	s.waiting = false
	return s.setState(ctx, s.mailing, running, nil)
}
