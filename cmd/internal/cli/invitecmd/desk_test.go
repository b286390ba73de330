package invitecmd_test

import (
	"strings"
	"testing"

	"pinfold/cmd/internal/harness"
)

// TestDesk finds, reissues and revokes imported invitations with the help desk's commands.
func TestDesk(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite(header + ana + ben + cleo + "101,30,Cleo Park Jr,cleo@example.org,\n,1234567890123456,Hex Ticket,,\n")
	links := e.links(e.out)
	pin, session := e.join(links["Ana Díaz"])
	wearer := session.Wearer().String()

	var found struct {
		Total       int
		Invitations []struct {
			ID, Name, Wearer string
			Joined           bool
		}
	}
	for words, want := range map[string]string{"DIAZ ana": "Ana Díaz", "100-2": "Ben Okri", "1234567890123456": "Hex Ticket"} {
		harness.RunJSON(t, &found, e.admin(strings.Fields("find "+words)...)...)
		if got := found.Invitations; len(got) != 1 || got[0].Name != want || got[0].Joined != (want == "Ana Díaz") {
			t.Errorf("find %s: got %+v, want %s", words, found, want)
		}
	}
	if printed := harness.MustRun(t, e.admin("find", "ana@example.org")...); !strings.Contains(printed, wearer) || !strings.Contains(printed, "Ben Okri") {
		t.Errorf("find by a shared address:\n%s", printed)
	}
	e.fails(e.admin("find", "nobody"), "no invitation matches")
	id := strings.ToUpper(pin.ID().String())
	bySupportID := []string{"find", id[:4], id[4:8], id[8:12], id[12:]}
	if printed := harness.MustRun(t, e.admin(bySupportID...)...); !strings.Contains(printed, "Wearer "+wearer) || !strings.Contains(printed, "Ana Díaz") {
		t.Errorf("find by support id:\n%s", printed)
	}

	link := strings.TrimSpace(harness.MustRun(t, e.admin("reissue", "okri")...))
	if !strings.HasPrefix(link, publicURL) || !e.works(link) || e.works(links["Ben Okri"]) {
		t.Errorf("reissue printed %q: want it to work, and the old link not to", link)
	}
	if _, recovered := e.join(strings.TrimSpace(harness.MustRun(t, e.admin("reissue", "díaz")...))); recovered.Wearer() != session.Wearer() {
		t.Error("reissuing a used invitation made a second wearer")
	}

	e.fails(e.admin("revoke", "invitation", "cleo", "--yes"), "2 invitations match")
	e.fails(e.admin("revoke", "invitation", "101-3"), "--yes")
	if !e.works(links["Cleo Park"]) {
		t.Error("a refused command revoked the invitation")
	}
	var revoked struct {
		ID      string
		Already bool
	}
	harness.RunJSON(t, &revoked, e.admin("revoke", "invitation", "101-3", "--yes")...)
	if revoked.Already || e.works(links["Cleo Park"]) || !e.works(links["Cleo Park Jr"]) {
		t.Errorf("got %+v: want only ticket 101-3 revoked", revoked)
	}
	if harness.RunJSON(t, &revoked, e.admin("revoke", "invitation", revoked.ID, "--yes")...); !revoked.Already {
		t.Errorf("revoking again: %+v", revoked)
	}

	e.useRoles("audit")
	if code, printed, stderr := harness.Run(t, e.admin(bySupportID...)...); code != 0 || stderr != "" || !strings.Contains(printed, wearer) || strings.Contains(printed, "Ana") {
		t.Errorf("the audit role: exit code %d\n%s%s", code, printed, stderr)
	}
	e.fails(e.admin("find", "ana"), "role")
}
