//go:build browser && long

package browser

import (
	"path/filepath"
	"testing"

	"pinfold/client"
)

// TestCompanionMeetsGoClient has a Go attendee scan one companion's QR code, and another companion open the Go attendee's link.
func TestCompanionMeetsGoClient(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	ctx, must := v.browser, func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ana, cleo := v.attendee("en", "Ana", "ana@example.org"), v.attendee("en", "Cleo", "")
	ben, err := client.Join(ctx, filepath.Join(t.TempDir(), "ben"), "http://"+v.gateways[0]+"/"+pinLink(ctx, v.Fixture, t))
	must(err)
	defer ben.Close()
	must(ben.ShareName(ctx, "Ben"))

	must(ben.Connect(ctx, ana.scan()))
	ana.hasFriends(1)
	cleo.open(fragmentOf(ben.QRLink()))
	cleo.press("connect")
	names := map[string]bool{}
	for state, err := range ben.Updates(ctx) {
		must(err)
		must(ben.AcceptAll(ctx, state))
		for _, friend := range state.ChangedFriends() {
			names[friend.GetCard().GetName()] = true
		}
		if names["Ana"] && names["Cleo"] {
			cleo.hasFriends(1)
			return
		}
	}
	t.Errorf("got the friends %v, want Ana and Cleo", names)
}
