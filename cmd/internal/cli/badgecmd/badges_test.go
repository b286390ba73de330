package badgecmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
)

func TestRunningAgain(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite("Zoë Martin", "émile Roux", "Ana Díaz", "=Ben")
	e.run(counts{New: 4})
	first := e.wantTable(e.out, "'=Ben", "Ana Díaz", "émile Roux", "Zoë Martin")
	for _, name := range []string{"badges-a4.html", "badges-letter.html", "buttons-a4.html", "buttons-letter.html"} {
		if !strings.Contains(harness.ReadText(t, filepath.Join(e.out, name)), "Ana Díaz") {
			t.Errorf("%s lacks a name", name)
		}
	}
	if r := e.run(counts{Existing: 4}); r.Newcomers != "" {
		t.Errorf("the newcomers are in %s, want none", r.Newcomers)
	}

	t.Log("A newcomer also gets files of their own")
	e.invite("Cleo Park")
	r := e.run(counts{New: 1, Existing: 4})
	cleo := e.wantTable(r.Newcomers, "Cleo Park")["Cleo Park"]
	e.wantKept(first)

	t.Log("A replacement takes the place of a disabled badge, but an extra badge changes no link")
	e.issue(e.find(first["Zoë Martin"]).GetInvitation())
	replacement := e.issue(e.find(first["Ana Díaz"]).GetInvitation())
	e.fails(e.admin("revoke", "badge", cleo.String()), "--yes")
	harness.MustRun(t, e.admin("revoke", "badge", first["Ana Díaz"].Link(publicURL), "--yes")...)
	harness.MustRun(t, e.admin("revoke", "badge", cleo.String(), "--yes")...)
	harness.MustRun(t, e.admin("revoke", "invitation", "roux", "--yes")...)
	if r := e.run(counts{Existing: 3, Disabled: 3}); len(r.WithoutBadge) != 1 || r.WithoutBadge[0].Name != "Cleo Park" {
		t.Errorf("without a badge: %v, want Cleo Park", r.WithoutBadge)
	}
	first["Ana Díaz"] = replacement
	delete(first, "émile Roux")
	e.wantTable(e.out, "'=Ben", "Ana Díaz", "Zoë Martin")
	e.wantKept(first)
	if _, err := os.Stat(r.Newcomers); !os.IsNotExist(err) {
		t.Errorf("the directory of a disabled badge is left: %v", err)
	}

	t.Log("A new directory has the same links, and sets the newcomers apart")
	e.out = t.TempDir()
	e.invite("Dai Ito")
	e.wantTable(e.run(counts{New: 1, Existing: 3}).Newcomers, "Dai Ito")
	e.wantKept(first)
}

