//go:build browser

package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/i18n"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// editTrading changes the default or saved editions, and returns the fragment of each place's sign.
func (v *venue) editTrading(edit func(*gatewayv1.Editions)) (signs []string) {
	v.t.Helper()
	organiser := gatewayv1.NewOrganiserServiceClient(v.Organiser(v.t))
	setup, err := organiser.GetTrading(v.t.Context(), gatewayv1.GetTradingRequest_builder{Attendees: 400}.Build())
	if err != nil {
		v.t.Fatal(err)
	}
	edit(setup.GetEditions())
	setup, err = organiser.SaveTrading(v.t.Context(), gatewayv1.SaveTradingRequest_builder{Version: setup.GetVersion(), Editions: setup.GetEditions(), Attendees: 400}.Build())
	if err != nil {
		v.t.Fatal(err)
	}
	for _, sign := range setup.GetSigns() {
		signs = append(signs, "#place="+sign.GetCode())
	}
	return signs
}

// onlyInPacks removes all other editions from the packs, so that a test knows what can be drawn.
func onlyInPacks(ids ...uint32) func(*gatewayv1.Editions) {
	return func(e *gatewayv1.Editions) {
		for _, edition := range e.GetSeries()[0].GetEditions() {
			edition.SetWeight(0)
			if slices.Contains(ids, edition.GetId()) {
				edition.SetWeight(10)
			}
		}
	}
}

// allInPacks undoes onlyInPacks, so that the album shows the whole series again.
func (v *venue) allInPacks() {
	v.t.Helper()
	v.editTrading(func(e *gatewayv1.Editions) {
		for _, edition := range e.GetSeries()[0].GetEditions() {
			edition.SetWeight(10)
		}
	})
}

func (v guest) seesTrading(words string) {
	v.Helper()
	v.visitor.sees(v.textIn(words, "trading"))
}

func (v guest) tapOn(selector string) {
	v.Helper()
	v.click(usable(selector, "true"))
}

// goToFragment changes the address without loading the page, once its dialogs have closed.
func (v guest) goToFragment(fragment string) {
	v.Helper()
	v.until(fmt.Sprintf(`!history.state?.dialogs && (location.hash = %q)`, fragment))
}

// ownsCopies waits until the album shows so many copies of an edition.
func (v guest) ownsCopies(edition, n int) {
	v.Helper()
	v.until(fmt.Sprintf(`(tile => tile && Number(tile.querySelector(".count")?.textContent.slice(1) ?? tile.matches(".owned > *")) === %d)(document.querySelector('.series [value="%d"]'))`, n, edition))
}

// finishAnimations skips to the end of each animation. It pauses the one that closes the celebration of a series.
func (v guest) finishAnimations() {
	v.Helper()
	v.until(`document.getAnimations().every(a => {
		if (a.animationName === "celebration-end" && a.effect.target.querySelector(".completed")) a.pause();
		else if (a.effect.getTiming().iterations !== Infinity) a.finish();
		return true;
	})`)
}

// checkTrading checks a screen's layout once its animations have ended.
func (v guest) checkTrading(screen string) {
	v.Helper()
	v.finishAnimations()
	v.checkLayout("trading-" + screen)
	if *shots != "" {
		v.light("dark")
		v.capture("dark-trading-" + screen)
		v.light("light")
	}
}

// checkTabsFit measures the tabs with their names in each language, on the narrowest phone.
func (v guest) checkTabsFit() {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(320, 640)); err != nil {
		v.Fatal(err)
	}
	for _, lang := range i18n.Languages() {
		var names string
		for _, tab := range []string{"tap", "friends", "collection", "me"} {
			names += fmt.Sprintf("%q,", i18n.Format(lang, "companion/views/"+tab))
		}
		for _, name := range evaluate[[]string](v.window, `(names => {
			const nav = document.querySelector("nav"), copy = nav.cloneNode(true), text = new Range();
			nav.after(copy);
			const links = names.map((textContent, i) => Object.assign(copy.children[i], { textContent, hidden: false, ariaCurrent: "page" }));
			const tight = links.filter(a => (text.selectNodeContents(a), text.getBoundingClientRect().width + 2 > a.offsetWidth || a.offsetWidth < 44));
			copy.remove();
			return tight.map(a => a.textContent);
		})([`+names+`])`) {
			v.Errorf("%s: the tab %q does not fit", lang, name)
		}
	}
}

