//go:build browser

package browser

import (
	"crypto/sha256"
	"fmt"
	"image/color"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
)

// blankPage runs no script of its own.
const blankPage = "/web/style.css"

// frontDoor is a public address whose server a test can replace.
type frontDoor struct {
	*httptest.Server
	gateway atomic.Value // an address, or "" for a host that serves only 404s
	blocked atomic.Value // the end of the paths that fail
}

func startFrontDoor(t *testing.T, gateway string) *frontDoor {
	t.Helper()
	d := &frontDoor{}
	d.gateway.Store(gateway)
	d.blocked.Store("/SetNote")
	d.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := d.gateway.Load().(string)
		if host == "" || strings.HasSuffix(r.URL.Path, d.blocked.Load().(string)) {
			http.NotFound(w, r)
			return
		}
		(&httputil.ReverseProxy{FlushInterval: -1, ErrorLog: log.New(io.Discard, "", 0), ModifyResponse: func(r *http.Response) error {
			r.Header.Set("Cache-Control", "no-store") // browsers may evict their HTTP cache
			return nil
		}, Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Scheme, r.Out.URL.Host = "http", host }}).ServeHTTP(w, r)
	}))
	t.Cleanup(d.Close)
	t.Cleanup(d.CloseClientConnections)
	return d
}

// closeIn moves the event's closing time.
func closeIn(t *testing.T, w *harness.Fixture, d time.Duration) {
	t.Helper()
	director := w.OperatorWith(t, "direct")
	current, err := director.Rules(t.Context())
	if err == nil {
		current.GetRules().SetClosesMs(current.GetTimeMs() + d.Milliseconds())
		_, err = director.AdoptRules(t.Context(), current.GetRules(), current.GetSeq())
	}
	if err != nil {
		t.Fatal(err)
	}
}

