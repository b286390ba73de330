package organiser_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestGuestImport(t *testing.T) {
	t.Parallel()
	e := start(t)
	first, o := eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow, eventtest.Into("Attendees", false)
	early := e.Preview(first, o)
	e.WantStates("")
	for _, want := range []uint32{3, 0} { // applying twice creates nothing more
		r, err := e.Host.ApplyImport(t.Context(), []byte(first), o, early.GetToken())
		if e.Must(err); r.GetCreated() != want {
			t.Errorf("got %v, want %d new invitations", r, want)
		}
	}
	e.WantStates("Ana ready, Ben ready, Cleo ready")
	ana, ben, cleo := e.Guest("ana"), e.Guest("ben"), e.Guest("cleo")

	second := eventtest.GuestHeader + strings.Replace(eventtest.AnaRow, "ana@", "diaz@", 1) + "101,2,Dora New,dora@example.org,Attending\n" + eventtest.Refunded(eventtest.CleoRow)
	outdated := e.Preview(first, o)
	e.ImportList("added Dora, changed Ana, cancelled Cleo, unlisted Ben, new_address Ana", second, o)
	e.WantStates("Ana ready, Ben withheld, Cleo withheld, Dora ready")
	for what, token := range map[string]string{"outdated": outdated.GetToken(), "superseded": early.GetToken(), "of another file": e.Preview(second, o).GetToken(), "garbage": "?"} {
		_, err := e.Host.ApplyImport(t.Context(), []byte(first), o, token)
		eventtest.WantReason(t, what, err, "STALE")
	}

	e.ImportList("cancelled Cleo, unlisted Ben, deactivated Ben, deactivated Cleo, new_link Ana", second, eventtest.Into(" attendees", true))
	e.WantStates("Ana ready, Ben cancelled, Cleo cancelled, Dora ready")
	if e.Works(ana.GetLink()) || e.Works(ben.GetLink()) || e.Guest("ana").GetNewAddress() {
		t.Error("a replaced or cancelled link works")
	}
	e.RedeemOnNewPhone(e.Guest("dora").GetLink())
	e.ImportList("reinstated Cleo", strings.Replace(second, "Refunded", "Attending", 1), eventtest.Into("Attendees", true))
	e.WantStates("Ana ready, Ben cancelled, Cleo ready, Dora joined")
	if g := e.Guest("cleo"); g.GetLink() != cleo.GetLink() || !slices.Equal(g.GetLists(), []string{"Attendees"}) || e.Guest("dora").GetWearer() == "" {
		t.Errorf("got %v", g)
	}

	for _, want := range []uint32{5, 0} {
		if r := e.ImportList("", "", gatewayv1.ImportOptions_builder{List: "Walk-ins", Count: 5}.Build()); r.GetCreated() != want {
			t.Errorf("anonymous invitations: got %v, want %d", r, want)
		}
	}
	lists, err := e.Host.GuestLists(t.Context())
	if e.Must(err); len(lists) != 2 || lists[0].GetGuests() != 3 || lists[1].GetGuests() != 5 {
		t.Errorf("got %v", lists)
	}
}

func TestGuestImportAsksAboutColumns(t *testing.T) {
	t.Parallel()
	e := start(t)
	const file = "Name,Email,Вы придёте?,Työnantaja\nAna Díaz,ana@example.org,Да,Acme\nBen Okri,ben@example.org,Нет,Northwind\n"
	r := e.Preview(file, eventtest.Into("Attendees", false))
	i := slices.IndexFunc(r.GetNotices(), func(n *gatewayv1.Notice) bool { return n.GetCode() == "possible_status" })
	if unused := r.GetUnusedColumns(); len(unused) != 2 || len(unused[0].GetValues()) != 2 || unused[1].GetSamples()[0] != "Acme" || i < 0 || strings.Contains(r.GetNotices()[i].GetText(), "--") {
		t.Fatalf("got %v", r)
	}
	choices := gatewayv1.ListChoices_builder{Skip: r.GetNotices()[i].GetFixes()[0].GetValues(), Column: []string{"organisation=4"}}.Build()
	e.ImportList("added Ana", file, gatewayv1.ImportOptions_builder{List: "Attendees", Choices: choices}.Build())

	for file, code := range map[string]string{"1,2\n3,4\n": "no_header", eventtest.GuestHeader + eventtest.Refunded(eventtest.AnaRow): "nobody_to_invite"} {
		if r := e.Preview(file, eventtest.Into("Attendees", true)); r.GetProblem().GetCode() != code || r.GetToken() != "" {
			t.Errorf("got %v, want %s", r, code)
		}
	}
	_, err := e.Host.PreviewImport(t.Context(), make([]byte, 17<<20), eventtest.Into("Attendees", false))
	eventtest.WantReason(t, "a large file", err, "UPLOAD_TOO_LARGE")
}

