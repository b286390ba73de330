package live

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/social/card"
	"pinfold/internal/vault/announcementstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/rpcerr"
)

const (
	maxLength = 280 // in code points
	maxLines  = 6
	// justPassed is how long ago a chosen time may be. An organiser who picks the current minute means now.
	justPassed = fact.UnixMilli(2 * time.Minute / time.Millisecond)
	maxAhead   = fact.UnixMilli(366 * 24 * time.Hour / time.Millisecond)
)

var errID = serve.Malformed("id", errors.New("want 32 lower-case hex digits"))

// Announcer lists, posts and withdraws announcements.
type Announcer struct{ *core.App }

// ListAnnouncements implements OrganiserService.
func (h *Announcer) ListAnnouncements(context.Context, *gatewayv1.ListAnnouncementsRequest) (*gatewayv1.ListAnnouncementsResponse, error) {
	if err := h.Vault.Fresh(0); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	list, err := announcementstore.List(h.Vault)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	var b gatewayv1.ListAnnouncementsResponse_builder
	for _, a := range list {
		b.Announcements = append(b.Announcements, h.message(a))
	}
	return b.Build(), nil
}

func (h *Announcer) message(a announcementstore.Announcement) *gatewayv1.Announcement {
	pending := a.Pending(h.Timekeeper.Check().Reached)
	return gatewayv1.Announcement_builder{Id: a.ID, Text: a.Text, DueMs: int64(a.Due), OnWall: a.OnWall, Pending: pending}.Build()
}

// PostAnnouncement implements OrganiserService.
func (h *Announcer) PostAnnouncement(ctx context.Context, req *gatewayv1.PostAnnouncementRequest) (*gatewayv1.PostAnnouncementResponse, error) {
	if !announcementstore.ValidID(req.GetId()) {
		return nil, errID
	}
	text, err := cleanText(req.GetText())
	if err != nil {
		return nil, err
	}
	now, due := h.Now(), fact.UnixMilli(req.GetDueMs())
	a := announcementstore.Announcement{ID: req.GetId(), Text: text, Due: max(due, now), Scheduled: due > now, OnWall: req.GetOnWall()}
	stored, err := announcementstore.Add(ctx, h.Vault, a, func() error { return checkDue(due, now) }) // a retry may come after the time
	switch {
	case errors.Is(err, announcementstore.ErrFull):
		return nil, invalid("text", "too_many", announcementstore.Max,
			fmt.Sprintf("the event already has %d announcements: withdraw one first", announcementstore.Max))
	case err != nil:
		return nil, rpcerr.FromVault(err)
	case stored.Withdrawn:
		return &gatewayv1.PostAnnouncementResponse{}, nil
	case stored.Text != a.Text, stored.OnWall != a.OnWall, (stored.Scheduled || a.Scheduled) && stored.Due != due:
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "id: another announcement has this id: choose a new one")
	}
	h.Logger.Info("an organiser posted an announcement", "operator", gate.CallerOf(ctx).Operator.Name, "id", a.ID)
	return gatewayv1.PostAnnouncementResponse_builder{Announcement: h.message(stored)}.Build(), nil
}

// WithdrawAnnouncement implements OrganiserService.
func (h *Announcer) WithdrawAnnouncement(
	ctx context.Context, req *gatewayv1.WithdrawAnnouncementRequest,
) (*gatewayv1.WithdrawAnnouncementResponse, error) {
	if !announcementstore.ValidID(req.GetId()) {
		return nil, errID
	}
	if err := announcementstore.Withdraw(ctx, h.Vault, req.GetId(), h.Now()); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	h.Logger.Info("an organiser withdrew an announcement", "operator", gate.CallerOf(ctx).Operator.Name, "id", req.GetId())
	return &gatewayv1.WithdrawAnnouncementResponse{}, nil
}

// privateLink matches a link that joins the event or signs in, also after a mail program has encoded it.
var privateLink = regexp.MustCompile(`(?i)(#|%23)(pin|staff|token)(=|%3D)`)

// cleanText returns the text to store. It allows the same characters as a card.
func cleanText(text string) (string, error) {
	text = strings.TrimSpace(card.TidyText(text))
	switch length, lines := utf8.RuneCountInString(text), strings.Count(text, "\n")+1; {
	case length == 0:
		return "", invalid("text", "empty", 0, "is empty: write a message")
	case length > maxLength:
		return "", invalid("text", "too_long", maxLength, fmt.Sprintf("has %d characters: shorten it to %d", length, maxLength))
	case lines > maxLines:
		return "", invalid("text", "too_many_lines", maxLines, fmt.Sprintf("has %d lines: use at most %d", lines, maxLines))
	case privateLink.MatchString(text):
		return "", invalid("text", "link", 0, "has a link that joins the event or signs in: remove it")
	}
	text, err := card.CleanNote(text, true)
	if err != nil {
		return "", serve.ErrorTelling(card.Metadata(err), codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%v", err)
	}
	return text, nil
}

func checkDue(due, now fact.UnixMilli) error {
	switch {
	case due != 0 && due < now-justPassed:
		return invalid("due_ms", "past", 0, "has passed: choose a later time, or 0 for now")
	case due > now+maxAhead:
		return invalid("due_ms", "too_late", 0, "is more than a year ahead: choose an earlier time")
	}
	return nil
}

// invalid returns an error that the board can translate. The limit is 0 if the problem has none.
func invalid(field, problem string, limit int, message string) error {
	metadata := map[string]string{"field": field, "problem": problem}
	if limit > 0 {
		metadata["limit"] = strconv.Itoa(limit)
	}
	return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%s: %s", field, message)
}
