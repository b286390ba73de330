package mailings

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

const (
	maxShown = 200
	failed   = gatewayv1.MailState_MAIL_STATE_FAILED
)

func optionsOf(m *vaultv1.Mailing, s mailing.Settings) *gatewayv1.MailingOptions {
	o := proto.CloneOf(m.GetOptions())
	o.SetRate(cmp.Or(o.GetRate(), uint32(s.Rate)))
	for _, id := range m.GetIds() {
		o.GetSelection().SetIds(append(o.GetSelection().GetIds(), hex.EncodeToString(id)))
	}
	return o
}

// audience decides who is due the message of a mailing.
type audience struct {
	mailing.Round
	id        uint64
	selection *gatewayv1.GuestSelection
	// failedAfter is set if the selection has the failed guests only so that this mailing retries its own failures.
	failedAfter fact.UnixMilli
}

func audienceOf(m *vaultv1.Mailing, s mailing.Settings) audience {
	o := optionsOf(m, s)
	a := audience{id: m.GetId(), selection: o.GetSelection(), Round: mailing.Round{
		Number: int(o.GetMessage().GetRound()), Digest: mailing.Digest(o.GetMessage().GetText(), s.From, s.Server),
		Resend: o.GetResend(), RetryRejected: o.GetRetryRejected(),
	}}
	if states := a.selection.GetMail(); len(states) > 0 && !slices.Contains(states, failed) {
		a.selection.SetMail(append(states, failed))
		a.failedAfter = fact.UnixMilli(m.GetStarted())
	}
	return a
}

// wasSent reports whether this mailing has sent a guest its message.
func (a audience) wasSent(r *guestlist.Row) bool { return r.Mailing == a.id && !r.Mail.GetRejected() }

func (a audience) wasRejected(r *guestlist.Row) bool {
	return r.Mailing == a.id && r.Mail.GetRejected()
}

func (a audience) isDue(r *guestlist.Row) bool {
	if r.MailState == failed && r.Mailed < a.failedAfter {
		return false
	}
	return isMailable(r) && r.Mailing != a.id && a.Judge(r.Mail) == mailing.Due
}

func isMailable(r *guestlist.Row) bool {
	return r.State == guestlist.Ready && r.MailState != gatewayv1.MailState_MAIL_STATE_NO_ADDRESS
}

// due returns the guests to mail. Those with earlier failures go last, so that they cannot stop the mailing before the others.
func (h *Handler) due(a audience) ([]*guestlist.Row, error) {
	rows, err := h.Select(a.selection)
	rows = slices.DeleteFunc(rows, func(r *guestlist.Row) bool { return !a.isDue(r) })
	failures := func(r *guestlist.Row) int { return int(r.Mail.GetResults()) - int(r.Mail.GetNextRound()) }
	slices.SortStableFunc(rows, func(x, y *guestlist.Row) int { return cmp.Compare(failures(x), failures(y)) })
	return rows, err
}

var restoredNotice = notice.Notice{Code: "mail_restored", Text: "The event was restored from a backup, so nothing is sent until an organiser resumes the mailing."}

// describe returns a mailing without its numbers.
func (h *Handler) describe(m *vaultv1.Mailing) gatewayv1.Mailing_builder {
	settings, settingsErr := h.Settings()
	b := gatewayv1.Mailing_builder{State: m.GetState(), Options: optionsOf(m, settings), StartedMs: m.GetStarted(), Problem: m.GetProblem()}
	switch {
	case m.GetState() != done && m.GetEpoch() != h.Vault.Epoch:
		b.State, b.Problem = paused, restoredNotice.Proto()
	case m.GetState() == running && settingsErr != nil:
		b.Problem = eventmail.ProblemOf(settingsErr)
	}
	return b
}

// progress describes a mailing of invitations or reminders, and returns the guests who are due.
func (h *Handler) progress(m *vaultv1.Mailing) (*gatewayv1.Mailing, []*guestlist.Row, error) {
	settings, _ := h.Settings() // describe reports the error
	a, b := audienceOf(m, settings), h.describe(m)
	due, err := h.due(a)
	if err != nil {
		return nil, nil, err
	}
	everyone, err := h.Select(nil)
	for _, r := range everyone {
		if a.wasSent(r) {
			b.Sent++
		} else if a.wasRejected(r) {
			b.Rejected++
		}
	}
	b.Remaining = uint32(len(due))
	return b.Build(), due, err
}

