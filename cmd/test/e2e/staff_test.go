package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type staffGrant = gatewayv1.CreateStaffLinkRequest_builder

var (
	deskGrant      = staffGrant{Label: "Dana Desk", Roles: []string{"register", "support"}}
	organiserGrant = staffGrant{Label: "Olga Organiser", Roles: []string{"register", "support", "audit", "direct"}, Organiser: true}
)

// staffAt calls one gateway as the staff.
type staffAt struct {
	*harness.Fixture
	t *testing.T
}

func signedStaffLink(t *testing.T, secrets string) string {
	t.Helper()
	return harness.MustRun(t, "admin", "staff-link", "--key", filepath.Join(secrets, access.OperatorKeyFile), "--public-url", "https://pins.example.org")
}

func (g staffAt) must(err error) {
	g.t.Helper()
	if err != nil {
		g.t.Fatal(err)
	}
}

func (g staffAt) as(b *harness.StaffBrowser) gatewayv1.StaffServiceClient {
	return gatewayv1.NewStaffServiceClient(g.Operator(b.Bearer))
}

func (g staffAt) link(by *harness.StaffBrowser, grant staffGrant) string {
	g.t.Helper()
	if grant.Secret = harness.NewStaffSecret(); by.StaffMember != nil {
		grant.Proof = by.Proof(g.t, grant.Secret)
	}
	_, err := g.as(by).CreateStaffLink(g.t.Context(), grant.Build())
	g.must(err)
	return "https://pins.example.org" + access.StaffLinkPath + grant.Secret
}

func (g staffAt) enrol(link string) *harness.StaffBrowser {
	g.t.Helper()
	return harness.EnrolStaff(g.t, g.GRPC, link)
}

func (g staffAt) call(b *harness.StaffBrowser) error {
	_, err := gatewayv1.NewOperatorServiceClient(g.GRPC).GetRules(harness.WithToken(g.t.Context(), b.Token), &gatewayv1.GetRulesRequest{})
	return err
}

func (g staffAt) wantIn(what string, b *harness.StaffBrowser) {
	g.t.Helper()
	if err := b.Renew(g.t, g.GRPC); err != nil {
		g.t.Errorf("%s cannot renew: %v", what, err)
	} else if err := g.call(b); err != nil {
		g.t.Errorf("%s cannot call: %v", what, err)
	}
}

// wantOut checks that the member can neither renew nor use the last token.
func (g staffAt) wantOut(what string, b *harness.StaffBrowser) {
	g.t.Helper()
	harness.WantRefused(g.t, what+" renews", b.Renew(g.t, g.GRPC), codes.Unauthenticated, "SESSION_ENDED")
	harness.WantRefused(g.t, what+" calls", g.call(b), codes.Unauthenticated, "NO_TOKEN")
}

func (g staffAt) wantSpent(what, link string) {
	g.t.Helper()
	harness.WantRefused(g.t, what, harness.NewStaffBrowser().Enrol(g.t.Context(), g.GRPC, link), codes.FailedPrecondition, "CODE_SPENT")
}

