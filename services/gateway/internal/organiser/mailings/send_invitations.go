package mailings

import (
	"context"
	"strings"
	"time"

	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/guestlist"
)

// invitationLetters sends invitations or reminders.
type invitationLetters struct {
	*sender
	audience audience
	composer *letter.Composer
	sharing  map[string]int // the number of guests with each address
	attempts map[vault.InvitationID]attempt
}

// attempt is a guest's message that has no final result yet.
type attempt struct {
	code, key string
	record    *gatewayv1.MailRecord
}

func (s *sender) newInvitationLetters() (letters, error) {
	_, composer, err := s.ParseMessage(s.mailing.GetOptions().GetMessage())
	if err != nil {
		return nil, asNotice(err)
	}
	return &invitationLetters{sender: s, audience: audienceOf(s.mailing, s.settings), composer: composer, attempts: map[vault.InvitationID]attempt{}}, nil
}

func (l *invitationLetters) due() ([]*guestlist.Row, error) {
	everyone, err := l.Select(nil)
	if err != nil {
		return nil, err
	}
	l.sharing = map[string]int{}
	for _, r := range everyone {
		if r.State == guestlist.Ready || r.State == guestlist.Joined {
			l.sharing[strings.ToLower(r.Email)]++
		}
	}
	return l.Handler.due(l.audience)
}

func (l *invitationLetters) message(id vault.InvitationID) (*mailer.Message, error) {
	r, to, err := l.Get(id)
	if err != nil || !l.audience.isDue(&r) {
		return nil, err
	}
	a := attempt{code: to.Code, key: mailing.Key(to.Link, r.Email), record: r.Mail}
	l.attempts[id] = a
	address, err := mailer.NewAddress(to.Name, to.Email)
	if err != nil {
		return nil, err
	}
	content, err := l.composer.Compose(to, l.sharing[strings.ToLower(to.Email)] > 1)
	if err != nil {
		return nil, asNotice(err)
	}
	return &mailer.Message{Content: content, From: l.settings.From, ReplyTo: l.settings.ReplyTo, To: address, ID: l.audience.MessageID(a.key)}, nil
}

func (l *invitationLetters) store(ctx context.Context, id vault.InvitationID, result mailing.Result, reason string) error {
	a, mailingID := l.attempts[id], uint64(0)
	a.record = l.audience.After(a.record, a.key, result, reason)
	if l.attempts[id] = a; result != mailing.Failed {
		delete(l.attempts, id)
	}
	if result == mailing.Sent || result == mailing.Rejected {
		mailingID = l.audience.id
	}
	return core.RecordSent(ctx, func(ctx context.Context) error {
		attempted := time.Now()
		return gueststore.Update(ctx, l.Vault, []vault.InvitationID{id}, func(_ int, g gueststore.Guest) {
			if link := g.Link(); link != nil && g.IsCurrent(a.code) {
				guestlist.RecordMail(link, mailingID, a.record)
				l.caughtUp = attempted // reading back the write proves that
			}
		})
	})
}
