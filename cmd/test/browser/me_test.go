//go:build browser

package browser

import (
	"fmt"
	"strings"

	"github.com/chromedp/chromedp"
)

// awaitHistory waits while the page leaves the history entry of a closed dialog, which would cancel a navigation.
// It does not use poll, which blocks in a tab that has loaded nothing.
func (v visitor) awaitHistory() {
	const settled = `new Promise(function check(done) {
		if ((history.state?.dialogs ?? 0) <= document.querySelectorAll("dialog[open]").length) done(true);
		else setTimeout(check, 20, done);
	})`
	_, _ = chromedp.Run(v.ctx, chromedp.Evaluate[bool](settled, chromedp.EvalAwaitPromise)) // an error means that the page has unloaded
}

func meRow(page string) string { return fmt.Sprintf(`.pages [href="#me/%s"]`, page) }

// openMe opens the page #me/PAGE through its row.
func (v visitor) openMe(page string) {
	v.Helper()
	v.showView("me")
	v.click(usable(meRow(page), "true"))
	v.until(usable(".subpage h1", `location.hash === "#me/`+page+`"`))
}

func (u engineUser) openMe(page string) {
	u.t.Helper()
	u.Click("nav [href='#me']")
	u.Click(meRow(page))
}

// checkMeFits checks that Me needs no scrolling at 390 x 844. The screen keeps that size.
func (v guest) checkMeFits() {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844)); err != nil {
		v.Fatal(err)
	}
	v.showView("me")
	v.until(usable(meRow("data"), "true"))
	v.capture("me")
	// A toast adds room to scroll while it is shown.
	v.awaitNoToast()
	if height := evaluate[int](v.window, `document.documentElement.scrollHeight`); height > 844 {
		v.Errorf("Me in %s is %d px high, want at most 844", v.lang, height)
	}
}

// checkBack starts in the album. It checks that Back closes one dialog at a time, and that closed dialogs leave no history entries.
func (v guest) checkBack(team, member string) {
	v.Helper()
	back := func() { evaluate[bool](v.window, `history.back() ?? true`) }
	isAt := func(hash string, dialogs int) {
		v.Helper()
		v.until(fmt.Sprintf(`location.hash === %q && document.querySelectorAll("dialog").length === %d && (history.state?.dialogs ?? 0) === %[2]d`, hash, dialogs))
	}
	v.openMe("data")
	v.reload()
	v.click(usable(".up", "true"))
	isAt("#me", 0)
	v.showView("teams")
	v.visitor.press(team)
	v.visitor.press(member)
	v.press("unfriend")
	isAt("#teams", 3)
	back()
	isAt("#teams", 2)
	v.click(usable(".sheet .close", "true"))
	isAt("#teams", 1)
	back()
	isAt("#teams", 0)
	v.visitor.press(team)
	v.reload()
	isAt("#teams", 0)
	back()
	isAt("#collection", 0)
	back()
	isAt("#me", 0)
	back()
	isAt("#teams", 0)
}

// checkSharesContacts turns the phone into an iPhone, and checks that Save all contacts opens the share sheet.
func (v guest) checkSharesContacts(want int) {
	v.Helper()
	v.until(asIPhone + `&& (navigator.canShare = () => true) && (navigator.share = async ({ files }) => { window.sharedFile = files[0]; })`)
	v.press("exportVCard")
	v.showsUnscrolled(".fallback", v.text("chooseContacts"))
	v.capture("share-contacts")
	if got := strings.Count(poll[string](v.visitor, `window.sharedFile?.text()`), "BEGIN:VCARD"); got != want {
		v.Errorf("the shared file has %d contacts, want %d", got, want)
	}
}
