//go:build browser

package browser

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// TestCompanionPacedEvening plays an evening for 20 people with the default settings.
func TestCompanionPacedEvening(t *testing.T) {
	t.Parallel()
	startPacedEvent(t, 20, 1).play("en", "ar")
}

// play follows two people from before the opening to the keepsake. Packs are random, so the crowd gives them the pins that a step needs.
func (e *pacedEvent) play(anaLang, benLang string) {
	ana, ben := e.newPlayer(anaLang, "Ana"), e.newPlayer(benLang, "Ben")
	e.tryEarly(ana, ben)
	e.advance(e.opens.Add(time.Minute), ana, ben)
	e.mingle(1)
	e.mingle(2)
	e.meetAndTrade(ana, ben)
	e.completeSeries(ana)
	e.showOff(ana, ben)
	for day := 1; day < e.days; day++ {
		e.useUpPacks(ana, "dailyLimit")
		e.advance(e.opens.AddDate(0, 0, day), ana, ben)
		ana.showView("trade")
		ana.until(usable(".packs .act", "true") + ` && document.querySelector(".pool").textContent`)
		ana.check(fmt.Sprint("day", day+1))
		e.mingle(2 + day)
	}
	e.useUpPacks(ana, "noMorePacks")
	e.lookBack(ana)
	if s := ana.screens; *pictures != "" {
		keep(e.browser, e.t, "trading", 300, s["collection"], s["offer-card"], s["rare-owned"], s["worn"])
	}
}

// openPack opens a pack with a button, and closes it again.
func (p player) openPack(button string) {
	p.Helper()
	p.tapOn(button)
	p.until(`document.querySelectorAll(".reveal .copy").length === 3`)
	p.check("pack")
	p.tapOn(".reveal .done")
}

// missing waits until the album has so many copies from packs, and returns the common pins that it lacks.
func (p player) missing(copies int) []uint32 {
	p.Helper()
	p.showView("trade")
	p.until(fmt.Sprintf(`[...document.querySelectorAll(".series:first-child .owned")].reduce((n, tile) => n + Number(tile.querySelector(".count")?.textContent.slice(1) ?? 1), 0) === %d`, copies))
	defer p.showView("tap")
	return evaluate[[]uint32](p.window, `Array.from(document.querySelectorAll(".series .locked:has(~ .extras) button"), tile => Number(tile.value))`)
}

// giveAll has the crowd offer one copy of each edition, which the player accepts on the first screen.
func (e *pacedEvent) giveAll(p player, editions ...uint32) {
	e.t.Helper()
	for _, edition := range editions {
		if !e.offerGift(p, edition) {
			e.t.Fatalf("nobody has edition %d", edition)
		}
	}
	p.acceptAll(len(editions))
}

func (p player) acceptAll(offers int) {
	p.Helper()
	if offers > 1 {
		p.seesTrading(fmt.Sprintf("offers({ n: %d })", offers))
		p.check("offers")
	}
	p.tapOn(".offers-line")
	for left := offers; left > 0; left-- {
		p.until(fmt.Sprintf(`document.querySelectorAll(".sheet .accept").length === %d`, left))
		p.check("offers-sheet")
		p.tapOn(".sheet .accept")
	}
	p.until(`!document.querySelector(".sheet .accept, .celebration .completed")`)
	p.tapOn(".sheet .close")
}

func (e *pacedEvent) tryEarly(ana, ben player) {
	e.t.Log("Before the opening, a pack has no rare pin, and a sign must be scanned again")
	ana.showView("trade")
	ana.seesTrading("poolEarly")
	ana.check("early")
	ana.tabTo(ana.textIn("open", "trading"))
	ana.keys("\r")
	ana.until(`document.querySelectorAll(".reveal .copy:not(.rare)").length === 3 && !document.querySelector(".packs .act")`)
	ana.keys("\r")
	ana.until(`document.activeElement.matches(".packs")`)
	ana.goToFragment(e.sign)
	ana.seesTrading("signEarly")
	ana.wantTexts(".reveal bdi", "Robot booth")
	ana.check("sign-early")
	ana.tapOn(".reveal .done")
	ben.showView("trade")
	ben.openPack(".packs .act")
}

