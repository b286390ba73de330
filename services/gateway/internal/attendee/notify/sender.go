package notify

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/mail"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
)

const (
	// A turn ends after turnTime, so that new notices do not wait for everyone's contacts.
	turnTime = 15 * time.Second
	planTime = time.Minute
)

// sender is one gateway's turn at sending.
type sender struct {
	*schedule
	composer *letter.Personal
}

type recipient struct {
	subscriber
	wearer fact.WearerID
	box    *vaultv1.Mailbox
}

func (r recipient) grant(k kind) []byte {
	if k == noticeMail {
		return r.box.GetRequests()
	}
	return r.box.GetContacts()
}

// plan says what to do about a task. The zero value drops it.
type plan struct {
	notBefore fact.UnixMilli  // the task waits for a daily limit, or for a trusted clock
	content   *mailer.Content // nil if there is nothing to send
	id        string          // distinguishes the recipient's messages of one kind
	// These record an accepted message, and a check that ends without one. They must be idempotent.
	sent   func(m *vaultv1.Mailed, at fact.UnixMilli)
	unsent func(*vaultv1.Mailed)
}

// turn works through the tasks while this gateway has the claim, and reports whether it ran out of time.
func (s *schedule) turn(ctx context.Context, tasks []*task) (more bool, err error) {
	one := &sender{schedule: s}
	if one.composer, err = letter.NewPersonal(s.Mail.Look()); err != nil {
		return false, err
	}
	began := time.Now()
	for _, t := range tasks {
		if s.Mail.Outbox.Backoff(mailing.Background) > 0 || !s.Mail.SendsMail() {
			break
		} else if time.Since(began) > turnTime {
			return true, nil
		}
		if t.fault = one.try(ctx, t); t.fault != nil {
			s.postpone(t)
			return false, t.fault
		}
	}
	return false, nil
}

func (s *schedule) postpone(t *task) {
	t.notBefore = time.Now().Add(s.Mail.Outbox.RetryDelay(mailing.Background, t.failures))
	t.failures++
}

// try plans a task when the outbox is ready for it, sends its message if there is one, and records the result.
func (s *sender) try(ctx context.Context, t *task) error {
	var r recipient
	var p plan
	var message *mailer.Message
	err := s.Mail.Outbox.Try(ctx, mailing.Background, func() (settings mailing.Settings, _ *mailer.Message, err error) {
		if r, p, err = s.plan(ctx, t); err == nil && p.content != nil {
			settings, message, err = s.message(ctx, t, r, p)
		}
		return settings, message, err
	})
	switch failure, failed := errors.AsType[*mailer.Failure](err); {
	case err != nil && !failed:
		return err
	case p.notBefore != 0:
		t.notBefore, t.failures = time.Now().Add(time.Duration(p.notBefore-s.Now())*time.Millisecond), 0
	case p.content == nil:
		return s.complete(ctx, t, p.unsent)
	case message == nil: // the next turn plans again
	case !failed, failure.Kind == mailer.Unconfirmed && t.unconfirmed:
		at := s.Now()
		return s.complete(ctx, t, func(m *vaultv1.Mailed) { p.sent(m, at); m.SetRejected(nil) })
	case failure.Kind == mailer.BadRecipient:
		return s.complete(ctx, t, func(m *vaultv1.Mailed) {
			if m.SetRejected(r.box.GetId()); p.unsent != nil {
				p.unsent(m)
			}
		})
	default:
		t.unconfirmed = t.unconfirmed || failure.Kind == mailer.Unconfirmed
		s.postpone(t)
	}
	return ctx.Err()
}

// message returns the planned message, or nil if it may no longer be sent. It reads the settings last, because the SMTP server may belong
// to an organiser who has just been revoked or overruled.
func (s *sender) message(ctx context.Context, t *task, r recipient, p plan) (mailing.Settings, *mailer.Message, error) {
	if ok, err := s.maySend(ctx, t, r); !ok {
		return mailing.Settings{}, nil, err
	}
	settings, err := s.Mail.PersonalSettings()
	id := sha256.Sum256(fmt.Appendf(nil, "%x %d %s", r.grant(t.kind), s.Vault.Epoch, p.id)) // mail programs hide a repeated message
	return settings, &mailer.Message{
		Content: *p.content, From: settings.From, ReplyTo: settings.ReplyTo, To: &mail.Address{Address: r.box.GetAddress()}, ID: fmt.Sprintf("%x", id[:16]),
	}, err
}

func (s *sender) plan(ctx context.Context, t *task) (r recipient, p plan, err error) {
	ctx, cancel := context.WithTimeout(ctx, planTime)
	defer cancel()
	if err := s.storeShown(ctx); err != nil {
		return r, p, err
	}
	r, life, err := s.read(ctx, t.wearer)
	if err != nil {
		return r, p, err
	}
	if t.kind == noticeMail {
		p, err = s.planNotice(ctx, r, life)
	} else {
		p, err = s.planContacts(ctx, r, life)
	}
	if s.Timekeeper.Check().Jumped { // since the turn began
		return r, plan{notBefore: s.Now()}, nil
	}
	return r, p, err
}

// read reflects every change that any gateway has confirmed.
func (s *sender) read(ctx context.Context, w fact.WearerID) (r recipient, life *gatewayv1.Lifecycle, err error) {
	if err := s.Vault.CatchUp(ctx); err != nil {
		return r, nil, err
	}
	r.wearer = w
	if r.subscriber, r.box, err = readSubscriber(s.Vault, w); err != nil {
		return r, nil, err
	}
	life, err = s.lifecycle()
	return r, life, err
}

// maySend checks a composed message. A finish shows in the vault before it removes anything, so the message lacks no card that it removed.
func (s *sender) maySend(ctx context.Context, t *task, planned recipient) (bool, error) {
	r, life, err := s.read(ctx, t.wearer)
	_, _, finishing := jobstore.Finish.Progress(s.Vault)
	return err == nil && !finishing && life.GetStage() <= gatewayv1.Stage_STAGE_CLOSED && string(r.grant(t.kind)) == string(planned.grant(t.kind)), err
}

// complete records a result, if there is one.
func (s *sender) complete(ctx context.Context, t *task, record func(*vaultv1.Mailed)) error {
	if record != nil {
		if err := core.RecordSent(ctx, func(ctx context.Context) error { return emailstore.UpdateMailed(ctx, s.Vault, t.wearer, record) }); err != nil {
			return err
		}
	}
	delete(s.tasks, t.taskID)
	return nil
}
