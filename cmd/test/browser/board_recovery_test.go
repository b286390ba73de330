//go:build browser

package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// openBoard signs in with a link, and checks that the token leaves the address and the tab's history.
func openBoard(ctx context.Context, t *testing.T, gateway, lang, token string) officer {
	t.Helper()
	o := officer{visitor{&window{TB: t, ctx: ctx}}}
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1280, 844), chromedp.Navigate("http://"+gateway+"/board?lang="+lang+"#token="+token)); err != nil {
		t.Fatal(err)
	}
	o.reads("desk-1")
	history, err := chromedp.Run(ctx, chromedp.NavigationEntries())
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range history.Entries {
		if strings.Contains(entry.URL, token) {
			t.Errorf("the history still has %s", entry.URL)
		}
	}
	return o
}

// scansCode reads the link of the open code dialog from a screenshot, checks the text beside it, and closes the dialog.
func (o officer) scansCode() string {
	o.Helper()
	o.reads("Works once, until", "Copy link")
	shot, err := chromedp.Run(o.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		o.Fatal(err)
	}
	link, err := qrtest.Decode(shot)
	if err != nil {
		o.Fatal(err)
	}
	code, err := client.ParseCode(link)
	if err != nil {
		o.Fatalf("%s: %v", link, err)
	}
	o.reads(groupedID(code))
	o.clicks("Close")
	return link
}

// failsCall makes the page's calls of one method fail as if the network were down; "" restores all calls.
func (o officer) failsCall(method string) {
	o.Helper()
	evaluate[bool](o.window, fmt.Sprintf(`(window.realFetch ??= fetch, window.fetch = (url, options) =>
		url.endsWith("/" + %q) ? Promise.reject(new TypeError("offline")) : realFetch(url, options), true)`, method))
}

// replaces confirms the replacement of an active pin. It waits for that pin's row, because the list can be older than the timeline.
func (o officer) replaces(pin client.PinID) {
	o.Helper()
	o.click(usable(".rows button", fmt.Sprintf(`e.innerText.trim() === "Replace" && e.closest("li").innerText.includes(%q)`, groupedID(pin.String()))))
	o.click(usable("dialog [type=checkbox]", "true"))
	o.fills("dialog select", "RETIREMENT_LOST")
	o.fills("dialog input[pattern]", strings.ToUpper(pin.String()[12:]))
	o.clicks("Replace")
}

// phoneWearer redeems a code or link on a new phone pin.
func phoneWearer(t *testing.T, w *harness.Fixture, code string) *harness.Person {
	t.Helper()
	p := &harness.Person{Pin: client.NewPin()}
	s, err := w.Redeem(t.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: p.Pin.Key(), Prove: func(c client.Challenge) client.Signed { return p.Pin.Prove(c, client.Now()) },
	})
	if err != nil {
		t.Fatal(err)
	}
	w.AddSession(p, s)
	return p
}

