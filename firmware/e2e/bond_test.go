//go:build firmware

package e2e

import (
	"testing"

	"pinfold/client/link"
	"pinfold/firmware/host"
	"pinfold/internal/domain/fact"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// TestBonding checks that a pin on a radio link serves only the phone for which its button was pressed, also after a restart.
func TestBonding(t *testing.T) {
	eachBoard(t, func(t *testing.T, board host.Board) {
		owner, stranger := [16]byte{1}, [16]byte{2}
		folder := shortFolder(t)
		p := &person{Pin: startPin(t, board, folder, &output{})}
		wantFetch := func(id [16]byte, allowed bool) {
			t.Helper()
			p.identify(t, id)
			phone := p.phone(t)
			defer phone.Close()
			keyOf(t, phone)
			_, err := phone.Fetch(t.Context(), 1, 0)
			if allowed && err != nil || !allowed && !link.IsFault(err, pinv1.Fault_FAULT_NOT_PRESSED) {
				t.Fatalf("Fetch by phone %d: error %v, want allowed = %t", id[0], err, allowed)
			}
		}
		wantFetch(owner, false)

		phone := p.phone(t)
		if _, err := phone.Prove(t.Context(), fact.Challenge{1}, func(*pinv1.PressButton) error {
			p.do(t, host.Press())
			return nil
		}); err != nil {
			t.Fatal(err)
		}
		_ = phone.Close()
		wantFetch(stranger, false)
		wantFetch(owner, true)

		if err := p.Stop(); err != nil {
			t.Fatal(err)
		}
		p.Pin = startPin(t, board, folder, &output{})
		wantFetch(stranger, false)
		wantFetch(owner, true)
	})
}
