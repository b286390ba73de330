package server

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/peer"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestForgedProofs: bad proofs are counted as bad statements are, and where there is no session yet by the address.
func TestForgedProofs(t *testing.T) { synctest.Test(t, testForgedProofs) }

func testForgedProofs(t *testing.T) {
	const allowed = 1000
	a := startGateway(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	alice, mallory := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("mallory")
	if _, err := gatewaytest.Register(t.Context(), a, alice); err != nil {
		t.Fatal(err)
	}
	from := func(address string) context.Context {
		return peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))})
	}
	forged := gatewaytest.Pairing(mallory.Wearer, alice.Pin)
	forged.Signature[0]++
	got := map[string]int{}
	for i := range allowed + 2 {
		_, err := a.Pair(from(fmt.Sprint("192.0.2.1:", 1000+i)), forged)
		got[serve.Reason(err)]++
	}
	if want := map[string]int{"BAD_SIGNATURE": allowed, "RATE_LIMITED": 2}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if _, err := a.Pair(from("192.0.2.2:1000"), gatewaytest.Pairing(alice.Wearer, alice.Pin)); err != nil {
		t.Errorf("from another address: %v", err)
	}
}

// TestUnknownSessions: who renews sessions that are not there is counted as who brings bad proofs.
func TestUnknownSessions(t *testing.T) {
	a := openLobby(t, gatewaytest.NewLog(t, eventlog.Faults{}))
	var now time.Duration
	a.Callers.Calls = limits.NewCallsWithClock(func() time.Duration { return now })
	from := peer.NewContext(t.Context(), &peer.Peer{Addr: net.TCPAddrFromAddrPort(netip.MustParseAddrPort("192.0.2.1:1000"))})
	renew := func(id fact.SessionID) string {
		for {
			text, err := access.NewSigner([32]byte{1}).Renew(gatewaytest.Games, 1, id, a.Auth.Time())
			if err != nil {
				t.Error(err)
			}
			_, err = a.RenewSession(from, gatewayv1.RenewSessionRequest_builder{Renewal: text}.Build())
			if got := serve.Reason(err); got != "LOG_UNAVAILABLE" { // the vault of a slow machine
				return got
			}
		}
	}
	tries := a.Callers.Tries(from)
	for tries.Allowed() {
		tries.Failed()
	}
	for !tries.Allowed() { // refill exactly one attempt
		now += time.Millisecond
	}
	for _, want := range []string{"SESSION_ENDED", "RATE_LIMITED"} {
		if got := renew(fact.SessionID{1}); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
