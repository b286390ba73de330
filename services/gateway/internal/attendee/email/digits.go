package email

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math/big"
	"net/mail"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/guestlist"
)

const (
	// digitsLife counts from when the SMTP server accepts the message.
	digitsLife = time.Hour
	// sendTime is how long a message that an attendee asked for is retried.
	sendTime = 30 * time.Minute
	// responseTime is how long SetEmail waits for a slow SMTP server, so that it can usually report the result.
	responseTime = 10 * time.Second
)

// digitsID identifies the digits for one address of one wearer.
type digitsID struct {
	wearer          fact.WearerID
	address, digits string
}

func idOf(w fact.WearerID, p *vaultv1.PendingMailbox) digitsID {
	return digitsID{w, p.GetMailbox().GetAddress(), p.GetDigits()}
}

// confirmation is a request to send the digits that are stored as waiting.
type confirmation struct {
	digitsID
	refund func()     // is called if no message is sent
	result chan error // has room for the result
}

func (h *Handler) deliveryOf(p *vaultv1.PendingMailbox) gatewayv1.DigitsDelivery {
	switch {
	case p.GetSendBy() == 0:
		return gatewayv1.DigitsDelivery_DIGITS_DELIVERY_UNSPECIFIED
	case p.GetRejected():
		return gatewayv1.DigitsDelivery_DIGITS_DELIVERY_REJECTED
	case int64(h.Now()) >= p.GetSendBy():
		return gatewayv1.DigitsDelivery_DIGITS_DELIVERY_FAILED
	}
	return gatewayv1.DigitsDelivery_DIGITS_DELIVERY_WAITING
}

func (h *Handler) isWaiting(p *vaultv1.PendingMailbox) bool {
	return h.deliveryOf(p) == gatewayv1.DigitsDelivery_DIGITS_DELIVERY_WAITING
}

// askToConfirm stores a pending address and mails its digits. If the SMTP server is busy, it returns while the message is still queued.
func (h *Handler) askToConfirm(ctx context.Context, to *mail.Address, m *vaultv1.Mailbox) error {
	refund, err := h.admit(to, false)
	if err != nil {
		return err
	}
	id, err := h.storePending(ctx, m)
	if err != nil {
		refund()
		return err
	}
	c := confirmation{id, refund, make(chan error, 1)}
	select {
	case h.confirmations <- c:
	case <-ctx.Done():
		refund()
		return ctx.Err()
	}
	if err = h.awaitResult(c); err == nil {
		return nil
	}
	if err := h.update(ctx, func(e *vaultv1.Email) error {
		if idOf(id.wearer, e.GetPending()) == id {
			e.ClearPending()
		}
		return nil
	}); err != nil {
		return err
	}
	if isRejection(err) {
		return guestlist.BadField("address", "the mail server refuses it: check the spelling, or use another address")
	}
	return serve.ErrorTelling(map[string]string{"mail": "failed"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED,
		"mail: the event's mail server did not accept the message: try again later, or tell the help desk")
}

// awaitResult returns the result of a confirmation, or nil as soon as it is clear that the attendee would have to wait for it.
func (h *Handler) awaitResult(c confirmation) error {
	for began := time.Now(); ; {
		select {
		case err := <-c.result:
			return err
		case <-time.After(time.Second):
			if h.Mail.Outbox.IsBusy() || time.Since(began) > responseTime {
				return nil
			}
		}
	}
}

func isRejection(err error) bool {
	failure, ok := errors.AsType[*mailer.Failure](err)
	return ok && failure.Kind == mailer.BadRecipient
}

// storePending stores the caller's new address with digits that wait to be sent. The digits stay the same while the address is exactly
// the same, so every message works. A request that is repeated while they wait does not count.
func (h *Handler) storePending(ctx context.Context, m *vaultv1.Mailbox) (id digitsID, err error) {
	number, err := rand.Int(rand.Reader, big.NewInt(1_000_000))
	if err != nil {
		return id, err
	}
	now := h.Now()
	err = h.update(ctx, func(e *vaultv1.Email) error {
		p := h.pendingOf(e, emailstore.PinOf(m))
		same := p.GetMailbox().GetAddress() == m.GetAddress()
		if !same || !h.isWaiting(p) { // this also skips an update that runs again after its own write
			sent := slices.DeleteFunc(e.GetConfirmations(), func(at int64) bool { return at <= int64(now.Add(-24*time.Hour)) })
			if len(sent) >= dailyConfirmations {
				return serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
					"address: this account has asked for %d confirmations in 24 hours: try again tomorrow", len(sent))
			}
			next := vaultv1.PendingMailbox_builder{Digits: fmt.Sprintf("%06d", number), Ends: int64(now.Add(digitsLife)), SendBy: int64(now.Add(sendTime))}
			if same {
				next.Digits = p.GetDigits()
			}
			p = next.Build()
			e.SetConfirmations(append(sent, int64(now)))
			e.SetPending(p)
		}
		p.SetMailbox(m)
		if confirmed := e.GetConfirmed(); confirmed != nil && m.GetLanguage() != "" {
			confirmed.SetLanguage(m.GetLanguage()) // it still gets the mail meanwhile
		}
		id = idOf(gate.CallerOf(ctx).Token.Wearer, p)
		return nil
	})
	return id, err
}

