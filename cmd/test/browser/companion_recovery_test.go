//go:build browser

package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
)

// openBoard signs in to the board in its own browser profile.
func (v *venue) openBoard() officer {
	v.t.Helper()
	ctx, cancel := browsertest.NewTab(v.browser, v.t, chromedp.WithNewBrowserContext())
	v.t.Cleanup(cancel)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1280, 900), chromedp.Navigate("http://"+v.host+"/board?lang=en")); err != nil {
		v.t.Fatal(err)
	}
	o := officer{visitor{&window{TB: v.t, ctx: ctx}}}
	o.fills("#token", v.OperatorToken(v.t, "register", "support"))
	return o
}

// readCode returns the link in the QR code of the open dialog and the code as printed, and closes the dialog.
func (v visitor) readCode() (link, printed string) {
	v.Helper()
	printed = poll[string](v, `document.querySelector(".code :is(code, output)")?.textContent`)
	link = v.scan()
	v.click(`document.querySelector("dialog[open] > form > menu button")`)
	v.until(`!document.querySelector("dialog")`)
	return link, printed
}

// issue finds a person by support id, fills in the dialog of an action, and reads the resulting code.
func (o officer) issue(action, supportID string) (link, printed string) {
	o.Helper()
	o.fills("#who", supportID)
	o.sees(supportID)
	o.click(usable("#desk button", fmt.Sprintf(`e.innerText === %q`, action)))
	o.click(usable("dialog [type=checkbox]", "true"))
	if action == "Replace" {
		o.fills("dialog select", "RETIREMENT_LOST")
		o.fills("dialog input[pattern]", supportID[len(supportID)-4:])
	}
	o.clicks(action)
	return o.readCode()
}

func (v guest) supportID() string {
	v.Helper()
	v.press("views.me")
	return poll[string](v.visitor, usable("#support-id", "true")+"?.textContent")
}

func (v guest) typeCode(text string) {
	v.Helper()
	v.paste(usable("[name=code]", "true"), text)
	v.press("useCode")
}

// isAna checks that the account has Ana's friend and her private note.
func (v guest) isAna() {
	v.Helper()
	v.atHome()
	v.until(usable(".owner", `e.innerText.startsWith("Ana")`)) // her code has the name on every device
	v.hasFriends(1)
	v.showLayout("list")
	v.click(usable(".friends summary", `e.innerText.includes("Ben")`))
	v.until(`document.querySelector(".friends textarea")?.value === "Wants the slides"`)
}

