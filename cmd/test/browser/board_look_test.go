//go:build browser

package browser

import (
	"context"
	"fmt"
	"image/color"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	previewScreen = `document.querySelector("#look .phone-screen").shadowRoot`
	sailLogo      = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 90 60"><path fill="#c2410c" d="M47 2v40h30zM42 12v30H20z"/>` +
		`<path fill="#16304e" d="M10 46h72l-12 12H22z"/></svg>`
	wordLogo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 200 30"><text y="22" font-size="20" font-weight="700" fill="#c2410c">GopherConf Lisbon</text></svg>`
)

// previews waits until the preview of the phone shows the text.
func (o officer) previews(text string) {
	o.Helper()
	o.until(fmt.Sprintf(`%s.textContent.includes(%q)`, previewScreen, text))
}

// hides waits until the text is not on screen. It may be folded away.
func (o officer) hides(text string) {
	o.Helper()
	o.until(fmt.Sprintf(`!document.body.innerText.includes(%q)`, text))
}

// servesBrand waits until the look that phones get meets a condition on b.
func (o officer) servesBrand(condition string) {
	o.Helper()
	o.until(`fetch("/web/brand.json").then(r => r.json()).then(b => ` + condition + `)`)
}

// delays runs the steps while the responses to the page's requests for a URL suffix are delayed. They arrive afterwards.
func (o officer) delays(suffix string, steps func()) {
	o.Helper()
	evaluate[bool](o.window, fmt.Sprintf(`(real => {
		const { promise, resolve } = Promise.withResolvers();
		window.delayed = { count: 0, noMore: () => !!(window.fetch = real), release: resolve };
		window.fetch = async (url, options) => {
			const response = await real(url, options);
			if (!url.endsWith(%q)) return response;
			const body = await response.blob();
			delayed.count++;
			return promise.then(() => new Response(body, response));
		};
		return true;
	})(fetch)`, suffix))
	steps()
	evaluate[bool](o.window, `(delayed.release(), delayed.noMore())`)
}

// TestBoardLogoSlowNetwork has an organiser carry on while her last change is still being saved.
func TestBoardLogoSlowNetwork(t *testing.T) {
	t.Parallel()
	const currentBrand = "/web/brand.json?current"
	o := startInvitedEvent(t).organiser("olga")
	o.opens("Look and teams")
	o.reads("Start with your logo")

	t.Log("She chooses another logo. That is no conflict with her own save")
	o.choosesFile("#logo", "logo.svg", sailLogo)
	o.delays("/GetBranding", func() {
		o.clicks("Save logo")
		o.servesBrand(`b.logo`)
		o.choosesFile("#logo", "wide.svg", wordLogo)
	})
	o.until(labelled("The logo contains") + `?.checked`)

	t.Log("She changes the checkbox while the logo is saved")
	togglesLate := func(saved string) {
		o.servesBrand(saved)
		o.until(`delayed.count`)
		o.click(labelled("The logo contains"))
	}
	o.delays(currentBrand, func() {
		o.clicks("Save logo")
		togglesLate(`b.logoHasName`)
	})
	o.servesBrand(`!b.logoHasName`)
	o.hides("Save logo")

	t.Log("She changes it twice")
	o.delays(currentBrand, func() {
		o.click(labelled("The logo contains"))
		togglesLate(`b.logoHasName`)
	})
	o.servesBrand(`!b.logoHasName`)

	t.Log("A late response does not bring the old look back")
	o.until(`import("/web/lib/brand.js").then(module => window.lib = module)`)
	o.until(`lib.refreshBrand()`)
	o.delays(currentBrand, func() {
		evaluate[bool](o.window, `(window.late = lib.refreshBrand(), true)`)
		o.until(`delayed.count && delayed.noMore()`)
		o.click(labelled("The logo contains"))
		o.until(`lib.refreshBrand().then(() => lib.brand.logoHasName)`)
	})
	if !evaluate[bool](o.window, `late.then(() => !!lib.brand.logoHasName)`) {
		t.Error("the page shows the look from before the change")
	}
}