func TestStaffDenials(t *testing.T) {
	t.Parallel()
	e := &harness.CodeEvent{T: t}
	e.Start(t.TempDir())
	g, ctx, keys := staffAt{e.Fixture, t}, t.Context(), filepath.Join(e.Data, "keys")
	owner := g.enrol(signedStaffLink(t, keys))
	var member *harness.StaffBrowser
	asDesk := func() helpDesk { return helpDesk{e: e, link: "#token=" + member.Token} }
	ana := e.RedeemOnNewPhone(e.JoinCode())

	t.Log("The denial of an operator token covers the codes of the members who descend from it")
	member = g.enrol(g.link(&harness.StaffBrowser{Token: strings.TrimSpace(harness.MustRun(t, "admin", "token", "--role", "register,support,audit,direct",
		"--organiser", "--name", "temp", "--key", filepath.Join(keys, access.OperatorKeyFile)))}, organiserGrant))
	_, imported := asDesk().invite("ivo", "Ivo")
	asDesk().recovery(ana)
	deny(t, []string{"temp", "--data", e.Data, "--imports", "void"}, "no longer work: 1", "0 still work, 1 are void")
	wantCodes(e, false, map[string]string{"an heir's import": imported})
	harness.Await(t, "the stored choice", func() bool {
		r, err := g.as(owner).ListStaff(ctx, &gatewayv1.ListStaffRequest{})
		return err == nil && slices.ContainsFunc(r.GetMembers(), func(m *gatewayv1.StaffMember) bool { return m.GetId() == member.GetId() && m.GetVoidImports() })
	})
	deny(t, []string{"temp", "--data", e.Data, "--imports", "keep"}, "1 still work, 0 are void")
	wantCodes(e, true, map[string]string{"an heir's import that is kept again": imported})

	t.Log("admin deny takes a member's name, id or link, and outlives the deny list")
	byLink, unusedSigned := g.link(owner, deskGrant), signedStaffLink(t, keys)
	denied := []*harness.StaffBrowser{g.enrol(g.link(owner, organiserGrant)), g.enrol(g.link(owner, deskGrant)), g.enrol(byLink)}
	child, unused := g.enrol(g.link(denied[0], deskGrant)), g.link(denied[0], deskGrant)
	deny(t, []string{denied[0].GetName(), "--data", e.Data}, "whom it enrolled", child.GetName(), "To sign the desk in again")
	for _, target := range []string{denied[1].GetId(), byLink, unusedSigned} {
		deny(t, []string{target, "--data", e.Data})
	}
	g.wantSpent("a denied link", unusedSigned)
	harness.Await(t, "the revocations", func() bool {
		return strings.Count(harness.ReadText(t, filepath.Join(e.Data, "withdrawals")), `"staff-ended"`) >= 1+4
	})
	e.Must(os.Truncate(filepath.Join(keys, "operator.denied"), 0))
	deny(t, []string{"someone-else", "--data", e.Data}) // makes the gateway read the list
	g.wantSpent("a denied member's link", unused)
	for _, b := range denied {
		g.wantOut(b.GetName(), b)
	}
}

func TestStaffAfterRestores(t *testing.T) {
	t.Parallel()
	lost, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e := &harness.CodeEvent{T: t}
	start := func(data string) staffAt {
		e.Start(data)
		return staffAt{e.Fixture, t}
	}
	g, keys := start(lost), filepath.Join(lost, "keys")
	owner := g.enrol(signedStaffLink(t, keys))
	revoked, left := g.enrol(g.link(owner, organiserGrant)), g.enrol(g.link(owner, deskGrant))
	usedLater, unused, voided, signed := g.link(owner, deskGrant), g.link(owner, deskGrant), g.link(revoked, deskGrant), signedStaffLink(t, keys)
	code, err := e.Operator(revoked.Bearer).PinCode(t.Context(), 0)
	e.Must(err)
	deniedOffline, neverUsed := g.enrol(g.link(owner, deskGrant)), signedStaffLink(t, keys)
	e.Stop()
	deny(t, []string{deniedOffline.GetId(), "--secrets", keys})
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.Must(os.Truncate(filepath.Join(keys, "operator.denied"), 0)) // as in an earlier copy of the keys

	g = start(lost)
	g.wantIn("the organiser, after a restart", owner)
	late, signedLate := g.enrol(usedLater), g.enrol(signed)
	_, err = g.as(owner).RevokeStaff(t.Context(), gatewayv1.RevokeStaffRequest_builder{Id: revoked.GetId()}.Build())
	e.Must(err)
	_, err = g.as(left).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
	e.Must(err)
	e.Stop()
	list := filepath.Join(lost, "withdrawals")
	all := []*harness.StaffBrowser{owner, revoked, left, late, signedLate, deniedOffline}
	for _, b := range all {
		b.Epoch = 2
	}

	data, _ := e.Restore(backups, lost, "--withdrawals", list)
	g = start(data)
	g.wantOut("a member who was revoked after the backup", revoked)
	g.wantOut("a member who signed out after the backup", left)
	g.wantOut("a member who was denied while the server was down", deniedOffline)
	g.wantSpent("a signed link without a record", neverUsed)
	wantCodes(e, false, map[string]string{"the revoked member's code": code})
	for _, link := range []string{usedLater, voided, signed} {
		g.wantSpent("a link that ended after the backup", link)
	}
	for _, b := range []*harness.StaffBrowser{owner, late, signedLate} {
		g.wantIn(b.GetName(), b)
	}
	members, err := g.as(owner).ListStaff(t.Context(), &gatewayv1.ListStaffRequest{})
	e.Must(err)
	if !slices.ContainsFunc(members.GetMembers(), func(m *gatewayv1.StaffMember) bool {
		return m.GetState() == gatewayv1.StaffState_STAFF_STATE_INVITED && m.GetLabel() == deskGrant.Label
	}) {
		t.Errorf("the unused link is missing from %v", members)
	}

	t.Log("A new operator key ends every enrolment and link")
	for _, name := range []string{"operator.key", "operator.pub"} {
		e.Must(os.Remove(filepath.Join(data, "keys", name)))
	}
	harness.MustRun(t, "admin", "secrets", filepath.Join(data, "keys"))
	harness.Await(t, "the new key", func() bool { return g.call(owner) != nil })
	g.wantOut("the organiser", owner)
	g.wantSpent("an unused link", unused)
	e.Must(harness.NewStaffBrowser().Enrol(t.Context(), e.GRPC, signedStaffLink(t, filepath.Join(data, "keys"))))
	e.Stop()

	t.Log("So does a restore without the withdrawals")
	e.Must(os.Remove(list))
	data, _ = e.Restore(backups, lost, "--without-withdrawals")
	g = start(data)
	for _, b := range all {
		g.wantOut(b.GetName(), b)
	}
	for _, link := range []string{usedLater, unused, voided, signed} {
		g.wantSpent("a link from before the restore", link)
	}
	e.Must(harness.NewStaffBrowser().Enrol(t.Context(), e.GRPC, signedStaffLink(t, keys)))
}

