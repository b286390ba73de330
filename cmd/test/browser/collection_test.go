//go:build browser

package browser

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// teamEvent is an event with teams, and a browser.
type teamEvent struct {
	invitedEvent
	host, branding string
}

func startTeamEvent(ctx context.Context, t *testing.T, rules string, teams ...string) teamEvent {
	t.Helper()
	dir, at := t.TempDir(), harness.FreeAddress(t)
	writeFiles(t, dir, map[string]string{"teams.csv": "name\n" + strings.Join(teams, "\n")})
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP, c.Rules, c.Branding = at, cmdutil.RulesFile(rules), dir })
	return teamEvent{invitedEvent{w, t, startBrowser(ctx, t, noCamera), "http://" + at}, at, dir}
}

func emailOf(name string) string { return strings.ToLower(strings.Fields(name)[0]) + "@example.org" }

// inviteMember returns the code of a new invitation.
func (e teamEvent) inviteMember(name, organisation string) string {
	e.t.Helper()
	_, code, _ := strings.Cut(e.invite(gatewayv1.Attendee_builder{Name: name, Organisation: organisation, Email: emailOf(name)})[0], "#pin=")
	return code
}

// member joins without a browser, and shares the organisation of the invitation.
func (e teamEvent) member(name, organisation string) *harness.Person {
	e.t.Helper()
	p := &(&harness.CodeEvent{Fixture: e.Fixture, T: e.t}).RedeemOnNewPhone(e.inviteMember(name, organisation)).Person
	e.SetCard(e.t, p, contactCard(name, organisation, "", "", emailOf(name)))
	return p
}

// phone joins in a new browser profile.
func (e teamEvent) phone(name, organisation string) guest {
	e.t.Helper()
	v := look{"en", 390, "light"}.visit(e.browser, e.t, e.host, "#pin="+e.inviteMember(name, organisation))
	v.press("redeem.CODE_KIND_JOIN.action")
	v.press("shareAndContinue")
	v.atHome()
	return v
}

// showLayout opens Friends as the pin board ("people"), the album ("teams") or the list ("list").
func (v visitor) showLayout(name string) {
	v.Helper()
	v.showView("friends")
	v.click(usable(".switcher [value="+name+"]", "true"))
	v.until(usable(".switcher [value="+name+"]", `e.ariaPressed === "true"`))
}

// stored returns a promise of whether the browser has stored a part of the wearer's data that meets the condition.
func stored(condition string) string {
	return `import("/web/lib/store.js").then(s => s.change(c => c.list(["memory"]))).then(all => all.some(part => ` + condition + `))`
}

// showsPin waits until a pin with these parts, given as a JavaScript object, is drawn.
func (v visitor) showsPin(selector, parts string) {
	v.Helper()
	v.until(usable(selector+" .enamel", fmt.Sprintf(`e.firstChild?.width && Object.entries(%s).every(([part, id]) => e.pin.design[part] === id)`, parts)))
}

// showsTexts waits until the visible elements that match the selector have exactly these texts.
func (v visitor) showsTexts(selector string, texts ...string) {
	v.Helper()
	v.until(fmt.Sprintf(`[...document.querySelectorAll(%q)].filter(e => e.checkVisibility()).map(e => e.textContent).join() === %q`, selector, strings.Join(texts, ",")))
}

// choose selects the editor's option with this name.
func (v visitor) choose(name string) {
	v.Helper()
	v.click(usable(".choices input", fmt.Sprintf(`e.ariaLabel === %q`, name)))
}

func (v visitor) setMotion(preference string) {
	v.Helper()
	media := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: preference}}}
	if _, err := chromedp.Call(v.ctx, emulation.SetEmulatedMedia, media); err != nil {
		v.Fatal(err)
	}
}

// holdSwaps pauses each swap animation as it starts, and lists it in window.swaps.
const holdSwaps = `(animate => !!(window.swaps = [], Element.prototype.animate = function (...args) {
	const animation = animate.apply(this, args);
	if (animation.id === "swap") swaps.push((animation.pause(), animation));
	return animation;
}))(Element.prototype.animate)`

