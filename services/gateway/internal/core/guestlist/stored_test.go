package guestlist_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/invitation"
	"pinfold/services/gateway/internal/gatewaytest"
)

// TestStoredControls reads a guest and a list as an earlier release stored them.
func TestStoredControls(t *testing.T) {
	const name = "\u202eAna"
	details, err := proto.Marshal(gatewayv1.Attendee_builder{Name: name + "\x00"}.Build())
	if got := invitation.AttendeeOf(invitationstore.Invitation{Details: details}).GetName(); err != nil || got != "Ana" {
		t.Errorf("got the guest %+q, %v", got, err)
	}

	l := &guestlist.List{Options: guestlist.Options{Vault: gatewaytest.OpenVault(t)}}
	eventtest.Await(t, "the vault", func() bool { return l.Vault.ReadyNow() == nil })
	if _, err := gueststore.SaveList(t.Context(), l.Vault, gatewayv1.GuestList_builder{Name: name}.Build(), ""); err != nil {
		t.Fatal(err)
	}
	if got, err := l.ParseListName("list", name); err != nil || got != name {
		t.Errorf("got the list %+q, %v", got, err)
	}
}