func TestStaffFirstLink(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "fair")
	harness.MustRun(t, "init", dir, "--no-input", "--address", "localhost:0")
	up := func(then func(staffAt)) (at servecmd.Addresses) {
		server := harness.StartCommand(t, "up", "--data", dir, "--output", "json")
		defer server.Stop()
		harness.Await(t, "the addresses", func() bool { return json.Unmarshal([]byte(server.Stdout.String()), &at) == nil })
		conn, err := cmdutil.DialLocal(at.Gateway)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		then(staffAt{&harness.Fixture{At: at, GRPC: conn, Apps: harness.NewApps(conn, at.Token)}, t})
		if strings.Contains(server.Stderr.String(), "#staff=") {
			t.Errorf("the log has a link: %s", server.Stderr.String())
		}
		return at
	}
	earlier := up(func(staffAt) {})
	if !strings.HasPrefix(earlier.Board, earlier.URL+"/board#staff=") {
		t.Fatalf("got %+v, want a first link", earlier)
	}
	var owner *harness.StaffBrowser
	var unused string
	up(func(g staffAt) {
		owner, unused = g.enrol(earlier.Board), g.At.Board
		g.wantSpent("a first link, once an organiser is enrolled", unused)
	})
	if at := up(func(g staffAt) {
		_, err := g.as(owner).SignOutStaff(t.Context(), &gatewayv1.SignOutStaffRequest{})
		g.must(err)
		g.wantSpent("an old first link, after that organiser has left", unused)
	}); at.Board != "" {
		t.Errorf("got %s although an organiser is enrolled", at.Board)
	}

	t.Log("A restore ends the earlier first links, but not the next one")
	backups := filepath.Join(t.TempDir(), "backups")
	earlier = up(func(staffAt) {})
	harness.MustRun(t, "backup", "--data", dir, "--out", backups)
	for _, name := range []string{"log", "views"} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
	harness.MustRun(t, "restore", backups, "--data", dir, "--withdrawals", filepath.Join(dir, "withdrawals"))
	up(func(g staffAt) {
		g.wantSpent("a first link from before the restore", earlier.Board)
		g.must(harness.NewStaffBrowser().Enrol(t.Context(), g.GRPC, g.At.Board))
	})
}