// TestCompanionTrading has two people open packs, swap, give a pin away and visit places, until the event closes.
func TestCompanionTrading(t *testing.T) {
	t.Parallel()
	const fox, cat, panda, bee, lion, whale, booth = 101, 102, 103, 107, 110, 112, 1_000_001
	camera := browsertest.NewCamera(t)
	v := startVenue(t, camera.Option())
	ana := v.attendee("en", "Ana Silva", "ana@example.org")
	ana.wantTexts("nav a", "Pin", "Friends", "Collection", "Me")
	later := time.Now().AddDate(0, 0, 5).Format(time.DateOnly)
	signs := v.editTrading(func(e *gatewayv1.Editions) {
		e.SetOn(true)
		onlyInPacks(fox)(e)
		e.SetSeries(append(e.GetSeries()[:1], gatewayv1.Series_builder{FirstDay: later}.Build()))
		e.SetPlaces([]*gatewayv1.Edition{
			gatewayv1.Edition_builder{Name: "Robot booth", Limit: 1}.Build(), gatewayv1.Edition_builder{Name: "Closing party", FirstDay: later}.Build(),
		})
	})

	t.Log("A pack whose response is lost shows the same pins")
	ana.tapOn(`nav [href="#collection"][data-badge]`)
	ana.seesTrading("packs({ n: 1 })")
	ana.checkTrading("tab")
	ana.loseResponse("OpenPack")
	ana.tapOn(".packs .act")
	ana.seesTrading("retrying")
	ana.checkTrading("retrying")
	ana.goOnline()
	ana.wantTexts(".reveal small, .reveal .chip", "No. 1", "New", "No. 2", "Spare", "No. 3", "Spare")
	ana.checkTrading("pack")
	ana.tapOn(".reveal .done")
	ana.seesTrading("seriesComplete") // the other pins are withdrawn
	ana.tapOn(".celebration > button")
	ana.ownsCopies(fox, 3)
	ana.seesTrading("noPacks")

	t.Log("A sign that is scanned before joining gives its pin afterwards")
	ben := v.smallPhone("ar")
	ben.setMotion("reduce")
	ben.open(signs[0])
	ben.seesTrading("signJoin")
	ben.seesTrading("signElsewhere")
	ben.checkTrading("welcome")
	ben.open(pinLink(v.browser, v.Fixture, t))
	ben.join("Ben", "ben@example.org")
	ben.seesTrading("visited")
	ben.checkTrading("place")
	ben.tapOn(".reveal .done")

	t.Log("A new friend earns a pack, which changes the trade that the other person is suggested")
	ana.showView("tap")
	ben.goToFragment(fragmentOf(ana.scan()))
	ben.press("connect")
	ana.seesTrading("earned")
	ana.checkTrading("earned")
	v.editTrading(onlyInPacks(cat))
	ben.tapOn(".meeting .open-pack")
	ana.wantTexts(".meeting .terms bdi", "Fox", "Cat")
	v.editTrading(onlyInPacks(lion))
	ben.tapOn(".reveal .act")
	ben.seesTrading("numberOf({ n: 3, all: 40 })")
	v.allInPacks()
	ben.checkTrading("rare")
	ben.tapOn(".reveal .done")

	t.Log("The album names the friend with a spare")
	ana.showView("trade")
	ana.tapOn(fmt.Sprintf(`.available [value="%d"]`, lion))
	ana.seesTrading(`hasSpare({ name: "Ben" })`)
	ana.seesTrading("left({ n: 37, all: 40 })")
	ana.checkTrading("missing")
	ana.tapOn(".sheet .close")
	ana.until(fmt.Sprintf(`!document.querySelector("dialog") && (window.tile = document.querySelector('.series [value="%d"]'), tile.focus(), true)`, lion+1))
	v.editTrading(func(e *gatewayv1.Editions) { e.GetSeries()[0].SetName("Animals") })
	ana.until(`tile.ariaLabel.includes("Animals") && document.activeElement === tile`)

	t.Log("The suggested swap takes two presses to send and one to accept")
	ana.showView("friends")
	ben.showView("me")
	ana.tapOn(".collection .pinboard button")
	ana.wantTexts(".sheet .terms bdi", "Fox", "Cat")
	ana.checkTrading("friend")
	ana.tapOn(".sheet .send")
	ana.seesTrading(`offerTo({ name: "Ben" })`)
	ben.tapOn("#met .trade-offered")
	ben.tapOn(fmt.Sprintf(`.available [value="%d"]`, fox))
	ben.wantTexts(".sheet .trade-cards h2 bdi", "Ana Silva")
	ben.tapOn(".sheet .close")
	ben.until(usable(".trade-received .accept", "true"))
	ben.checkTrading("offer")
	ben.checkView("offer")
	ben.tapOn(".trade-received .accept")
	for _, h := range []handset{ana, ben} {
		h.until(usable(".trade-done", "true"))
		h.checkTrading("done")
		h.tapOn(".trade-done .dismiss")
	}
	ben.ownsCopies(fox, 1)
	ben.ownsCopies(cat, 2)

	t.Log("A gift of an only copy asks first. It can be withdrawn or declined, and its sender learns of the trade after reopening the page")
	give := func() {
		ana.tapOn(".sheet .choose")
		ana.tapOn(fmt.Sprintf(`.compose [name=give][value="%d"]`, cat))
		ana.tapOn(`.compose [name=get][value="0"]`)
		ana.seesTrading("sendGift")
		ana.checkTrading("compose")
		ana.tapOn(".compose + menu .send")
		ana.seesTrading("lastAsk")
		ana.tapOn("dialog .act.danger")
		ana.until(`!document.querySelector(".compose") && document.querySelector(".sheet .withdraw")`)
	}
	give()
	ben.until(usable(".trade-received", "true"))
	ana.tapOn(".sheet .withdraw")
	ben.until(`!document.querySelector(".trading .trade-received")`)
	give()
	ben.showView("friends")
	ben.tapOn(`.switcher [value="list"]`)
	ben.tapOn(".friends summary")
	ben.until(usable(".friends .accept", "true"))
	ben.showView("trade")
	ben.tapOn(".trading .decline")
	ben.until(`!document.querySelector(".trading .trade-received")`)
	ben.showView("friends")
	ben.until(`!document.querySelector(".friends .accept")`)
	ben.showView("trade")
	ana.until(usable(".sheet .choose", "true"))
	ana.tapOn(".sheet .close")
	ana.seesTrading(`offerEnded({ name: "Cat" })`)
	ana.checkTrading("ended")
	ana.tapOn(".collection .pinboard button")
	ben.showView("friends")
	ben.tapOn(".friends .choose") // an offer in return ends the pause after a decline
	ben.tapOn(fmt.Sprintf(`.compose [name=give][value="%d"]`, cat))
	ben.tapOn(".compose + menu .send")
	ben.tapOn(".friends .withdraw")
	ben.until(usable(".friends .choose", "true"))
	ben.showView("trade")
	give()
	ana.tapOn(".sheet .close")
	ana.showView("trade")
	ana.tapOn(fmt.Sprintf(`.available [value="%d"]`, lion))
	ana.wantTexts(".sheet .trade-holder", "Ben has a spare")
	ana.checkTrading("holder")
	ana.tapOn(".sheet .close")
	ana.awaitHistory()
	if err := chromedp.Do(ana.ctx, chromedp.Navigate("about:blank")); err != nil {
		t.Fatal(err)
	}
	ben.tapOn(".trade-received .accept")
	ben.ownsCopies(cat, 3)
	ana.open("#me")
	ana.tapOn("#met .trade-done")
	ana.seesTrading(`gaveTo({ name: "Ben" })`)
	ana.ownsCopies(cat, 0)
	ana.checkTrading("gift")
	ana.tapOn(".trade-done .dismiss")
	v.editTrading(onlyInPacks(panda, bee, whale))
	ana.tapOn(".packs .act")
	ana.until(`document.querySelectorAll(".reveal .copy").length === 3`)
	v.allInPacks()
	ana.checkTrading("mixed")
	ana.tapOn(".reveal .done")
	ana.checkTrading("album")

	t.Log("The album opens offline, and a sign waits for the connection")
	ana.goOffline()
	ana.open(signs[0])
	ana.seesTrading("signWaits")
	ana.ownsCopies(fox, 2)
	ana.checkTrading("offline")
	ana.goOnline()
	ana.seesTrading("refusals.SOLD_OUT")
	ana.checkTrading("sold-out")
	for _, scan := range [][2]string{{signs[0], "again"}, {signs[1], "refusals.WRONG_DAY"}, {"#place=replaced", "oldSign"}} {
		ben.goToFragment("#scan")
		ben.press("pasteLink")
		ben.paste(usable("dialog input", "true"), "http://"+v.host+"/"+scan[0])
		ben.tapOn("dialog .act")
		ben.seesTrading(scan[1])
		ben.tapOn(".reveal .done")
	}
	ben.ownsCopies(booth, 1)
	ana.tapOn(".reveal .done")

	t.Log("The camera reads a sign")
	ana.showView("tap")
	ana.until(fmt.Sprintf(`import("/web/lib/qr.js").then(({ qrCode }) => {
		const frame = document.querySelector(".frame"), other = frame.cloneNode();
		other.append(qrCode(%q, ""));
		return !frame.replaceWith(other);
	})`, "http://"+v.host+"/"+signs[0]))
	camera.Show(ana.screenshot())
	ana.showView("trade")
	ben.goToFragment("#scan")
	ben.seesTrading("again")
	ben.tapOn(".reveal .done")

	t.Log("The form cannot be sent after its pin has gone")
	ben.showView("friends")
	ben.tapOn(".friends .choose")
	ben.tapOn(fmt.Sprintf(`.compose [name=get][value="%d"]`, lion+1))
	v.editTrading(func(e *gatewayv1.Editions) {
		series := e.GetSeries()[0]
		series.SetEditions(slices.DeleteFunc(series.GetEditions(), func(e *gatewayv1.Edition) bool { return e.GetId() == lion+1 }))
	})
	ben.until(`document.querySelector(".compose + menu .send").disabled`)
	ben.checkTrading("gone")

	t.Log("While trading is off, the album stays without actions")
	v.editTrading(func(e *gatewayv1.Editions) { e.SetOn(false) })
	ana.seesTrading("refusals.OFF")
	ana.until(`!` + usable(".trading .act, .trading .choose", "true"))
	ana.ownsCopies(fox, 2)
	ana.checkTrading("off")
	signs = v.editTrading(func(e *gatewayv1.Editions) {
		e.SetOn(true)
		e.SetPlaces(append(e.GetPlaces(), gatewayv1.Edition_builder{Name: "Cellar"}.Build()))
	})

	t.Log("A sign that was scanned offline gives its pin in the grace period")
	ana.goOffline()
	ana.open(signs[2])
	ana.seesTrading("signWaits")
	v.SetClosing(t, client.Now(), harness.Timeout)
	ana.until(`(now => Date.now = () => now() + 20_000)(Date.now)`)
	ana.goOnline()
	ana.seesTrading("visited")
	ana.tapOn(".reveal .done")

	t.Log("After closing, the album stays without actions, and the recap counts the pins")
	ana.seesTrading("refusals.CLOSED")
	ana.until(`!` + usable(".trading .act, nav [data-badge]", "true"))
	ana.ownsCopies(fox, 2)
	ana.checkTabsFit()
	ana.goToFragment("#recap")
	ana.until(usable(".recap img", `/\d trading pins/.test(e.alt)`))
	ana.capture("trading-recap")

	t.Log("The keepsake has the album")
	wearer := poll[string](ana.visitor, `import("/web/companion/model/keepsakes.js").then(m => m.keepsakesIn(0)).then(all => all[0].wearer)`)
	ana.open("&keepsake=0-" + wearer + "#trade")
	ana.wantTexts("nav a", "Pin", "Friends", "Collection")
	ana.ownsCopies(fox, 2)
	ana.checkTrading("keepsake")
}

