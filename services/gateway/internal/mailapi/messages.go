package mailapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/guestlist"
)

const (
	messagesSetting = "mail messages"
	defaultLanguage = "en"
	maxSubject      = 500 // bytes
	maxBody         = maxText - 1024
)

func textProto(p letter.Parts) *gatewayv1.MailText {
	return gatewayv1.MailText_builder{Subject: p.Subject, Text: p.Text}.Build()
}

func defaultMessages() (all []*gatewayv1.MailMessages) {
	for _, language := range i18n.Languages() {
		all = append(all, gatewayv1.MailMessages_builder{
			Language: language, Invitation: textProto(letter.DefaultParts(language, false)), Reminder: textProto(letter.DefaultParts(language, true)),
		}.Build())
	}
	return all
}

func (h *Handler) savedMessages() (m *gatewayv1.MailMessages, version uint64, err error) {
	m = &gatewayv1.MailMessages{}
	s, err := settingstore.Get(h.Vault, messagesSetting)
	if err == nil {
		err = proto.Unmarshal(s.Value, m)
	}
	m.SetLanguage(cmp.Or(m.GetLanguage(), defaultLanguage))
	return m, s.Version, guestlist.Error(err)
}

func textOf(m *gatewayv1.MailMessages, reminder bool) *gatewayv1.MailText {
	if reminder {
		return m.GetReminder()
	}
	return m.GetInvitation()
}

// messageText returns a checked text, or the default for nil, in the form of message.txt.
func messageText(t *gatewayv1.MailText, language string, reminder bool) string {
	if t == nil {
		return letter.DefaultMessage(language, reminder)
	}
	return letter.Parts{Subject: t.GetSubject(), Text: t.GetText()}.String()
}

func parseLanguage(field, given string) (string, error) {
	language := cmp.Or(given, defaultLanguage)
	if !slices.Contains(i18n.Languages(), language) {
		return "", invalid(field, fmt.Errorf("%.40q: want one of %s", language, strings.Join(i18n.Languages(), ", ")))
	}
	return language, nil
}

// checkText returns one of the messages in its stored form, which is nil for the default.
func checkText(m *gatewayv1.MailMessages, language string, reminder bool) (*gatewayv1.MailText, error) {
	field, given := "invitation", textOf(m, reminder)
	if reminder {
		field = "reminder"
	}
	if len(given.GetSubject()) > maxSubject {
		return nil, invalid(field+".subject", fmt.Errorf("shorten the subject to at most %d bytes", maxSubject))
	}
	if len(given.GetText()) > maxBody {
		return nil, invalid(field+".text", fmt.Errorf("shorten the text to at most %d bytes", maxBody))
	}
	p := letter.Parts{Subject: given.GetSubject(), Text: given.GetText()}.Tidy()
	if p == (letter.Parts{}) || p == letter.DefaultParts(language, reminder) {
		return nil, nil
	}
	if subject, text := p.Check(); subject != nil {
		return nil, invalid(field+".subject", subject)
	} else if text != nil {
		return nil, invalid(field+".text", text)
	}
	return textProto(p), nil
}

// SaveMailMessages implements MailService.
func (h *Handler) SaveMailMessages(ctx context.Context, req *gatewayv1.SaveMailMessagesRequest) (*gatewayv1.MailSetup, error) {
	language, err := parseLanguage("language", req.GetMessages().GetLanguage())
	if err != nil {
		return nil, err
	}
	invitation, invitationErr := checkText(req.GetMessages(), language, false)
	reminder, reminderErr := checkText(req.GetMessages(), language, true)
	value, err := proto.Marshal(gatewayv1.MailMessages_builder{Language: language, Invitation: invitation, Reminder: reminder}.Build())
	if err = cmp.Or(invitationErr, reminderErr, err); err != nil {
		return nil, err
	}
	_, err = settingstore.Put(ctx, h.Vault, settingstore.Setting{
		Name: messagesSetting, Version: req.GetVersion(), Saved: req.HasMessages(), Value: value, By: gate.CallerOf(ctx).Operator.Name, At: h.Now(),
	})
	switch {
	case errors.Is(err, settingstore.ErrStale):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "messages: someone else has changed them: check them, then save again")
	case errors.Is(err, settingstore.ErrFull):
		return nil, serve.Malformed("messages", err)
	case err != nil:
		return nil, guestlist.Error(err)
	}
	h.log(ctx, "an organiser saved the mail messages")
	return h.GetMailSetup(ctx, nil)
}

// PreviewMail implements MailService.
func (h *Handler) PreviewMail(_ context.Context, req *gatewayv1.PreviewMailRequest) (*gatewayv1.MailPreview, error) {
	language, err := parseLanguage("language", req.GetMessages().GetLanguage())
	if err != nil {
		return nil, err
	}
	text, err := checkText(req.GetMessages(), language, req.GetReminder())
	if err != nil {
		return nil, err
	}
	message, err := letter.ParseMessage(messageText(text, language, req.GetReminder()))
	if err != nil {
		return nil, err
	}
	composer, err := letter.NewComposer(brand.Look{Name: h.Look().Name}, language, message) // scaling the logo would be too slow for each keystroke
	if err != nil {
		return nil, err
	}
	return composer.Preview(cmp.Or(h.URL, "https://example.org")), nil
}
