package brand

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/organiser/attendees"
)

type memoryStore struct {
	revision uint64
	items    map[Item]Saved
}

func (m *memoryStore) Revision() uint64               { return m.revision }
func (m *memoryStore) Items() (map[Item]Saved, error) { return maps.Clone(m.items), nil }

func (m *memoryStore) put(item Item, overrides bool, content []byte) {
	m.revision++
	m.items[item] = Saved{Version: m.items[item].Version + 1, Overrides: overrides, Content: content}
}

func (f *fixture) withStore() *memoryStore {
	store := &memoryStore{items: map[Item]Saved{}}
	f.Follow(store)
	return store
}

func mustConvert(t *testing.T, item Item, data []byte, fitted bool) []byte {
	t.Helper()
	c, err := item.Convert(t.Context(), bytes.NewReader(data), fitted)
	if err != nil {
		t.Fatal(err)
	}
	return c.Content
}

func TestSavedItemOverridesItsFile(t *testing.T) {
	f := newFixture(t, map[string][]byte{"accent.txt": []byte("#111"), "logo.png": []byte("broken"), "gopher.png": asPNG(plain(8, 8, red))})
	store := f.withStore()
	logo := mustConvert(t, Logo, asPNG(plain(8, 8, blue)), false)
	store.put(Logo, true, logo)
	store.put(Colour, true, mustConvert(t, Colour, []byte(" #ABC\n"), false))
	store.put("picture/gopher", true, nil)
	store.put("from a later release", true, []byte("x"))
	if e := f.load(); e.Accent != "#aabbcc" || !bytes.Equal(e.Logo, logo) || len(e.Pictures) != 0 {
		t.Errorf("got the colour %q, %d bytes of logo and %d pictures", e.Accent, len(e.Logo), len(e.Pictures))
	}
	if f.load(); strings.Count(f.log.String(), "accent.txt is not used") != 1 {
		t.Errorf("want one warning about accent.txt, got %s", &f.log)
	}
	if items := f.Describe().GetItems(); len(items) != 3 || items[0].GetName() != "colour" || items[0].GetFile() != "accent.txt" || !items[0].GetSaved() {
		t.Errorf("got the items %v", items)
	}

	store.put(Colour, false, nil)
	store.put("picture/gopher", false, nil)
	if e := f.Event(); e.Accent != "#111111" || e.Pictures["gopher"] == nil || e != f.Event() {
		t.Errorf("after a reset, got the colour %q and %d pictures", e.Accent, len(e.Pictures))
	}
}

