package eventmail

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/mail"
	"net/url"
	"sync"
	"time"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
)

// sendsMailFor is how long the result of SendsMail is reused, because every app asks when it connects.
const sendsMailFor = time.Second

type availability struct {
	mu      sync.Mutex
	checked time.Time
	ok      bool
}

// SendsMail reports whether this gateway can mail attendees. It contacts no server.
func (x *Service) SendsMail() bool {
	a := &x.availability
	a.mu.Lock()
	defer a.mu.Unlock()
	if x.Vault != nil && time.Since(a.checked) > sendsMailFor && x.Vault.ReadyNow() == nil {
		_, err := x.PersonalSettings()
		a.checked, a.ok = time.Now(), err == nil
	}
	return a.ok
}

// PersonalSettings returns the settings for attendees' own mail, which works until the finish begins.
func (x *Service) PersonalSettings() (mailing.Settings, error) {
	if begun, err := lifecycle.FinishBegun(x.Vault); err != nil {
		return mailing.Settings{}, guestlist.Error(err)
	} else if begun { // the flags' settings outlast the finish, but nothing would destroy a new address
		return mailing.Settings{}, ErrFinished
	}
	s, err := x.Settings()
	if x.URL == "" {
		return s, ErrNoURL
	}
	return s, cmp.Or(err, x.CheckLinks(s))
}

// SettingsVersion returns a number that rises when an organiser changes the SMTP settings.
func (x *Service) SettingsVersion() uint32 {
	saved, _ := x.Saved() // PersonalSettings reports the error
	return saved.GetVersion()
}

// CheckSendable returns the reason why this gateway cannot mail attendees, or nil.
func (x *Service) CheckSendable() error {
	_, err := x.PersonalSettings()
	return err
}

// Announcements is the kind of mail in the unsubscribe link of an announcement.
const Announcements = "announcements"

// UnsubscribeLink returns the address of the page that ends a kind of mail. It has the language, because the mailbox may be gone when
// someone opens the link.
func (x *Service) UnsubscribeLink(kind, token, language string) string {
	return x.URL + "/unsubscribe/" + kind + "/" + token + "?lang=" + url.QueryEscape(language)
}

// Compose returns a message when its turn has come. A nil address means that it must no longer be sent.
type Compose func() (to *mail.Address, content mailer.Content, err error)

// Send mails what an attendee has asked for, as [mailing.Outbox.Send] does. Each attempt uses the settings that are in force.
func (x *Service) Send(ctx context.Context, p mailing.Priority, compose Compose) error {
	return x.Outbox.Send(ctx, p, func() (mailing.Settings, *mailer.Message, error) {
		if err := x.Vault.CatchUp(ctx); err != nil {
			return mailing.Settings{}, nil, err
		}
		s, err := x.PersonalSettings()
		if err != nil {
			return s, nil, err
		}
		to, content, err := compose()
		if err != nil || to == nil {
			return s, nil, err
		}
		return s, &mailer.Message{Content: content, From: s.From, ReplyTo: s.ReplyTo, To: to, ID: rand.Text()}, nil
	})
}

// SendInvitation mails a guest their link at their own request, if it may be mailed to the given address when its turn comes. shared says
// that other guests have the address too. It records a first invitation as a mailing would.
func (x *Service) SendInvitation(ctx context.Context, id vault.InvitationID, to *mail.Address, shared bool) error {
	var code string
	var record *gatewayv1.MailRecord
	if err := x.Send(ctx, mailing.SignIn, func() (_ *mail.Address, content mailer.Content, err error) {
		record = nil
		r, invitation, err := x.Get(id)
		if err != nil || r.State != guestlist.Ready || !r.HasAddress(to) {
			return nil, content, err
		}
		address, addressErr := mailer.NewAddress("", r.Email) // the guest's spelling, and not the caller's
		settings, settingsErr := x.PersonalSettings()
		message, composer, err := x.ParseMessage(nil)
		if err = cmp.Or(addressErr, settingsErr, err); err != nil {
			return nil, content, err
		}
		if r.Mail.GetNextRound() == 0 {
			round := mailing.Round{Digest: mailing.Digest(message.GetText(), settings.From, settings.Server)}
			code, record = invitation.Code, round.After(r.Mail, mailing.Key(invitation.Link, r.Email), mailing.Sent, "")
		}
		content, err = composer.Compose(invitation, shared)
		return address, content, err
	}); err != nil || record == nil {
		return err
	}
	if err := gueststore.Update(ctx, x.Vault, []vault.InvitationID{id}, func(_ int, g gueststore.Guest) {
		if link := g.Link(); link != nil && g.IsCurrent(code) {
			guestlist.RecordMail(link, 0, record)
		}
	}); err != nil { // the caller would send it again
		x.Logger.Warn("an invitation that a guest asked for was sent, but not recorded", "error", err)
	}
	return nil
}
