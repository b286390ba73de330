//go:build browser

package compat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinfold/client"
)

// keepsakeResults describes a finished event, and the copy in Ada's browser. She joined by poster, met Ben, scanned the badge of Gus, who
// never accepted, and wrote a note about each.
type keepsakeResults struct {
	Sessions map[string]client.Kept // Ben's, which the finish ended
	Reads    []exchange
	Place    string // whose pin she has, from release 7c49fcf on
}

const friendNote, waitingNote = "Send the slides 金曜", "Ask about the café"

func TestBrowserStorageOfKeepsake(t *testing.T) {
	eachRelease(t, "keepsake", writeKeepsake, func(t *testing.T, f fixture, want keepsakeResults) {
		dir := f.unpack(t)
		s := up(t, dir)
		s.replay(t, want.Sessions, want.Reads)
		b := startTab(t, s, "")
		b.load(dir)
		for _, offline := range []bool{true, false} {
			b.setOffline(offline)
			b.open("/?lang=en")
			b.Wait(first(".keepsake"))
			b.Wait(`(logo => logo.src.startsWith("blob:") && logo.naturalWidth)(document.querySelector(".brand img"))`)
			contacts := strings.ReplaceAll(b.download(first(".keepsake .exports .act")), "\r\n ", "")
			for _, text := range []string{"ben 山田", "ben@example.org", pictureTeam, friendNote, "gus 山田", waitingNote} {
				if !strings.Contains(contacts, text) {
					t.Errorf("offline %t: want %q in the contacts:\n%s", offline, text, contacts)
				}
			}
			if want.Place != "" {
				b.ClickElement(first(`[href="#collection"]`))
				b.Wait(withText(".series .owned", want.Place) + `.innerText.includes("No. 1 of 2")`)
			}
		}
	})
}

func writeKeepsake(t *testing.T, dir string) keepsakeResults {
	s, ctx := up(t, dir).asOrganiser(t, dir), t.Context()
	defer s.stop()
	s.saveSetup(t, []string{"NW"})
	sign, _ := s.saveTrading(t)
	poster, sessions := s.openPoster(t, 3), map[string]*client.Session{}
	for _, name := range []string{"ben", "gus"} {
		sessions[name] = must(s.redeem(t, name, pinOf(name), poster))(t)
		s.do(t, must(sessions[name].AccessToken(ctx))(t), "SetCard", sharedCard(name))
	}
	b := startTab(t, s, databaseScript+"allowKeyExport();")
	b.join(poster)
	b.connect("ben", "ben 山田")
	acceptRequest(t, sessions["ben"], pinOf("ben").Accept)
	b.stores("ben@example.org")
	b.scanBadge(badgeOf(t, sessions["gus"]))
	b.stores("gus 山田")
	b.noteOnPin("ben 山田", friendNote)
	b.noteOnPin("gus 山田", waitingNote)
	b.stores(`"privateNote":"` + friendNote)
	b.Wait(`location.hash = "#place=` + sign + `"`)
	b.ClickElement(withText(".reveal button", "Done"))
	b.Wait(withText(".series .owned", rarePlace))
	b.stores(`"$buffer"`)

	rules := must(s.operator.Rules(ctx))(t)
	rules.GetRules().SetClosesMs(rules.GetTimeMs() - 30*24*time.Hour.Milliseconds())
	must(s.operator.AdoptRules(ctx, rules.GetRules(), rules.GetSeq()))(t)
	_, _, err := s.operator.Finish(ctx)
	check(t, err)
	b.contains("This copy is read-only")
	check(t, os.WriteFile(filepath.Join(dir, "indexeddb.json"), []byte(b.stores("archiveOf")), 0o600))

	e := &event{t: t, server: s}
	e.Sessions = map[string]client.Kept{"ben": sessions["ben"].Kept()}
	reads := e.record([]exchange{query("", "ResultService/GetLifecycle", object{}), query("", "GetGames", object{}), query("ben", "GetMyCard", object{})})
	for _, r := range reads {
		omit(r.Response, "zone", "mayFinish") // these depend on the clock
	}
	return keepsakeResults{e.Sessions, reads, rarePlace}
}

// noteOnPin writes a note on the card that a pin on the board opens.
func (b tab) noteOnPin(name, note string) {
	b.ClickElement(first(`nav [href="#friends"]`))
	b.ClickElement(withText(".pinboard button", strings.Fields(name)[0]))
	b.Fill(first(".sheet textarea"), note)
	b.stores(note)
	b.ClickElement(first(".sheet .close"))
	b.Wait("!" + first("dialog"))
}
