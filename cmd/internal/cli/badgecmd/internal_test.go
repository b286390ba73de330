package badgecmd

import (
	"bytes"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func FuzzDecodeLedger(f *testing.F) {
	f.Add([]byte(`{"format":1,"runs":1,"entries":2}
{"id":"0123456789abcdef01234567","invitation":"a","holder":"b","run":1}
{"id":"1123456789abcdef01234567","run":2,"disabled":true}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		l, err := decodeLedger(bytes.NewReader(data))
		if err != nil {
			return
		}
		for _, e := range l.entries {
			if id, err := badge.ParseID(e.ID); err != nil || id.String() != e.ID || e.Run < 1 {
				t.Errorf("accepted %+v", e)
			}
		}
	})
}

func TestEventWarnings(t *testing.T) {
	withHost := func(length int) invitecmd.Event {
		return invitecmd.Event{URL: "https://" + strings.Repeat("x", length), QRTaps: true}
	}
	if got := eventWarnings(withHost(99)); len(got) > 0 {
		t.Errorf("a link that fills the tag: %q", got)
	}
	for want, e := range map[string]invitecmd.Event{
		"145 bytes":          withHost(100),
		`"qr_taps": true`:    {URL: "https://pins.example.org"},
		"phones cannot open": {URL: "http://localhost:8080", QRTaps: true},
	} {
		if got := eventWarnings(e); len(got) != 1 || !strings.Contains(got[0], want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func holder(invitation, name, badgeID string) *gatewayv1.BadgeHolder {
	return gatewayv1.BadgeHolder_builder{Invitation: invitation, Name: name, Badge: badgeID}.Build()
}

func TestNamesakesAreNotRelinked(t *testing.T) {
	lost := func(invitation, name string) *entry {
		return &entry{Invitation: invitation, Holder: fingerprint(holder("", name, "")), outcome: noInvitation}
	}
	l := &ledger{entries: []*entry{lost("1", "Ana"), lost("2", "Ana"), lost("3", "Ben"), lost("4", "Cleo")}}
	moved := l.relink([]*gatewayv1.BadgeHolder{holder("5", "Ana", ""), holder("6", "Ben", ""), holder("7", "Ben", ""), holder("8", "Cleo", "")})
	if len(moved) != 1 || moved[0] != l.entries[3] || moved[0].Invitation != "8" {
		t.Errorf("moved %v, want only Cleo's badge", moved)
	}
}

// TestRevivedBadgeIsNotPrinted covers a restore without the list of withdrawals.
func TestRevivedBadgeIsNotPrinted(t *testing.T) {
	l := &ledger{entries: []*entry{{ID: "a", Invitation: "1", Run: 1, Disabled: true}}}
	if p := l.plan([]*gatewayv1.BadgeHolder{holder("1", "Ana", "a")}, 0); len(p.items("en")) > 0 || len(p.added) > 0 || len(p.revived) != 1 {
		t.Errorf("got %+v, want only a warning", p)
	}
}
