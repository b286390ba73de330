package event

import (
	"context"
	"errors"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/announcementstore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
)

// rewardsTimeout limits the wait for the rewards service. On timeout, the number who have met someone is unknown.
const rewardsTimeout = time.Second

// state is what the response is built from.
type state struct {
	counts
	lifecycle    *gatewayv1.Lifecycle
	audit        *gatewayv1.Audit
	qrTaps       bool
	walkInPlaces int

	mailRunning, mailPaused bool
	poster, posterPaused    bool
	posterPlaces            int // by its own limit; its guests also need walk-in places
}

// GetOverview implements OverviewService.
func (h *Handler) GetOverview(ctx context.Context, _ *gatewayv1.GetOverviewRequest) (*gatewayv1.Overview, error) {
	if err := h.Guests.CatchUp(ctx); err != nil {
		return nil, err
	}
	s, err := h.readOverview(ctx)
	if err != nil {
		return nil, guestlist.Error(err)
	}
	look := h.Brand.Event().Look
	organisers, desks := countStaff(h.Auth.Staff())
	b := gatewayv1.Overview_builder{
		Lifecycle: s.lifecycle, Attention: h.attention(s), LastBackupMs: int64(h.Vault.LastBackup()),
		Invited: uint32(s.invited), Mailed: uint32(s.mailed), Joined: uint32(s.joined), Met: h.met(ctx), NotJoined: uint32(s.notJoined),
		Unsent: uint32(s.unsent), Remindable: uint32(s.remindable), LastMailedMs: int64(s.lastMailed),
		MailConfigured: h.Mail.Configured(), Mailing: s.mailRunning, HasLook: look.Logo != nil || look.Fill() != brand.Look{}.Fill(),
		Organisers: uint32(organisers), Desks: uint32(desks), HasPrivacyNotice: look.HasPrivacyNotice(),
		Poster: s.poster, PosterPlaces: uint32(min(s.posterPlaces, s.walkInPlaces)), WalkInPlaces: uint32(s.walkInPlaces),
	}
	if s.audit.HasResult() {
		b.AuditMs = s.audit.GetStartedMs()
	}
	return b.Build(), nil
}

func (h *Handler) readOverview(ctx context.Context) (s state, err error) {
	if s.lifecycle, err = lifecycle.Get(h.Runner, h.Vault, h.Now()); err != nil {
		return s, err
	}
	if s.audit, err = lifecycle.Audit(h.Vault); err != nil {
		return s, err
	}
	if s.mailRunning, s.mailPaused, err = h.mailState(s.joinable()); err != nil {
		return s, err
	}
	if s.counts, err = h.counts.get(h.countOverview); err != nil || !s.joinable() {
		return s, err
	}
	poster, err := h.Poster.Status(ctx)
	if err != nil {
		return s, err
	}
	if s.poster, s.posterPaused, s.walkInPlaces = poster.On, poster.Restored, poster.Room; poster.On {
		s.posterPlaces = max(0, poster.Cap-poster.Joined)
	}
	err = h.Runner.Query(func(_ fact.Seq, r view.Reader) error {
		s.qrTaps = gateway.CheckQRTaps(r) == nil
		return nil
	})
	return s, err
}

// mailState reports whether invitations or reminders are being mailed, and whether any mailing is paused. Only an announcement can be
// mailed once the event is no longer joinable.
func (h *Handler) mailState(joinable bool) (inviting, paused bool, err error) {
	m, err := gueststore.Mailing(h.Vault)
	if errors.Is(err, vault.ErrEnded) {
		return false, false, nil
	} else if err != nil {
		return false, false, err
	}
	announces := m.HasNested()
	if announces {
		m = m.GetNested()
		if a, err := announcementstore.Get(h.Vault, m.GetAnnouncement()); errors.Is(err, vault.ErrRetry) {
			return false, false, err
		} else if err != nil || a.Withdrawn {
			return false, false, nil //nolint:nilerr // the mailing of a missing or withdrawn announcement has ended
		}
	} else if !joinable {
		return false, false, nil
	}
	running := m.GetState() == gatewayv1.MailingState_MAILING_STATE_RUNNING
	sending := running && m.GetEpoch() == h.Vault.Epoch && !m.HasProblem() // a restore pauses it, and a problem delays it
	return sending && !announces, running && !sending || m.GetState() == gatewayv1.MailingState_MAILING_STATE_PAUSED, nil
}

// joinable reports whether the event has not closed yet.
func (s state) joinable() bool { return s.lifecycle.GetStage() <= gatewayv1.Stage_STAGE_OPEN }

// met returns the number of wearers who have a friend, or -1 if that is unavailable.
func (h *Handler) met(ctx context.Context) int32 {
	ctx, cancel := context.WithTimeout(ctx, rewardsTimeout)
	defer cancel()
	totals, err := h.Services.Rewards.GetTotals(ctx, &rewardsv1.GetTotalsRequest{})
	if err != nil {
		return -1
	}
	return int32(totals.GetBefriended())
}

// countStaff counts the browsers that are signed in.
func countStaff(staff staffstore.List) (organisers, desks int) {
	for _, m := range staff.All() {
		switch {
		case staff.State(m) != staffstore.Active:
		case m.GetOrganiser():
			organisers++
		default:
			desks++
		}
	}
	return organisers, desks
}
