package email

import (
	"slices"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault/emailstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/gatewaytest"
)

func TestResumeOnlyEarlierDigits(t *testing.T) {
	v, start := gatewaytest.OpenVault(t), gatewaytest.Now()
	requested := map[string]time.Duration{"expired": -sendTime, "earlier": -time.Second, "later": time.Second}
	var wearer fact.WearerID
	for address, offset := range requested {
		wearer[0]++
		pending := vaultv1.PendingMailbox_builder{
			Mailbox: vaultv1.Mailbox_builder{Address: address}.Build(), SendBy: int64(start.Add(offset + sendTime)),
		}.Build()
		err := core.RetryVault(t.Context(), func() error {
			return emailstore.Update(t.Context(), v, wearer, start, func(e *vaultv1.Email) error { e.SetPending(pending); return nil })
		})
		if err != nil {
			t.Fatal(err)
		}
	}

	h := New(&core.App{Vault: v, Now: func() fact.UnixMilli { return start }}, nil)
	h.confirmations = make(chan confirmation, len(requested))
	h.resumeDigits(t.Context())
	close(h.confirmations)
	var resumed []string
	for c := range h.confirmations {
		resumed = append(resumed, c.address)
	}
	if want := []string{"earlier"}; !slices.Equal(resumed, want) {
		t.Errorf("resumed %q, want %q: another gateway is sending the later digits", resumed, want)
	}
}