// plan describes what a mailing would send. Unless this is a dry run, it fails if nothing can be sent.
func (h *Handler) plan(ctx context.Context, m, previous *vaultv1.Mailing, dryRun bool) (*gatewayv1.MailingPlan, error) {
	if m.GetAnnouncement() != "" {
		return h.planAnnouncement(ctx, m, previous, dryRun)
	}
	if err := cmp.Or(h.CheckURL(), h.refuseIfClosed(ctx), h.checkList(m.GetOptions().GetSelection().GetList())); err != nil {
		return nil, err
	}
	saved, err := h.Saved()
	if err != nil {
		return nil, guestlist.Error(err)
	}
	settings, err := h.SettingsWith(saved)
	if err = cmp.Or(err, h.CheckLinks(settings)); err != nil && !dryRun {
		return nil, guestlist.Refuse(codes.FailedPrecondition, gatewayv1.Reason_REASON_NOT_CONFIGURED, notice.Of(err, ""))
	}
	progress, due, err := h.progress(m)
	if err != nil {
		return nil, err
	}
	_, composer, err := h.ParseMessage(m.GetOptions().GetMessage())
	if err != nil {
		return nil, err
	}
	sample, err := composer.Sample(h.URL)
	if err != nil {
		return nil, err
	}
	record, err := gueststore.Mailing(h.Vault) // its epoch ignores announcements
	if err != nil {
		return nil, guestlist.Error(err)
	}
	mayRepeat, unsaved, recent, lastBackup := 0, 0, 0, h.Vault.LastBackup()
	// The first mailing after a restore may repeat any message, because even a link that is new to this vault may come from a directory.
	first := h.Vault.Epoch > max(record.GetEpoch(), 1)
	for _, r := range due {
		restored := r.Epoch < h.Vault.Epoch
		if first || restored && r.Mail == nil {
			mayRepeat++
		}
		if !restored && r.Stored >= lastBackup {
			unsaved++
		}
		if m.GetOptions().GetMessage().GetRound() > 0 && mailedRecently(r) {
			recent++
		}
	}
	left, err := h.leftOut(audienceOf(m, settings))
	notices := slices.Concat(mailing.LocalLinks(h.URL), left, mayRepeatNotice(mayRepeat),
		counted("mailed_recently", recent, "Recipients who were already mailed in the last 24 hours: %d."),
		counted("links_not_backed_up", unsaved, "Links that are in no backup: %d. If the server's disk fails, they stop working. Take a backup now."))
	return gatewayv1.MailingPlan_builder{
		Mailing: progress, Recipients: h.shown(due), Notices: notice.Protos(notices),
		Subject: sample.Subject, Text: sample.Text, Html: letter.Standalone(sample),
	}.Build(), err
}

func mayRepeatNotice(n int) []notice.Notice {
	return counted("mail_may_repeat", n, "Recipients who may get this message twice, because the restore lost the record of what was "+
		"mailed after the backup: %d. Import the latest list first, because later changes to it were lost too.")
}

// checkList refuses a mistyped name, which would select nobody.
func (h *Handler) checkList(name string) error {
	list, err := gueststore.List(h.Vault, name)
	if err == nil && list == nil && name != "" {
		return serve.Malformed("selection.list", fmt.Errorf("%.80q: no such list: want a name from ListGuestLists", name))
	}
	return guestlist.Error(err)
}

// leftOut warns of the selected guests who need the organiser's attention before they can be mailed.
func (h *Handler) leftOut(a audience) ([]notice.Notice, error) {
	rows, err := h.Select(a.selection)
	var noLink, held, noAddress, rejected int
	for _, r := range rows {
		switch {
		case r.State == guestlist.NoLink && !r.HandedOut:
			noLink++
		case r.State == guestlist.Doubtful || r.State == guestlist.Unconfirmed:
			held++
		case r.State != guestlist.Ready:
		case r.MailState == gatewayv1.MailState_MAIL_STATE_NO_ADDRESS && (r.Name != "" || r.Email != ""):
			noAddress++
		case a.Judge(r.Mail) == mailing.RejectedEarlier:
			rejected++
		}
	}
	return slices.Concat(
		counted("guests_without_link", noLink, "Guests whose link the server does not have: %d. Import their directory again, or give them new links."),
		counted("guests_to_confirm", held, "Guests whose address is doubtful or unconfirmed: %d. Check and confirm them."),
		counted("guests_without_address", noAddress, "Guests without a valid email address: %d. Hand them their slips, or add their addresses."),
		counted("guests_rejected", rejected, "Guests whose address was rejected earlier: %d. Correct their addresses."),
	), err
}

func counted(code string, n int, format string) []notice.Notice {
	if n == 0 {
		return nil
	}
	return []notice.Notice{{Code: code, Text: fmt.Sprintf(format, n), Count: n}}
}

func (h *Handler) shown(rows []*guestlist.Row) (guests []*gatewayv1.Guest) {
	for _, r := range rows[:min(len(rows), maxShown)] {
		guests = append(guests, r.Proto(h.Vault))
	}
	return guests
}
