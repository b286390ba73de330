package eventmail

import (
	"cmp"
	"errors"
	"fmt"
	"net/mail"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/smtpstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

const (
	defaultRate  = 60
	flagsInvalid = "mail_flags_invalid"
)

// Reasons why no mail is sent.
var (
	errNoSMTP   = notice.Notice{Code: "mail_not_configured", Text: "No mail server is set up. An organiser can enter one on the Mail page."}
	ErrFinished = notice.Notice{Code: "event_finished", Text: "The event is finished, so no more mail is sent."}
	ErrNoURL    = notice.Notice{
		Code: "no_public_url", Text: "The server cannot create links. Ask the volunteer who runs it to restart it with --public-url.",
	}
	errSaverRevoked = notice.Notice{
		Code: "mail_saver_revoked", Text: "Whoever saved the mail server has had their access revoked, so no mail is sent. Check the mail server, and save it again.",
	}
)

// Configured reports whether this gateway has usable SMTP settings, saved or from its flags. It contacts no server.
func (x *Service) Configured() bool {
	_, err := x.Settings()
	return err == nil
}

// Saved returns the settings that an organiser has saved. There are none once the event is finished.
func (x *Service) Saved() (*vaultv1.SMTPSettings, error) {
	s, err := smtpstore.Get(x.Vault)
	if errors.Is(err, vault.ErrEnded) {
		return s, nil
	}
	return s, err
}

// Settings returns the settings in force. They have a rate even if there is an error, which is a notice unless the vault has failed.
func (x *Service) Settings() (mailing.Settings, error) {
	saved, err := x.Saved()
	if err != nil {
		return mailing.Settings{Rate: defaultRate}, guestlist.Error(err)
	}
	return x.SettingsWith(saved)
}

// CheckSaver refuses saved settings whose server may belong to a revoked organiser, because that server would see every link.
func (x *Service) CheckSaver(saved *vaultv1.SMTPSettings) error {
	if saved.HasSavedBy() && x.Staff().IsRevoked(saved.GetSavedBy()) {
		return errSaverRevoked
	}
	return nil
}

// SettingsWith is Settings for saved settings that the caller has already read.
func (x *Service) SettingsWith(saved *vaultv1.SMTPSettings) (s mailing.Settings, err error) {
	switch {
	case saved.HasServer():
		s, err = x.savedSettings(saved)
		err = cmp.Or(x.CheckSaver(saved), err)
	case x.Flags.Settings != nil:
		s, err = x.Flags.Settings()
	default:
		err = errNoSMTP
	}
	s.Rate, s.Version = cmp.Or(s.Rate, x.Flags.Rate, defaultRate), saved.GetVersion()
	if err == nil && s.From.Name == "" {
		s.From, err = mailer.NewAddress(x.Look().Name, s.From.Address)
	}
	if _, ok := errors.AsType[notice.Notice](err); err != nil && !ok {
		err = notice.Notice{Code: flagsInvalid, Text: serve.WithoutPaths(fmt.Sprint("The volunteer who runs the server must correct its mail settings: ", err))}
	}
	return s, err
}

// BadAddress is the code of the notice for a malformed email address in a form.
const BadAddress = "email_address"

// ParseSenders returns the From and Reply-To addresses of a server.
func ParseSenders(s *gatewayv1.MailServer) (from, replyTo *mail.Address, err error) {
	if from, err = mailer.ParseAddress(cmp.Or(s.GetSender(), s.GetUser())); err != nil {
		return nil, nil, Invalid("sender", notice.Of(err, BadAddress))
	}
	if s.GetReplyTo() != "" {
		if replyTo, err = mailer.ParseAddress(s.GetReplyTo()); err != nil {
			return nil, nil, Invalid("reply_to", notice.Of(err, BadAddress))
		}
	}
	return from, replyTo, nil
}

// savedSettings uses nothing of the flags' server, so that its password cannot reach a host that an organiser has chosen.
func (x *Service) savedSettings(saved *vaultv1.SMTPSettings) (s mailing.Settings, err error) {
	s.Rate = int(saved.GetServer().GetRate())
	if s.From, s.ReplyTo, err = ParseSenders(saved.GetServer()); err != nil {
		return s, err
	}
	if s.Server, err = mailer.ParseServer(saved.GetServer().GetAddress()); err != nil {
		return s, err
	}
	s.Server.User, s.Server.Password = saved.GetServer().GetUser(), saved.GetPassword()
	s.Server, err = x.Flags.Restrict(s.Server)
	return s, err
}

// CheckLinks returns why no link may be mailed.
func (x *Service) CheckLinks(s mailing.Settings) error {
	if local := mailing.LocalLinks(x.URL); len(local) > 0 && !s.Server.Loopback { // a trial must not reach real attendees
		return local[0]
	}
	return nil
}
