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
	first, o := guestHeader+anaRow+benRow+cleoRow, into("Attendees", false)
	early := e.preview(first, o)
	e.wantStates("")
	for _, want := range []uint32{3, 0} { // applying twice creates nothing more
		r, err := e.organiser.ApplyImport(t.Context(), []byte(first), o, early.GetToken())
		if e.Must(err); r.GetCreated() != want {
			t.Errorf("got %v, want %d new invitations", r, want)
		}
	}
	e.wantStates("Ana ready, Ben ready, Cleo ready")
	ana, ben, cleo := e.guest("ana"), e.guest("ben"), e.guest("cleo")

	second := guestHeader + strings.Replace(anaRow, "ana@", "diaz@", 1) + "101,2,Dora New,dora@example.org,Attending\n" + refunded(cleoRow)
	outdated := e.preview(first, o)
	e.importList("added Dora, changed Ana, cancelled Cleo, unlisted Ben, new_address Ana", second, o)
	e.wantStates("Ana ready, Ben withheld, Cleo withheld, Dora ready")
	for what, token := range map[string]string{"outdated": outdated.GetToken(), "superseded": early.GetToken(), "of another file": e.preview(second, o).GetToken(), "garbage": "?"} {
		_, err := e.organiser.ApplyImport(t.Context(), []byte(first), o, token)
		eventtest.WantReason(t, what, err, "STALE")
	}

	e.importList("cancelled Cleo, unlisted Ben, deactivated Ben, deactivated Cleo, new_link Ana", second, into(" attendees", true))
	e.wantStates("Ana ready, Ben cancelled, Cleo cancelled, Dora ready")
	if e.works(ana.GetLink()) || e.works(ben.GetLink()) || e.guest("ana").GetNewAddress() {
		t.Error("a replaced or cancelled link works")
	}
	e.RedeemOnNewPhone(e.guest("dora").GetLink())
	e.importList("reinstated Cleo", strings.Replace(second, "Refunded", "Attending", 1), into("Attendees", true))
	e.wantStates("Ana ready, Ben cancelled, Cleo ready, Dora joined")
	if g := e.guest("cleo"); g.GetLink() != cleo.GetLink() || !slices.Equal(g.GetLists(), []string{"Attendees"}) || e.guest("dora").GetWearer() == "" {
		t.Errorf("got %v", g)
	}

	for _, want := range []uint32{5, 0} {
		if r := e.importList("", "", gatewayv1.ImportOptions_builder{List: "Walk-ins", Count: 5}.Build()); r.GetCreated() != want {
			t.Errorf("anonymous invitations: got %v, want %d", r, want)
		}
	}
	lists, err := e.organiser.GuestLists(t.Context())
	if e.Must(err); len(lists) != 2 || lists[0].GetGuests() != 3 || lists[1].GetGuests() != 5 {
		t.Errorf("got %v", lists)
	}
}

func TestGuestImportAsksAboutColumns(t *testing.T) {
	t.Parallel()
	e := start(t)
	const file = "Name,Email,Вы придёте?,Työnantaja\nAna Díaz,ana@example.org,Да,Acme\nBen Okri,ben@example.org,Нет,Northwind\n"
	r := e.preview(file, into("Attendees", false))
	i := slices.IndexFunc(r.GetNotices(), func(n *gatewayv1.Notice) bool { return n.GetCode() == "possible_status" })
	if unused := r.GetUnusedColumns(); len(unused) != 2 || len(unused[0].GetValues()) != 2 || unused[1].GetSamples()[0] != "Acme" || i < 0 || strings.Contains(r.GetNotices()[i].GetText(), "--") {
		t.Fatalf("got %v", r)
	}
	choices := gatewayv1.ListChoices_builder{Skip: r.GetNotices()[i].GetFixes()[0].GetValues(), Column: []string{"organisation=4"}}.Build()
	e.importList("added Ana", file, gatewayv1.ImportOptions_builder{List: "Attendees", Choices: choices}.Build())

	for file, code := range map[string]string{"1,2\n3,4\n": "no_header", guestHeader + refunded(anaRow): "nobody_to_invite"} {
		if r := e.preview(file, into("Attendees", true)); r.GetProblem().GetCode() != code || r.GetToken() != "" {
			t.Errorf("got %v, want %s", r, code)
		}
	}
	_, err := e.organiser.PreviewImport(t.Context(), make([]byte, 17<<20), into("Attendees", false))
	eventtest.WantReason(t, "a large file", err, "UPLOAD_TOO_LARGE")
}

