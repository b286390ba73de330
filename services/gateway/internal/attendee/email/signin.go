package email

import (
	"context"
	"net/mail"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/profile"
)

const (
	// CodeLife is how long a mailed sign-in code is valid.
	CodeLife = 15 * time.Minute
	// The queue of EmailLink is in memory. After a crash, people ask again.
	maxQueued = 1000
	// maxMessages limits the accounts, and the invitations, that one request mails to a shared address.
	maxMessages = 5
)

// EmailLink implements EmailService. It looks nothing up, so neither the response nor its timing depends on the address.
func (h *Handler) EmailLink(_ context.Context, req *gatewayv1.EmailLinkRequest) (*gatewayv1.EmailLinkResponse, error) {
	to, err := parseAddress(req.GetAddress())
	if err != nil {
		return nil, err
	}
	refund, err := h.admit(to, true)
	if err != nil {
		return nil, err
	}
	select {
	case h.requests <- to:
		return &gatewayv1.EmailLinkResponse{}, nil
	default:
		refund()
		return nil, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED, "mail: too many messages are waiting: try again in a few minutes")
	}
}

// answerRequests looks up one address at a time, and sends the messages in the background.
func (h *Handler) answerRequests(ctx context.Context) {
	var group errgroup.Group
	group.SetLimit(maxQueued)
	defer group.Wait() //nolint:errcheck // no goroutine fails
	for {
		select {
		case to := <-h.requests:
			if messages := h.messagesFor(ctx, to); len(messages) > 0 {
				group.Go(func() error { h.sendAll(ctx, messages); return nil })
			}
		case <-ctx.Done():
			return
		}
	}
}

// messagesFor returns the functions that mail the sign-in codes and the unused invitations of an address.
func (h *Handler) messagesFor(ctx context.Context, to *mail.Address) (messages []func(context.Context) error) {
	var wearers []fact.WearerID
	h.persist(ctx, func() (err error) {
		if err = h.Vault.CatchUp(ctx); err == nil {
			wearers, err = h.index.Find(h.Vault, to.Address)
		}
		return err
	})
	for _, w := range wearers[:min(len(wearers), maxMessages)] {
		messages = append(messages, func(ctx context.Context) error {
			return h.Mail.Send(ctx, mailing.SignIn, func() (*mail.Address, mailer.Content, error) { return h.composeCode(ctx, w, to, len(wearers) > 1) })
		})
	}
	var guests []*guestlist.Row
	h.persist(ctx, func() (err error) {
		if err = h.CheckOpen(ctx); serve.Reason(err) == "CLOSED" {
			return nil
		} else if err == nil {
			guests, err = h.At(to)
		}
		return err
	})
	shared := len(guests) > 1
	guests = slices.DeleteFunc(guests, func(r *guestlist.Row) bool { return r.State != guestlist.Ready })
	for _, r := range guests[:min(len(guests), maxMessages)] {
		messages = append(messages, func(ctx context.Context) error { return h.Mail.SendInvitation(ctx, r.ID, to, shared) })
	}
	return messages
}

func (h *Handler) sendAll(ctx context.Context, messages []func(context.Context) error) {
	limited, cancel := context.WithTimeout(ctx, sendTime)
	defer cancel()
	for _, send := range messages {
		h.persist(ctx, func() error { return send(limited) })
	}
}

// persist repeats a step while the vault is unavailable, and logs a final failure.
func (h *Handler) persist(ctx context.Context, step func() error) {
	limited, cancel := context.WithTimeout(ctx, sendTime)
	defer cancel()
	if err := core.RetryVault(limited, step); err != nil && ctx.Err() == nil {
		h.logFailure("a link that an attendee asked for was not sent", err)
	}
}

// signsIn returns the wearer's mailbox if it has the address and may receive sign-in codes, or nil.
func (h *Handler) signsIn(w fact.WearerID, to *mail.Address) (*vaultv1.Mailbox, error) {
	e, err := emailstore.Get(h.Vault, w)
	if m := e.GetConfirmed(); len(m.GetSignIn()) > 0 && mailer.SameAddress(m.GetAddress(), to.Address) {
		return m, err
	}
	return nil, err
}

// composeCode creates a device code when its message's turn has come, so that it does not expire in the queue. Its issuer is the pin that
// set the address, so reporting that pin lost also retires the pins that signed in by mail.
func (h *Handler) composeCode(ctx context.Context, w fact.WearerID, to *mail.Address, shared bool) (_ *mail.Address, content mailer.Content, err error) {
	m, err := h.signsIn(w, to)
	if m == nil {
		return nil, content, err
	}
	now := h.Now()
	code := codestore.Code{Kind: codestore.CodeDevice, Wearer: w, Issuer: emailstore.PinOf(m), Made: now, Ends: now.Add(CodeLife)}
	copy(code.Session[:], m.GetSession())
	copy(code.Mailbox[:], m.GetId())
	text, err := codestore.Create(ctx, h.Vault, code)
	if err != nil {
		return nil, content, err
	}
	// A concurrent removal of the address either sees the code and revokes it, or is seen here.
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, content, err
	}
	if current, err := h.signsIn(w, to); !slices.Equal(current.GetSignIn(), m.GetSignIn()) {
		return nil, content, err
	}
	var name string
	if shared {
		shown, _ := profile.Shown(h.Vault, w, card.ForFriends) // the code works without a name
		name = shown.GetName()
	}
	composer, err := letter.NewPersonal(h.Mail.Look())
	if err != nil {
		return nil, content, err
	}
	content, err = composer.SignIn(m.GetLanguage(), mailing.Link(h.URL, text), text, name)
	return &mail.Address{Address: m.GetAddress()}, content, err
}