func TestAfterTheEvent(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite("Ana Díaz", "Ben Okri")
	e.run(counts{New: 2})
	e.invite("Cleo Park")
	closeAt := func(at client.UnixMilli) {
		director := e.OperatorWith(t, "direct")
		current, err := director.Rules(t.Context())
		if err == nil {
			current.GetRules().SetClosesMs(int64(at))
			_, err = director.AdoptRules(t.Context(), current.GetRules(), current.GetSeq())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	closeAt(client.Now().Add(-90 * 24 * time.Hour))
	harness.MustRun(t, e.admin("revoke", "invitation", "okri", "--yes")...)
	for range 2 {
		if r := e.run(counts{Existing: 1, Disabled: 1, Closed: 1}); len(r.WithoutBadge) != 0 {
			t.Errorf("reported as disabled: %v", r.WithoutBadge)
		}
		e.wantTable(e.out, "Ana Díaz")
	}
	closeAt(0)
	e.run(counts{New: 1, Existing: 1, Disabled: 1})
	e.wantTable(e.out, "Ana Díaz", "Cleo Park")
}

func TestNewExport(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.invite("Ana Silva,ana@example.org", "Ben Okri,ben@example.org", "Cleo Park,cleo@example.org", "Dai Ito,")
	e.run(counts{New: 4})
	first := e.wantTable(e.out, "Ana Silva", "Ben Okri", "Cleo Park", "Dai Ito")

	list := harness.WriteFile(t, filepath.Join(t.TempDir(), "attendees.csv"), "Name,Email\nAnna Silva,ana@example.org\nBen Okri,ben@example.org\nDai Ito,\n")
	harness.MustRun(t, e.admin("invite", list, "--out", e.invitations, "--sync", "--yes")...)
	if corrected := e.wantTable(e.run(counts{Existing: 3, Cancelled: 1}).Newcomers, "Anna Silva"); corrected["Anna Silva"] != first["Ana Silva"] {
		t.Error("the corrected badge has another link")
	}
	e.wantTable(e.out, "Anna Silva", "Ben Okri", "Dai Ito")

	e.invite("Cleo Park,cleo@example.org")
	if r := e.run(counts{Existing: 4}); r.Newcomers != "" || e.wantTable(e.out, "Anna Silva", "Ben Okri", "Cleo Park", "Dai Ito")["Cleo Park"] != first["Cleo Park"] {
		t.Errorf("got %+v: want nothing to print, and Cleo's earlier link", r)
	}
}

func TestBlanks(t *testing.T) {
	t.Parallel()
	e := start(t)
	e.fails(e.args(), "--count N")
	e.run(counts{New: 2, Blank: 2}, "--count", "2", "--language", "fr")
	e.run(counts{Existing: 2, Blank: 2}, "--count", "2")
	blanks := e.wantTable(e.out, "blank 1", "blank 2")
	if err := e.join().ClaimBadge(t.Context(), blanks["blank 1"]); err != nil {
		t.Fatal(err)
	}
	e.wantTable(e.run(counts{New: 1, Existing: 2, Blank: 2, Claimed: 1}, "--count", "3").Newcomers, "blank 1")
	e.wantKept(blanks)
	document := harness.ReadText(t, filepath.Join(e.out, "badges-a4.html"))
	if n := strings.Count(document, `class="item"`); n != 2 || !strings.Contains(document, `lang="fr"`) {
		t.Errorf("%d badges are printed, want the 2 unclaimed ones in French", n)
	}

	t.Log("Invitations without a name get blank badges")
	harness.MustRun(t, e.admin("invite", "--count", "4", "--out", e.invitations)...)
	e.run(counts{New: 1, Existing: 3, Blank: 3, Claimed: 1, Unnamed: 4})
}

func TestRestore(t *testing.T) {
	t.Parallel()
	for name, inBackup := range map[string][]string{"after the first import": {"Ana Díaz"}, "before any import": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := start(t)
			if inBackup != nil {
				e.invite(inBackup...)
			}
			restore := e.backUp()
			e.invite("Ana Díaz", "Ben Okri")
			e.run(counts{New: 4, Blank: 2}, "--count", "2")
			printed := e.wantTable(e.out, "Ana Díaz", "Ben Okri", "blank 1", "blank 2")
			harness.MustRun(t, e.admin("revoke", "badge", printed["blank 2"].String(), "--yes")...)
			delete(printed, "blank 2")
			restore()

			back := 1 + len(inBackup)
			e.run(counts{Existing: back, Restored: back, Blank: 1, Disabled: 1, MissingInvitation: 3 - back})
			e.invite("Ana Díaz", "Ben Okri")
			e.run(counts{Existing: 3, Restored: 3 - back, Blank: 1, Disabled: 1})
			e.wantTable(e.out, "Ana Díaz", "Ben Okri", "blank 1")
			e.wantKept(printed)
		})
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	e := start(t)
	foreign := harness.WriteFile(t, filepath.Join(t.TempDir(), "badges.csv"), "the organiser's own")
	e.fails(e.args("--count", "1", "--out", filepath.Dir(foreign)), "would be overwritten")
	e.fails(e.args("--count", "1", "--out", foreign), "choose a directory that you can write to")
	e.fails(e.args("--count=-1"), "want 0 to")
	e.fails(e.args("--language", "xx"), "one of en, ")
	e.fails(e.admin("revoke", "badge", publicURL+"/#pin=abcdefghijklmnop", "--yes"), "not a badge id")
	for has, lacks := range map[string]string{"register": "support", "support": "register"} {
		e.useRoles(has)
		e.fails(e.args("--count", "1"), lacks)
	}
	e.useRoles("register", "support")
	e.run(counts{New: 2, Blank: 2}, "--count", "2")

	path := filepath.Join(e.out, "badges.jsonl")
	ledger := harness.ReadText(t, path)
	harness.WriteFile(t, path, ledger[:strings.LastIndex(ledger, "{")])
	e.fails(e.args(), "1 entries, want 2")
	harness.WriteFile(t, path, ledger)

	e.Stop()
	e.serve(t.TempDir(), "")
	e.fails(e.args(), "--public-url")
	e.Stop()
	e.serve(e.Data, publicURL)
	e.fails(e.args(), "another event")
}
