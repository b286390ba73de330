package organiser_test

import (
	"testing"

	"pinfold/internal/organiser/importer"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// cleanName needs its non-joiner and its joiner.
	cleanName  = "علی\u200cرضا 👩\u200d🔬"
	unsafeName = "\x00\x1b\u202e" + cleanName
	// reversedName is what earlier releases accepted for a list or an event.
	reversedName = "\u202eFair"
)

func wantClean(t *testing.T, what, got string) {
	t.Helper()
	if got != cleanName {
		t.Errorf("%s: got %+q", what, got)
	}
}

func TestControlsInNames(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	guest, err := e.Host.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: unsafeName, Organisation: unsafeName}.Build())
	e.Must(err)
	wantClean(t, "guest", guest.GetAttendee().GetName())
	wantClean(t, "organisation", guest.GetAttendee().GetOrganisation())
	_, err = e.Host.AddGuest(t.Context(), gatewayv1.Attendee_builder{Name: "\x00\u202e"}.Build())
	eventtest.WantField(t, err, "attendee.name")

	setup := eventtest.NewTradingBoard(t, e.Host).Save(eventtest.AddPlaces(0, unsafeName))
	wantClean(t, "place", setup.GetEditions().GetPlaces()[0].GetName())

	grant := eventtest.OrganiserGrant
	grant.Label = unsafeName
	wantClean(t, "staff", e.EnrolStaff(e.StaffLink(e.EnrolStaff(e.SignedStaffLink()), grant)).GetLabel())

	e.Must(saveMessages(t, e.MailDesk(), 0, gatewayv1.MailMessages_builder{Invitation: mailText("Hello", unsafeName)}))
	wantClean(t, "mail", e.MailDesk().Setup().GetMessages().GetInvitation().GetText())

	_, err = e.Host.PreviewImport(t.Context(), []byte(eventtest.GuestHeader+eventtest.AnaRow), eventtest.Into(reversedName, false))
	eventtest.WantField(t, err, "options.list")

	editor := editRules(e.Gateway)
	editor.change("name:bad_characters", func(f *rulesForm) { f.SetName(reversedName) })
	now, err := editor.operator.Rules(t.Context())
	e.Must(err)
	now.GetRules().SetName(reversedName)
	_, err = editor.operator.AdoptRules(t.Context(), now.GetRules(), now.GetSeq())
	eventtest.WantReason(t, "rules", err, "MALFORMED")
}

func TestImportRecognisesCleanedGuest(t *testing.T) {
	t.Parallel()
	e := start(t)
	invited := gatewayv1.NewInvitation_builder{
		Identity: "guest 1", Code: importer.NewCode(), Attendee: gatewayv1.Attendee_builder{Name: unsafeName, Email: "ali@example.org"}.Build(),
	}.Build()
	request := gatewayv1.CreateInvitationsRequest_builder{Invitations: []*gatewayv1.NewInvitation{invited}}.Build()
	_, err := gatewayv1.NewInvitationServiceClient(e.Host).CreateInvitations(t.Context(), request)
	e.Must(err)

	guest := e.Guest("ali@example.org")
	wantClean(t, "guest", guest.GetAttendee().GetName())
	e.ImportList("*", "Name,Email\n\u202e"+cleanName+",ali@example.org\n", eventtest.Into("Attendees", false))
	if all := e.Guests(gatewayv1.GuestSelection_builder{}); len(all) != 1 || len(all[0].GetLists()) != 1 {
		t.Errorf("got %v, want the same guest on the list", all)
	}
	edited := gatewayv1.Attendee_builder{Name: "Ali", Email: "ali@example.org"}.Build()
	_, err = e.Host.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{Id: guest.GetId(), Was: invited.GetAttendee(), Attendee: edited}.Build())
	e.Must(err)
}