// TestGuestImportFromBrowser sends the file's parts in one HTTP/1.1 request body, as a web page must.
func TestGuestImportFromBrowser(t *testing.T) {
	t.Parallel()
	e := start(t)
	post := func(token string) *gatewayv1.ImportGuestsResponse {
		var body []byte
		for _, part := range []gatewayv1.ImportGuestsRequest_builder{
			{Options: eventtest.Into("Attendees", false), Apply: token}, {Data: []byte(eventtest.GuestHeader + eventtest.AnaRow[:9])}, {Data: []byte(eventtest.AnaRow[9:] + eventtest.BenRow)},
		} {
			message, err := protojson.Marshal(part.Build())
			e.Must(err)
			body = append(binary.BigEndian.AppendUint32(append(body, 0), uint32(len(message))), message...)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+e.At.HTTP+gatewayv1.GuestService_ImportGuests_FullMethodName, bytes.NewReader(body))
		e.Must(err)
		request.Header = http.Header{"Content-Type": {"application/connect+json"}, "Authorization": {"Bearer " + e.OrganiserToken(t)}}
		response, err := http.DefaultClient.Do(request)
		e.Must(err)
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
		e.Must(err)
		r := &gatewayv1.ImportGuestsResponse{}
		e.Must(protojson.Unmarshal(body[5:5+binary.BigEndian.Uint32(body[1:])], r))
		return r
	}
	post(post("").GetToken())
	e.WantStates("Ana ready, Ben ready")
}

// TestGuestOnTwoLists refunds the ticket of a speaker.
func TestGuestOnTwoLists(t *testing.T) {
	t.Parallel()
	const speakers = "Name,Email\nAna Díaz,ana@example.org\nZoe Late,zoe@example.org\n"
	e := start(t)
	sync := func(list, file string) { e.ImportList("*", file, eventtest.Into(list, true)) }
	sync("attendees", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow)
	sync("speakers", speakers)
	link := e.Guest("ana").GetLink()
	for range 2 {
		sync("attendees", eventtest.GuestHeader+eventtest.Refunded(eventtest.AnaRow)+eventtest.BenRow)
		sync("speakers", speakers)
		if g := e.Guest("ana"); g.GetLink() != link || !slices.Equal(g.GetLists(), []string{"speakers"}) {
			t.Fatalf("got %v, want the same link", g)
		}
	}
	e.Must(e.Host.DeleteGuestList(t.Context(), "Speakers"))
	sync("attendees", eventtest.GuestHeader+eventtest.Refunded(eventtest.AnaRow)+eventtest.BenRow)
	e.WantStates("Ana cancelled, Ben ready, Zoe ready")
}

func TestImportKeepsEdits(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.WantEditsKept(func(file string) { e.ImportList("*", file, eventtest.Into("Attendees", true)) })
}

// TestDivertedAddressStaysUnconfirmed checks that an organiser does not confirm an address without meaning to.
func TestDivertedAddressStaysUnconfirmed(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	e.ImportList("*", "Name,Email\nAna Díaz,ana@example.org\n", eventtest.Into("Speakers", false))
	e.ImportHashes(eventtest.GuestHeader + eventtest.CleoRow)
	for _, name := range []string{"ana", "ben", "cleo"} {
		e.divert(name)
	}
	e.ImportList("*", eventtest.GuestHeader+eventtest.Refunded(eventtest.AnaRow)+eventtest.Refunded(eventtest.BenRow)+eventtest.GuestRows(1), eventtest.Into("Attendees", true))
	e.ChangeGuests("ben", eventtest.ReinstateGuest)
	e.ChangeGuests("cleo", eventtest.NewGuestLink)
	e.WantMailed(e.SendMailing(gatewayv1.MailingOptions_builder{}), "Guest000")

	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow+eventtest.CleoRow, eventtest.Into("Attendees", false))
	received := e.SendMailing(gatewayv1.MailingOptions_builder{})
	e.WantMailed(received, "Ana Ben Cleo")
	for _, m := range received {
		if m.Recipient != strings.ToLower(eventtest.FirstName(m.To.Name))+"@example.org" {
			t.Errorf("mailed %v", m.To)
		}
	}
}

func TestRevokedOrganiserCannotCompleteImport(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.ImportList("*", eventtest.GuestHeader+eventtest.AnaRow+eventtest.BenRow, eventtest.Into("Attendees", false))
	owner := e.EnrolStaff(e.SignedStaffLink())
	olga := e.EnrolStaff(e.StaffLink(owner, eventtest.OrganiserGrant))

	file, options := eventtest.GuestHeader+eventtest.CleoRow, eventtest.Into("Attendees", true)
	stream, err := gatewayv1.NewGuestServiceClient(e.GRPC).ImportGuests(eventtest.WithToken(t.Context(), olga.Token))
	e.Must(err)
	e.Must(stream.Send(gatewayv1.ImportGuestsRequest_builder{Options: options, Apply: e.Preview(file, options).GetToken(), Data: []byte(file)}.Build()))
	e.revoke(owner, olga.GetId())
	_, err = stream.CloseAndRecv()
	eventtest.WantRefused(t, "the import", err, codes.Unauthenticated, "NO_TOKEN")
	e.WantStates("Ana ready, Ben ready")
	e.ImportList("*", file, options) // the refused import holds no lease
}
