package mailings

import (
	"context"
	"crypto/sha256"
	"fmt"

	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

// announcementLetters sends an announcement. It leaves the guests' mail records alone, which describe their invitations.
type announcementLetters struct {
	*sender
	readers  readers
	composer *letter.Personal
	attempts map[vault.InvitationID]emailstore.RecipientID
}

func (s *sender) newAnnouncementLetters() (letters, error) {
	readers, err := s.readersOf(s.mailing)
	if err != nil {
		return nil, err
	}
	composer, err := letter.NewPersonal(s.Look())
	if err != nil {
		return nil, asNotice(err)
	}
	return &announcementLetters{s, readers, composer, map[vault.InvitationID]emailstore.RecipientID{}}, nil
}

func (l *announcementLetters) due() ([]*guestlist.Row, error) {
	c, err := l.census(l.mailing)
	return c.due, err
}

func (l *announcementLetters) message(id vault.InvitationID) (*mailer.Message, error) {
	r, _, err := l.Get(id)
	v, mailbox := l.readers.judge(&r)
	if err != nil || v != isDue {
		return nil, err
	}
	a, err := l.announcement(l.mailing)
	if err != nil {
		return nil, err
	}
	address, err := mailer.NewAddress("", r.Email) // without a name, because guests may share the mailbox
	if err != nil {
		return nil, err
	}
	text, token := l.letterOf(l.mailing, a), l.readers.keys.Token(mailbox)
	content, err := l.composer.Announcement(text, l.UnsubscribeLink(eventmail.Announcements, token, text.Language))
	if err != nil {
		return nil, asNotice(err)
	}
	l.attempts[id] = mailbox
	sum := sha256.Sum256([]byte(token + a.ID)) // mail programs hide a repeated message
	return &mailer.Message{Content: content, From: l.settings.From, ReplyTo: l.settings.ReplyTo, To: address, ID: fmt.Sprintf("%x", sum[:16])}, nil
}

func (l *announcementLetters) store(ctx context.Context, id vault.InvitationID, result mailing.Result, _ string) error {
	if result != mailing.Sent && result != mailing.Rejected {
		return nil
	}
	mailbox := l.attempts[id]
	delete(l.attempts, id)
	return core.RecordSent(ctx, func(ctx context.Context) error {
		return emailstore.RecordAnnounced(ctx, l.Vault, mailbox, l.mailing.GetAnnouncement(), l.mailing.GetId(), result == mailing.Rejected)
	})
}