// pauseLongTimers postpones the page's new timers of 400 ms or more until resumeTimers(), so that a slow test still presses "at once".
const pauseLongTimers = `(start => {
	const resumed = Promise.withResolvers();
	window.setTimeout = (work, ms, ...args) => start(ms >= 400 ? () => resumed.promise.then(() => work(...args)) : work, ms, ...args);
	return window.resumeTimers = () => (resumed.resolve(), window.setTimeout = start);
})(setTimeout)`

// TestCompanionTradePresses presses on the Trade tab while a pack and an offer arrive.
func TestCompanionTradePresses(t *testing.T) {
	t.Parallel()
	const fox, cat = 101, 102
	v := startVenue(t)
	v.editTrading(func(e *gatewayv1.Editions) {
		e.SetOn(true)
		onlyInPacks(fox)(e)
	})
	ana := v.attendee("en", "Ana Silva", "ana@example.org")
	ben := v.attendee("en", "Ben", "ben@example.org")

	t.Log("A pack arrives between the press and the release of Open pack")
	ben.until(usable(`nav [href="#collection"][data-badge]`, "true"))
	updates := ben.holdAll("WatchUpdates")
	ben.goToFragment(fragmentOf(ana.scan()))
	ben.press("connect")
	ana.seesTrading("earned")
	ben.showView("trade")
	ben.seesTrading("packs({ n: 1 })")
	ben.pressDown(usable(".packs .act", "true"))
	updates.Release()
	ben.seesTrading("packs({ n: 2 })")
	ben.release()
	ben.ownsCopies(fox, 3)
	ben.tapOn(".reveal .done")
	ben.seesTrading("seriesComplete")
	ben.tapOn(".celebration > button")
	v.allInPacks()

	t.Log("A first offer puts Accept where the album was")
	ana.showView("trade")
	ben.showView("friends")
	ben.tapOn(".collection .pinboard button")
	give := func() {
		ben.tapOn(".sheet .choose")
		ben.tapOn(".compose + menu .send")
		ben.until(`!document.querySelector(".compose") && document.querySelector(".sheet .withdraw")`)
	}
	give()
	at := ana.locate(usable(".trading .accept", "true"))
	underFinger := func(selector string) string {
		return fmt.Sprintf(`document.elementFromPoint(%d, %d).closest(%q)`, at.X, at.Y, selector)
	}
	ben.tapOn(".sheet .withdraw")
	ana.until(underFinger(".series"))
	updates = ana.holdAll("WatchUpdates")
	give()
	ana.until(pauseLongTimers)
	updates.Release()
	ana.until(underFinger(".accept"))
	ana.clickAt(at)
	ana.until(`resumeTimers()`)
	if evaluate[bool](ana.window, `!`+usable(".trading .accept", "true")) {
		t.Fatal("a press that was meant for the album has accepted the offer")
	}
	ana.tapOn(".trading .decline")
	ben.until(usable(".sheet .choose", "true"))
	ana.ownsCopies(fox, 0)

	t.Log("Both press Offer before they see the other's offer, and trade once")
	v.editTrading(onlyInPacks(cat))
	ana.showView("tap")
	ana.tapOn(".meeting .open-pack")
	ben.wantTexts(".sheet .terms bdi", "Fox", "Cat")
	ana.tapOn(".reveal .done")
	ana.until(usable(".meeting .send", "true"))
	updates = ana.holdAll("WatchUpdates")
	ben.tapOn(".sheet .send")
	ben.until(usable(".sheet .withdraw", "true"))
	response := ana.holdNext("MakeOffer")
	ana.tapOn(".meeting .send")
	ben.until(usable(".sheet .accept", "true"))
	updates.Release()
	ana.until(usable(".meeting .withdraw", "true"))
	response.Release()
	ben.until(usable(".sheet .trade-done", `!document.querySelector(".sheet :is(.accept, .withdraw)")`))
	ben.tapOn(".sheet .close")
	ben.showView("trade")
	ben.ownsCopies(fox, 2)
	ben.ownsCopies(cat, 1)
}