// TestGuestImportFromBrowser sends the file's parts in one HTTP/1.1 request body, as a web page must.
func TestGuestImportFromBrowser(t *testing.T) {
	t.Parallel()
	e := start(t)
	post := func(token string) *gatewayv1.ImportGuestsResponse {
		var body []byte
		for _, part := range []gatewayv1.ImportGuestsRequest_builder{
			{Options: into("Attendees", false), Apply: token}, {Data: []byte(guestHeader + anaRow[:9])}, {Data: []byte(anaRow[9:] + benRow)},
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
	e.wantStates("Ana ready, Ben ready")
}

// TestGuestOnTwoLists refunds the ticket of a speaker.
func TestGuestOnTwoLists(t *testing.T) {
	t.Parallel()
	const speakers = "Name,Email\nAna Díaz,ana@example.org\nZoe Late,zoe@example.org\n"
	e := start(t)
	sync := func(list, file string) { e.importList("*", file, into(list, true)) }
	sync("attendees", guestHeader+anaRow+benRow)
	sync("speakers", speakers)
	link := e.guest("ana").GetLink()
	for range 2 {
		sync("attendees", guestHeader+refunded(anaRow)+benRow)
		sync("speakers", speakers)
		if g := e.guest("ana"); g.GetLink() != link || !slices.Equal(g.GetLists(), []string{"speakers"}) {
			t.Fatalf("got %v, want the same link", g)
		}
	}
	e.Must(e.organiser.DeleteGuestList(t.Context(), "Speakers"))
	sync("attendees", guestHeader+refunded(anaRow)+benRow)
	e.wantStates("Ana cancelled, Ben ready, Zoe ready")
}

func TestImportKeepsEdits(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	sync := func(file string) { e.importList("*", file, into("Attendees", true)) }
	edit := func(query, name, email string) {
		g := e.guest(query)
		g.GetAttendee().SetName(name)
		g.GetAttendee().SetEmail(email)
		_, err := e.organiser.EditGuest(t.Context(), gatewayv1.EditGuestRequest_builder{Id: g.GetId(), Attendee: g.GetAttendee()}.Build())
		e.Must(err)
	}
	list := guestHeader + anaRow + benRow + cleoRow
	sync(list)
	edit("ana", "Ana Díaz", "typo@example.org")
	edit("ana", "Ana Díaz", "right@example.org")
	edit("cleo", "Dora New", "dora@example.org")
	e.change("ben", cancelGuest)
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Ana Dora")
	if r := e.preview(list, into("Attendees", true)); changesIn(r) != "" || !slices.Equal(noticeCodes(r.GetNotices()), []string{"edits_kept"}) {
		t.Errorf("got %v", r)
	}
	// The export may also catch up with an edit.
	for _, file := range []string{list, strings.Replace(list, "Cleo Park,cleo@", "Dora New,dora@", 1)} {
		sync(file)
		e.wantStates("Ana ready, Ben cancelled, Dora ready")
		e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "")
	}

	e.change("ben", reinstateGuest)
	if ben := e.guest("ben"); len(ben.GetLists()) != 1 {
		t.Errorf("got %v, want Ben on his list", ben)
	}
	sync(strings.Replace(list, "ana@", "newer@", 1))
	received := e.mail(gatewayv1.MailingOptions_builder{})
	if e.wantMailed(received, "Ana Ben"); received[0].Recipient != "newer@example.org" {
		t.Errorf("the file's new address lost to the edit: mailed %s", received[0].Recipient)
	}
}

// TestDivertedAddressStaysUnconfirmed checks that an organiser does not confirm an address without meaning to.
func TestDivertedAddressStaysUnconfirmed(t *testing.T) {
	t.Parallel()
	e := startMailing(t)
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	e.importList("*", "Name,Email\nAna Díaz,ana@example.org\n", into("Speakers", false))
	e.importHashes(guestHeader + cleoRow)
	for _, name := range []string{"ana", "ben", "cleo"} {
		e.divert(name)
	}
	e.importList("*", guestHeader+refunded(anaRow)+refunded(benRow)+guestRows(1), into("Attendees", true))
	e.change("ben", reinstateGuest)
	e.change("cleo", newGuestLink)
	e.wantMailed(e.mail(gatewayv1.MailingOptions_builder{}), "Guest000")

	e.importList("*", guestHeader+anaRow+benRow+cleoRow, into("Attendees", false))
	received := e.mail(gatewayv1.MailingOptions_builder{})
	e.wantMailed(received, "Ana Ben Cleo")
	for _, m := range received {
		if m.Recipient != strings.ToLower(firstName(m.To.Name))+"@example.org" {
			t.Errorf("mailed %v", m.To)
		}
	}
}

func TestRevokedOrganiserCannotCompleteImport(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.importList("*", guestHeader+anaRow+benRow, into("Attendees", false))
	owner := e.enrol(e.SignedStaffLink())
	olga := e.enrol(e.link(owner, organiserGrant))

	file, options := guestHeader+cleoRow, into("Attendees", true)
	stream, err := gatewayv1.NewGuestServiceClient(e.GRPC).ImportGuests(eventtest.WithToken(t.Context(), olga.Token))
	e.Must(err)
	e.Must(stream.Send(gatewayv1.ImportGuestsRequest_builder{Options: options, Apply: e.preview(file, options).GetToken(), Data: []byte(file)}.Build()))
	e.revoke(owner, olga.GetId())
	_, err = stream.CloseAndRecv()
	eventtest.WantRefused(t, "the import", err, codes.Unauthenticated, "NO_TOKEN")
	e.wantStates("Ana ready, Ben ready")
	e.importList("*", file, options) // the refused import holds no lease
}
