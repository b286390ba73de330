package updates

import (
	"context"
	"slices"
	"time"

	"pinfold/internal/platform/retry"
	"pinfold/internal/vault/announcementstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/watch"
)

// announcementInterval is how often the gateway checks whether an announcement was posted, was withdrawn or has become due.
const announcementInterval = 250 * time.Millisecond

// announced is one version of the due announcements. All streams share it, so it is never modified.
type announced struct {
	list    []announcementstore.Announcement
	version digest
	whole   *gatewayv1.AnnouncementChanges

	previous string // the version to which changes apply; empty if there is none
	changes  *gatewayv1.AnnouncementChanges
}

// newAnnounced returns the version that follows last, which may be nil.
func newAnnounced(list []announcementstore.Announcement, last *announced) *announced {
	a := &announced{list: list, whole: announcementChanges(nil, list)}
	a.whole.SetReplace(true)
	a.version = messageDigest(a.whole)
	if last != nil {
		a.previous, a.changes = last.version.String(), announcementChanges(last.list, list)
	}
	return a
}

func announcementChanges(before, after []announcementstore.Announcement) *gatewayv1.AnnouncementChanges {
	var b gatewayv1.AnnouncementChanges_builder
	for _, a := range after {
		if !slices.Contains(before, a) {
			b.Changed = append(b.Changed, gatewayv1.Announcement_builder{Id: a.ID, Text: a.Text, DueMs: int64(a.Due), OnWall: a.OnWall}.Build())
		}
	}
	for _, a := range before {
		if !slices.Contains(after, a) {
			b.Removed = append(b.Removed, a.ID)
		}
	}
	return b.Build()
}

// runAnnouncements keeps h.announced current, and wakes the streams after each change, until the context ends.
func (h *Handler) runAnnouncements(ctx context.Context) {
	var feed announcementstore.Feed
	var last *announced
	for more := true; more; more = retry.Sleep(ctx, announcementInterval) {
		switch list, err := feed.Due(h.Vault, h.Timekeeper.Check().Reached); {
		case err != nil:
			h.announced.Store(nil)
		case last != nil && slices.Equal(list, last.list):
			h.announced.Store(last)
		default:
			last = newAnnounced(list, last)
			h.announced.Store(last)
			h.Hub.Updates.Spread(ctx, watch.Announcements)
		}
	}
}

func (r *reading) announcements(context.Context) error {
	a := r.announced.Load()
	switch {
	case a == nil:
		return errNoVault
	case !r.differs("announcements", a.version):
	case a.previous != "" && r.known["announcements"] == a.previous:
		r.update.SetAnnouncements(a.changes)
	default:
		r.update.SetAnnouncements(a.whole)
	}
	return nil
}
