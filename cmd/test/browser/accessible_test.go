//go:build browser

package browser

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/accessibility"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// wear opens the companion page with the pin of a person, as if the page had made it.
func wear(ctx context.Context, t *testing.T, gateway string, p *harness.Person) visitor {
	t.Helper()
	v := visit(ctx, t, gateway, "#")
	secret := p.Pin.Secret()
	seed := sha256.Sum256(append(append(secret[:], "key"...), make([]byte, 8)...)) // as client.RestorePin makes it
	key := p.Pin.Key()
	evaluate[bool](v.window, fmt.Sprintf(`(async () => {
		const { change } = await import("/web/lib/store.js");
		const key = await crypto.subtle.importKey("pkcs8", Uint8Array.fromHex("302e020100300506032b657004220420%s"), "Ed25519", false, ["sign"]);
		await change(c => {
			c.put(["pin", "worn"], { key, publicKey: Uint8Array.fromHex("%s"), counter: 1000, held: 0 });
			c.put(["last pin"], "worn");
		});
		return true;
	})()`, hex.EncodeToString(seed[:]), hex.EncodeToString(key[:])))
	if err := chromedp.Do(v.ctx, chromedp.Reload()); err != nil {
		t.Fatal(err)
	}
	v.until(`document.querySelector(".tap")?.checkVisibility()`)
	return v
}