func finishEvent(t *testing.T, w *harness.Fixture) {
	t.Helper()
	closeIn(t, w, -30*24*time.Hour)
	if _, _, err := w.OperatorWith(t, "direct").Finish(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// signInAs gives the browser the person's pin, and waits until the page and the friends are stored for offline use.
func (u engineUser) signInAs(url string, p *harness.Person) {
	u.t.Helper()
	secret := p.Pin.Secret()
	seed := sha256.Sum256(append(append(secret[:], "key"...), make([]byte, 8)...)) // as in client.RestorePin
	key := p.Pin.Key()
	u.Open(url + blankPage)
	u.Eval(fmt.Sprintf(`(async () => {
		const { change } = await import("/web/lib/store.js"), { fromHex } = await import("/web/lib/bytes.js");
		const key = await crypto.subtle.importKey("pkcs8", fromHex("302e020100300506032b657004220420%x"), "Ed25519", false, ["sign"]);
		await change(c => (c.put(["pin", "worn"], { key, publicKey: fromHex("%x"), counter: 1000, held: 0 }), c.put(["last pin"], "worn")));
	})()`, seed[:], key[:]), nil)
	u.Open(url + "/#friends")
	u.Wait(`navigator.serviceWorker.controller?.state === "activated"`)
	u.Wait(stored(`part.friends?.[0]?.card?.name`))
}

// writeUnsentNote types a note about the newest friend, which the front door does not pass on. The sheet stays open.
func (u engineUser) writeUnsentNote() {
	u.t.Helper()
	u.Click(".pinboard button")
	u.Type(".sheet textarea", "=Call on Monday")
	u.Wait(stored(`part.request?.text === "=Call on Monday"`))
}

// leave closes the page for longer than an access token lasts.
func (u engineUser) leave(url string, p *harness.Person) {
	u.t.Helper()
	u.Open(url + blankPage)
	u.Eval(fmt.Sprintf(`import("/web/lib/store.js").then(({ change }) => change(async c => {
		const app = await c.get(["app", %[1]q]);
		c.put(["app", %[1]q], { ...app, session: { ...app.session, aheadMs: 3600e3 } });
	}))`, p.Pin.ID()), nil)
}

// saves presses a button and checks the file that it saves.
func (u engineUser) saves(selector string, want ...string) {
	u.t.Helper()
	u.Eval(`void (HTMLAnchorElement.prototype.click = () => {}, (create => URL.createObjectURL = blob => create(window.file = blob))(URL.createObjectURL))`, nil)
	u.Eval(`window.file = null`, nil)
	u.Click(selector)
	u.Wait(`window.file`)
	var file string
	u.Eval(`file.text()`, &file)
	for _, text := range want {
		if !strings.Contains(strings.ReplaceAll(file, "\r\n ", ""), text) {
			u.t.Errorf("%s: want %q in:\n%s", u.name, text, file)
		}
	}
}

// hasContacts checks that the open keepsake shows and saves Cleo with the unsent note, and offers no edits.
func (u engineUser) hasContacts() {
	u.t.Helper()
	u.Wait(`document.querySelector(".keepsake")`) // a link may still be loading it
	u.Wait(`document.querySelector(".keepsake .felt + .exports .act").getBoundingClientRect().bottom + scrollY < innerHeight`)
	u.saves(".keepsake .felt + .exports .act", "EMAIL:cleo@example.org", "=Call on Monday")
	u.Click("nav [href='#friends']")
	u.Click(".switcher [value=people]")
	u.Click(".pinboard button")
	u.Wait(`document.querySelector(".sheet a[href='mailto:cleo@example.org']") && document.querySelector(".sheet textarea[readonly]").value === "=Call on Monday"`)
	u.Wait(`!document.querySelector(".sheet :is(.danger, .report)")`)
	u.screenshot("keepsake-friend")
	u.Click(".sheet .close")
}

// showsColour waits until a canvas has the pure red (0) or green (1) of a picture.
func (u engineUser) showsColour(canvas string, channel int) {
	u.t.Helper()
	u.Wait(fmt.Sprintf(`(canvas => canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data
		.some((_, i, b) => i %% 4 === 0 && b[i + %d] > 200 && b[i] + b[i + 1] + b[i + 2] - b[i + %[1]d] < 80))(%s)`, channel, canvas))
}

// hasPictures checks the keepsake's logo, team pin, collectible and recap.
func (u engineUser) hasPictures() {
	u.t.Helper()
	u.shows(".brand", "GopherConf Lisbon")
	u.Wait(`document.querySelector(".brand img").naturalWidth === 64`)
	u.Click("nav [href='#collection']")
	u.Click(".sections [href='#teams']")
	u.sees("1 of 2 team pins")
	u.showsColour(`document.querySelector(".album li:first-child canvas")`, 1)
	u.screenshot("keepsake-album")
	u.Click(".sections [href='#awards']")
	u.showsColour(`document.querySelector(".gallery [sport=gopher]").shadowRoot.querySelector("canvas")`, 0)
	u.Wait(`!document.querySelector(".gallery button")`)
	u.screenshot("keepsake-awards")
	u.Click(".awards [href='#recap']")
	u.Wait(`(image => image.naturalWidth && image.alt.includes("GopherConf Lisbon"))(document.querySelector(".recap img"))`)
	u.screenshot("keepsake-recap")
}

// TestCompanionKeepsake follows three phones beyond the finish. Ana's page is open, Ben's is closed, and Dan was signed out before.
func TestCompanionKeepsake(t *testing.T) {
	t.Parallel()
	dir, at := t.TempDir(), harness.FreeAddress(t)
	if err := os.Mkdir(filepath.Join(dir, "teams"), 0o700); err != nil {
		t.Fatal(err)
	}
	writeFiles(t, dir, map[string]string{
		"rules.json": lisbonRules, "logo.png": plainPNG(color.Black), "gopher.png": plainPNG(color.RGBA{R: 255, A: 255}),
		"public-links.txt": "privacy = example.org/privacy",
		"teams.csv":        "name\nAcme\nNorthwind", "teams/Acme.png": plainPNG(color.RGBA{G: 255, A: 255}),
	})
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) {
		c.HTTP, c.Rules, c.Branding = at, cmdutil.RulesFile(filepath.Join(dir, "rules.json")), dir
	})
	e, door := teamEvent{invitedEvent: invitedEvent{Fixture: w, t: t}}, startFrontDoor(t, at)
	cleo, invitation := e.member("Cleo Marsh", "Acme"), e.inviteMember("Eva Novak", "")
	people := map[engineUser]*harness.Person{}
	start := func(name string, engine browsertest.Engine) engineUser {
		u, p := engineUser{browsertest.Start(t, engine), t, name}, harness.NewPerson(len(people))
		if people[u] = p; engine == browsertest.Chromium {
			u.Resize(360, 740)
		}
		w.Enrol(t, p)
		w.Befriend(t, p, cleo)
		u.signInAs(door.URL, p)
		return u
	}
	ana, ben, dan := start("Ana", browsertest.Chromium), start("Ben", browsertest.Engine(*otherEngine)), start("Dan", browsertest.Chromium)
	for _, u := range []engineUser{ana, ben} {
		u.writeUnsentNote()
		u.Eval(`history.back()`, nil)
		u.Wait(`!document.querySelector("dialog") && location.hash === "#friends"`)
	}
	ben.leave(door.URL, people[ben])
	dan.leave(door.URL, people[dan])
	if _, err := w.OperatorWith(t, "support").EndSessions(t.Context(), people[dan].Wearer); err != nil {
		t.Fatal(err)
	}

	t.Log("Before the phone hears of a finish, an unreachable server leads to the copy")
	closeIn(t, w, -30*24*time.Hour)
	ana.Wait(stored(`Number(part.cardsKeptUntilMs)`))
	door.gateway.Store("")
	ana.Reload()
	ana.shows(".collection .closing a", "Open my copy")
	ana.screenshot("keepsake-closed")
	ana.saves(".collection > .exports > button:not(.act)", `"Cleo`)
	ana.Click(".collection .closing [href*=keepsake]")
	ana.sees("may have been switched off")
	door.gateway.Store(at)
	ana.Open(door.URL)
	ana.Click("nav [href='#friends']")
	w.SetCard(t, cleo, contactCard("Cleo M.", "Acme", "", "", emailOf("Cleo")))
	ana.sees("Cleo M.")

	t.Log("The finish leaves a copy, except on a phone that was signed out before")
	finishEvent(t, w)
	ana.sees("read-only")
	ana.Click("nav [href='#tap']")
	ben.Open(door.URL + "/#pin=" + invitation)
	for _, u := range []engineUser{ana, ben} {
		u.sees("This browser keeps your last copy")
		u.shows(".event-links a", "Privacy notice")
		u.screenshot("keepsake")
		u.Wait(`document.querySelector(".brand img").src.startsWith("blob:")`)
	}
	dan.Open(door.URL)
	dan.sees("This browser has no copy")
	dan.Wait("!await " + stored("part.friends"))
	dan.shows(".event-links a", "Privacy notice")
	dan.screenshot("no-copy")
	dan.Open("http://" + at + "/#pin=" + invitation) // another origin has empty storage
	dan.sees("This browser has no copy")

	t.Log("It needs no server")
	door.gateway.Store("")
	for _, u := range []engineUser{ana, ben} {
		u.Open(door.URL)
		u.hasContacts()
	}
	ana.saves(".collection > .exports > button:not(.act)", `"Cleo M.","Acme"`, `"'=Call on Monday"`)
	ana.screenshot("keepsake-friends")

	t.Log("Signing in to the reopened event leaves the copy as it is")
	closeIn(t, w, time.Hour)
	door.gateway.Store(at)
	ana.Open(door.URL)
	ana.sees("The event is open again")
	ana.screenshot("keepsake-reopened")
	ana.Click(".keepsake .act")
	ana.Wait(`document.querySelector(".offer .qr")`)
	ana.Click("nav [href='#friends']")
	ana.sees("No name shared")
	ana.Click(".earlier a")
	ana.hasContacts()

	t.Log("After signing in to the finished event, the next visit opens the copy again")
	finishEvent(t, w)
	ana.Open(door.URL)
	ana.Click(".keepsake h2 + .exports button")
	ana.Wait(`document.querySelector("nav [href='#me']")`)
	ana.Wait(`import("/web/lib/store.js").then(({ areaInUse }) => areaInUse()).then(async area =>
		(await import("/web/companion/model/keepsakes.js")).keepsakesIn(area)).then(([copy]) => copy?.finished)`)
	ana.Eval(`sessionStorage.clear()`, nil)
	ana.Open(door.URL)
	ana.hasContacts()

	t.Log("The next event at the address has its own name, and links to the copy")
	at = harness.FreeAddress(t)
	next := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 1 })
	door.gateway.Store(at)
	link := door.URL + "/" + pinLink(t.Context(), next, t)
	for _, u := range []engineUser{ana, ben} {
		u.Open(link)
		u.shows(".welcome > .act", "Join")
		u.shows(".brand", "Tokyo 2020")
		u.Eval(`caches.open("pages").then(async cache => { // as the next service worker does, at a time that the browser chooses
			for (const { url } of await cache.keys()) if (url.includes("/web/brand/")) await cache.delete(url);
		})`, nil)
		u.Open(door.URL)
		u.sees("Earlier events")
		u.screenshot("keepsake-earlier")
		u.Click(".earlier li:last-child a")
		u.sees("Another event now uses this address")
		u.hasPictures()
	}

	t.Log("Deleting needs a confirmation, and leaves nothing")
	ben.Click("nav [href='#tap']")
	ben.Click(".keepsake .danger")
	ben.screenshot("keepsake-delete")
	ben.Click("dialog .danger")
	ben.sees("Your copy is deleted")
	var left string
	ben.Eval(`import("/web/lib/database.js").then(({ transact }) => transact("readonly", store => [store.getAllKeys()]))
		.then(([keys]) => [...new Set(keys.map(([first]) => first))].join())`, &left)
	if left != "current area,events,revision" {
		t.Errorf("the browser still stores %s", left)
	}
}