func TestRenamedTeamKeepsItsIDAndPicture(t *testing.T) {
	f := newFixture(t, map[string][]byte{"teams.csv": []byte("Acme\n")})
	if err := os.Mkdir(filepath.Join(f.dir, "teams"), 0o700); err != nil {
		t.Fatal(err)
	}
	f.write("teams/Acme.png", asPNG(plain(8, 8, red)))
	store := f.withStore()
	store.put(Teams, true, mustConvert(t, Teams, []byte(`[{"id": "acme", "name": " Glo\u0000bex  \u202eInc", "aliases": ["G\u001bX; Globe X"]}]`), false))
	e := f.load()
	if len(e.Teams) != 1 || e.Teams[0].Picture == nil || e.TeamOf("globe-x") != "acme" || e.TeamOf("Acme") != "" || !e.Uses("team/acme") || e.Uses("team/globex") {
		t.Fatalf("got the teams %.40v", e.Teams)
	}
	if p := f.PreviewTeams(t.Context(), attendees.Choices{}, map[string]int{"Globex": 2}); p.GetTeams()[0].GetMembers() != 2 || p.GetNotices()[0].GetCode() != "saved_on_board" {
		t.Errorf("got the preview %v", p)
	}
	teams, err := parseSavedTeams([]byte(`[{"name": "Acme"}, {"id": "acme", "name": "Globex"}, {"id": "acme", "name": "Lumen"}]`))
	if got := fmt.Sprint(teams); err != nil || got != "[{acme-2 Acme [] []} {acme Globex [] []} {lumen Lumen [] []}]" {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestInvalidUploads(t *testing.T) {
	for _, c := range []struct {
		item       Item
		data, want string
		team       int
	}{
		{Logo, "", "the file is empty", 0},
		{Logo, "<svg/>", "not a PNG", 0},
		{"team/acme", strings.Repeat("x", maxFileSize+1), "larger than 32 MiB", 0},
		{Colour, "blue", "is not a colour", 0},
		{Teams, "Acme", "not a JSON array", 0},
		{Teams, `[{"name": "Acme"}, {"name": "!"}]`, "no letters", 1},
		{Teams, `[{"name": "Acme"}, {"name": "B"}, {"name": "C", "aliases": ["ACME"]}]`, `also names the team "Acme"`, 2},
		{Teams, "[" + strings.Repeat("{},", maxTeams) + "{}]", "more than 500 teams", 0},
	} {
		_, err := c.item.Convert(t.Context(), strings.NewReader(c.data), false)
		if team, _ := errors.AsType[TeamError](err); !errors.As(err, new(InvalidError)) || !strings.Contains(err.Error(), c.want) || team.Index != c.team {
			t.Errorf("%s %.40q: got %v for team %d, want %q", c.item, c.data, err, team.Index, c.want)
		}
	}
	for _, name := range []string{"", "Logo", "picture/", "picture/the logo", "team/\n"} {
		if _, err := ParseItem(name); err == nil {
			t.Errorf("%q is accepted as an item", name)
		}
	}
}

// An exported set-up may be loaded into a new event every year.
func TestFittedImagesSurviveRoundTrips(t *testing.T) {
	drawing := paint(paint(plain(600, 400, color.Transparent), image.Rect(33, 41, 555, 377), blue), image.Rect(101, 99, 333, 222), red)
	for _, item := range []Item{Logo, "picture/gopher", "team/acme"} {
		first := mustConvert(t, item, asPNG(drawing), false)
		last := first
		for range 3 {
			last = mustConvert(t, item, last, true)
		}
		a, errA := decode(t.Context(), first)
		b, errB := decode(t.Context(), last)
		if err := errors.Join(errA, errB); err != nil || a.Rect != b.Rect {
			t.Fatalf("%s changed its size: %v", item, err)
		}
		sum := 0
		for i := range a.Pix {
			sum += int(max(a.Pix[i], b.Pix[i]) - min(a.Pix[i], b.Pix[i]))
		}
		mean := float64(sum) / float64(len(a.Pix))
		if t.Logf("%s: the mean difference is %.3f of 255", item, mean); mean > 1 {
			t.Errorf("%s has degraded", item)
		}
	}
}

func FuzzSavedTeams(f *testing.F) {
	f.Add([]byte(`[{"name": "Acme", "aliases": ["A; B"]}, {"id": "acme", "name": "Côte d'Ivoire"}]`))
	f.Fuzz(func(t *testing.T, data []byte) {
		teams, err := parseSavedTeams(data)
		if err != nil {
			return
		}
		ids := map[string]bool{}
		for _, team := range decodeTeams(encodeTeams(teams)) {
			if _, err := ParseItem(teamPicturePrefix + team.ID); err != nil || ids[team.ID] {
				t.Errorf("the id %q is invalid or repeated", team.ID)
			}
			ids[team.ID] = true
		}
	})
}

func TestLogoHasName(t *testing.T) {
	f := newFixture(t, map[string][]byte{"logo.png": asPNG(plain(30, 10, red))})
	store := f.withStore()
	want := func(what string, only bool) {
		t.Helper()
		if got := f.load().LogoOnly(); got != only {
			t.Errorf("%s: got %v, want %v", what, got, only)
		}
	}
	want("a wide logo about which nobody was asked", false)
	if c, err := Logo.Convert(t.Context(), bytes.NewReader(asPNG(plain(30, 10, red))), false); !c.Wordmark {
		t.Errorf("a wide logo is not taken for lettering: %v", err)
	}
	store.put(LogoHasName, true, mustConvert(t, LogoHasName, []byte("false"), false))
	want("a wide logo without the name", false)
	store.put(LogoHasName, false, nil)
	store.put(Logo, true, mustConvert(t, Logo, asPNG(plain(20, 10, red)), false))
	want("an emblem", false)
	store.put(LogoHasName, true, mustConvert(t, LogoHasName, []byte("true"), false))
	want("an emblem with the name", true)
	store.put(Logo, true, nil)
	want("no logo", false)
	if _, err := LogoHasName.Convert(t.Context(), strings.NewReader("yes"), false); !errors.As(err, new(InvalidError)) {
		t.Errorf("got %v, want an InvalidError", err)
	}
}

func TestWithFileTeams(t *testing.T) {
	f := newFixture(t, map[string][]byte{"teams.csv": []byte("team\nAcme\n")})
	f.withStore().put(Teams, true, mustConvert(t, Teams, []byte(`[{"name": "Lumen"}]`), false))
	if saved, file := f.load(), f.WithFileTeams(); saved.TeamOf("Acme") != "" || file.TeamOf("Acme") != "acme" || file.TeamOf("Lumen") != "" {
		t.Errorf("got the saved teams %v and the file's %v", saved.Teams, file.Teams)
	}
}