// star is a person with so many friends, each with a card, and with steps of the last days.
func star(t *testing.T, w *harness.Fixture, friends int) *harness.Person {
	t.Helper()
	first := []string{"Aiko", "Noah", "Zoë", "Mateo", "Amina", "Lars", "Mei", "Oliver", "Priya", "Tomás", "Yuki", "Chloé", "Samuel", "Ingrid", "Kofi", "Hana", "Luca"}
	last := []string{"Tanaka", "Fischer", "Okafor", "Silva", "Nguyen", "Andersson", "Moreau", "Kim", "Patel", "Novák", "Sato"}
	teams := []string{"Team Japan", "Volunteers", "Press centre", "Team Kenya", "Judges", "Team France", "Medical"}
	star := harness.NewPerson(0)
	people := []*harness.Person{star}
	for i := range friends {
		people = append(people, harness.NewPerson(1+i))
	}
	for batch := range slices.Chunk(people, 500) {
		w.Enrol(t, batch...)
	}
	for i, p := range people {
		name := first[i%len(first)] + " " + last[i%len(last)]
		w.SetCard(t, p, cardv1.Card_builder{
			Name:         cardv1.Field_builder{Text: name, Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(),
			Organisation: cardv1.Field_builder{Text: teams[i%len(teams)], Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build(),
			Note:         cardv1.Field_builder{Text: "We met at the judo hall.", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
			Handles: []*cardv1.Handle{cardv1.Handle_builder{
				Label: "Web", Text: "https://example.org/" + strings.ToLower(first[i%len(first)]), Audience: cardv1.Audience_AUDIENCE_FRIENDS,
			}.Build()},
		})
		if i > 0 {
			w.Befriend(t, star, p)
		}
	}
	const day = 24 * 4 // quarter hours
	var walks []client.Signed
	for i := range 9 {
		steps := make([]uint16, 12)
		for j := range steps {
			steps[j] = uint16(400 + i*170%450 + j*91%500)
		}
		walks = append(walks, star.Pin.Count(client.SlotAt(client.Now())-client.Slot(12+i*day), steps))
	}
	if _, err := w.Deliver(t.Context(), star.Pin, walks...); err != nil {
		t.Fatal(err)
	}
	return star
}

// light has the page seen by day or by night.
func (v visitor) light(scheme string) {
	v.Helper()
	features := []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}
	if _, err := chromedp.Call(v.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: features}); err != nil {
		v.Fatal(err)
	}
}

//go:embed scripts/stops.js
var stops string

//go:embed scripts/faults.js
var faults string

// acts are the roles of what people act on.
var acts = []string{"button", "link", "textbox", "searchbox", "combobox", "checkbox", "radio", "switch", "DisclosureTriangle", "DisclosureTriangleGrouped", "Date", "InputTime", "ColorWell"}

// pickerParts returns the nodes inside date and time fields. The browser names them, and the tabulator stops at each.
func pickerParts(nodes []*accessibility.Node) map[accessibility.NodeID]bool {
	inside, byID := map[accessibility.NodeID]bool{}, map[accessibility.NodeID]*accessibility.Node{}
	for _, node := range nodes {
		byID[node.NodeID] = node
	}
	for _, node := range nodes {
		for parent := byID[node.ParentID]; parent != nil; parent = byID[parent.ParentID] {
			if parent.Role != nil && slices.Contains([]string{`"Date"`, `"InputTime"`}, string(parent.Role.Value)) {
				inside[node.NodeID] = true
			}
		}
	}
	return inside
}

// checkView: what the page shows is told to a screen reader in the order in which the tabulator goes through it, each thing as what it is
// and under a name of its own, and is seen well by day and by night.
//
// Banners come and go on timers, so it starts again if the controls changed during the check.
func (v visitor) checkView(name string) {
	v.Helper()
	for range 10 {
		found := v.viewFaults(name)
		if evaluate[bool](v.window, `(controlsObserver.disconnect(), controlsChanged)`) {
			continue
		}
		for _, fault := range found {
			v.Error(fault)
		}
		return
	}
	v.Errorf("%s: the controls keep changing", name)
}

func (v visitor) viewFaults(name string) (found []string) {
	v.Helper()
	report := func(format string, args ...any) { found = append(found, fmt.Sprintf(format, args...)) }
	n := evaluate[int](v.window, stops)
	tree, err := chromedp.Call(v.ctx, accessibility.GetFullAXTree, accessibility.GetFullAXTreeParams{})
	if err != nil {
		v.Fatal(err)
	}
	told, parts := map[string]int{}, pickerParts(tree.Nodes)
	for _, node := range tree.Nodes {
		if node.Ignored || parts[node.NodeID] || !slices.ContainsFunc(node.Properties, func(p *accessibility.Property) bool {
			return p.Name == accessibility.PropertyNameFocusable && string(p.Value.Value) == "true"
		}) {
			continue
		}
		role, called := strings.Trim(string(node.Role.Value), `"`), ""
		if node.Name != nil {
			called = strings.Trim(string(node.Name.Value), `"`)
		}
		switch {
		case slices.Contains([]string{"RootWebArea", "main", "heading", "list", "dialog", "option"}, role): // they can have the focus, and are no stop
		case !slices.Contains(acts, role) || called == "":
			report("%s: a screen reader is told of a %s called %q", name, role, called)
		default:
			told[role+" "+called]++
		}
	}
	sum := 0
	for called, times := range told {
		if sum += times; times > 1 {
			report("%s: %d things are a %s", name, times, called)
		}
	}
	if controls := evaluate[int](v.window, `controls.length`); sum != controls {
		report("%s: a screen reader is told of %d things to act on, the keyboard reaches %d: %v", name, sum, controls, told)
	}
	evaluate[bool](v.window, `stops[0].focus() ?? true`)
	for i := 1; i < n; i++ {
		var got int
		for range 5 { // a date or time field has up to four parts and a button
			v.keys("\t")
			got = evaluate[int](v.window, `stops.indexOf(document.activeElement)`)
			if got != i-1 || !evaluate[bool](v.window, `document.activeElement.matches("[type=date], [type=time]")`) {
				break
			}
		}
		if got != i {
			report("%s: the tabulator comes to %d after %d: %s", name, got, i-1, evaluate[string](v.window, `document.activeElement.outerHTML.slice(0, 200)`))
			break
		}
	}
	for _, scheme := range []string{"light", "dark"} {
		v.light(scheme)
		for _, fault := range evaluate[[]string](v.window, faults) {
			report("%s, %s: %s", name, scheme, fault)
		}
	}
	return found
}

// noCamera hides the machine's cameras from the browser.
var noCamera = chromedp.Flag("use-fake-device-for-media-stream", "device-count=0")

// TestAccessible looks at each view of the pages as those do who hear them, use keys, or see little.
func TestAccessible(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	star := star(t, w, 6)
	v := wear(startBrowser(ctx, t, noCamera), t, at, star)
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		t.Fatal(err)
	}
	v.sees("more friends for")
	v.checkView("tap")
	v.press("Scan")
	v.sees("This browser has no camera")
	v.checkView("scan without a camera")
	for _, view := range []struct{ name, sees, opens string }{
		{"Friends", "6 friends", ""},
		{"List", "Met ", "Mei"},
		{"Collection", "Backgrounds", ""},
		{"Ranking", "Around you", ""},
		{"Steps", "steps today", ""},
		{"Me", "Support ID", ""},
	} {
		v.press(view.name)
		v.sees(view.sees)
		if view.opens != "" {
			v.press(view.opens)
		}
		v.until(`[...document.querySelectorAll("pinfold-background")].every(e => !e.checkVisibility() || e.shadowRoot.firstChild.ariaLabel)`)
		v.checkView(view.name)
	}
	for _, page := range []string{"card", "recovery", "devices", "people", "data"} {
		v.openMe(page)
		v.checkView("me/" + page)
	}

	// A dialog keeps the focus, and gives it back.
	v.until(`[...document.querySelectorAll("button")].some(e => e.innerText === "Erase my account…" && (e.focus(), e === document.activeElement))`)
	v.keys("\r")
	v.sees("Erase your account for good?")
	v.checkView("dialog")
	for range 4 {
		v.keys("\t")
		if !evaluate[bool](v.window, `!!document.activeElement.closest("dialog") || document.activeElement === document.body`) {
			t.Fatalf("the focus left the dialog for %s", evaluate[string](v.window, `document.activeElement.outerHTML.slice(0, 200)`))
		}
	}
	v.keys("\u001b")
	v.until(`!document.querySelector("dialog") && document.activeElement.innerText === "Erase my account…"`)

	certificate, key := certificate(t, w, star, gatewayv1.GetCertificateRequest_builder{Background: new("aquatics")}.Build())
	if err := chromedp.Do(v.ctx, chromedp.Navigate("http://"+at+"/check?lang=en")); err != nil {
		t.Fatal(err)
	}
	v.write("Or paste it", certificate)
	v.sees("Confirmed by this site")
	v.press("Proof details")
	v.checkView("check: its word")
	v.write("The organisers", key)
	v.until(`document.querySelector("#verdict.holds")`)
	v.checkView("check: holds")
	v.write("Or paste it", "{}")
	v.until(`document.querySelector("#verdict.broken")`)
	v.checkView("check: proves nothing")
}

