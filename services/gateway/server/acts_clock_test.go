package server

import (
	"testing"
	"time"

	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/actstore"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/gatewaytest"
)

func TestErasureSurvivesClockJumps(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, tt := range map[string]struct{ due, passes time.Duration }{
		"the clock jumps":                     {due: time.Hour, passes: year},
		"the server was off":                  {due: -year},
		"requested while the clock was ahead": {due: year, passes: auth.GracePeriod},
	} {
		t.Run(name, func(t *testing.T) {
			l, carol := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{})), gatewaytest.NewPerson("carol")
			gatewaytest.Enrol(t, l.testGateway, carol)
			_, err := actstore.Ask(t.Context(), l.Vault, actstore.Act{
				ID: actstore.ActID{1}, Kind: actstore.ActErase, Wearer: carol.Wearer, Session: l.enter(carol, 0).session.ID, Due: l.config.Now().Add(tt.due),
			})
			eventtest.NoError(t, err)
			for _, want := range []bool{tt.due < 0, true} {
				eventtest.NoError(t, l.Vault.Sync(t.Context()))
				eventtest.NoError(t, l.PerformDue(t.Context()))
				if got := l.Vault.Roster.Erased(carol.Wearer); got != want {
					t.Fatalf("erased: %t, want %t", got, want)
				}
				l.clock.Add(tt.passes.Milliseconds())
			}
		})
	}
}
