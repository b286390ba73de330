package organiser_test

import (
	"slices"
	"strings"
	"testing"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestPreviewHasASample(t *testing.T) {
	t.Parallel()
	e := start(t)
	for header, problem := range map[string]string{"Name": "", "Wer": "no_header"} {
		r := e.Preview(header+",Secret\nAna,Apple\n", eventtest.Into("Attendees", false))
		rows := r.GetSample().GetRows()
		if r.GetProblem().GetCode() != problem || len(rows) == 0 || !slices.Equal(rows[len(rows)-1].GetCells(), []string{"Ana", attendees.Masked}) {
			t.Errorf("%s: got %v", header, r)
		}
	}
}

func TestListRemembersAnswers(t *testing.T) {
	t.Parallel()
	e := start(t)
	const file = "Name,Email\nAna,ana@example.org\nAna,ana@example.org\n"
	o := eventtest.Into("Attendees", false)
	o.SetChoices(gatewayv1.ListChoices_builder{Answer: e.Preview(file, o).GetNotices()[0].GetAnswers()[1].GetValues()}.Build())
	e.ImportList("added Ana", file, o)
	r := e.ImportList("", file, eventtest.Into("Attendees", false))
	if slices.Contains(eventtest.NoticeCodes(r.GetNotices()), "repeated_person") || r.GetSkippedRows()[0].GetCode() != "repeat" {
		t.Errorf("got %v", r)
	}
}

func guestExport(t *testing.T, e *event) string {
	t.Helper()
	var export strings.Builder
	request := gatewayv1.PrintGuestsRequest_builder{Kind: gatewayv1.PrintKind_PRINT_KIND_LIST}.Build()
	_, err := e.Host.PrintGuests(t.Context(), request, func(_ string, data []byte) error {
		_, err := export.Write(data)
		return err
	})
	e.Must(err)
	return export.String()
}

func TestChoicesForTheGuestExportAreNotRemembered(t *testing.T) {
	t.Parallel()
	e := start(t)
	const file = "Name,Table\nAna,A\nBen,B\n"
	o := eventtest.Into("Attendees", false)
	o.SetChoices(gatewayv1.ListChoices_builder{Skip: []string{"Table=B"}}.Build())
	e.ImportList("added Ana", file, o)
	o.SetChoices(gatewayv1.ListChoices_builder{Answer: []string{"similar_list=keep"}}.Build())
	o.SetForgetChoices(true) // as the board does to undo a choice
	if got := e.ImportList("", guestExport(t, e), o).GetChoices(); !slices.Equal(got.GetAnswer(), o.GetChoices().GetAnswer()) {
		t.Errorf("got the choices %v", got)
	}
	e.ImportList("", file, eventtest.Into("Attendees", false))
}

func TestSyncWithTheGuestExportKeepsTicketsWithoutNames(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+"200,7,,,Attending\n201,8,,,Attending\n202,9,,,Attending\n", eventtest.Into("Attendees", false))
	e.ImportList("*", eventtest.GuestHeader+"300,1,,,Attending\n", eventtest.Into("Door", false))
	export := guestExport(t, e)
	e.ImportList("", export, eventtest.Into("Attendees", true))

	var edited string
	for line := range strings.Lines(export) {
		if strings.Contains(line, "201-8") {
			line = strings.Replace(line, "ready", "cancelled", 1)
		}
		if !strings.Contains(line, "202-9") {
			edited += line
		}
	}
	e.ImportList("*", edited, eventtest.Into("Attendees", true))
	for ticket, cancelled := range map[string]bool{"200-7": false, "201-8": true, "202-9": true, "300-1": false} {
		if g := e.Guest(ticket); (g.GetState() == gatewayv1.GuestState_GUEST_STATE_CANCELLED) != cancelled {
			t.Errorf("got %v", g)
		}
	}
}

func TestImportOfTheGuestExport(t *testing.T) {
	t.Parallel()
	e := start(t)
	attendeeRows := eventtest.GuestHeader + eventtest.AnaRow + eventtest.BenRow + eventtest.CleoRow + "103,4,Dai Sato,,Attending\n104,5,Eva Novak,ana@example.org,Attending\n"
	e.ImportList("*", attendeeRows, eventtest.Into("Attendees", false))
	e.ImportList("*", strings.Replace(attendeeRows, eventtest.CleoRow, eventtest.Refunded(eventtest.CleoRow), 1), eventtest.Into("Attendees", false))
	e.ImportList("*", "Name\nFay Speaker\n", eventtest.Into("Speakers", false))
	_, err := e.Host.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: "Gus Late"}.Build())
	e.Must(err)
	e.ChangeGuests("ben", eventtest.CancelGuest)
	e.RedeemOnNewPhone(e.Guest("dai").GetLink())
	export := guestExport(t, e)

	e.ChangeGuests("eva", eventtest.CancelGuest) // after the export
	for _, file := range []string{export, attendeeRows} {
		r := e.ImportList("*", strings.Replace(file, eventtest.CleoRow, eventtest.Refunded(eventtest.CleoRow), 1), eventtest.Into("Attendees", false))
		e.WantStates("Ana ready, Ben cancelled, Cleo withheld, Dai joined, Eva cancelled, Fay ready, Gus ready")
		codes := slices.DeleteFunc(eventtest.NoticeCodes(r.GetNotices()), func(code string) bool { return code == "local_links" || code == "edits_kept" })
		if r.GetCreated() > 0 || file == export && len(codes) > 0 {
			t.Errorf("got %v", r)
		}
	}
}
