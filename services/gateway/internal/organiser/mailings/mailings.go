// Package mailings implements MailService, and sends the event's mailing: invitations, reminders or an announcement.
//
// The vault stores the mailing's options and state, but no queue. A guest is due until their mail record says otherwise. Whichever
// gateway holds the mail lease sends, and records each result before the next message, so a crash repeats at most one.
package mailings

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	mathrand "math/rand/v2"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/clock"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

// The states of a mailing.
const (
	running = gatewayv1.MailingState_MAILING_STATE_RUNNING
	paused  = gatewayv1.MailingState_MAILING_STATE_PAUSED
	done    = gatewayv1.MailingState_MAILING_STATE_DONE
)

// Handler implements MailService.
type Handler struct {
	gatewayv1.UnsafeMailServiceServer
	*eventmail.Service
	clock  *clock.Keeper
	holder string // of the mail lease
}

// New returns a Handler.
func New(app *core.App) *Handler {
	return &Handler{Service: app.Mail, clock: app.Timekeeper, holder: "gateway " + rand.Text()}
}

// isRunning reports whether a mailing may send. A restore pauses it, so that a rehearsal mails nobody.
func (h *Handler) isRunning(m *vaultv1.Mailing) bool {
	return m.GetState() == running && m.GetEpoch() == h.Vault.Epoch && !h.isWithdrawn(m)
}

func (h *Handler) stored(ctx context.Context) (*vaultv1.Mailing, error) {
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	m, err := h.latest()
	return m, guestlist.Error(err)
}

// GetMailing implements MailService.
func (h *Handler) GetMailing(ctx context.Context, _ *gatewayv1.GetMailingRequest) (*gatewayv1.Mailing, error) {
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	m, err := h.latest()
	if errors.Is(err, vault.ErrEnded) {
		return &gatewayv1.Mailing{}, nil
	} else if err != nil || m.GetId() == 0 {
		return &gatewayv1.Mailing{}, guestlist.Error(err)
	}
	if m.GetAnnouncement() != "" {
		b := h.describe(m)
		_, err := h.announcementProgress(m, &b)
		return b.Build(), err
	}
	progress, _, err := h.progress(m)
	return progress, err
}

// StartMailing implements MailService.
func (h *Handler) StartMailing(ctx context.Context, req *gatewayv1.StartMailingRequest) (*gatewayv1.MailingPlan, error) {
	previous, err := h.stored(ctx)
	if err != nil {
		return nil, err
	}
	message, _, err := h.ParseMessage(req.GetOptions().GetMessage())
	if err != nil {
		return nil, err
	}
	m, err := h.newMailing(req.GetOptions(), message)
	if err != nil {
		return nil, err
	}
	return h.start(ctx, m, previous, req.GetDryRun())
}

// start stores a new mailing in place of the previous one, unless that is running.
func (h *Handler) start(ctx context.Context, m, previous *vaultv1.Mailing, dryRun bool) (*gatewayv1.MailingPlan, error) {
	isSame := func(other *vaultv1.Mailing) bool {
		return other.GetAnnouncement() == m.GetAnnouncement() && proto.Equal(other.GetOptions(), m.GetOptions()) && slices.EqualFunc(other.GetIds(), m.GetIds(), slices.Equal)
	}
	if h.isRunning(previous) && isSame(previous) {
		m = previous
	}
	plan, err := h.plan(ctx, m, previous, dryRun)
	if err != nil || dryRun {
		return plan, err
	}
	if err := h.update(ctx, func(stored *vaultv1.Mailing) error {
		switch {
		case stored.GetId() == m.GetId():
		case !h.isRunning(stored):
			stored.Reset()
			proto.Merge(stored, m)
		case !isSame(stored):
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "mailing: another one is running: wait for it, or pause it first")
		}
		return nil
	}); err != nil {
		return nil, guestlist.Error(err)
	}
	h.log(ctx, "an organiser started a mailing", "round", m.GetOptions().GetMessage().GetRound(), "announcement", m.GetAnnouncement(),
		"recipients", plan.GetMailing().GetRemaining())
	return plan, nil
}

func (h *Handler) newMailing(given *gatewayv1.MailingOptions, message *gatewayv1.MailMessage) (*vaultv1.Mailing, error) {
	s := given.GetSelection()
	ids, err := guestlist.ParseIDs("selection.ids", s.GetIds())
	if err != nil {
		return nil, err
	}
	query := s.GetQuery()
	if query != "" { // a search for a few people may be a name, which must not outlive their erasure
		found, err := h.Select(gatewayv1.GuestSelection_builder{Ids: s.GetIds(), Query: query}.Build())
		if err != nil {
			return nil, err
		}
		if len(found) > 0 && len(found) <= maxShown {
			query, ids = "", nil
			for _, r := range found {
				ids = append(ids, r.ID)
			}
		}
	}
	m := vaultv1.Mailing_builder{
		Id: mathrand.Uint64() | 1, State: running, Started: time.Now().UnixMilli(), Epoch: h.Vault.Epoch,
		Options: gatewayv1.MailingOptions_builder{
			Message: message, Resend: given.GetResend(), RetryRejected: given.GetRetryRejected(), Rate: given.GetRate(),
			Selection: gatewayv1.GuestSelection_builder{List: s.GetList(), Query: query, States: s.GetStates(), Mail: s.GetMail(), Problems: s.GetProblems()}.Build(),
		}.Build(),
	}
	for _, id := range ids {
		m.Ids = append(m.Ids, id[:])
	}
	return m.Build(), nil
}

