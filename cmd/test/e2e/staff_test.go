package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	"pinfold/internal/testkit/eventtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func signedStaffLink(t *testing.T, secrets string) string {
	t.Helper()
	return harness.MustRun(t, "admin", "staff-link", "--key", filepath.Join(secrets, access.OperatorKeyFile), "--public-url", "https://pins.example.org")
}

func TestStaffDenials(t *testing.T) {
	t.Parallel()
	e := &harness.CodeEvent{T: t}
	e.Start(t.TempDir())
	g, ctx, keys := eventtest.NewStaff(t, e.Apps, e.GRPC), t.Context(), filepath.Join(e.Data, "keys")
	owner := g.EnrolStaff(signedStaffLink(t, keys))
	var member *harness.StaffBrowser
	asDesk := func() helpDesk { return helpDesk{e: e, link: "#token=" + member.Token} }
	ana := e.RedeemOnNewPhone(e.JoinCode())

	t.Log("The denial of an operator token covers the codes of the members who descend from it")
	member = g.EnrolStaff(g.StaffLink(&harness.StaffBrowser{Token: strings.TrimSpace(harness.MustRun(t, "admin", "token", "--role", "register,support,audit,direct",
		"--organiser", "--name", "temp", "--key", filepath.Join(keys, access.OperatorKeyFile)))}, eventtest.OrganiserGrant))
	_, imported := asDesk().invite("ivo", "Ivo")
	asDesk().recovery(ana)
	deny(t, []string{"temp", "--data", e.Data, "--imports", "void"}, "no longer work: 1", "0 still work, 1 are void")
	e.Event().WantCodes(e.GRPC, false, map[string]string{"an heir's import": imported})
	harness.Await(t, "the stored choice", func() bool {
		r, err := g.AsStaff(owner).ListStaff(ctx, &gatewayv1.ListStaffRequest{})
		return err == nil && slices.ContainsFunc(r.GetMembers(), func(m *gatewayv1.StaffMember) bool { return m.GetId() == member.GetId() && m.GetVoidImports() })
	})
	deny(t, []string{"temp", "--data", e.Data, "--imports", "keep"}, "1 still work, 0 are void")
	e.Event().WantCodes(e.GRPC, true, map[string]string{"an heir's import that is kept again": imported})

	t.Log("admin token prints the expiry that enrolments inherit, and an id for admin deny")
	var issued struct {
		Token, ID string
		Ends      time.Time
	}
	harness.RunJSON(t, &issued, "admin", "token", "--role", "register,support,audit,direct", "--organiser", "--name", "brief", "--for", "1h",
		"--key", filepath.Join(keys, access.OperatorKeyFile))
	heir := g.EnrolStaff(g.StaffLink(&harness.StaffBrowser{Token: issued.Token}, eventtest.DeskGrant))
	if heir.GetExpiresMs() != issued.Ends.UnixMilli() {
		t.Errorf("the enrolment expires at %d, want %v", heir.GetExpiresMs(), issued.Ends)
	}
	deny(t, []string{issued.ID, "--secrets", keys})
	harness.Await(t, "the denial", func() bool { return g.CallAs(heir) != nil })

	t.Log("admin deny takes a member's name, id or link, and outlives the deny list")
	byLink, unusedSigned := g.StaffLink(owner, eventtest.DeskGrant), signedStaffLink(t, keys)
	denied := []*harness.StaffBrowser{g.EnrolStaff(g.StaffLink(owner, eventtest.OrganiserGrant)), g.EnrolStaff(g.StaffLink(owner, eventtest.DeskGrant)), g.EnrolStaff(byLink)}
	child, unused := g.EnrolStaff(g.StaffLink(denied[0], eventtest.DeskGrant)), g.StaffLink(denied[0], eventtest.DeskGrant)
	deny(t, []string{denied[0].GetName(), "--data", e.Data}, "whom it enrolled", child.GetName(), "To sign the desk in again")
	for _, target := range []string{denied[1].GetId(), byLink, unusedSigned} {
		deny(t, []string{target, "--data", e.Data})
	}
	g.WantSpent("a denied link", unusedSigned)
	harness.Await(t, "the revocations", func() bool {
		return strings.Count(harness.ReadText(t, filepath.Join(e.Data, "withdrawals")), `"staff-ended"`) >= 2+4
	})
	e.Must(os.Truncate(filepath.Join(keys, "operator.denied"), 0))
	deny(t, []string{"someone-else", "--data", e.Data}) // makes the gateway read the list
	g.WantSpent("a denied member's link", unused)
	for _, b := range denied {
		g.WantOut(b.GetName(), b)
	}
}

