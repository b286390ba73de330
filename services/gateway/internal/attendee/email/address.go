package email

import (
	"context"
	"crypto/subtle"
	"net/mail"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	maxLanguage = 35 // bytes
	// Together these let an account guess the digits of a stranger's address once in 20,000 days.
	maxFailures, dailyConfirmations = 5, 10
)

// changeAddress is the protected action. It is stored like the creation of a code, which it permits.
var changeAddress = auth.Action{Act: access.CreateCode, Kind: actstore.ActCreateCode, Text: "email", Target: []byte("email")}

// SetEmail implements EmailService.
func (h *Handler) SetEmail(ctx context.Context, req *gatewayv1.SetEmailRequest) (_ *gatewayv1.EmailState, err error) {
	t, to := gate.CallerOf(ctx).Token, &mail.Address{}
	if mailer.TidyPasted(req.GetAddress()) != "" {
		if to, err = parseAddress(req.GetAddress()); err != nil {
			return nil, err
		}
	}
	if len(req.GetLanguage()) > maxLanguage {
		return nil, guestlist.BadField("language", "want a language tag of at most %d bytes", maxLanguage)
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	stored, err := emailstore.Get(h.Vault, t.Wearer)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	old := stored.GetConfirmed()
	same := mailer.SameAddress(old.GetAddress(), to.Address)
	protected := !same || old != nil && choicesOf(old).GetSignIn() != req.GetChoices().GetSignIn()
	if protected {
		if err := h.Auth.Consent(ctx, changeAddress, req.GetConsent()); err != nil {
			return nil, err
		}
	}
	switch {
	case same:
		err = h.update(ctx, func(e *vaultv1.Email) error {
			e.ClearPending()
			if m := e.GetConfirmed(); m != nil && slices.Equal(m.GetId(), old.GetId()) {
				h.choose(m, req)
			}
			return nil
		})
	case to.Address == "":
		if err = h.endOthersAccess(ctx, nil); err == nil { // first, so that the address is still shown after an interruption
			err = rpcerr.FromVault(emailstore.Remove(ctx, h.Vault, t.Wearer, h.Now()))
		}
	default:
		err = h.setAddress(ctx, to, req)
	}
	if err != nil {
		return nil, err
	}
	// settle spares the caller's pin. A new device must not escape by completing a change that another one has made.
	if _, live := sessionstore.Get(h.Vault, t.Session); !protected && (!live || h.Auth.YoungUntil(t.Session) != 0) {
		return h.GetEmail(ctx, nil)
	}
	return h.settle(ctx)
}

func (h *Handler) update(ctx context.Context, change func(*vaultv1.Email) error) error {
	return rpcerr.FromVault(emailstore.Update(ctx, h.Vault, gate.CallerOf(ctx).Token.Wearer, h.Now(), change))
}

// settle ends the access that an earlier address gave, and returns the new state. A retry repeats it after an interruption.
func (h *Handler) settle(ctx context.Context) (*gatewayv1.EmailState, error) {
	e, err := emailstore.Get(h.Vault, gate.CallerOf(ctx).Token.Wearer)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	if err := h.endOthersAccess(ctx, e.GetConfirmed()); err != nil {
		return nil, err
	}
	return h.GetEmail(ctx, nil)
}

// endOthersAccess is EndEmailAccess for the caller's account. It spares the caller's pin.
func (h *Handler) endOthersAccess(ctx context.Context, m *vaultv1.Mailbox) error {
	t := gate.CallerOf(ctx).Token
	return h.EndEmailAccess(ctx, t.Wearer, m, func(pin fact.PinID) error {
		if pin == t.Pin {
			return nil
		}
		_, _, err := h.accounts.RetireLost(ctx, t.Wearer, t.Session, t.Pin, pin, false)
		return err
	})
}

// choose applies the choices of a request. A choice that stays on keeps its grant, and so its unsubscribe links.
func (h *Handler) choose(m *vaultv1.Mailbox, req *gatewayv1.SetEmailRequest) {
	grant := func(on bool, current []byte) []byte {
		switch {
		case !on:
			return nil
		case len(current) > 0:
			return current
		}
		return emailstore.NewGrant()
	}
	c := req.GetChoices()
	if len(m.GetRequests()) == 0 {
		m.SetRequestsAfter(uint64(h.Hub.Position()))
	}
	m.SetSignIn(grant(c.GetSignIn(), m.GetSignIn()))
	m.SetRequests(grant(c.GetRequests(), m.GetRequests()))
	m.SetContacts(grant(c.GetContacts(), m.GetContacts()))
	m.SetLanguage(req.GetLanguage())
}

// setAddress stores a new address as confirmed if the wearer's invitation proves it, and otherwise asks for a confirmation.
func (h *Handler) setAddress(ctx context.Context, to *mail.Address, req *gatewayv1.SetEmailRequest) (err error) {
	t := gate.CallerOf(ctx).Token
	m := vaultv1.Mailbox_builder{Address: to.Address, Pin: t.Pin[:], Session: t.Session[:], Id: emailstore.NewGrant()}.Build()
	h.choose(m, req)
	if code, err := access.ParseCode(req.GetInvitationCode()); err == nil {
		invited, err := h.MailedOnlyTo(to, t.Wearer, code)
		if err != nil {
			return rpcerr.FromVault(err)
		}
		m.SetInvited(invited)
	}
	if !m.GetInvited() {
		return h.askToConfirm(ctx, to, m)
	}
	return h.update(ctx, func(e *vaultv1.Email) error {
		e.SetConfirmed(m)
		e.ClearPending()
		return nil
	})
}

// ConfirmEmail implements EmailService.
func (h *Handler) ConfirmEmail(ctx context.Context, req *gatewayv1.ConfirmEmailRequest) (*gatewayv1.EmailState, error) {
	pin := gate.CallerOf(ctx).Token.Pin
	digits := strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, norm.NFKC.String(req.GetDigits()))
	if err := h.Vault.CatchUp(ctx); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	var refusal error // reported only once the attempt is stored
	if err := h.update(ctx, func(e *vaultv1.Email) error {
		switch p := h.pendingOf(e, pin); {
		case !e.HasPending() && emailstore.PinOf(e.GetConfirmed()) == pin: // a repeated call
			refusal = nil
		case p == nil:
			refusal = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CODE_SPENT, "digits: expired, or wrong too often: set the address again")
		case subtle.ConstantTimeCompare([]byte(digits), []byte(p.GetDigits())) == 1:
			refusal = nil
			e.SetConfirmed(p.GetMailbox())
			e.ClearPending()
		default:
			refusal = guestlist.BadField("digits", "enter the six digits from the message")
			p.SetFailures(p.GetFailures() + 1)
		}
		return nil
	}); err != nil {
		return nil, err
	}
	if refusal != nil {
		return nil, refusal
	}
	return h.settle(ctx)
}
