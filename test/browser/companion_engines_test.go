//go:build browser

package browser

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/browsertest"
	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/cli/servecmd"
	"pinfold/internal/harness"
	"pinfold/internal/qrtest"
)

var otherEngine = flag.String("engine", "webkit", "the browser engine that meets Chromium in TestCompanionEngines: webkit or firefox")

// engineUser is a person with a browser process of their own.
type engineUser struct {
	*browsertest.Browser
	t    *testing.T
	name string
}

func (u engineUser) sees(text string) {
	u.t.Helper()
	u.Wait(fmt.Sprintf(`document.body.innerText.includes(%q)`, text))
}

func (u engineUser) screenshot(step string) []byte {
	u.t.Helper()
	shot := u.Screenshot()
	if *shots != "" {
		if err := os.WriteFile(filepath.Join(*shots, fmt.Sprintf("%s-%s-%s.png", *otherEngine, u.name, step)), shot, 0o600); err != nil {
			u.t.Fatal(err)
		}
	}
	return shot
}

// scan opens the link in the other person's QR code.
func (u engineUser) scan(other engineUser) {
	u.t.Helper()
	other.Wait(`document.querySelector(".offer .qr")?.getClientRects().length`)
	link, err := qrtest.Decode(other.screenshot("qr"))
	if err != nil {
		u.t.Fatal(err)
	}
	u.Open(link)
}

// TestCompanionEngines runs the main journey between Chromium and another engine, with each one scanning once.
func TestCompanionEngines(t *testing.T) {
	t.Parallel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Rules = at, 2, cmdutil.RulesFile(qrRules(t, "")) })
	ana := engineUser{browsertest.Start(t, browsertest.Chromium), t, "Ana"}
	ben := engineUser{browsertest.Start(t, browsertest.Engine(*otherEngine)), t, "Ben"}
	for _, u := range []engineUser{ana, ben} {
		u.Open("http://" + at + "/" + pinLink(t.Context(), w, t))
		u.Click(".welcome > .act")
		u.Type("[name=name]", u.name)
		u.Type("[name=contact]", strings.ToLower(u.name)+"@example.org")
		u.Click(".introduction .act")
		u.Wait(`document.querySelector(".ways .bar")`)
	}
	// Leaving a page in the middle of a delivery must not block the next page.
	ben.Eval(`(async () => {
		const { change } = await import("/web/lib/store.js"), { id } = await (await import("/web/lib/pin.js")).ofWindow();
		await new Promise(started => navigator.locks.request("pinfold courier " + id, () => change(async c => {
			for (;;) started(await c.get(["nothing"]));
		})));
	})()`, nil)

	ben.scan(ana)
	ben.Click(".connect .act")
	for u, friend := range map[engineUser]string{ana: "Ben", ben: "Ana"} {
		u.Wait(`document.querySelector("pinfold-face").face.friends === 1`)
		u.Click("nav [href='#awards']")
		u.Click(".gallery button")
		u.sees("Your pin shows Aquatics")
		u.screenshot("awards")
		u.Reload()
		u.Click("nav [href='#friends']")
		u.Click(".friends summary")
		u.Wait(fmt.Sprintf(`document.querySelector(".friends a[href='mailto:%s@example.org']")`, strings.ToLower(friend)))
		u.screenshot("friends")
	}

	ben.Click(".friends .danger")
	ben.Click("dialog .danger")
	ben.Wait(`!document.querySelector(".friends summary")`)
	ben.Click("nav [href='#tap']")
	ana.scan(ben)
	ana.Click(".connect .act")
	ben.Click(".received .act")
	for _, u := range []engineUser{ana, ben} {
		u.sees("New friend!")
	}
	ben.Click("nav [href='#me']")
	ben.sees("This phone")
	ben.screenshot("me")
}
