// Package email implements EmailService: the address at which a wearer receives mail, and signing in through it.
package email

import (
	"context"
	"errors"
	"net/mail"
	"strings"
	"sync"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/attendee/account"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/recent"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const maxAddress = 254 // bytes

// Handler implements EmailService.
type Handler struct {
	gatewayv1.UnsafeEmailServiceServer
	*core.App
	*guestlist.List
	accounts      *account.Handler
	index         emailstore.Index
	limits        *recent.Cache[limitKey, *addressLimit]
	requests      chan *mail.Address
	confirmations chan confirmation
	sending       sync.Map // the digitsID of each confirmation in the outbox
}

// New returns a Handler.
func New(app *core.App, accounts *account.Handler) *Handler {
	return &Handler{
		App: app, List: app.Guests, accounts: accounts, limits: recent.New[limitKey, *addressLimit](limitedAddresses),
		requests: make(chan *mail.Address, maxQueued), confirmations: make(chan confirmation),
	}
}

// Run sends the messages that SetEmail and EmailLink have queued, until the context ends. Each waits for the outbox in a goroutine of
// its own, which does not use the context of the request.
func (h *Handler) Run(ctx context.Context) error {
	var group sync.WaitGroup
	defer group.Wait()
	group.Go(func() { h.answerRequests(ctx) })
	group.Go(func() { h.resumeDigits(ctx) })
	for {
		select {
		case c := <-h.confirmations:
			group.Go(func() { h.confirm(ctx, c) })
		case <-ctx.Done():
			return nil
		}
	}
}

// GetEmail implements EmailService.
func (h *Handler) GetEmail(ctx context.Context, _ *gatewayv1.GetEmailRequest) (*gatewayv1.EmailState, error) {
	t := gate.CallerOf(ctx).Token
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	e, err := emailstore.Get(h.Vault, t.Wearer)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	m := e.GetConfirmed()
	b := gatewayv1.EmailState_builder{Address: m.GetAddress(), Choices: choicesOf(m), Language: m.GetLanguage()}
	if p := h.pendingOf(e, t.Pin); p != nil {
		b.PendingAddress, b.PendingChoices, b.PendingDelivery = p.GetMailbox().GetAddress(), choicesOf(p.GetMailbox()), h.deliveryOf(p)
	}
	return b.Build(), nil
}

func choicesOf(m *vaultv1.Mailbox) *gatewayv1.EmailChoices {
	if m == nil {
		return nil
	}
	return gatewayv1.EmailChoices_builder{SignIn: len(m.GetSignIn()) > 0, Requests: len(m.GetRequests()) > 0, Contacts: len(m.GetContacts()) > 0}.Build()
}

// pendingOf returns the address that the pin can still confirm, or nil.
func (h *Handler) pendingOf(e *vaultv1.Email, pin fact.PinID) *vaultv1.PendingMailbox {
	p := e.GetPending()
	if emailstore.PinOf(p.GetMailbox()) != pin || int64(h.Now()) >= p.GetEnds() || p.GetFailures() >= maxFailures {
		return nil
	}
	return p
}

// parseAddress accepts an address as people type and paste it, for example in full-width letters or after "mailto:".
func parseAddress(typed string) (*mail.Address, error) {
	text := mailer.TidyPasted(norm.NFKC.String(typed))
	a, err := mailer.ParseAddress(strings.TrimRight(strings.TrimPrefix(text, "mailto:"), ",;"))
	if err != nil || len(a.Address) > maxAddress || !mailer.IsDeliverable(a.Address) {
		return nil, guestlist.BadField("address", "enter an email address, such as ana@example.org")
	}
	return &mail.Address{Address: a.Address}, nil
}

// logFailure tells the operator why a message was not sent. It omits the server's reply, which may contain the address.
func (h *Handler) logFailure(message string, err error) {
	if failure, ok := errors.AsType[*mailer.Failure](err); ok {
		h.Logger.Warn(message, "problem", failure.Notice().Code)
	} else {
		h.Logger.Warn(message, "error", err)
	}
}
