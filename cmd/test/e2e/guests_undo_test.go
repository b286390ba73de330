package e2e

import (
	"path/filepath"
	"testing"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestCommandAfterDeletions imports from a directory whose guests were deleted on the board.
func TestCommandAfterDeletions(t *testing.T) {
	t.Parallel()
	e, dir := startGuestEvent(t), filepath.Join(t.TempDir(), "attendees")
	const file = eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow
	remove := func(query string) {
		t.Helper()
		_, err := e.Host.DeleteGuests(t.Context(), gatewayv1.DeleteGuestsRequest_builder{Selection: gatewayv1.GuestSelection_builder{Query: query}.Build()}.Build())
		e.Must(err)
	}
	e.ImportHashes(eventtest.GuestHeader + eventtest.CleoRow) // the directory gets no code for Cleo
	e.invite(dir, file)
	first := e.linksIn(dir)
	remove("ben")
	remove("cleo")
	e.WantMailed(e.send(dir), "Ana")
	if r := e.invite(dir, file); r.New != 2 || e.linksIn(dir)["Ben"] == first["Ben"] || e.linksIn(dir)["Ana"] != first["Ana"] {
		t.Errorf("got %+v and %v, want new links for Ben and Cleo", r, e.linksIn(dir))
	}
	e.WantMailed(e.send(dir), "Ben Cleo")

	t.Log("The board invites Ben again, and the command then ends the offer to undo that")
	remove("ben")
	e.ImportList("added Ben", file, eventtest.Into("attendees", false))
	latest, err := e.Host.LatestImport(t.Context())
	e.Must(err)
	if r := e.invite(dir, file); r.New != 0 || e.linksIn(dir)["Ben"] != e.Guest("ben").GetLink() {
		t.Errorf("got %+v and %v, want the board's link", r, e.linksIn(dir))
	}
	_, err = e.Host.UndoImport(t.Context(), gatewayv1.UndoImportRequest_builder{StartedMs: latest.GetStartedMs()}.Build())
	eventtest.WantReason(t, "undo", err, "STALE")

	remove("ana")
	if e.invite(dir, "", "--list", "attendees"); len(e.linksIn(dir)) != 2 {
		t.Errorf("without a file: got %v, want Ana gone", e.linksIn(dir))
	}
	e.WantStates("Ben ready, Cleo ready")
}
