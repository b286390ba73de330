package mailings

import (
	"context"
	"time"

	"pinfold/internal/organiser/mailing"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

// recently is the time within which a second reminder is probably a mistake.
const recently = 24 * time.Hour

func mailedRecently(r *guestlist.Row) bool {
	return r.MailState == gatewayv1.MailState_MAIL_STATE_SENT && time.Since(time.UnixMilli(int64(r.Mailed))) < recently
}

// CountRecipients implements MailService.
func (h *Handler) CountRecipients(ctx context.Context, req *gatewayv1.CountRecipientsRequest) (*gatewayv1.CountRecipientsResponse, error) {
	if err := h.CatchUp(ctx); err != nil {
		return nil, err
	}
	rows, err := h.Select(req.GetSelection())
	if err != nil {
		return nil, err
	}
	invitation, err := h.FillMessage(nil)
	if err != nil {
		return nil, err
	}
	count := func(round mailing.Round) (n uint32) {
		round.RetryRejected = req.GetRetryRejected()
		for _, r := range rows {
			if isMailable(r) && round.Judge(r.Mail) == mailing.Due {
				n++
			}
		}
		return n
	}
	settings, _ := h.Settings() // GetMailSetup reports the error
	b := gatewayv1.CountRecipientsResponse_builder{
		Selected: uint32(len(rows)), ReminderRound: 1,
		Invitations: count(mailing.Round{Digest: mailing.Digest(invitation.GetText(), settings.From, settings.Server), Resend: req.GetResend()}),
	}
	var recentRound uint32
	for _, r := range rows {
		if !isMailable(r) {
			continue
		}
		b.ReminderRound = min(max(b.ReminderRound, r.Mail.GetNextRound()), eventmail.MaxRound)
		if mailedRecently(r) {
			recentRound = max(recentRound, r.Mail.GetNextRound()-1)
		} else if r.MailState == failed || r.Mail.GetRejected() {
			b.Failed++
		}
	}
	if recentRound > 0 && recentRound == b.ReminderRound-1 && count(mailing.Round{Number: int(recentRound)}) > 0 { // complete an interrupted round
		b.ReminderRound = recentRound
	}
	b.Reminders = count(mailing.Round{Number: int(b.ReminderRound)})
	return b.Build(), nil
}
