package server

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestDeliverClosed goes through an opening and a closing: what is told to phones is what the folds will do. What was taken
// while it was open is known still.
func TestDeliverClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := rules.Tokyo2020()
		r.Opens = gatewaytest.Now().Add(2 * time.Hour)
		r.Closes, r.UploadGrace = r.Opens.Add(time.Hour), time.Hour
		log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
		gatewaytest.Begin(t, log, r, gatewaytest.Now())
		a := startGateway(t, log)
		alice, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("bob")
		gatewaytest.Enrol(t, a, alice, bob)
		gatewaytest.Go(t, a.Timekeeper.Run)
		statements := append(gatewaytest.Halves(t, alice, bob, 1), alice.Pin.Count(1_000_000, []uint16{1}))
		closed := func(passes, retry time.Duration, statements ...client.Signed) {
			gatewaytest.Advance(passes)
			answers, err := gatewaytest.Deliver(t.Context(), a, alice, statements...)
			if got, want := gatewaytest.Summary(t, answers, err), strings.TrimSpace(strings.Repeat("CLOSED? ", len(statements))); got != want {
				t.Errorf("at %v: got %s, want %s", gatewaytest.Now(), got, want)
			}
			for _, answer := range answers.GetAnswers() {
				if got := time.Duration(answer.GetRetryForMs()) * time.Millisecond; got != retry {
					t.Errorf("at %v: to be tried for %v, want %v", gatewaytest.Now(), got, retry)
				}
			}
		}
		closed(0, 2*time.Hour, statements...)
		gatewaytest.Advance(2*time.Hour - 2*time.Minute)
		closed(0, time.Duration(r.Opens-gatewaytest.FoldTime(t, a.Runner))*time.Millisecond, statements...)
		gatewaytest.Advance(4 * time.Minute)
		answers, err := gatewaytest.Deliver(t.Context(), a, alice, statements...)
		stored := gatewaytest.Summary(t, answers, err)
		if first := answers.GetSeq() - 1; stored != fmt.Sprintf("%d %d", first, first+1) {
			t.Errorf("while open: got %s, want both taken", stored)
		}
		closed(2*time.Hour, 24*time.Hour, gatewaytest.Halves(t, bob, alice, 1)...)
		answers, err = gatewaytest.Deliver(t.Context(), a, alice, statements...)
		if got, want := gatewaytest.Summary(t, answers, err), strings.ReplaceAll(stored, " ", "* ")+"*"; got != want {
			t.Errorf("behind the closing: got %s, want %s", got, want)
		}
	})
}