func TestStaffAfterRestores(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	start := func(data string) eventtest.Staff {
		e.Start(data)
		return eventtest.NewStaff(t, e.Apps, e.GRPC)
	}
	g, keys := start(lost), filepath.Join(lost, "keys")
	owner := g.EnrolStaff(signedStaffLink(t, keys))
	revoked, left := g.EnrolStaff(g.StaffLink(owner, eventtest.OrganiserGrant)), g.EnrolStaff(g.StaffLink(owner, eventtest.DeskGrant))
	usedLater, unused, voided, signed := g.StaffLink(owner, eventtest.DeskGrant), g.StaffLink(owner, eventtest.DeskGrant), g.StaffLink(revoked, eventtest.DeskGrant), signedStaffLink(t, keys)
	code, err := e.Operator(revoked.Bearer).PinCode(t.Context(), 0)
	e.Must(err)
	deniedOffline, neverUsed := g.EnrolStaff(g.StaffLink(owner, eventtest.DeskGrant)), signedStaffLink(t, keys)
	e.Stop()
	deny(t, []string{deniedOffline.GetId(), "--secrets", keys})
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.Must(os.Truncate(filepath.Join(keys, "operator.denied"), 0)) // as in an earlier copy of the keys

	g = start(lost)
	g.WantIn("the organiser, after a restart", owner)
	late, signedLate := g.EnrolStaff(usedLater), g.EnrolStaff(signed)
	_, err = g.AsStaff(owner).RevokeStaff(t.Context(), gatewayv1.RevokeStaffRequest_builder{Id: revoked.GetId()}.Build())
	e.Must(err)
	_, err = g.AsStaff(left).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
	e.Must(err)
	e.Stop()
	list := filepath.Join(lost, "withdrawals")
	all := []*harness.StaffBrowser{owner, revoked, left, late, signedLate, deniedOffline}
	for _, b := range all {
		b.Epoch = 2
	}

	data, _ := e.Restore(backups, lost, "--withdrawals", list)
	g = start(data)
	g.WantOut("a member who was revoked after the backup", revoked)
	g.WantOut("a member who signed out after the backup", left)
	g.WantOut("a member who was denied while the server was down", deniedOffline)
	g.WantSpent("a signed link without a record", neverUsed)
	e.Event().WantCodes(e.GRPC, false, map[string]string{"the revoked member's code": code})
	for _, link := range []string{usedLater, voided, signed} {
		g.WantSpent("a link that ended after the backup", link)
	}
	for _, b := range []*harness.StaffBrowser{owner, late, signedLate} {
		g.WantIn(b.GetName(), b)
	}
	members, err := g.AsStaff(owner).ListStaff(t.Context(), &gatewayv1.ListStaffRequest{})
	e.Must(err)
	if !slices.ContainsFunc(members.GetMembers(), func(m *gatewayv1.StaffMember) bool {
		return m.GetState() == gatewayv1.StaffState_STAFF_STATE_INVITED && m.GetLabel() == eventtest.DeskGrant.Label
	}) {
		t.Errorf("the unused link is missing from %v", members)
	}

	t.Log("A new operator key ends every enrolment and link")
	for _, name := range []string{"operator.key", "operator.pub"} {
		e.Must(os.Remove(filepath.Join(data, "keys", name)))
	}
	harness.MustRun(t, "admin", "secrets", filepath.Join(data, "keys"))
	harness.Await(t, "the new key", func() bool { return g.CallAs(owner) != nil })
	g.WantOut("the organiser", owner)
	g.WantSpent("an unused link", unused)
	e.Must(harness.NewStaffBrowser().Enrol(t.Context(), e.GRPC, signedStaffLink(t, filepath.Join(data, "keys"))))
	e.Stop()

	t.Log("So does a restore without the withdrawals")
	e.Must(os.Remove(list))
	data, _ = e.Restore(backups, lost, "--without-withdrawals")
	g = start(data)
	for _, b := range all {
		g.WantOut(b.GetName(), b)
	}
	for _, link := range []string{usedLater, unused, voided, signed} {
		g.WantSpent("a link from before the restore", link)
	}
	e.Must(harness.NewStaffBrowser().Enrol(t.Context(), e.GRPC, signedStaffLink(t, keys)))
}

func TestStaffFirstLink(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "fair")
	harness.MustRun(t, "init", dir, "--no-input", "--address", "localhost:0")
	var at servecmd.Addresses
	var conn *grpc.ClientConn
	up := func(then func(eventtest.Staff)) servecmd.Addresses {
		at = servecmd.Addresses{}
		server := harness.StartCommand(t, "up", "--data", dir, "--output", "json")
		defer server.Stop()
		harness.Await(t, "the addresses", func() bool { return json.Unmarshal([]byte(server.Stdout.String()), &at) == nil })
		var err error
		conn, err = cmdutil.DialLocal(at.Gateway)
		eventtest.NoError(t, err)
		defer conn.Close()
		then(eventtest.NewStaff(t, harness.NewApps(conn, at.Token), conn))
		if strings.Contains(server.Stderr.String(), "#staff=") {
			t.Errorf("the log has a link: %s", server.Stderr.String())
		}
		return at
	}
	earlier := up(func(eventtest.Staff) {})
	if !strings.HasPrefix(earlier.Board, earlier.URL+"/board#staff=") {
		t.Fatalf("got %+v, want a first link", earlier)
	}
	var owner *harness.StaffBrowser
	var unused string
	up(func(g eventtest.Staff) {
		owner, unused = g.EnrolStaff(earlier.Board), at.Board
		g.WantSpent("a first link, once an organiser is enrolled", unused)
	})
	if at := up(func(g eventtest.Staff) {
		_, err := g.AsStaff(owner).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
		eventtest.NoError(t, err)
		g.WantSpent("an old first link, after that organiser has left", unused)
	}); at.Board != "" {
		t.Errorf("got %s although an organiser is enrolled", at.Board)
	}

	t.Log("A restore ends the earlier first links, but not the next one")
	backups := filepath.Join(t.TempDir(), "backups")
	earlier = up(func(eventtest.Staff) {})
	harness.MustRun(t, "backup", "--data", dir, "--out", backups)
	for _, name := range []string{"log", "views"} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	harness.MustRun(t, "restore", backups, "--data", dir, "--withdrawals", filepath.Join(dir, "withdrawals"))
	up(func(g eventtest.Staff) {
		g.WantSpent("a first link from before the restore", earlier.Board)
		eventtest.NoError(t, harness.NewStaffBrowser().Enrol(t.Context(), conn, at.Board))
	})
}