// TestBoardRecovery issues each kind of code on the board and uses it. Only pixels pass from the board to the phones.
func TestBoardRecovery(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	ctx = startBrowser(ctx, t)
	token := w.OperatorToken(t, "support", "register")
	o := openBoard(ctx, t, at, "en", token)

	o.clicks("Walk-in")
	o.reads("a new, empty account")
	o.clicks("Show the invitation")
	ana, ben, cleo := phoneWearer(t, w, o.scansCode()), harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, ben, cleo)
	w.Befriend(t, ana, ben)
	request, err := ana.Pin.Connect(cleo.Pin.Offer(client.Now()), client.Now())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.Deliver(ctx, ana.Pin, request, ana.Pin.Count(harness.SlotOfToday(), []uint16{1200})); err != nil {
		t.Fatal(err)
	}
	o.fills("#who", groupedID(ana.Pin.ID().String()))
	o.reads("Joined the event on a phone.", "QR tap with "+groupedID(cleo.Pin.ID().String()), "The request is waiting for an answer.", "Steps synced: 1,200 on")

	active := func(pin client.PinID) bool {
		t.Helper()
		found, err := w.OperatorWith(t, "support").Find(ctx, pin.String())
		if err != nil {
			t.Fatal(err)
		}
		return slices.ContainsFunc(found.GetPins(), func(p *gatewayv1.FoundPin) bool { return p.GetPin() == pin.String() && p.GetRetired() == 0 })
	}
	o.failsCall("MakePairingCode")
	o.replaces(ana.Pin.ID())
	o.reads("The server cannot be reached")
	if !active(ana.Pin.ID()) {
		t.Fatal("Replace retired the pin without issuing a code")
	}
	o.clicks("Close")

	o.failsCall("RetirePin")
	o.replaces(ana.Pin.ID())
	o.reads("The old pin may still work")
	second := phoneWearer(t, w, o.scansCode())
	if second.Wearer != ana.Wearer || active(ana.Pin.ID()) {
		t.Fatalf("got wearer %v, want %v with the old phone retired", second.Wearer, ana.Wearer)
	}

	o.failsCall("")
	o.fills("#who", second.Pin.ID().String())
	o.reads("Recovered the account with a code from the help desk.")
	o.replaces(second.Pin.ID())
	o.scansCode() // nobody uses this code, so the wearer has no pin left
	if active(second.Pin.ID()) {
		t.Fatal("Replace did not retire the pin")
	}

	o.clicks("Recover account")
	o.reads("I have checked that this account belongs to this person")
	if evaluate[bool](o.window, `document.querySelector("dialog form").checkValidity()`) {
		t.Error("recovery can be confirmed without the identity check")
	}
	o.click(usable("dialog [type=checkbox]", "true"))
	o.picture("board-recover")
	o.clicks("Recover account")
	o.reads("Copy link")
	o.picture("board-code")
	phone := browsertest.Start(t, browsertest.Chromium)
	phone.Open(o.scansCode())
	phone.Wait(`document.body.innerText.includes("Recover my account")`)
	phone.Click("main .act")
	phone.Click(`nav a[href="#me"]`)
	phone.Wait(`document.querySelector("#support-id")`)
	var supportID string
	phone.Eval(`document.querySelector("#support-id").textContent`, &supportID)
	o.fills("#who", supportID)
	o.reads(supportID+" phone, in use", "Friends: 1")
	o.until(fmt.Sprintf(`document.querySelector("#desk .technical").textContent.includes(%q)`, ana.Wearer))

	for _, lang := range []string{"en", "ja", "fr"} {
		o := openBoard(ctx, t, at, lang, token)
		o.fills("#who", supportID)
		o.until(`document.querySelector(".timeline li")`)
		o.picture("board-timeline-" + lang)
		checkBoardWording(o, lang)
	}
}

// boardJargon matches words that the board must not show, and signs of a missing translation.
var boardJargon = regexp.MustCompile(`(?i:\b(half|halves|facts?|undefined|NaN|games|jeux)\b|moitié|半分)|[A-Z]_[A-Z]|SERVER TEXT`)

// checkBoardWording checks the open page, and that every event type and refusal in the API has its own wording.
func checkBoardWording(o officer, lang string) {
	o.Helper()
	if found := boardJargon.FindString(evaluate[string](o.window, `document.body.innerText`)); found != "" {
		o.Errorf("%s: the board shows %q", lang, found)
	}
	var cases [][2]string
	for _, name := range slices.Sorted(maps.Values(gatewayv1.EventType_name)) {
		if name != gatewayv1.EventType_EVENT_TYPE_UNSPECIFIED.String() {
			cases = append(cases, [2]string{name, ""})
		}
	}
	for _, name := range logv1.Refusal_name {
		if name != logv1.Refusal_REFUSAL_UNSPECIFIED.String() {
			cases = append(cases, [2]string{gatewayv1.EventType_EVENT_TYPE_TAP_REFUSED.String(), name})
		}
	}
	list, err := json.Marshal(cases)
	if err != nil {
		o.Fatal(err)
	}
	seen := map[string]bool{}
	for i, text := range evaluate[[]string](o.window, fmt.Sprintf(`import("/web/board/timeline.js").then(({ describeEvent }) => %s.map(([type, refusal]) => describeEvent({
		text: "SERVER TEXT", detail: { type, refusal, medal: "MEDAL_GOLD", friends: 1, days: [{ day: "2021-07-23", steps: 1 }], retirement: "RETIREMENT_LOST", revocation: "REVOCATION_FRAUD" },
	}, {})))`, list)) {
		if text == "" || seen[text] || boardJargon.MatchString(text) {
			o.Errorf("%s: %v reads %q, want plain wording of its own", lang, cases[i], text)
		}
		seen[text] = true
	}
}
