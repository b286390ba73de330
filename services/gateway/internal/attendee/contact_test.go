package attendee_test

import (
	"strings"
	"testing"

	"github.com/emersion/go-vcard"

	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	"pinfold/services/gateway/internal/apitest"
)

// TestContactAPI: an app that sends only a label and a text gets the kind and link back, and friends get either vCard version.
func TestContactAPI(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	seq := w.Befriend(t, alice, bob)
	pasted := cardv1.Handle_builder{Label: "Work", Text: "\u202d(+1) 202 555 0143\u202c", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()
	w.SetCard(t, alice, cardv1.Card_builder{Handles: []*cardv1.Handle{pasted}})

	const link = "tel:+12025550143"
	mine, err := alice.Session.MyCard(t.Context())
	if own := mine.GetCard().GetHandles(); err != nil || len(own) != 1 || own[0].GetKind() != cardv1.Kind_KIND_PHONE || own[0].GetLink() != link {
		t.Errorf("the owner got %v, %v; want a phone with the link %s", mine, err, link)
	}
	shown, err := bob.Session.Card(t.Context(), alice.Wearer, seq)
	if all := shown.GetHandles(); err != nil || len(all) != 1 || all[0].GetLabel() != "Work" || all[0].GetLink() != link {
		t.Errorf("the friend got %v, %v; want the label and the link %s", shown, err, link)
	}
	for _, version := range []string{"3.0", "4.0"} {
		get := bob.Session.VCard
		if version == "3.0" {
			get = bob.Session.VCard3
		}
		text, err := get(t.Context(), alice.Wearer)
		if err != nil {
			t.Fatal(err)
		}
		card, err := vcard.NewDecoder(strings.NewReader(text)).Decode()
		if err != nil || card.Value(vcard.FieldVersion) != version || card.Name() == nil || "tel:"+card.Value(vcard.FieldTelephone) != link {
			t.Errorf("got %q, %v; want version %s with N and TEL", text, err, version)
		}
		if note := card.Value(vcard.FieldNote); note != "Met at Tokyo 2020" {
			t.Errorf("got the note %q, want the event", note)
		}
	}
}
