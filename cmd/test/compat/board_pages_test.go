//go:build browser

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// boardPagesResults describes an organiser's browser, which is enrolled and has an unsaved edit, and the set-up file that it downloaded.
type boardPagesResults struct {
	Setup []exchange // reads of the event that the file came from

	// From release 7c49fcf on, the file has trading pins. The browser has more drafts and an interrupted load of the file.
	Editions  any
	Drafts    map[string]string // the typed text by the draft's name
	TheirGoal string            // saved by another organiser during the edit
}

// draft locates a field whose unsaved text the board stores.
type draft struct {
	name, page string
	opener     string // the button that shows the form, if it needs one
	field      string // a selector
	text       string // what a recording types
}

var drafts = []draft{
	{name: "colour", page: "#look", field: "#look-colour input:not([type=color])", text: "#125a8c"},
	{name: "teams", page: "#look", field: "#look-teams li input", text: "Draft team"},
	{name: "mail server", page: "#mail", field: "#mail-server input", text: "smtp.example.org:587"},
	{name: "messages", page: "#mail", field: "#mail-messages input", text: "Draft subject"},
	{name: "poster", page: "#poster", field: "#poster-cap input", text: "77"},
	{name: "place", page: "#trading", opener: withText("#trading .lines button", "Edit"), field: "[id^=edition-] input", text: "Draft place"},
	{name: "series", page: "#trading", opener: withText(".edition-series button", "Edit"), field: "[id^=series-] input", text: "Draft series"},
	{name: "attendees", page: "#trading", field: "#trading-attendees input", text: "640"},
	{name: "packs", page: "#trading", field: "#trading-packs input", text: "8"},
	{name: "announcement", page: "#announcements", field: "textarea[name=text]", text: "Draft: 昼食"},
	{name: "guest", page: "#guests", opener: withText("button", "Add a person"), field: ".guest-dialog input", text: "Draft guest"}, // last, because it is modal
}

const (
	draftGoal = "8765"
	openRules = `document.querySelector("#tabs [aria-current]") && (location.hash = "#rules")`
)

func TestBrowserStorageOfBoard(t *testing.T) {
	eachRelease(t, "board-pages", writeBoardPages, func(t *testing.T, f fixture, want boardPagesResults) {
		dir := f.unpack(t)
		s := up(t, dir)
		b := startTab(t, s, "")
		b.load(dir)
		b.open("/board?lang=en")
		b.showGoal(draftGoal)
		if want.TheirGoal != "" {
			b.Wait(withText("[role=alert]", want.TheirGoal))
			b.Wait(withText("p", "setup.json"))
		}
		shown := 0
		for _, d := range drafts {
			if text, ok := want.Drafts[d.name]; ok {
				b.showForm(d)
				b.Wait(fieldWith(text))
				shown++
			}
		}
		compare(t, "drafts", shown, len(want.Drafts))
		s.stop()

		next := shortTempDir(t)
		s = up(t, next).asOrganiser(t, next)
		b.url = s.url
		b.open("/board?lang=en#token=" + s.token)
		b.Wait(openRules)
		b.loadSetup(dir)
		if want.Editions != nil {
			b.ClickElement(withText("dialog label", "trading"))
		}
		b.ClickElement(withText("dialog button", "Replace the set-up"))
		b.contains("The set-up is loaded.")
		s.replay(t, nil, want.Setup)
		s.checkTeamPicture(t, pictureTeam)
		if want.Editions != nil {
			compare(t, "editions", s.call(t, s.token, "OrganiserService/GetTrading", object{})["editions"], want.Editions)
			s.checkTradingLook(t)
		}
	})
}

func writeBoardPages(t *testing.T, dir string) (want boardPagesResults) {
	s := up(t, dir).asOrganiser(t, dir)
	defer s.stop()
	s.saveSetup(t, []string{"NW"})
	s.saveTrading(t)
	s.openPoster(t, 3)
	want.Editions = s.call(t, s.token, "OrganiserService/GetTrading", object{})["editions"]
	omit(at(want.Editions, "places"), "id") // loading numbers the places again
	for _, method := range []string{"RulesService/GetRulesForm", "BrandingService/GetBranding", "MailService/GetMailSetup"} {
		response := s.call(t, s.token, method, object{})
		omit(response, "version", "messagesVersion", "timeZone", "savedMs", "defaults", "problem") // loading does not copy these
		want.Setup = append(want.Setup, exchange{Method: method, Request: object{}, Response: response})
	}

	b := startTab(t, s, databaseScript+"allowKeyExport();")
	link := decode[struct{ Link string }](t, run(t, dir, "admin staff-link --data data --public-url "+s.url+" --output json")).Link
	b.open("/board?lang=en" + mailedCode.FindString(link))
	b.ClickElement(withText("button", "Sign in on this browser"))
	b.showGoal("4321")
	check(t, os.WriteFile(filepath.Join(dir, "setup.json"), []byte(b.download(withText("button", "Download the set-up"))), 0o600))
	b.failCalls("SaveTrading")
	b.loadSetup(dir)
	b.ClickElement(withText("dialog button", "Replace the set-up"))
	b.Wait(withText("p", "setup.json"))
	b.setOffline(false)

	b.Fill(fieldWith("4321"), draftGoal)
	want.TheirGoal = "5432"
	rules := s.call(t, s.token, "RulesService/GetRulesForm", object{})
	rules["form"].(object)["stepGoal"] = want.TheirGoal
	s.do(t, s.token, "RulesService/ChangeRules", rules)
	b.Wait(withText("[role=alert]", want.TheirGoal))
	want.Drafts = map[string]string{}
	for _, d := range drafts {
		b.showForm(d)
		b.Type(d.field, d.text)
		b.stores(d.text)
		want.Drafts[d.name] = d.text
	}
	check(t, os.WriteFile(filepath.Join(dir, "indexeddb.json"), []byte(b.stores(draftGoal)), 0o600))
	return want
}

// loadSetup chooses the fixture's set-up file, which opens a review.
func (b tab) loadSetup(dir string) {
	b.Wait(withText("button", "Load a set-up"))
	b.upload("#setup-file", filepath.Join(dir, "setup.json"))
}

// showForm opens the page and the panel that have a draft's form.
func (b tab) showForm(d draft) {
	b.t.Helper()
	b.Wait(fmt.Sprintf(`location.hash = %q`, d.page))
	if d.opener != "" {
		b.ClickElement(d.opener)
	}
	b.unfold(fmt.Sprintf(`document.querySelector(%q)`, d.field))
}

// showGoal opens the rules, and waits until the step goal shows the value.
func (b tab) showGoal(value string) {
	b.t.Helper()
	b.Wait(openRules)
	b.unfold(fmt.Sprintf(`[...document.querySelectorAll("input")].find(e => e.value === %q)`, value))
	b.Wait(fieldWith(value))
}

// unfold waits for a field, and opens its section if that is closed.
func (b tab) unfold(field string) {
	b.t.Helper()
	b.Wait(field + `.closest("[hidden]") === null`)
	summary := field + `.closest("details:not([open])")?.firstElementChild`
	var folded bool
	if b.Eval("!!"+summary, &folded); folded {
		b.ClickElement(summary)
	}
}