func TestBoardLook(t *testing.T) {
	t.Parallel()
	branding := t.TempDir()
	writeFiles(t, branding, map[string]string{"accent.txt": "#0b63ce"})
	rules := harness.WriteFile(t, filepath.Join(t.TempDir(), "rules.json"), lisbonRules)
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	t.Cleanup(cancel)
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Branding, c.Rules = at, branding, cmdutil.RulesFile(rules) })
	e := invitedEvent{w, t, startBrowser(ctx, t), "http://" + at}
	codes := e.invite(gatewayv1.Attendee_builder{Name: "Ana", Organisation: "Acme"}, gatewayv1.Attendee_builder{Name: "Ben", Organisation: "Acme UK"},
		gatewayv1.Attendee_builder{Name: "Cho", Organisation: "Northwind"})
	o := e.organiser("olga")
	o.opens("Look and teams")
	o.reads("Start with your logo", "There are no teams yet")
	o.previews("10 more friends for Silver medal")
	o.hides("accent.txt")
	o.wantBrief("main", 120)
	o.checkPage("look-empty")

	o.choosesFile("#logo", "logo.png", "not an image")
	o.reads("This image cannot be used", "Details for the volunteer")
	o.hides("WebP")
	const jpegOfOnePixel, scan = "\xff\xd8\xff\xc2\x00\x0b\x08\x00\x01\x00\x01\x01\x01\x11\x00", "\xff\xda\x00\x02"
	o.choosesFile("#logo", "logo.jpg", jpegOfOnePixel+strings.Repeat(scan, 30_000))
	o.until(`document.querySelector("#logo-error").textContent.includes("30000 scans, and the limit is 40: export it again")`)
	o.savePage("look-refused")
	o.choosesFile("#logo", "logo.svg", sailLogo)
	o.until(previewScreen + `.querySelector(".brand img")?.naturalWidth`)
	o.servesBrand(`!b.logo`)
	o.clicks("Save logo")
	o.until(`document.querySelector("body > header .brand img").naturalWidth`)
	const nameInHeader = `document.querySelector("body > header .brand").innerText.includes("GopherConf Lisbon")`
	o.until(nameInHeader)
	o.choosesFile("#logo", "wide.svg", wordLogo)
	o.until(previewScreen + `.querySelector(".brand img").alt === "GopherConf Lisbon"`)
	o.clicks("Save logo")
	o.until(`!` + nameInHeader + ` && document.querySelector("body > header .brand img").alt === "GopherConf Lisbon"`)
	o.click(labelled("The logo contains"))
	o.until(nameInHeader)
	o.click(labelled("The logo contains"))
	o.servesBrand(`b.logoHasName`)

	o.enters("Colour code", "orange-ish")
	o.clicks("Save colour")
	o.explains("Colour code", "Enter a colour code")
	o.enters("Colour code", "rgb(194, 65, 12)")
	o.until(`getComputedStyle(` + previewScreen + `.querySelector(".act")).backgroundColor === "rgb(194, 65, 12)"`)
	o.savePage("look-join")
	o.clicks("Save colour")
	o.reads("This replaces the version that the volunteer put on the server")
	o.hides("accent.txt")
	o.servesBrand(`b.colours["--fill"] === "#c2410c"`)

	o.unfolds("Pictures of the backgrounds")
	o.clicks("Gopher")
	o.choosesFile(`[id="picture/gopher"]`, "gopher.png", plainPNG(color.RGBA{R: 255, A: 255}))
	o.showsGopher(previewScreen + `.querySelector("[sport=gopher]").shadowRoot.querySelector("canvas")`)
	o.savePage("look-awards")
	o.clicks("Save picture")
	o.servesBrand(`b.collectibles[1].picture`)

	o.choosesFile("#team-list", "booths.csv", "Booth,Exhibitor,Paid\nA1,Acme,yes\nA2,Northwind,yes\nA3,Contoso,no\nA4,Lumen,yes\n")
	o.reads("4 teams found")
	o.click(usable("dialog [type=checkbox]", `e.ariaLabel === "Paid: no (1)"`))
	o.reads("3 teams found")
	o.checkPage("look-import")
	o.clicks("Add these teams")
	o.reads("resembles Acme (1 guest)", "1 team has no members")
	o.choosesFile("#team-pictures", "northwind.svg", sailLogo)
	o.servesBrand(`b.teams[1].picture`)
	o.click(usable(".team-pin", `e.ariaLabel === "Pin of Northwind"`))
	o.until(`(pin => (pin.scrollIntoView(), pin.querySelector("canvas")))(document.querySelector(".team-pin"))`)
	o.checkPage("look-full")
	o.clicks("Add as alias")
	o.holds("Aliases of Acme", "Acme UK")
	o.until(`document.querySelector(".teams .members").innerText.startsWith("2")`)

	second := e.organiser("pia")
	second.opens("Look and teams")
	second.enters("Aliases of Lumen", "Lux")
	o.enters("Name of team 2", "Southwind")
	o.previews("Southwind")
	o.holds("Aliases of Southwind", "Northwind")
	o.clicks("Add a team")
	o.enters("Name of team 4", "ACME")
	o.clicks("Save teams")
	o.explains("Name of team 4", "also names the team “Acme”")
	o.enters("Name of team 4", "Globex")
	o.clicks("Save teams")
	o.servesBrand(`b.teams.length === 4 && b.teams[1].id === "northwind" && b.teams[1].name === "Southwind" && b.teams[1].picture`)
	second.holds("Name of team 4", "Globex")
	second.holds("Aliases of Lumen", "Lux")

	t.Log("Each adds a team, and the second saves before her page has heard of the first")
	second.failsCall("GetBranding")
	second.clicks("Add a team")
	second.enters("Name of team 5", "Initech")
	o.clicks("Add a team")
	o.enters("Name of team 5", "Umbrella")
	o.clicks("Save teams")
	o.servesBrand(`b.teams.length === 5`)
	second.until(`!addEventListener("submit", () => { window.fetch = realFetch; }, { capture: true, once: true })`)
	second.clicks("Save teams")
	o.servesBrand(`b.teams.slice(3).map(team => team.name).join() === "Globex,Umbrella,Initech"`)
	o.holds("Aliases of Lumen", "Lux")

	t.Log("Removing a team asks only if someone has its pin")
	phoneWearer(t, w, codes[0])
	o.pressesLabel("Remove: the team Southwind")
	o.clicks("Save teams")
	o.servesBrand(`b.teams.length === 5`)
	o.pressesLabel("Remove: the team Acme")
	o.clicks("Save teams")
	o.reads("Acme is removed, and 1 member who has joined loses the team’s pin")
	o.savePage("look-loss")
	o.clicks("Save anyway")
	o.servesBrand(`b.teams.length === 4`)

	t.Log("A new team keeps the caret while it is saved")
	o.hides("Discard")
	o.clicks("Add a team")
	o.enters("Name of team 5", "Hooli")
	saving := o.holdNext("SaveBranding")
	o.clicks("Save teams")
	saving.Await()
	o.click(labelled("Aliases of Hooli"))
	o.keys("Nuc")
	saving.Release()
	o.until(`!document.querySelector(".team-pin:disabled")`)
	o.keys("leus")
	o.holds("Aliases of Hooli", "Nucleus")

	o.clicks("Use the volunteer’s version")
	o.holds("Colour code", "#0b63ce")

	t.Log("A column stays chosen while the file is read again, and a long list is searched")
	var table strings.Builder
	table.WriteString("Team,Town\n")
	for i := range 25 {
		fmt.Fprintf(&table, "Crew %d,Port %d\n", i, i)
	}
	o.choosesFile("#team-list", "crews.csv", table.String())
	o.reads("25 teams found")
	const namesColumn = `document.querySelector("dialog select")`
	reading := o.holdNext("SaveBranding")
	o.paste(namesColumn, "=2")
	reading.Await()
	o.until(namesColumn + `.value === "=2" && document.querySelector("dialog .act").disabled`)
	reading.Release()
	o.reads("Port 1")
	o.clicks("Add these teams")
	o.clicks("Show more teams")
	o.until(`document.activeElement.ariaLabel === "Name of team 21"`)
	o.paste(`document.querySelector(".team-filters input")`, "port 24")
	o.enters("Name of team 30", "Quay")
	o.until(`document.querySelectorAll(".teams > li").length === 1`)

	o.pressesLabel("Remove: the logo")
	o.click(usable("dialog .danger", "true"))
	o.reads("Start with your logo")
	o.servesBrand(`!b.logo && !b.logoHasName`)
}
