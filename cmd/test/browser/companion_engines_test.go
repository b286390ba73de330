//go:build browser

package browser

import (
	"encoding/base64"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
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

func (u engineUser) email() string { return strings.ToLower(u.name) + "@example.org" }

// shows waits for a visible element with exactly this text.
func (u engineUser) shows(selector, text string) {
	u.t.Helper()
	u.Wait(fmt.Sprintf(`[...document.querySelectorAll(%q)].some(e => e.getClientRects().length && e.textContent === %q)`, selector, text))
}

// met waits for the meeting card with the other person's name and contact.
func (u engineUser) met(other engineUser) {
	u.t.Helper()
	u.shows(".meeting h2", "New friend!")
	u.shows(".meeting strong", other.name)
	u.shows(".meeting a[href='mailto:"+other.email()+"']", other.email())
	u.shows(".meeting .act", "Save contact")
	u.screenshot("met")
}

// scanInPage presses Scan, and waits until Connect names the other person. Only Chromium can take its camera from a file, so a
// canvas supplies the video of the other person's screen.
func (u engineUser) scanInPage(other engineUser) {
	u.t.Helper()
	other.Wait(`document.querySelector(".offer .qr")?.getClientRects().length`)
	u.Eval(fmt.Sprintf(`(async () => {
		const picture = await createImageBitmap(new Blob([Uint8Array.from(atob(%q), c => c.charCodeAt(0))]));
		const canvas = Object.assign(document.createElement("canvas"), { width: picture.width, height: picture.height }), context = canvas.getContext("2d");
		const getUserMedia = async () => {
			window.camera = canvas.captureStream();
			const frames = setInterval(() => camera.active ? context.drawImage(picture, 0, 0) : clearInterval(frames), 100);
			return camera;
		};
		Object.defineProperty(navigator, "mediaDevices", { value: { getUserMedia } });
		delete window.BarcodeDetector;
	})()`, base64.StdEncoding.EncodeToString(other.screenshot("qr"))), nil)
	u.Click(".offer [href='#scan']")
	u.shows(".connect .who strong", other.name)
	u.Wait(`!camera.active`)
	u.screenshot("connect")
}

// scan opens the link in the other person's QR code as a camera app does, and waits until Connect names them.
func (u engineUser) scan(other engineUser) {
	u.t.Helper()
	other.Wait(`document.querySelector(".offer .qr")?.getClientRects().length`)
	link, err := qrtest.Decode(other.screenshot("qr"))
	if err != nil {
		u.t.Fatal(err)
	}
	u.Open(link)
	u.shows(".connect .who strong", other.name)
	u.screenshot("connect")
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
		u.Type("[name=contact]", u.email())
		u.Click(".introduction .act")
		u.Wait(`document.querySelector(".ways .bar")`)
	}
	// Leaving a page in the middle of a storage change must not block the next page.
	ben.Eval(`(async () => {
		const { change } = await import("/web/lib/store.js");
		await new Promise(started => change(async c => {
			for (;;) started(await c.get(["nothing"]));
		}));
	})()`, nil)

	ben.scan(ana)
	ben.Click(".connect .back")
	ben.scanInPage(ana)
	ben.Click(".connect .act")
	for u, friend := range map[engineUser]engineUser{ana: ben, ben: ana} {
		u.met(friend)
		u.Type(".meeting textarea", "Met at lunch")
		u.sees("Saved.")
		u.Click(".meeting .close")
		u.shows(".shelf data", "1 friend")
		u.Click("nav [href='#collection']")
		u.Click(".gallery button")
		u.sees("Your pin shows Aquatics")
		u.screenshot("awards")
		u.Reload()
		u.Click("nav [href='#friends']")
		u.Wait(`document.querySelector(".pinboard canvas")`)
		u.Click(".pinboard button")
		u.Wait(fmt.Sprintf(`document.querySelector(".sheet a[href='mailto:%s']")`, friend.email()))
		u.Wait(`document.querySelector(".sheet textarea").value === "Met at lunch"`)
		u.screenshot("friends")
	}

	ana.Click(".sheet .close")
	ana.Click("nav [href='#tap']")
	ben.Click(".sheet .danger")
	ben.Click("dialog .act.danger")
	ben.Wait(`!document.querySelector(".pinboard button, dialog")`)
	ben.scan(ana)
	ben.Click(".connect .act")
	ben.shows(".meeting h2", "Waiting for an answer")
	ben.Type(".meeting textarea", "Second try")
	ben.sees("Saved.")
	ben.Wait(`new Promise(requestAnimationFrame).then(() => document.querySelector(".meeting textarea").value === "Second try")`)
	ben.screenshot("waiting")
	ben.Reload()
	ben.Click("nav [href='#friends']")
	ben.shows(".pinboard .waiting bdi", ana.name)
	ben.screenshot("waiting-board")
	ben.Click("nav [href='#tap']")
	ana.scan(ben)
	ana.Click(".connect .act")
	ben.Click(".received .act")
	ana.met(ben)
	ben.met(ana)
	ben.Wait(`document.querySelector(".meeting textarea").value === "Met at lunch\nSecond try"`)
	ben.openMe("devices")
	ben.sees("This phone")
	ben.screenshot("me")
}