// TestCompanionRecovery takes one account from the board's join code through every way of moving it to another phone.
func TestCompanionRecovery(t *testing.T) {
	t.Parallel()
	v := startVenue(t)
	desk := v.openBoard()

	t.Log("Ana joins with the board's QR code, and the response is lost")
	desk.clicks("Walk-in")
	desk.click(usable("dialog .act", "true"))
	invitation, _ := desk.readCode()
	ana := v.newPhone("en")
	ana.follow(invitation)
	ana.loseResponse("Redeem")
	ana.press("redeem.CODE_KIND_JOIN.action")
	ana.sees("needsConnection")
	ana.setOnline(true)
	ana.open("")
	ana.introduce("Ana", "")
	ana.atHome()
	ben := v.attendee("en", "Ben", "")
	ben.connectTo(ana.scan())
	ana.sees("remindLink")
	ana.showLayout("list")
	ana.click(usable(".friends summary", "true"))
	ana.paste(usable(".friends textarea", "true"), "Wants the slides")
	ana.keys("\t")
	ana.sees("saved")

	t.Log("Her own invitation opens her account; a second one does not replace it")
	ana.follow(invitation)
	ana.isAna()
	second := pinLink(v.browser, v.Fixture, t)
	ana.open(second)
	ana.sees("secondInvitation")
	ana.picture("account-second")
	ana.press("keepAccount")
	ana.isAna()
	cleo := v.newPhone("en")
	cleo.open(second)
	cleo.join("Cleo", "")

	t.Log("She adds a tablet, and her phone is told")
	ana.openMe("recovery")
	ana.press("saveLink")
	ana.sees("recoveryLinkMeans")
	ana.picture("account-link")
	recovery, _ := ana.readCode()
	ana.openMe("devices")
	ana.press("addDevice")
	device, printed := ana.readCode()
	ana.follow(device)
	ana.sees("ownCode")
	ana.press("openAccount")
	tablet := v.newPhone("fr")
	tablet.typeCode("abc")
	tablet.sees("notACode")
	tablet.typeCode(invitation)
	tablet.press("noLuck")
	tablet.sees("elsewhereGone")
	tablet.until("!" + usable("button", fmt.Sprintf("e.innerText === %q", tablet.text("move")))) // Ana has a friend
	tablet.picture("account-spent")
	tablet.typeCode(" " + strings.ReplaceAll(printed, "-", " "))
	tablet.press("redeem.CODE_KIND_DEVICE.action")
	tablet.isAna()
	ana.reload()
	ana.sees("remindDevice")

	t.Log("A phone with empty storage uses the recovery link, which is replaced")
	cleared := v.newPhone("ja")
	cleared.follow(recovery)
	cleared.press("redeem.CODE_KIND_RECOVERY.action")
	cleared.sees("newRecoveryLink")
	cleared.reload()
	replacement := cleared.scan()
	cleared.picture("account-recovered")
	cleared.press("proceed")
	cleared.isAna()
	next := v.newPhone("en")
	next.follow(recovery)
	next.sees("problems.CODE_SPENT")
	next.follow(replacement)
	next.sees("redeem.CODE_KIND_RECOVERY.about")

	t.Log("Desk recovery removes the earlier phones and voids their codes")
	link, _ := desk.issue("Recover account", ana.supportID())
	next.follow(link)
	next.press("redeem.CODE_KIND_DESK.action")
	next.isAna()
	nextID := next.supportID()
	next.openMe("devices")
	for _, how := range []string{"DEVICE", "RECOVERY", "DESK"} {
		next.sees("addedBy.CODE_KIND_" + how)
	}
	next.picture("account-me")
	ana.sees("problems.RETIRED_PIN")
	ana.typeCode(replacement)
	ana.sees("problems.CODE_SPENT")

	t.Log("The code from Replace can be typed on the welcome screen")
	_, earlier := desk.issue("Replace", nextID)
	ana.typeCode(strings.ToLower(earlier))
	ana.press("redeem.CODE_KIND_DESK.action")
	ana.isAna()

	t.Log("A desk code can be typed under Me, and after reporting the pin lost")
	_, printed = desk.issue("Recover account", ana.supportID())
	ana.openMe("devices")
	ana.press("another")
	ana.typeCode(printed)
	ana.press("redeem.CODE_KIND_DESK.action")
	ana.isAna()
	_, printed = desk.issue("Recover account", ana.supportID())
	ana.reportOwnPinLost()
	ana.typeCode(printed)
	ana.press("redeem.CODE_KIND_DESK.action")
	ana.isAna()

	t.Log("An old link does not displace the recovered account, which still makes friends")
	ana.open("#pin=" + strings.ToLower(strings.ReplaceAll(earlier, "-", "")))
	ana.isAna()
	evaluate[bool](ana.window, `sessionStorage.clear() ?? true`) // as in the new tab of a scan
	ana.connectTo(cleo.scan())
	ana.hasFriends(2)
	v.audit()
}

// reportOwnPinLost does what the page offers only for a hardware pin.
func (v guest) reportOwnPinLost() {
	v.Helper()
	evaluate[bool](v.window, `(async () => {
		const { SoftwarePin } = await import("/web/lib/pin.js"), { App } = await import("/web/lib/app.js"), pin = await SoftwarePin.ofWindow();
		await (await App.of(pin)).consent("lost", pin.id, "ReportLost", { pin: pin.id });
		return true;
	})()`)
	v.reload()
	v.sees("lostNow")
}
