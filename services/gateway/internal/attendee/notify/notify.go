// Package notify sends the mail that attendees have chosen: notices of waiting badge requests, and their contacts after closing. It
// implements AttendeeMailService and the unsubscribe page.
//
// No queue is stored. Every gateway derives who may be due from the log and the vault. The gateway that has claimed the job checks each
// person again, and records each result before the next message, so a crash repeats at most one.
package notify

import (
	"cmp"
	"context"
	"time"

	"pinfold/internal/organiser/notice"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/attendee/social"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// defaultDelay lets an open page show a request first, and lets the last taps arrive after closing.
const defaultDelay = 2 * time.Minute

// Handler implements AttendeeMailService.
type Handler struct {
	gatewayv1.UnsafeAttendeeMailServiceServer
	*core.App
	*guestlist.List
	social      *social.Handler
	delay       time.Duration
	subscribers subscribers
	requests    requestQueue
	shown       shownRequests
}

// New returns a Handler, which observes the hub's requests and those that QRService lists.
func New(app *core.App, s *social.Handler) *Handler {
	h := &Handler{App: app, List: app.Guests, social: s, delay: cmp.Or(app.Mail.Flags.Delay, defaultDelay)}
	app.Hub.OnRequest, s.OnShown = h.requests.read, h.requestsShown
	return h
}

var restoredNotice = notice.Notice{
	Code: "attendee_mail_restored", Text: "The event was restored from a backup, so attendees get no notices or contacts until an organiser resumes their mail.",
}

func (h *Handler) lifecycle() (*gatewayv1.Lifecycle, error) {
	return lifecycle.Get(h.Runner, h.Vault, h.Now())
}

// GetAttendeeMail implements AttendeeMailService.
func (h *Handler) GetAttendeeMail(ctx context.Context, _ *gatewayv1.GetAttendeeMailRequest) (*gatewayv1.AttendeeMail, error) {
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	life, err := h.lifecycle()
	if err = cmp.Or(err, h.subscribers.refresh(h.Vault)); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	if life.GetStage() > gatewayv1.Stage_STAGE_CLOSED {
		return gatewayv1.AttendeeMail_builder{Finished: true}.Build(), nil
	}
	round := roundAt(life, h.Now())
	b := gatewayv1.AttendeeMail_builder{Paused: emailstore.IsPaused(h.Vault)}
	for _, s := range h.subscribers.all() {
		b.NoticesSent += s.mailed.GetNotices()
		b.NoticesChosen += one(s.notices != "")
		b.ContactsChosen += one(s.contacts)
		b.ContactsSent += one(s.contacts && round.sentTo(s).GetFriendship() != 0)
		b.ContactsWaiting += one(round.isDue(s))
		b.Rejected += one(s.isRejected())
	}
	if b.Paused {
		b.HiddenCards = hiddenCards(h.Vault)
	}
	switch err := h.Mail.CheckSendable(); {
	case err != nil:
		b.Problem = eventmail.ProblemOf(err)
	case b.Paused:
		b.Problem = restoredNotice.Proto()
	default:
		b.Problem = h.Mail.Failure()
	}
	return b.Build(), nil
}

func one(counts bool) uint32 {
	if counts {
		return 1
	}
	return 0
}

func hiddenCards(v *vault.Vault) (n uint32) {
	for _, e := range v.All(cardstore.Prefix) {
		card, _ := vault.DecodeEncrypted(e.Value) // a corrupt card is not hidden
		n += one(card.GetHidden())
	}
	return n
}

// ResumeAttendeeMail implements AttendeeMailService.
func (h *Handler) ResumeAttendeeMail(ctx context.Context, _ *gatewayv1.ResumeAttendeeMailRequest) (*gatewayv1.AttendeeMail, error) {
	if err := permit.Check(ctx); err != nil { // the vault does not check, because this record has no kind
		return nil, err
	}
	if err := emailstore.UpdateState(ctx, h.Vault, func(s *vaultv1.AttendeeMailState) {
		s.SetEpoch(h.Vault.Epoch)
		s.SetResumes(s.GetResumes() + 1)
	}); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	if err := h.Mail.Recheck(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	h.Logger.Info("an organiser resumed the attendees' mail", "operator", gate.CallerOf(ctx).Operator.Name)
	return h.GetAttendeeMail(ctx, nil)
}
