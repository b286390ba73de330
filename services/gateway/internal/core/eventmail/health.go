package eventmail

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	// backlogLife is how long the other gateways yield to the backlog of a gateway that has crashed.
	backlogLife = 10 * time.Second
	// recipientProblemLife outlasts the longest backoff. A problem that may be one recipient's disappears unless it recurs.
	recipientProblemLife = time.Hour
)

// coordinator connects this gateway's outbox to the other gateways, through the vault.
type coordinator struct {
	*Service
	backlogEnds int64  // identifies the backlog that this gateway has stored
	reported    uint64 // the number of the last outcome that was stored
	changes     uint32 // of the saved settings, and resumes
	server      mailer.Server
	serverRead  time.Time
}

// Run shares the state of the outbox with the other gateways until the context ends. A step that fails is repeated in the next round.
func (x *Service) Run(ctx context.Context) error {
	defer x.Outbox.Close()
	for c := (&coordinator{Service: x}); retry.Sleep(ctx, PollInterval); {
		if saved, err := x.Saved(); err == nil && x.Vault.ReadyNow() == nil {
			state := emailstore.State(x.Vault)
			c.shareBacklog(ctx, state)
			c.shareOutcome(ctx, saved.GetVersion())
			c.followChanges(ctx, saved.GetVersion()+state.GetResumes())
		}
	}
	return nil
}

// shareBacklog makes all gateways yield to the most urgent mail that waits at any of them.
func (c *coordinator) shareBacklog(ctx context.Context, state *vaultv1.AttendeeMailState) {
	stored, ends := mailing.Priority(state.GetBacklog()), time.UnixMilli(state.GetBacklogEnds())
	if !vault.Unexpired(state.GetBacklogEnds()) {
		ends = time.Time{}
	}
	own, left, isOwn := c.Outbox.Backlog(), time.Until(ends), state.GetBacklogEnds() == c.backlogEnds
	if isOwn {
		ends = time.Time{}
	}
	c.Outbox.YieldTo(stored, ends)
	replaces := own != 0 && (left <= 0 || own < stored)
	outdated := isOwn && left > 0 && (own != stored || left < backlogLife/2)
	if !replaces && !outdated {
		return
	}
	if c.backlogEnds = 0; own != 0 {
		c.backlogEnds = time.Now().Add(backlogLife).UnixMilli()
	}
	_ = emailstore.UpdateState(ctx, c.Vault, func(s *vaultv1.AttendeeMailState) { // without it, the gateways only compete for longer
		s.SetBacklog(uint32(own))
		s.SetBacklogEnds(c.backlogEnds)
	})
}

func (c *coordinator) shareOutcome(ctx context.Context, version uint32) {
	if o := c.Outbox.Outcome(); o.Number != c.reported && (o.Settings.Version != version || c.storeProblem(ctx, o.Settings, o.Problem) == nil) {
		c.reported = o.Number
	}
}

// followChanges retries at once after an organiser's change. It checks a stored problem again after a start or a new password file.
func (c *coordinator) followChanges(ctx context.Context, changes uint32) {
	if changes != c.changes {
		c.changes = changes
		c.Outbox.Reset()
	}
	if time.Since(c.serverRead) < time.Second {
		return
	}
	c.serverRead = time.Now()
	if s, err := c.PersonalSettings(); err == nil && !s.Server.Equal(c.server) && c.Recheck(ctx) == nil {
		c.server = s.Server
	}
}

// storeProblem shows a failure on every gateway's board. A nil failure removes it.
func (x *Service) storeProblem(ctx context.Context, s mailing.Settings, failure *mailer.Failure) error {
	var problem *gatewayv1.Notice
	var ends int64
	if failure != nil {
		if problem = WithoutAddresses(ProblemOf(mailing.ServerError(s.Server, failure))); !affectsAll(failure) {
			ends = time.Now().Add(recipientProblemLife).UnixMilli()
		}
	}
	shown := x.Failure()
	if ends == 0 && proto.Equal(problem, shown) {
		return nil
	}
	if problem != nil && problem.GetCode() != shown.GetCode() {
		x.Logger.Warn("mail is failing: see the board's Mail page", "problem", problem.GetCode())
	}
	return emailstore.UpdateState(ctx, x.Vault, func(state *vaultv1.AttendeeMailState) {
		state.SetProblem(problem)
		state.SetProblemEnds(ends)
		state.SetProblemSettings(s.Version)
	})
}

func affectsAll(f *mailer.Failure) bool {
	return f.Kind == mailer.Fatal || f.Kind == mailer.Unavailable
}

// Failure returns why mail keeps failing with the current settings, on any gateway, or nil.
func (x *Service) Failure() *gatewayv1.Notice {
	state := emailstore.State(x.Vault)
	if ends := state.GetProblemEnds(); state.GetProblemSettings() != x.SettingsVersion() || ends != 0 && !vault.Unexpired(ends) {
		return nil
	}
	return state.GetProblem()
}

// Recheck logs in to the SMTP server if a failure is stored, and updates or removes that failure. It sends no message.
func (x *Service) Recheck(ctx context.Context) error {
	s, err := x.PersonalSettings()
	if err != nil || x.Failure() == nil {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, TestTimeout)
	defer cancel()
	err = x.Outbox.Check(limited, mailing.Test, func() (mailing.Settings, *mailer.Message, error) {
		return s, &mailer.Message{From: s.From, To: s.From}, nil
	})
	switch failure, failed := errors.AsType[*mailer.Failure](err); {
	case failed && affectsAll(failure):
		return x.storeProblem(ctx, s, failure)
	case failed, err == nil: // the sender's address need not have a mailbox
		return x.storeProblem(ctx, s, nil)
	}
	return nil // the outbox was busy, and its message will give an outcome
}

// Attention returns the Overview's code for mail that keeps failing, or "".
func (x *Service) Attention() string {
	if err := x.CheckSendable(); err != nil {
		// Incomplete flags may be meant for "pinfold admin send", so they matter only once an attendee has given an address.
		if code := ProblemOf(err).GetCode(); code == errSaverRevoked.Code || code == flagsInvalid && emailstore.InUse(x.Vault) {
			return "smtp_settings"
		}
		return ""
	}
	switch code := x.Failure().GetCode(); {
	case code == "":
		return ""
	case code == "mail_login", code == "mail_password_disabled":
		return "smtp_login"
	case code == "mail_quota":
		return "smtp_quota"
	case slices.Contains([]string{"mail_connection", "mail_certificate", "mail_private", "mail_unavailable"}, code):
		return "smtp_connection"
	}
	return "smtp_refusing"
}
