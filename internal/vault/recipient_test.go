package vault_test

import (
	"strings"
	"testing"

	"pinfold/internal/vault/emailstore"
)

// TestUnsubscribeSurvivesRestore unsubscribes after a backup from before any announcement was mailed.
func TestUnsubscribeSurvivesRestore(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	backup := s.snapshot()
	keys, err := emailstore.NewRecipientKeys(s.Vault)
	want(t, "keys", err, nil)
	ana, ben := keys.ID("ana@example.org"), keys.ID("ben@example.org")
	s.must("unsubscribe", func() error { return emailstore.Unsubscribe(t.Context(), s.Vault, ana, now) })

	g := s.restore(backup)
	var restored emailstore.RecipientKeys
	s.must("restored keys", func() (err error) {
		if err = g.CatchUp(t.Context()); err == nil {
			restored, err = emailstore.NewRecipientKeys(g.Vault)
		}
		return err
	})
	if !emailstore.Recipient(g.Vault, restored.ID("ana@example.org")).GetUnsubscribed() || emailstore.Recipient(g.Vault, ben).GetUnsubscribed() {
		t.Error("want only Ana unsubscribed")
	}
	token := keys.Token(ben)
	for text, valid := range map[string]bool{token: true, strings.ToUpper(token): true, token[:32] + keys.Token(ana)[32:]: false, token[:32]: false, token + "00": false, "": false} {
		if id, ok := restored.Verify(text); ok != valid || ok && id != ben {
			t.Errorf("%q: got %x, %t", text, id, ok)
		}
	}
}
