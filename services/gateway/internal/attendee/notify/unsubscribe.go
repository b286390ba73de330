package notify

import (
	"context"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/eventmail"
)

func (h *Handler) unsubscribeLink(r recipient, k kind) string {
	return h.Mail.UnsubscribeLink(string(k), fmt.Sprintf("%x%x", r.wearer[:], r.grant(k)), r.box.GetLanguage())
}

func parseToken(token string) (w fact.WearerID, grant []byte, ok bool) {
	raw, err := hex.DecodeString(token)
	if err != nil || len(raw) != len(w)+len(vault.Grant{}) {
		return w, nil, false
	}
	return fact.WearerID(raw), raw[len(w):], true
}

// AddPages adds the unsubscribe page. A GET changes nothing, because mail scanners follow links. The page has the rate limit of a read,
// because a mail provider sends all its users' one-click requests (RFC 8058) from a few addresses.
func (h *Handler) AddPages(mux *http.ServeMux, gate serve.Gate) {
	for _, k := range []kind{noticeMail, contactsMail, eventmail.Announcements} {
		page := serve.Route(gate, gatewayv1.GatewayService_GetGames_FullMethodName, func(w http.ResponseWriter, r *http.Request) error {
			return h.servePage(w, r, k)
		})
		mux.Handle("GET /unsubscribe/"+string(k)+"/{token}", page)
		mux.Handle("POST /unsubscribe/"+string(k)+"/{token}", page)
	}
}

func (h *Handler) servePage(w http.ResponseWriter, r *http.Request, k kind) error {
	step, status := letter.UnsubscribeAsk, http.StatusOK
	if unsubscribe := h.unsubscriber(k, r.PathValue("token")); unsubscribe == nil {
		step, status = letter.UnsubscribeBadLink, http.StatusNotFound
	} else if r.Method == http.MethodPost {
		switch ended, err := unsubscribe(r.Context()); {
		case errors.Is(err, errUnknownToken):
			step, status = letter.UnsubscribeBadLink, http.StatusNotFound
		case err != nil:
			step, status = letter.UnsubscribeFailed, http.StatusServiceUnavailable
		case ended:
			step = letter.UnsubscribeDone
		default:
			step = letter.UnsubscribeUsed
		}
	}
	page, err := letter.UnsubscribePage(h.Mail.Look(), r.URL.Query().Get("lang"), string(k), step)
	if err != nil {
		return err
	}
	header := w.Header()
	header.Set("Content-Type", "text/html; charset=utf-8")
	header.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; frame-ancestors 'none'")
	header.Set("Referrer-Policy", "same-origin") // with no-referrer, the form would be sent with "Origin: null", which is refused
	header.Set("X-Robots-Tag", "noindex")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, page) // fails only if the client has gone
	return nil
}

// unsubscriber returns the function that ends a token's subscription, or nil if the token is malformed. All kinds have tokens of one size.
func (h *Handler) unsubscriber(k kind, token string) func(context.Context) (ended bool, err error) {
	switch wearer, grant, ok := parseToken(token); {
	case !ok:
		return nil
	case k == eventmail.Announcements:
		return func(ctx context.Context) (bool, error) { return h.endAnnouncements(ctx, token) }
	default:
		return func(ctx context.Context) (bool, error) { return h.unsubscribe(ctx, wearer, k, grant) }
	}
}

var errUnknownToken = errors.New("the token is not from this event")

// endAnnouncements unsubscribes a mailbox, and reports whether the event still sends mail.
func (h *Handler) endAnnouncements(ctx context.Context, token string) (bool, error) {
	if err := h.Vault.CatchUp(ctx); err != nil {
		return false, err
	}
	keys, err := emailstore.NewRecipientKeys(h.Vault)
	if err == nil {
		id, ok := keys.Verify(token)
		if !ok {
			return false, errUnknownToken
		}
		err = emailstore.Unsubscribe(ctx, h.Vault, id, h.Now())
	}
	if errors.Is(err, vault.ErrEnded) || errors.Is(err, vault.ErrFinished) {
		return false, nil
	}
	return true, err
}

// unsubscribe ends a grant, and reports whether it was still in force.
func (h *Handler) unsubscribe(ctx context.Context, w fact.WearerID, k kind, grant []byte) (bool, error) {
	holds := func(e *vaultv1.Email) bool {
		return subtle.ConstantTimeCompare(recipient{box: e.GetConfirmed()}.grant(k), grant) == 1
	}
	if err := h.Vault.CatchUp(ctx); err != nil {
		return false, err
	}
	if e, err := emailstore.Get(h.Vault, w); !holds(e) {
		return false, err
	}
	err := emailstore.Update(ctx, h.Vault, w, h.Now(), func(e *vaultv1.Email) error {
		switch {
		case !holds(e):
		case k == noticeMail:
			e.GetConfirmed().SetRequests(nil)
		default:
			e.GetConfirmed().SetContacts(nil)
		}
		return nil
	})
	if errors.Is(err, vault.ErrEnded) {
		return false, nil
	}
	return true, err
}
