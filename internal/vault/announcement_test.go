package vault_test

import (
	"context"
	"fmt"
	"testing"

	"pinfold/internal/vault"
	"pinfold/internal/vault/announcementstore"
)

func announcementID(n int) string { return fmt.Sprintf("%032x", n) }

func announce(ctx context.Context, v *vault.Vault, n int) error {
	a := announcementstore.Announcement{ID: announcementID(n), Text: private + "announcement", Due: now}
	_, err := announcementstore.Add(ctx, v, a, func() error { return nil })
	return err
}

func TestWithdrawnAnnouncementsStayWithdrawnAfterRestore(t *testing.T) {
	t.Parallel()
	s := newSite(t) // it has announcement 1
	s.must("post", func() error { return announce(t.Context(), s.Vault, 2) })
	backup := s.snapshot()
	s.must("withdraw", func() error { return announcementstore.Withdraw(t.Context(), s.Vault, announcementID(2), now) })
	g := s.restore(backup)
	s.must("retry the post", func() error { return announce(t.Context(), g.Vault, 2) })
	if list, err := announcementstore.List(g.Vault); err != nil || len(list) != 1 || list[0].ID != announcementID(1) {
		t.Errorf("got %v and %v, want only the announcement that was not withdrawn", list, err)
	}
}