// certificate returns one of a person's awards, and the key to check it with.
func certificate(t *testing.T, w *harness.Fixture, p *harness.Person, of *gatewayv1.GetCertificateRequest) (certificate, key string) {
	t.Helper()
	r, err := gatewayv1.NewAuditServiceClient(p.Session).GetCertificate(t.Context(), of)
	if err != nil {
		t.Fatal(err)
	}
	public, err := os.ReadFile(filepath.Join(w.Data, "keys", "checkpoint.pub"))
	if err != nil {
		t.Fatal(err)
	}
	return string(r.GetCertificate()), string(public)
}

// TestKeyboard joins, meets people, reads a card, chooses a background and edits the own card, using only keys.
func TestKeyboard(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	file, at := qrRules(t, ""), harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins, c.Rules = at, 2, cmdutil.RulesFile(file) })
	ctx = startBrowser(ctx, t, noCamera)
	friend := look{"en", 390, "light"}.visit(ctx, t, at, pinLink(ctx, w, t))
	friend.join("Bob", "bob@example.org")
	link := friend.scan()
	friend.openMe("card") // so that a request needs Accept
	friend.write("About me", "Hello!")
	friend.click(usable("form.card .act", "true"))
	friend.sees("saved")
	code := strings.TrimPrefix(pinLink(ctx, w, t), "#pin=")

	v := visit(ctx, t, at, "#")
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		t.Fatal(err)
	}
	v.sees("or enter a code")
	v.checkView("welcome")
	v.tabTo("Code")
	v.keys(code + "\r")
	v.sees("You’re invited")
	v.holdBanner()
	v.checkView("invitation")
	v.tabTo("Join")
	v.keys("\r")
	v.sees("Introduce yourself")
	v.checkView("introduction")
	v.tabTo("Name")
	v.keys("Al\r")
	v.sees("Enter a contact")
	v.until(`document.activeElement.name === "contact"`)
	v.checkView("introduction with an error")
	v.tabTo("Contact")
	v.keys("alice@example.org\r")
	guest{visitor: v}.atHome()
	v.tabTo("Scan")
	v.keys("\r")
	v.sees("This browser has no camera")
	v.tabTo("Paste a link")
	v.keys("\r")
	v.keys(link + "\r")
	v.sees("Become friends?")
	v.checkView("connect")
	v.tabTo("Connect")
	v.keys("\r")
	v.sees("Waiting for an answer")
	v.awaitNoToast()
	v.checkView("sent request")
	friend.until(`document.querySelector("nav [data-badge]")`)
	friend.press("views.tap")
	friend.press("accept")
	v.sees("New friend!")
	v.celebrates("Aquatics")
	v.until(`!document.querySelector(".sent li")`)
	v.awaitNoToast()
	v.checkView("meeting card")
	v.tabTo("Private note")
	v.keys("Likes judo")
	v.sees("Saved.")

	v.tabTo("Friends")
	v.keys("\r")
	v.sees("1 friend")
	v.tabTo("Bob")
	v.keys(" ")
	v.sees("Hello!")
	v.keys("\u001b")
	v.until(`!document.querySelector("dialog") && document.activeElement.innerText.trim() === "Bob"`)
	v.tabTo("Collection")
	v.keys("\r")
	v.sees("Backgrounds")
	v.tabTo("Ranking")
	v.keys("\r")
	v.sees("Around you")
	v.until(`document.activeElement.hash === "#ranking"`)
	evaluate[bool](v.window, `history.back() ?? true`)
	v.until(`document.activeElement.hash === "#awards"`)
	v.until(`document.querySelector(".gallery button")?.checkVisibility()`)
	v.tabTo("Aquatics")
	v.keys(" ")
	v.sees("Your pin shows Aquatics")
	v.until(`document.activeElement.ariaPressed === "true"`) // and the focus stays
	v.tabTo("Me")
	v.keys("\r")
	v.sees("My card")
	v.tabTo("My card")
	v.keys("\r")
	v.until(`document.activeElement.matches("h1") && document.title.includes("My card")`)
	v.tabTo("Name")
	v.keys("Alice")
	v.tabTo("Back to Me")
	v.keys("\r")
	v.until(`document.activeElement.hash === "#me/card" && document.activeElement.innerText.includes("Not saved yet")`)
	v.keys("\r")
	v.until(`document.activeElement.matches("h1")`)
	v.tabTo("Save")
	v.keys("\r")
	v.sees("Saved.")
	friend.until(usable(".meeting strong", `e.innerText === "Alice"`))
	v.checkRequests(&venue{Fixture: w, t: t, browser: ctx})
}

