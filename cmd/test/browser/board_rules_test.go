//go:build browser

package browser

import (
	"encoding/base64"
	"fmt"
	"image/color"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// pressesLabel focuses the button with an accessible name, and presses Enter.
func (o officer) pressesLabel(name string) {
	o.Helper()
	o.until(fmt.Sprintf(`(found => (found?.focus(), found))(%s)`, usable("button", fmt.Sprintf(`e.ariaLabel === %q`, name))))
	o.keys("\r")
}

// unfolds opens the section with this title.
func (o officer) unfolds(title string) {
	o.Helper()
	o.click(usable("details:not([open]) > summary", fmt.Sprintf(`e.innerText === %q`, title)))
}

// TestBoardRules has two organisers edit the rules, and loads the result into next year's event.
func TestBoardRules(t *testing.T) {
	t.Parallel()
	e := startInvitedEvent(t)
	e.invite(gatewayv1.Attendee_builder{Name: "Zoë Martin"})
	people := harness.People(1, 2)
	e.Enrol(t, people...)
	e.Befriend(t, people[0], people[1])
	link := e.url + "/board?lang=en#token=" + e.OrganiserToken(t)
	ana, ben := e.organiser("ana"), signInDesk(e.browser, t, link, 1280)
	ana.opens("Dates and awards")
	ben.opens("Dates and awards")
	ana.holds("Time zone", "Asia/Tokyo")
	ana.reads("Enter the first and last day", "An attendee who has met")
	ana.wantBrief("main", 120)
	ana.savePage("rules-empty")
	ana.unfolds("Backgrounds")
	ben.unfolds("Backgrounds")
	for row := evaluate[int](ana.window, `document.querySelectorAll(".collectible-rows li").length`); row > 4; row-- {
		ana.click(usable(fmt.Sprintf(".collectible-rows li:nth-child(%d) button:last-child", row), "true"))
	}
	ana.enters("Event name", "Harbour Days")
	ana.enters("First day", time.Now().AddDate(0, 0, 3).Format(time.DateOnly))
	ana.enters("Time zone", "Valencia")
	ana.enters("Bronze", "1")
	ana.enters("Gold", "12")
	ana.enters("Name of background 1", "Acme")
	ana.pressesLabel("Move background 1 down")
	ana.keys("\r") // the focus follows the row
	ana.holds("Name of background 3", "Acme")
	ana.clicks("Add from the gallery")
	ana.clicks("Lantern")
	ana.holds("Name of background 5", "Lantern")
	ana.clicks("Add your own")
	ana.clicks("Review changes")
	ana.explains("Time zone", "Enter America/Caracas or Europe/Madrid")
	ana.explains("Gold", "at least 101")
	ana.explains("Name of background 6", "Enter a name")
	ana.click(labelled("Show translations"))
	ana.unfolds("More")
	ana.holds("Japanese name 3", "")
	ana.checkPage("rules")

	ana.enters("Name of background 6", "Café Olé")
	ana.enters("Silver", "6")
	ana.enters("Time zone", "Munich")
	ben.enters("Gold", "400")
	ben.enters("Friends per background", "2")
	ben.paste(`document.querySelector(".collectible-rows li:nth-child(2) input")`, "Bows")
	ben.enters("Name of background 29", "Rackets")
	if err := chromedp.Do(ben.ctx, chromedp.Navigate("about:blank"), chromedp.Navigate(link)); err != nil {
		t.Fatal(err)
	}
	ben.opens("Dates and awards")
	ben.unfolds("Backgrounds")
	ben.holds("Name of background 29", "Rackets")
	ana.clicks("Review changes")
	ana.reads("Asia/Tokyo → Europe/Berlin", "will pause until the new opening", "Attendees who newly qualify: 2")
	ana.lacks("rename it instead") // nobody has a removed background
	ana.checkPage("rules-review")
	ana.clicks("Apply")
	ana.reads("Saved.")
	ana.until(`document.querySelector(".brand").innerText === "Harbour Days"`)
	ben.reads("Someone else saved other values", "Gold: they saved “12”", "Tennis: they removed this")
	ben.holds("Name of background 1", "Bows") // in her order
	ben.holds("Name of background 3", "Acme")
	ben.holds("Silver", "6")
	ben.holds("Friends per background", "2")
	ben.clicks("Review changes") // two of his edits collide
	ben.reads("Nothing was saved")
	ben.clicks("Review changes") // he lacks the role direct
	ben.until(`/Someone else saved.*cannot apply/s.test(document.querySelector("dialog")?.innerText) && !document.querySelector("dialog .act")`)
	ana.savePage("rules-saved")
	setup := ana.downloads(t, "Download the set-up", "tokyo2020-setup.json")
	ana.enters("First day", "")
	ana.enters("Last day", time.Now().AddDate(0, 0, -3).Format(time.DateOnly))
	ana.clicks("Review changes")
	ana.reads("the event closes at once", "get them by mail")
	ana.savePage("rules-closing")

	address := harness.FreeAddress(t)
	e.Fixture, e.url = harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = address }), "http://"+address
	next := e.organiser("ana")
	next.opens("Dates and awards")
	manySeries := `"trading": {"places": [], "series": [` + strings.Repeat(`{"editions": []},`, 1000) + `{"editions": []}]}, `
	for _, bad := range []struct{ remedy, content string }{
		{"incomplete or corrupt", "{" + manySeries + setup[1:]},
		{"not a set-up file", "name,email\n"},
		{"incomplete or corrupt", setup[:len(setup)/2]},
		{"newer Pinfold", strings.Replace(setup, `"version": 1`, `"version": 2`, 1)},
		{"Gold: Enter at least", strings.Replace(setup, `"gold": "12"`, `"gold": "2"`, 1)},
	} {
		next.choosesFile("#setup-file", "bad.json", bad.content)
		next.reads(bad.remedy)
	}
	logo := fmt.Sprintf(`"logo": %q, "logoHasName": true`, base64.StdEncoding.EncodeToString([]byte(plainPNG(color.Black))))
	next.choosesFile("#setup-file", "setup.json", "\ufeff"+strings.Replace(setup, `"logo": ""`, logo, 1))
	next.click(labelled("Also rename this event"))
	next.savePage("rules-load")
	next.failsCall("SaveMailMessages")
	next.clicks("Replace the set-up")
	next.reads("Only part of setup.json was loaded")
	next.failsCall("")
	if saved := next.downloads(t, "Download the set-up", "tokyo2020-setup.json"); !strings.Contains(saved, `"logoHasName": true`) {
		t.Errorf("the set-up does not say that the logo has the name: %.300s", saved)
	}
	next.choosesFile("#setup-file", "setup.json", setup)
	next.reads("The medals and backgrounds stay the same.", "Attendees no longer see this logo")
	next.clicks("Replace the set-up")
	next.reads("The set-up is loaded.")
	next.lacks("Only part of")
	next.unfolds("Backgrounds")
	for label, value := range map[string]string{
		"Event name": "Harbour Days", "Gold": "12", "Name of background 6": "Café Olé", "First day": "", "Time zone": "Asia/Tokyo",
	} {
		next.holds(label, value)
	}
}
