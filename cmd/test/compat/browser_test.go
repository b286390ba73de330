//go:build browser

package compat

import (
	_ "embed"
	"os"
	"path/filepath"
	"testing"

	"pinfold/client"
)

//go:embed browser.js
var browserScript string

//go:embed indexeddb.js
var databaseScript string

type browserResults struct {
	Time        client.UnixMilli
	State       object // as the page's modules read it
	Leaderboard any    // after the companion page has sent the queued tap and card
}

func TestBrowserStorage(t *testing.T) {
	eachRelease(t, "browser", writeBrowser, func(t *testing.T, f fixture, want browserResults) {
		dir := f.unpack(t)
		s := up(t, dir)
		b := startTab(t, s, "")
		dump := string(must(os.ReadFile(filepath.Join(dir, "indexeddb.json")))(t))
		script[bool](b, "load", dump)
		compare(t, "storage", script[object](b, "read", want.Time), want.State)
		if t.Failed() {
			return
		}
		script[bool](b, "load", dump)
		compare(t, "leaderboard", openCompanion(b, s), want.Leaderboard)
		found := must(s.operator.Find(t.Context(), want.State["wearer"].(string)))(t)
		compare(t, "sessions", len(found.GetSessions()), 1)
	})
}

func writeBrowser(t *testing.T, dir string) browserResults {
	s := up(t, dir)
	b := startTab(t, s, "")
	var codes [3]string
	for i := range codes {
		codes[i] = must(s.operator.PinCode(t.Context(), 0))(t)
	}
	dump := script[string](b, "write", codes)
	check(t, os.WriteFile(filepath.Join(dir, "indexeddb.json"), []byte(dump), 0o600))
	want := browserResults{Time: client.Now()}
	want.State = script[object](b, "read", want.Time)
	s.stop()

	s = up(t, copyData(t, dir, t.TempDir()))
	b = startTab(t, s, "")
	script[bool](b, "load", dump)
	want.Leaderboard = openCompanion(b, s)
	return want
}

// script calls a function of browser.js.
func script[T any](b tab, function string, argument any) T {
	b.t.Helper()
	return callScript[T](b, databaseScript+browserScript, function, argument)
}

// openCompanion returns the leaderboard once the companion page has sent the queued tap and card.
func openCompanion(b tab, s *server) (places []any) {
	t := b.t
	b.open("/")
	eventually(t, "the queued tap and card", func() bool {
		places, _ = s.call(t, s.token, "ListLeaderboard", object{})["places"].([]any)
		cards := s.call(t, s.token, "WallService/ListConsents", object{})["consents"]
		return len(places) == 3 && len(diff("", cards, []any{object{"name": "Ada"}})) == 0
	})
	return places
}