func (e *pacedEvent) meetAndTrade(ana, ben player) {
	forAna := ana.missing(3)[0]
	forBen := slices.DeleteFunc(ben.missing(3), func(id uint32) bool { return id == forAna })[0]
	e.giveAll(ana, forBen, forBen)
	e.giveAll(ben, forAna, forAna)
	ana.tapOn(".meeting .close")
	ben.tapOn(".meeting .close")

	e.t.Log("The contact neither waits nor moves for the suggested trade")
	spares := ana.holdAll("ListSpares")
	ben.goToFragment(fragmentOf(ana.scan()))
	ben.press("connect")
	ana.friends[ben.wearer] = true
	spares.Await()
	ana.visitor.sees("ben@example.org")
	ana.check("met")
	ana.showsUnscrolled(".meeting .act", ana.text("saveContact"))
	const contactTop = `document.querySelector(".meeting .contacts").getBoundingClientRect().top + scrollY`
	top := evaluate[float64](ana.window, contactTop)
	spares.Release()
	ana.until(usable(".meeting .send", "true"))

	e.t.Log("An offer stays on the first screen, and is accepted on the friend's card")
	ben.until(usable(".meeting .send", "true"))
	ben.tapOn(".meeting .choose")
	ben.check("compose")
	ben.tapOn(".sheet .close")
	ben.check("suggested")
	ben.tapOn(".meeting .send")
	ben.until(usable(".meeting .withdraw", "true"))
	ben.check("sent")
	ana.until(usable(".offers-line", "true"))
	if now := evaluate[float64](ana.window, contactTop); now != top {
		e.t.Errorf("the contact has moved from %v to %v", top, now)
	}
	ana.open("#tap")
	ana.showsUnscrolled(".offers-line", "Ben")
	ana.showsUnscrolled(".meeting .contacts", "ben@example.org")
	ana.displayedCode()
	ana.check("offer")
	ana.locate(usable(".meeting .accept", "true"))
	ana.check("offer-card")
	ana.tapOn(".meeting .accept")
	ben.until(usable(".meeting .trade-done", "true"))
	ben.check("traded")
	ana.until(`!document.querySelector(".offers-line") && document.activeElement.matches(".meeting .trade-cards")`)

	e.t.Log("A pack returns to the card")
	ana.openPack(".meeting .open-pack")
	ana.until(`document.activeElement.matches(".meeting .next-step button")`)
	ana.check("after-pack")
}

func (e *pacedEvent) completeSeries(ana player) {
	e.t.Log("The common pins complete the series, which is celebrated once")
	missing := ana.missing(8)
	ana.showView("trade")
	ana.until(`document.querySelector(".pool").textContent`)
	ana.check("collection")
	ana.tapOn(".extras ~ .locked button")
	ana.check("rare-missing")
	ana.tapOn(".sheet .close")
	ana.check("extras")
	ana.showView("tap")
	e.giveAll(ana, missing...)
	ana.seesTrading("seriesComplete")
	ana.check("celebration")
	ana.tapOn(".completed .act")
	ana.until(`document.querySelectorAll(".reveal .copy").length === 9`)
	ana.check("series")
	ana.tapOn(".reveal .done")

	ana.open(e.sign)
	ana.seesTrading("visited")
	ana.check("place")
	ana.tapOn(".reveal .done")
	ana.showView("tap")
	ana.wantTexts(".celebration .completed")
}

// showOff has Ana wear a rare pin, if anyone in the crowd has found one.
func (e *pacedEvent) showOff(ana, ben player) {
	if !slices.ContainsFunc([]uint32{110, 111, 112}, func(rare uint32) bool { return e.offerGift(ana, rare) }) {
		return
	}
	ana.acceptAll(1)
	ana.showView("trade")
	ana.tapOn(".extras ~ .owned button")
	ana.check("rare-owned")
	ana.tapOn(".sheet .wear-copy")
	ana.until(usable(".sheet .take-off", "true"))
	ana.tapOn(".sheet .close")
	ana.showView("tap")
	ana.check("worn")
	ben.showView("friends")
	ben.click(usable(".pinboard button", `/Ana.*\d/.test(e.textContent)`))
	ben.check("friend-worn")
}

// useUpPacks has the player meet people and open packs until the day's limit, and checks the hint about the next pack.
func (e *pacedEvent) useUpPacks(p player, hint string) {
	e.t.Log("After the day's last pack, the hint is", hint)
	for _, person := range e.crowd {
		if p.friends[person] {
			continue
		}
		p.showView("tap")
		e.meet(p, person)
		p.showView("trade")
		atLimit := fmt.Sprintf(`document.querySelector(".packs small").textContent === %q`, p.textIn(hint, "trading"))
		if !p.clickUnless(usable(".packs .act", "true"), atLimit) {
			p.check(hint)
			return
		}
		for p.clickUnless(usable(".reveal .act", "true"), `document.querySelector(".reveal .copy") && !document.querySelector(".packs .act")`) {
			p.Log("The next pack")
		}
		p.tapOn(".reveal .done")
	}
	e.t.Fatal("the packs had no daily limit")
}

func (e *pacedEvent) lookBack(ana player) {
	e.t.Log("The recap and the keepsake name the completed series")
	e.advance(e.closes.Add(time.Minute), ana)
	ana.showView("trade")
	ana.seesTrading("refusals.CLOSED")
	ana.check("closed")
	completed := ana.textIn(fmt.Sprintf("completed({ name: %q })", ana.textIn("series({ n: 1 })", "trading")), "trading")
	ana.goToFragment("#recap")
	ana.until(usable(".recap img", fmt.Sprintf("e.alt.includes(%q)", completed)))
	ana.check("recap")
	ana.open("&keepsake=0-" + ana.wearer.String())
	ana.visitor.sees(completed)
	ana.check("keepsake")
}