// TestCompanionCollection follows two people who design a pin, meet, and find each other under Friends and Teams.
func TestCompanionCollection(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 6*harness.Timeout)
	defer cancel()
	e := startTeamEvent(ctx, t, qrRules(t, ""), "Northwind", "Équipe Atlas", "Harbour Rowing")
	ana, ben := e.phone("Ana Silva", "Harbour Rowing"), e.phone("Ben Okafor", "Northwind")

	t.Log("Northwind's only member has its pin")
	ben.sees("teamCount({ n: 1, all: 3 })")

	t.Log("Ben designs his pin with the keyboard, and wears it while the call fails")
	ben.press("editPin")
	ben.until(usable(".choices :checked", "true"))
	ben.checkView("editor")
	ben.until(`document.querySelectorAll("[name=ribbon]:disabled").length === 3 && document.querySelector("[name=background]:disabled").ariaLabel === "Aquatics (locked)"`)
	ben.press("shuffle")
	ben.choose("Shield")
	ben.choose("Fox")
	ben.sees("notWorn")
	before := evaluate[string](ben.window, `(input => (input.focus(), input.ariaLabel))(document.querySelector("[name=palette]:checked"))`)
	ben.keys(kb.ArrowRight)
	ben.until(fmt.Sprintf(`(e => e.checked && e.ariaLabel !== %q && document.querySelector(".showcase").ariaLabel.includes(e.ariaLabel))(document.activeElement)`, before))
	design := evaluate[string](ben.window, `JSON.stringify(document.querySelector(".showcase .enamel").pin.design)`)
	ben.failCalls("SetDesign")
	ben.press("wear")
	ben.sees("wornOffline")
	ben.open("#tap")
	ben.showsPin(".my-pin", design)
	ben.showsPin(".my-pin", `{ shape: "shield", motif: "fox" }`)
	ben.failCalls()

	t.Log("Meeting swaps pins, and neither the next scan nor the contact waits for the animation")
	ben.follow(ana.scan())
	ben.setMotion("reduce")
	for _, v := range []guest{ana, ben} {
		evaluate[bool](v.window, holdSwaps)
	}
	ben.press("connect")
	ana.showsPin(".arrival", design)
	ana.until(`swaps.length > 0 && document.querySelector(".leaving .enamel")`)
	ana.celebrates("Aquatics")
	for _, ms := range []int{300, 800} {
		evaluate[bool](ana.window, fmt.Sprintf(`swaps.every(swap => swap.currentTime = %d)`, ms))
		ana.displayedCode()
		ana.showsUnscrolled(".meeting a[href^=mailto]", "ben@example.org")
	}
	evaluate[bool](ana.window, `swaps.every(swap => !swap.finish())`)
	ana.until(`!document.querySelector(".leaving")`)
	for _, v := range []guest{ana, ben} {
		v.sees("pinNumber({ n: 1 })")
		v.sees("newTeamPin({ n: 2, all: 3 })")
	}
	if n := evaluate[int](ben.window, `swaps.length`); n != 0 {
		t.Errorf("%d animations with reduced motion", n)
	}

	t.Log("A second member of a team brings no team pin")
	(&venue{Fixture: e.Fixture, t: t, browser: e.browser}).scanAll(ana.scan(), []*harness.Person{e.member("Cleo Martin", "northwind")})
	ana.sees("pinNumber({ n: 2 })")
	ana.until(`!document.querySelector(".meeting b")`)

	t.Log("The board follows Ben's pin, and opens his contact")
	ana.open("#friends")
	ana.showsTexts(".pinboard bdi", "Cleo Martin", "Ben Okafor")
	ben.press("editPin")
	ben.choose("Aquatics")
	ben.press("wear")
	ben.sees("worn")
	ana.showsPin(".pinboard li:last-child", `{ shape: "shield", background: "aquatics" }`)
	ana.write("Search", "okaf")
	ana.showsTexts(".pinboard bdi", "Ben Okafor")
	ana.visitor.press("Ben Okafor")
	ana.showsTexts(".sheet dd", "ben@example.org")
	ana.checkView("a friend's sheet")
	ana.paste(usable(".sheet textarea", "true"), "Rows on Sundays")
	ana.sees("saved")
	ana.keys(kb.Escape)
	ana.until(`!document.querySelector("dialog")`)
	ana.write("Search", "sundays")
	ana.showsTexts(".pinboard bdi", "Ben Okafor")
	ana.write("Search", "")

	t.Log("The layout is remembered")
	ana.showLayout("list")
	ana.until(stored(`part.name === "list"`))
	ana.open("#friends")
	ana.until(usable(".friends summary", "true"))
	ana.showsUnscrolled(".exports button", ana.text("exportVCard"))

	t.Log("Collection names the missing teams, also after a reload")
	ana.showView("teams")
	ana.reload()
	ana.write("Search teams", "equipe")
	ana.showsTexts(".album bdi", "Équipe Atlas")
	ana.write("Search teams", "")
	ana.sees("teamPins({ n: 2, all: 3 })")
	ana.showsTexts(".album .locked bdi", "Équipe Atlas")
	ana.showsTexts(".album small", "2 friends", "To find", "Your team")
	for _, accent := range []string{"#ff0000", "#000000", "#00ff00", "#ffffff"} {
		writeFiles(t, e.branding, map[string]string{"accent.txt": accent})
		ana.until(fmt.Sprintf(`getComputedStyle(document.body).getPropertyValue("--fill") === %q`, accent))
		ana.checkView("album in " + accent)
	}
	ana.capture("album")
	ana.checkBack("Northwind", "Ben Okafor")
	ana.visitor.press("Northwind")
	ana.showsTexts(".sheet .pinboard bdi", "Cleo Martin", "Ben Okafor")
	ana.checkView("a team's sheet")

	t.Log("The team's pin leaves with its last member")
	for _, name := range []string{"Cleo Martin", "Ben Okafor"} {
		ana.visitor.press(name)
		ana.confirm("unfriend")
		ana.until(`document.querySelectorAll("dialog").length === 1`)
	}
	ana.sees("howToCollect")
	ana.sees("teamPins({ n: 1, all: 3 })")

	t.Log("A colleague brings no team pin. If he erases his account, the open screens say so")
	ana.open("#tap")
	dai := e.member("Dai Evans", "Harbour Rowing")
	(&venue{Fixture: e.Fixture, t: t, browser: e.browser}).scanAll(ana.scan(), []*harness.Person{dai})
	ana.showsTexts(".meeting strong, .meeting b", "Dai Evans")
	if err := dai.Session.EraseMe(ctx); err != nil {
		t.Fatal(err)
	}
	ana.showsTexts(".meeting strong, .meeting .no-contact, .meeting .act", "Left the event", "They have left and erased their account.")
	ana.showLayout("people")
	ana.showsTexts(".pinboard li:has(.empty-pin) bdi", "Left the event")
}