// awaitNoToast waits until a visible toast has gone. Its timer could otherwise change the tab order during checkView.
func (v visitor) awaitNoToast() {
	v.Helper()
	v.until(`!document.querySelector("#met a")`)
}

// checkRequests has two people use the wearer's link, and accepts them and starts group mode with keys.
func (v visitor) checkRequests(at *venue) {
	v.Helper()
	people := harness.People(1, 2)
	at.Enrol(v.TB, people...)
	at.SetCard(v.TB, people[0], contactCard("Cleo", "Rowing", ""))
	evaluate[bool](v.window, shareAsSafari)
	v.tabTo("Pin")
	v.keys("\r")
	v.tabTo("Share my link")
	v.keys("\r")
	at.scanAll(poll[string](v, "globalThis.shared"), people)
	v.until(usable(".request-count", `e.innerText.includes("2 friend requests")`))
	v.awaitNoToast()
	v.checkView("request count")
	v.tabTo("2 friend requests")
	v.keys("\r\t")
	v.until(`document.activeElement.ariaLabel === "Accept: Cleo"`)
	v.tabTo("Accept all")
	v.keys("\r")
	v.sees("3 new friends")
	v.celebrates("Athletics")
	v.tabTo("Group mode")
	v.keys(" ")
	v.until(`document.activeElement.ariaChecked === "true"`)
	v.awaitNoToast()
	v.checkView("group mode")
}