// PauseMailing implements MailService.
func (h *Handler) PauseMailing(ctx context.Context, _ *gatewayv1.PauseMailingRequest) (*gatewayv1.Mailing, error) {
	m, err := h.stored(ctx)
	if err != nil {
		return nil, err
	}
	if err := h.setState(ctx, m, paused, nil); err != nil {
		return nil, guestlist.Error(err)
	}
	h.log(ctx, "an organiser paused the mailing")
	return h.GetMailing(ctx, nil)
}

// setState changes a running mailing, unless it has been paused or replaced.
func (h *Handler) setState(ctx context.Context, m *vaultv1.Mailing, state gatewayv1.MailingState, problem *gatewayv1.Notice) error {
	return h.update(ctx, func(stored *vaultv1.Mailing) error {
		if stored.GetId() == m.GetId() && h.isRunning(stored) {
			stored.SetState(state)
			stored.SetProblem(eventmail.WithoutAddresses(problem))
		}
		return nil
	})
}

// ResumeMailing implements MailService.
func (h *Handler) ResumeMailing(ctx context.Context, req *gatewayv1.ResumeMailingRequest) (*gatewayv1.MailingPlan, error) {
	previous, err := h.stored(ctx)
	if err != nil {
		return nil, err
	}
	if previous.GetId() == 0 {
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "mailing: there is none to resume: start one")
	}
	message := previous.GetOptions().GetMessage()
	if message.GetFollowsSaved() {
		if message, err = h.FillMessage(gatewayv1.MailMessage_builder{Round: message.GetRound()}.Build()); err != nil {
			return nil, err
		}
	}
	resume := func(m *vaultv1.Mailing) error {
		if m.GetId() == previous.GetId() && !h.isRunning(m) && m.GetState() != done {
			m.SetState(running)
			m.SetEpoch(h.Vault.Epoch)
			m.ClearProblem()
			m.GetOptions().SetMessage(message)
		}
		return nil
	}
	m := proto.CloneOf(previous)
	_ = resume(m) // never fails
	plan, err := h.plan(ctx, m, previous, req.GetDryRun())
	if err != nil || req.GetDryRun() {
		return plan, err
	}
	h.log(ctx, "an organiser resumed the mailing", "recipients", plan.GetMailing().GetRemaining())
	return plan, guestlist.Error(h.update(ctx, resume))
}

// SendTestMail implements MailService.
func (h *Handler) SendTestMail(ctx context.Context, req *gatewayv1.SendTestMailRequest) (*gatewayv1.SendTestMailResponse, error) {
	to, err := mailer.ParseAddress(mailer.TidyPasted(req.GetTo()))
	if err != nil {
		return nil, eventmail.Invalid("to", notice.Of(err, eventmail.BadAddress))
	}
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	_, composer, err := h.ParseMessage(req.GetMessage())
	if err = cmp.Or(err, h.CheckURL()); err != nil {
		return nil, err
	}
	settings, err := h.Settings()
	if err != nil {
		return gatewayv1.SendTestMailResponse_builder{Problem: eventmail.ProblemOf(err)}.Build(), nil
	}
	sample, err := composer.Sample(h.URL)
	if err != nil {
		return nil, err
	}
	b := gatewayv1.SendTestMailResponse_builder{Notices: notice.Protos(mailing.LocalLinks(h.URL))}
	limited, cancel := context.WithTimeout(ctx, eventmail.TestTimeout)
	defer cancel()
	err = h.Outbox.Try(limited, mailing.Test, func() (mailing.Settings, *mailer.Message, error) {
		return settings, &mailer.Message{Content: sample, From: settings.From, ReplyTo: settings.ReplyTo, To: to, ID: rand.Text()}, nil
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = errors.New("it has not yet replied to an earlier message: try again in a minute")
	}
	if err != nil {
		b.Problem = eventmail.ProblemOf(mailing.ServerError(settings.Server, err))
	} else if advice, ok := mailer.AdviceAfterTest(settings.From, to); ok {
		b.Notices = append(b.Notices, advice.Proto())
	}
	h.log(ctx, "an organiser sent a test message", "accepted", b.Problem == nil)
	return b.Build(), nil
}

func (h *Handler) log(ctx context.Context, message string, attributes ...any) {
	h.Logger.Info(message, append([]any{"operator", gate.CallerOf(ctx).Operator.Name}, attributes...)...)
}