// TestCompanionDesignRefused has an operator revoke a background while a design that uses it waits on the phone.
func TestCompanionDesignRefused(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 4*harness.Timeout)
	defer cancel()
	w, at := startAwardsEvent(t)
	me := star(t, w, 2)
	v := guest{visitor: wear(startBrowser(ctx, t), t, at, me)}
	v.showView("collection")
	v.wantTexts(".sections a", "Awards", "Ranking", "Steps")
	v.browse(v.address + "#design")
	v.choose("Archery")
	v.choose("Bronze medal")
	v.failCalls("SetDesign")
	v.visitor.press("Wear it")
	v.sees("wornOffline")
	if _, err := w.OperatorWith(t, "direct").RevokeBackground(ctx, me.Wearer, "archery", logv1.Revocation_REVOCATION_ERROR); err != nil {
		t.Fatal(err)
	}
	v.until(`![...document.querySelectorAll("[name=background]:enabled")].some(e => e.ariaLabel === "Archery")`)
	v.failCalls()
	v.sees("notEarned")
	v.showView("tap")
	v.visitor.press("Not saved")
	v.choose("Fox")
	v.visitor.press("Wear it")
	v.sees("worn")
	got, err := gatewayv1.NewCollectionServiceClient(me.Session).GetDesign(ctx, &gatewayv1.GetDesignRequest{})
	if d := got.GetDesign(); err != nil || d.GetMotif() != "fox" || d.GetRibbon() != "bronze" || d.GetBackground() != "" {
		t.Errorf("got %v, %v; want a fox with a bronze ribbon", got, err)
	}
}
