package mailings

import (
	"cmp"
	"context"
	"errors"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

const (
	maxSubject = 500 // bytes
	maxBody    = eventmail.MaxText - 1024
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

// checkText returns one of the messages in its stored form, which is nil for the default.
func checkText(m *gatewayv1.MailMessages, language string, reminder bool) (*gatewayv1.MailText, error) {
	field, given := "invitation", eventmail.TextOf(m, reminder)
	if reminder {
		field = "reminder"
	}
	if len(given.GetSubject()) > maxSubject {
		return nil, eventmail.Mistake(field+".subject", "too_long", "shorten the subject to at most %d bytes", maxSubject)
	}
	if len(given.GetText()) > maxBody {
		return nil, eventmail.Mistake(field+".text", "too_long", "shorten the text to at most %d bytes", maxBody)
	}
	p := letter.Parts{Subject: given.GetSubject(), Text: given.GetText()}.Tidy()
	if p == (letter.Parts{}) || p == letter.DefaultParts(language, reminder) {
		return nil, nil
	}
	if subject, text := p.Check(); subject != nil {
		return nil, eventmail.Invalid(field+".subject", subject)
	} else if text != nil {
		return nil, eventmail.Invalid(field+".text", text)
	}
	return textProto(p), nil
}

// SaveMailMessages implements MailService.
func (h *Handler) SaveMailMessages(ctx context.Context, req *gatewayv1.SaveMailMessagesRequest) (*gatewayv1.MailSetup, error) {
	language, err := eventmail.ParseLanguage("language", req.GetMessages().GetLanguage())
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
		Name: eventmail.MessagesSetting, Version: req.GetVersion(), Saved: req.HasMessages(), Value: value, By: gate.CallerOf(ctx).Operator.Name, At: h.Now(),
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
	language, err := eventmail.ParseLanguage("language", req.GetMessages().GetLanguage())
	if err != nil {
		return nil, err
	}
	text, err := checkText(req.GetMessages(), language, req.GetReminder())
	if err != nil {
		return nil, err
	}
	filled, err := h.FillDates(eventmail.MessageText(text, language, req.GetReminder()), language)
	if err != nil {
		return nil, err
	}
	message, err := letter.ParseMessage(filled)
	if err != nil {
		return nil, err
	}
	look := h.Look()
	look.Logo = nil // scaling it would be too slow for each keystroke
	composer, err := letter.NewComposer(look, language, message)
	if err != nil {
		return nil, err
	}
	return composer.Preview(cmp.Or(h.URL, "https://example.org")), nil
}
