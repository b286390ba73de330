package eventmail

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/i18n"
	"pinfold/internal/input/text"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/guestlist"
)

const (
	// MessagesSetting names the vault setting that has the saved texts.
	MessagesSetting = "mail messages"
	// MaxText is the longest message, in bytes.
	MaxText = 16 << 10
	// MaxRound is the highest number of a reminder.
	MaxRound = 100

	defaultLanguage = "en"
)

// SavedMessages returns the texts that an organiser has saved.
func (x *Service) SavedMessages() (m *gatewayv1.MailMessages, version uint64, err error) {
	m = &gatewayv1.MailMessages{}
	s, err := settingstore.Get(x.Vault, MessagesSetting)
	if err == nil {
		err = proto.Unmarshal(s.Value, m)
	}
	m.SetLanguage(cmp.Or(m.GetLanguage(), defaultLanguage))
	return m, s.Version, guestlist.Error(err)
}

// TextOf returns the invitation or the reminder.
func TextOf(m *gatewayv1.MailMessages, reminder bool) *gatewayv1.MailText {
	if reminder {
		return m.GetReminder()
	}
	return m.GetInvitation()
}

// MessageText returns a checked text, or the default for nil, in the form of message.txt.
func MessageText(t *gatewayv1.MailText, language string, reminder bool) string {
	if t == nil {
		return letter.DefaultMessage(language, reminder)
	}
	return letter.Parts{Subject: t.GetSubject(), Text: t.GetText()}.String()
}

// ParseLanguage checks a language. The default is English.
func ParseLanguage(field, given string) (string, error) {
	language := cmp.Or(given, defaultLanguage)
	if !slices.Contains(i18n.Languages(), language) {
		return "", Invalid(field, fmt.Errorf("%.40q: want one of %s", language, strings.Join(i18n.Languages(), ", ")))
	}
	return language, nil
}

// FillMessage returns a message with its defaults and the event's dates filled in.
func (x *Service) FillMessage(given *gatewayv1.MailMessage) (*gatewayv1.MailMessage, error) {
	saved, _, err := x.SavedMessages()
	if err != nil {
		return nil, err
	}
	b := gatewayv1.MailMessage_builder{Round: given.GetRound(), Text: strings.TrimPrefix(given.GetText(), text.BOM)}
	b.Language, err = ParseLanguage("message.language", cmp.Or(given.GetLanguage(), saved.GetLanguage()))
	switch reminder := b.Round > 0; {
	case err != nil:
		return nil, err
	case len(b.Text) > MaxText:
		return nil, serve.Malformed("message.text", fmt.Errorf("%d bytes: want at most %d", len(b.Text), MaxText))
	case b.Round > MaxRound:
		return nil, serve.Malformed("message.round", fmt.Errorf("%d: want at most %d", b.Round, MaxRound))
	case strings.TrimSpace(b.Text) != "":
	case b.Language == saved.GetLanguage():
		b.Text, b.FollowsSaved = MessageText(TextOf(saved, reminder), b.Language, reminder), given.GetLanguage() == ""
	default:
		b.Text = letter.DefaultMessage(b.Language, reminder)
	}
	b.Text, err = x.FillDates(b.Text, b.Language)
	return b.Build(), err
}

// FillDates is [letter.FillDates] with the dates of the rules in force.
func (x *Service) FillDates(text, language string) (string, error) {
	var dates letter.Dates
	err := x.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		rules, _ := gateway.RulesInForce(r)
		dates = letter.Dates{Opens: rules.Opens, Closes: rules.Closes, Zone: rules.Zone}
		return nil
	})
	if _, invalid := letter.ParseMessage(text); invalid != nil { // the error that follows must name the original line
		return text, err
	}
	return letter.FillDates(text, dates.In(language)), err
}

// ParseMessage returns a message with its defaults filled in, and its composer.
func (x *Service) ParseMessage(given *gatewayv1.MailMessage) (*gatewayv1.MailMessage, *letter.Composer, error) {
	filled, err := x.FillMessage(given)
	if err != nil {
		return nil, nil, err
	}
	message, err := letter.ParseMessage(filled.GetText())
	if err != nil {
		return nil, nil, guestlist.Refuse(codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, notice.Of(fmt.Errorf("message.text: %w", err), "message_invalid"))
	}
	composer, err := letter.NewComposer(x.Look(), filled.GetLanguage(), message)
	return filled, composer, err
}
