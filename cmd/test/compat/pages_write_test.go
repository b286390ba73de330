//go:build browser

package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"pinfold/client"
)

// pageHelpers obtains a shareable offer from the modules of the open companion.
const pageHelpers = `
const [{ offerLink }, { SoftwarePin }, { Visit }] = await Promise.all(["lib/offer", "lib/pin", "companion/model/visit"].map(name => import("/web/" + name + ".js")));
const { taps } = await Visit.of(await SoftwarePin.ofWindow());
const offer = async () => offerLink(await taps.offer(true));`

func writePages(t *testing.T, dir string) pagesResults {
	rules := decode[object](t, fmt.Appendf(nil, rulesFormat, "8784h", "2026-01-01T00:00:00Z"))
	rules["qr_taps"], rules["friends_per_background"], rules["medals"] = true, 10, object{"bronze": 10, "silver": 20, "gold": 30}
	check(t, os.WriteFile(filepath.Join(dir, "rules.json"), encode(t, rules), 0o600))
	s, ctx := up(t, dir, "--rules rules.json"), t.Context()
	defer s.stop()
	want, sessions := pagesResults{Sessions: map[string]client.Kept{}}, map[string]*client.Session{}
	for _, name := range []string{"ben", "cho", "dev", "eva", "fay", "gus"} {
		sessions[name] = must(s.redeem(t, name, pinOf(name), must(s.operator.PinCode(ctx, 0))(t)))(t)
		want.Sessions[name] = sessions[name].Kept()
		s.do(t, must(sessions[name].AccessToken(ctx))(t), "SetCard", sharedCard(name))
	}
	want.Badge = badgeOf(t, sessions["gus"])
	b := startTab(t, s, databaseScript+"allowKeyExport();")
	b.join(must(s.operator.PinCode(ctx, 0))(t))
	want.Sessions["ada"] = b.addDevice(s)
	want.OwnBadge = badgeOf(t, s.Resume(seededApp("ada"), want.Sessions["ada"]))
	b.open("/?lang=en")
	b.stores(want.OwnBadge)
	for _, name := range []string{"ben", "cho"} {
		b.connect(name, name+" 山田")
		acceptRequest(t, sessions[name], pinOf(name).Accept)
		b.stores(name + "@example.org")
	}
	b.connect("eva", "eva 山田")
	offer := must(client.ParseOffer(callScript[string](b, pageHelpers, "offer", nil)))(t)
	must(sessions["dev"].Deliver(ctx, must(pinOf("dev").Connect(offer, client.Now()))(t)))(t)
	b.stores("dev 山田")
	eventually(t, "the delivery", func() bool { return !strings.Contains(b.stores(""), `["held",`) })

	b.setOffline(true)
	b.scanBadge(want.Badge)
	want.WaitingNote = waitingNote
	b.Fill(first(".meeting textarea"), waitingNote)
	b.stores(waitingNote)
	want.Design = b.design()
	check(t, os.WriteFile(filepath.Join(dir, "indexeddb.json"), []byte(b.workOffline()), 0o600))
	want.Time = client.Now()
	return want
}

func (b tab) join(code string) {
	b.open("/?lang=en#pin=" + code)
	b.ClickElement(withText("button", "Join"))
	b.Fill(first("[name=name]"), "Ada")
	b.Fill(first("[name=contact]"), "ada@example.org")
	b.ClickElement(first(".introduction .act"))
}

// addDevice returns a second session of Ada's account. It leaves a dialog open.
func (b tab) addDevice(s *server) client.Kept {
	const shown = `document.querySelector("dialog code").textContent`
	b.ClickElement(first(`nav [href="#me"]`))
	b.ClickElement(first(`[href="#me/devices"]`))
	b.ClickElement(withText("button", "Add a device"))
	b.Wait(shown)
	var code string
	b.Eval(shown, &code)
	return must(s.redeem(b.t, "ada", pinOf("ada"), must(client.ParseCode(code))(b.t)))(b.t).Kept()
}

func (b tab) scanBadge(id string) {
	b.Wait(fmt.Sprintf(`location.hash = "#badge=%s"`, id))
	b.ClickElement(first(".connect .act"))
	b.stores(id)
	b.Wait(`location.hash === "#tap"`)
}

// design chooses another shape and metal than the default ones, and returns the queued design.
func (b tab) design() object {
	b.Wait(`location.hash = "#design"`)
	for _, part := range []string{"shape", "metal"} {
		b.ClickElement(first(fmt.Sprintf("label:has([name=%s]:not(:checked))", part)))
	}
	b.ClickElement(withText("button", "Wear it"))
	queued := regexp.MustCompile(`SetDesign","request":\{"design":(\{.*?\})`).FindStringSubmatch(b.stores("CollectionService/SetDesign"))
	return decode[object](b.t, []byte(queued[1]))
}

// workOffline queues a tap, a card, a complaint and a note, begins another note, and returns the dump.
func (b tab) workOffline() string {
	b.connect("fay", "")
	b.ClickElement(first(`nav [href="#me"]`))
	b.ClickElement(first(`[href="#me/card"]`))
	b.Fill(first(".card [autocomplete=name]"), queuedName)
	b.ClickElement(first(".card .act"))
	b.stores(queuedName)
	b.ClickElement(first(`nav [href="#friends"]`))
	b.ClickElement(first(".switcher [value=list]"))
	b.stores("friends layout")
	b.ClickElement(withText(".friends summary", "cho 山田"))
	b.ClickElement(withText(".friends details", "cho 山田") + `.querySelector(".report")`)
	b.Fill(first(".complaint select"), "COMPLAINT_KIND_SPAM")
	b.Fill(first(".complaint textarea"), queuedComplaint)
	b.ClickElement(withText("dialog button", "Send complaint"))
	b.stores(queuedComplaint)
	b.ClickElement(withText("dialog button", "Close"))
	write := func(name, note string) {
		b.ClickElement(withText(".friends summary", name))
		b.Fill(withText(".friends details", name)+`.querySelector("textarea")`, note)
	}
	write("ben 山田", queuedNote)
	b.stores("NoteService/SetNote")
	b.Wait(`globalThis.setTimeout = () => 0`) // the next note stays a draft
	write("cho 山田", draftNote)
	return b.stores(draftNote)
}

// connect opens a person's offer, waits for the preview and presses Connect.
func (b tab) connect(name, preview string) {
	b.Wait(first("nav a"))
	b.Wait(fmt.Sprintf(`location.hash = "#tap=%s"`, pinOf(name).Offer(client.Now())))
	b.Wait(withText(".connect .who", preview))
	b.ClickElement(first(".connect .act"))
	b.Wait(`location.hash === "#tap"`)
}
