package attendee_test

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestComplaintEvidence has one wearer report people who have withdrawn an insult in each way. The desk gets the evidence that she was entitled to
// see, and her export is the same for all of them.
func TestComplaintEvidence(t *testing.T) {
	t.Parallel()
	e, ctx := startPinEvent(t), t.Context()
	eva, bystander := e.join("Eva", ""), e.join("Bystander", "")
	whole, named := cardv1.Shown_builder{Name: "Troll", Note: "An insult"}.Build(), cardv1.Shown_builder{Name: "Troll"}.Build()
	troll := func() eventtest.App {
		a := e.join(fmt.Sprint("Troll ", e.redeemed), "")
		a.EditCard(func(c *cardv1.Card) {
			c.SetName(eventtest.Field("Troll", cardv1.Audience_AUDIENCE_FRIENDS))
			c.SetNote(eventtest.Field("An insult", cardv1.Audience_AUDIENCE_FRIENDS))
		})
		return a
	}
	block := func(a, other eventtest.App) {
		_, err := a.Block(ctx, other.Wearer(), 0, 0)
		eventtest.NoError(t, err)
	}
	report := func(a eventtest.App, request uint64, seen *cardv1.Shown) {
		t.Helper()
		eventtest.NoError(t, eva.FileComplaint(ctx, gatewayv1.FileComplaintRequest_builder{
			Wearer: a.ID(), Kind: gatewayv1.ComplaintKind_COMPLAINT_KIND_HARASSMENT, Comment: "He insulted me.", RequestSeq: request, Card: seen,
		}.Build()))
	}
	wantEvidence := func(what string, a eventtest.App, want *cardv1.Shown) {
		t.Helper()
		list, err := e.desk.Complaints(ctx)
		eventtest.NoError(t, err)
		for _, c := range list.GetComplaints() {
			if c.GetAccount().GetWearer() == a.ID() && proto.Equal(c.GetStoredCard(), want) {
				return
			}
		}
		t.Errorf("%s: got %v, want a complaint about %s with the stored card %v", what, list, a.ID(), want)
	}

	for what, escape := range map[string]func(a eventtest.App, friendship uint64){
		"he blocks":  func(a eventtest.App, _ uint64) { block(a, eva) },
		"she blocks": func(a eventtest.App, _ uint64) { block(eva, a) },
		"he unfriends": func(a eventtest.App, friendship uint64) {
			_, err := a.Unfriend(ctx, friendship, 0)
			eventtest.NoError(t, err)
		},
		"ghost mode": func(a eventtest.App, _ uint64) { a.EditCard(func(c *cardv1.Card) { c.SetGhost(true) }) },
	} {
		a := troll()
		escape(a, eva.Meet(a))
		report(a, 0, nil)
		wantEvidence(what, a, whole)
	}

	erased := troll()
	eva.Meet(erased)
	eventtest.NoError(t, erased.EraseMe(ctx))
	report(erased, 0, nil)
	wantEvidence("erasure", erased, nil)

	requester, stranger := troll(), troll()
	request := requester.Scan(eva.Device.Offer(client.Now()))
	block(requester, eva)
	report(requester, request, nil)
	wantEvidence("a withdrawn request", requester, named)
	for _, seq := range []uint64{0, 1, request, stranger.Scan(bystander.Device.Offer(client.Now())), math.MaxUint64} {
		report(stranger, seq, nil)
		wantEvidence("a stranger", stranger, nil)
	}

	file, err := eva.ExportMe(ctx)
	eventtest.NoError(t, err)
	var export struct{ Complaints []map[string]any }
	eventtest.NoError(t, json.Unmarshal(file, &export))
	want := map[string]any{"reporter": eva.ID(), "account": map[string]any{}, "kind": "COMPLAINT_KIND_HARASSMENT", "comment": "He insulted me."}
	for _, c := range export.Complaints {
		delete(c, "id")
		delete(c, "filedMs")
		delete(c["account"].(map[string]any), "wearer")
		if !reflect.DeepEqual(c, want) {
			t.Errorf("the export has %v, want only %v", c, want)
		}
	}
	if len(export.Complaints) != 7 {
		t.Errorf("the export has %d complaints, want 7", len(export.Complaints))
	}

	editor := troll()
	eva.Meet(editor)
	report(editor, 0, whole)
	wantEvidence("the card that she sent", editor, nil)
	editor.EditCard(func(c *cardv1.Card) { c.ClearNote() })
	report(editor, 0, named)
	wantEvidence("a second report after an edit", editor, whole)
}
