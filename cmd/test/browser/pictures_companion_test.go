//go:build browser

package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
)

const harbourRules = `{
	"name": "Harbour Games",
	"sports": [
		{"id": "sailing", "english": "Sailing"}, {"id": "surfing", "english": "Surfing"}, {"id": "rowing", "english": "Rowing"},
		{"id": "archery", "english": "Archery"}, {"id": "judo", "english": "Judo"}, {"id": "tennis", "english": "Tennis"}
	],
	"friends_per_background": 5, "starter_backgrounds": 0, "medals": {"bronze": 10, "silver": 25, "gold": 50}, "qr_taps": true,
	"time_zone": "Europe/Lisbon", "step_goal": 8000, "pending_for": "48h", "upload_grace": "24h"
}`

// settled is true once every pin on the screen is drawn and at rest.
const settled = `[...document.querySelectorAll(".enamel")].every(e => {
	const { top, bottom, left, right } = e.getBoundingClientRect();
	return e.firstChild?.width || bottom <= 0 || top >= innerHeight || right <= 0 || left >= innerWidth;
}) && document.getAnimations().every(a => a.playState !== "running" || a.animationName === "celebration-end")`

// screens photographs a phone in light and dark, and saves both with -shots.
func (v visitor) screens(name string, width, height int64) map[string][]byte {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(width, height, chromedp.EmulateScale(2))); err != nil {
		v.Fatal(err)
	}
	taken := map[string][]byte{}
	for _, scheme := range []string{"dark", "light"} {
		v.light(scheme)
		evaluate[bool](v.window, `new Promise(requestAnimationFrame).then(() => new Promise(requestAnimationFrame)).then(() => true)`)
		v.until(settled)
		taken[scheme] = guest{visitor: v}.screenshot()
		if *shots == "" {
			continue
		}
		if err := os.WriteFile(filepath.Join(*shots, fmt.Sprintf("screen-%s-%s.png", name, scheme)), taken[scheme], 0o600); err != nil {
			v.Fatal(err)
		}
	}
	return taken
}

// TestReadmePicturesCompanion takes docs/pictures/companion.webp, and with -shots a picture of every screen.
func TestReadmePicturesCompanion(t *testing.T) {
	if *pictures == "" && *shots == "" {
		t.Skip("nobody wants pictures: make pictures")
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"rules.json": harbourRules})
	teams := []string{
		"Team Japan", "Harbour Radio", "Team Kenya", "Volunteers", "Team Brazil", "Northwind", "Team France", "Atlas Sports",
		"Team Norway", "Medical Crew", "Team India", "Press Centre",
	}
	e := startTeamEvent(ctx, t, filepath.Join(dir, "rules.json"), teams...)
	const width, height = 390, 820

	ben := look{"en", width, "light"}.visit(e.browser, t, e.host, "")
	ben.until(`document.querySelector("pinfold-trio canvas")`)
	ben.screens("01-welcome", width, height)
	ben.open("#pin=" + e.inviteMember("Ben Okafor", "Northwind"))
	ben.sees("deskFinds")
	ben.until(`document.querySelector("pinfold-trio canvas")`)
	ben.screens("02-join", width, height)
	ben.press("redeem.CODE_KIND_JOIN.action")
	ben.sees("friendsGet")
	ben.screens("03-introduction", width, height)
	ben.press("shareAndContinue")
	ben.atHome()
	ben.screens("04-new-home", 360, 640)
	ben.showView("friends")
	ben.screens("05-empty-board", width, height)
	ben.showView("tap")
	ben.press("editPin")
	for _, part := range []string{"Fox", "Sapphire", "Shield", "Rays", "Gold"} {
		ben.choose(part)
	}
	ben.press("wear")
	ben.sees("worn")

	aiko := e.phone("Aiko Tanaka", "Team Japan")
	evaluate[bool](aiko.window, shareAsSafari)
	aiko.press("shareLink")
	var people []*harness.Person
	for i, name := range []string{
		"Noor Haddad", "Kai Andersson", "Zoe Martin", "Mei Lin", "Jose Silva", "Ingrid Novák", "Dev Patel", "Eva Fischer", "Femi Adeyemi", "Chloe Moreau", "Taro Yamada",
	} {
		people = append(people, e.member(name, teams[[]int{0, 1, 2, 4, 6, 7}[i%6]]))
	}
	(&venue{Fixture: e.Fixture, t: t, browser: e.browser}).scanAll(poll[string](aiko.visitor, "globalThis.shared"), people)
	aiko.sees("requests({ n: 11 })")
	aiko.holdBanner()
	aiko.press("acceptAll")
	aiko.sees("newFriends({ n: 11 })")
	aiko.until(usable(".celebration", "true"))
	aiko.screens("06-accept-all", width, height)
	aiko.click(usable(".celebration > button", "true"))
	aiko.click(usable(".meeting .close", "true"))
	aiko.press("editPin")
	for _, part := range []string{"Sailing boat", "Lagoon", "Circle", "Waves", "Gold", "Bronze medal"} {
		aiko.choose(part)
	}
	aiko.press("wear")
	aiko.sees("worn")
	evaluate[bool](aiko.window, `(scrollTo(0, 0), true)`)
	editor := aiko.screens("07-editor", width, height)
	aiko.showView("tap")
	aiko.awaitNoToast()
	home := aiko.screens("08-home", width, height)

	ben.showView("tap")
	ben.press("scan")
	ben.sees("camera.missing")
	ben.screens("09-scan", width, height)
	ben.follow(aiko.scan())
	ben.sees("connectMeans")
	ben.screens("10-connect", width, height)
	ben.press("connect")
	aiko.sees("pinNumber({ n: 12 })")
	swap := aiko.screens("11-swap", width, height)
	aiko.screens("12-swap-small", 360, 640)
	aiko.showView("friends")
	board := aiko.screens("13-board", width, height)
	aiko.visitor.press("Ben Okafor")
	aiko.screens("14-friend", width, height)
	aiko.press("block")
	aiko.screens("15-dialog", width, height)
	aiko.open("#friends")
	aiko.showView("teams")
	album := aiko.screens("16-album", width, height)
	aiko.visitor.press("Team Kenya")
	aiko.screens("17-team", width, height)
	aiko.click(usable(".sheet .close", "true"))
	aiko.showLayout("list")
	aiko.screens("18-list", width, height)
	aiko.showView("awards")
	aiko.until(`document.querySelector(".gallery") && [...document.querySelectorAll(".gallery pinfold-background")].every(e => e.shadowRoot.firstChild.ariaLabel)`)
	aiko.screens("19-awards", width, height)
	aiko.showView("me")
	aiko.screens("20-me", width, height)
	walker := wear(e.browser, t, e.host, star(t, e.Fixture, 0))
	walker.showView("steps")
	walker.sees("steps today")
	walker.screens("21-steps", width, height)
	if *pictures != "" {
		keep(e.browser, t, "companion", 300, home["dark"], swap["dark"], board["dark"], album["light"], editor["light"])
	}
}
