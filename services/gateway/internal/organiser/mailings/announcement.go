package mailings

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/grpc/codes"

	"pinfold/internal/organiser/letter"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/vault"
	"pinfold/internal/vault/announcementstore"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
)

// Reasons why an announcement is not mailed.
var (
	errWithdrawn = notice.Notice{Code: "announcement_withdrawn", Text: "The announcement was withdrawn, so it is no longer mailed."}
	errPending   = notice.Notice{Code: "announcement_pending", Text: "The announcement is scheduled. Mail it once it has appeared."}
)

// MailAnnouncement implements OrganiserService.
func (h *Handler) MailAnnouncement(ctx context.Context, req *gatewayv1.MailAnnouncementRequest) (*gatewayv1.MailingPlan, error) {
	if !announcementstore.ValidID(req.GetAnnouncement()) {
		return nil, guestlist.BadField("announcement", "%.40q: want an id from ListAnnouncements", req.GetAnnouncement())
	}
	previous, err := h.stored(ctx)
	if err != nil {
		return nil, err
	}
	saved, _, err := h.SavedMessages()
	if err != nil {
		return nil, err
	}
	language, err := eventmail.ParseLanguage("language", cmp.Or(req.GetLanguage(), saved.GetLanguage()))
	if err != nil {
		return nil, err
	}
	options := gatewayv1.MailingOptions_builder{Selection: req.GetSelection(), RetryRejected: req.GetRetryRejected()}.Build()
	m, err := h.newMailing(options, gatewayv1.MailMessage_builder{Language: language}.Build())
	if err != nil {
		return nil, err
	}
	m.SetAnnouncement(req.GetAnnouncement())
	return h.start(ctx, m, previous, req.GetDryRun())
}

// announcement returns what a mailing sends. It fails with errWithdrawn or [vault.ErrRetry].
func (h *Handler) announcement(m *vaultv1.Mailing) (announcementstore.Announcement, error) {
	a, err := announcementstore.Get(h.Vault, m.GetAnnouncement())
	if a.Withdrawn || errors.Is(err, vault.ErrNone) {
		return a, errWithdrawn
	}
	return a, err
}

// isWithdrawn reports whether a mailing has ended because its announcement was withdrawn. That needs no write.
func (h *Handler) isWithdrawn(m *vaultv1.Mailing) bool {
	if m.GetAnnouncement() == "" {
		return false
	}
	_, err := h.announcement(m)
	return err != nil && !errors.Is(err, vault.ErrRetry)
}

func (h *Handler) letterOf(m *vaultv1.Mailing, a announcementstore.Announcement) letter.Announcement {
	return letter.Announcement{Text: a.Text, Language: m.GetOptions().GetMessage().GetLanguage(), URL: h.URL}
}

// announcementProgress fills in the numbers of an announcement's mailing, and returns who is due or left out.
func (h *Handler) announcementProgress(m *vaultv1.Mailing, b *gatewayv1.Mailing_builder) (census, error) {
	b.Announcement = m.GetAnnouncement()
	b.Sent, b.Rejected = emailstore.CountAnnounced(h.Vault, m.GetId())
	if b.State != done && h.isWithdrawn(m) {
		b.State, b.Problem = done, errWithdrawn.Proto()
	}
	if b.State == done { // pages poll the last mailing for days
		return census{}, nil
	}
	c, err := h.census(m)
	b.Remaining = uint32(len(c.due))
	return c, err
}

// planAnnouncement is plan for an announcement.
func (h *Handler) planAnnouncement(ctx context.Context, m, previous *vaultv1.Mailing, dryRun bool) (*gatewayv1.MailingPlan, error) {
	refuse := func(reason gatewayv1.Reason, err error) (*gatewayv1.MailingPlan, error) {
		if n, ok := errors.AsType[notice.Notice](err); ok {
			return nil, guestlist.Refuse(codes.FailedPrecondition, reason, n)
		}
		return nil, guestlist.Error(err)
	}
	if err := cmp.Or(h.CheckURL(), h.checkList(m.GetOptions().GetSelection().GetList())); err != nil {
		return nil, err
	}
	a, err := h.announcement(m)
	switch sendable := h.CheckSendable(); {
	case err != nil:
		return refuse(gatewayv1.Reason_REASON_STALE, err)
	case dryRun:
	case sendable != nil:
		return refuse(gatewayv1.Reason_REASON_NOT_CONFIGURED, notice.Of(sendable, "mail_failed"))
	case a.Pending(h.clock.Check().Reached):
		return refuse(gatewayv1.Reason_REASON_NOT_ALLOWED, errPending)
	}
	b := h.describe(m)
	c, err := h.announcementProgress(m, &b)
	if err != nil {
		return nil, err
	}
	everyone, err := h.SelectEveryone(ctx, optionsOf(m, mailing.Settings{}).GetSelection())
	if err != nil {
		return nil, err
	}
	for _, r := range everyone {
		if !r.IsInvited() && r.Origin != guestlist.Erased {
			c.leftOut[hasNoAddress]++
		}
	}
	composer, err := letter.NewPersonal(h.Look())
	if err != nil {
		return nil, err
	}
	content := h.letterOf(m, a)
	sample, err := composer.Announcement(content, h.UnsubscribeLink(eventmail.Announcements, "sample", content.Language))
	notices := slices.Concat(mailing.LocalLinks(h.URL), c.notices())
	if a.Pending(h.clock.Check().Reached) {
		notices = append(notices, errPending)
	}
	if h.Vault.Epoch > max(previous.GetEpoch(), 1) {
		notices = append(notices, mayRepeatNotice(len(c.due))...)
	}
	return gatewayv1.MailingPlan_builder{
		Mailing: b.Build(), Recipients: h.shown(c.due), Notices: notice.Protos(notices),
		Subject: sample.Subject, Text: sample.Text, Html: letter.Standalone(sample), Preview: composer.PreviewAnnouncement(content),
	}.Build(), err
}