// waitingDigits returns the pending address if it still has these digits and they wait to be sent, or nil.
func (h *Handler) waitingDigits(e *vaultv1.Email, id digitsID) *vaultv1.PendingMailbox {
	if p := e.GetPending(); idOf(id.wearer, p) == id && h.isWaiting(p) {
		return p
	}
	return nil
}

// confirm sends the digits, unless this gateway is already doing so, and stores the result for the attendee's screen.
func (h *Handler) confirm(ctx context.Context, c confirmation) {
	if _, queued := h.sending.LoadOrStore(c.digitsID, true); queued {
		c.refund()
		c.result <- nil
		return
	}
	attempted, err := h.sendDigits(ctx, c.digitsID)
	h.sending.Delete(c.digitsID) // before the result is stored, so that no later request is taken for a repeated one
	sent := attempted && err == nil
	if !sent {
		c.refund()
	}
	if sent || ctx.Err() == nil { // otherwise the digits stay waiting, and the next start sends them
		if err != nil && !isRejection(err) {
			h.logFailure("an attendee's confirmation was not sent", err)
		}
		h.storeDelivery(ctx, c.digitsID, sent, err)
	}
	c.result <- err
}

func (h *Handler) sendDigits(ctx context.Context, id digitsID) (attempted bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, sendTime)
	defer cancel()
	err = core.RetryVault(ctx, func() error {
		return h.Mail.Send(ctx, mailing.Confirmation, func() (*mail.Address, mailer.Content, error) {
			e, err := emailstore.Get(h.Vault, id.wearer)
			p := h.waitingDigits(e, id)
			if attempted = p != nil; !attempted {
				return nil, mailer.Content{}, err
			}
			composer, err := letter.NewPersonal(h.Mail.Look())
			if err != nil {
				return nil, mailer.Content{}, err
			}
			content, err := composer.Confirmation(p.GetMailbox().GetLanguage(), id.digits)
			return &mail.Address{Address: id.address}, content, err
		})
	})
	return attempted, err
}

func (h *Handler) storeDelivery(ctx context.Context, id digitsID, sent bool, failure error) {
	errReplaced := errors.New("the digits were replaced")
	err := core.RetryVault(ctx, func() error {
		return emailstore.Update(context.WithoutCancel(ctx), h.Vault, id.wearer, h.Now(), func(e *vaultv1.Email) error {
			switch p := e.GetPending(); {
			case idOf(id.wearer, p) != id, p.GetSendBy() == 0, !sent && failure == nil && h.isWaiting(p):
				return errReplaced
			case sent:
				p.SetSendBy(0)
				p.SetRejected(false)
				p.SetEnds(int64(h.Now().Add(digitsLife)))
			default: // the write also tells an open page that the time is up
				p.SetSendBy(min(p.GetSendBy(), int64(h.Now())))
				p.SetRejected(p.GetRejected() || isRejection(failure))
			}
			return nil
		})
	})
	if err != nil && !errors.Is(err, errReplaced) && !errors.Is(err, vault.ErrEnded) {
		h.logFailure("the result of an attendee's confirmation was not stored", err)
	}
}

// resumeDigits queues the digits that were waiting when a gateway stopped. If their gateway is still running, the first to reach them
// sends them. After a restore it waits until an organiser resumes the mail, so that a rehearsal mails nobody.
func (h *Handler) resumeDigits(ctx context.Context) {
	latest := int64(h.Now().Add(sendTime)) // digits with a later deadline were requested after this start, and their gateway sends them
	for h.Vault.ReadyNow() != nil || emailstore.IsPaused(h.Vault) {
		if !retry.Sleep(ctx, retry.Default.Max) {
			return
		}
	}
	for _, key := range h.Vault.SortedKeys(emailstore.Prefix) {
		w := emailstore.Kind.Owner(key, nil).Wearer
		if e, _ := emailstore.Get(h.Vault, w); h.isWaiting(e.GetPending()) && e.GetPending().GetSendBy() <= latest { // after an error, the attendee can ask again
			select {
			case h.confirmations <- confirmation{idOf(w, e.GetPending()), func() {}, make(chan error, 1)}:
			case <-ctx.Done():
				return
			}
		}
	}
}
