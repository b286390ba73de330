//go:build browser

package browser

import (
	"fmt"
	"slices"
	"strings"

	"pinfold/internal/testkit/browsertest"
)

// This file has the steps that press and type. All use real mouse and key events. An element is a JavaScript expression: see usable.
//
// A step waits until its control is uncovered, at rest, and neither busy nor settling. It presses once, and redraws the page before the
// release. The test fails if the press is lost or ignored. PINFOLD_TEST_SEED selects the delays of all API responses.
//
// A test of a race chooses the order of events:
//
//	held := v.holdNext("ListFriends") // the response to the next call; holdAll also holds later ones, and a stream's messages
//	held.Await()                      // the server has handled the call
//	held.Release()                    // the page has read the response
//
//	v.pressDown(element)              // waits as click does
//	v.release()                       // redraws, releases on the element and checks the click
//
//	at := v.locate(element)           // where the element is now, even if it is busy or settling
//	v.clickAt(at)                     // these three neither wait nor check
//	v.releaseAt(at)
//	v.keysNow("\r")

func (v visitor) driver() *browsertest.Browser { return browsertest.Attach(v.ctx, v.TB) }

// click waits for the element and clicks it.
func (v visitor) click(element string) {
	v.Helper()
	v.driver().ClickElement(element)
}

// clickUnless clicks the element, unless the condition becomes true first. It reports whether it clicked.
func (v visitor) clickUnless(element, condition string) bool {
	v.Helper()
	return v.driver().ClickUnless(element, condition)
}

// expand waits for a details element, and opens it if it is closed.
func (v visitor) expand(details string) {
	v.Helper()
	v.clickUnless("("+details+`)?.querySelector("summary")`, "("+details+")?.open")
}

// paste waits for a field or a select, and replaces its value. The field keeps the focus.
func (v visitor) paste(element, text string) {
	v.Helper()
	v.driver().Fill(element, text)
}

// keys presses keys. Enter and Space wait for the control that they click.
func (v visitor) keys(keys string) {
	v.Helper()
	v.driver().Keys(keys)
}

func (v visitor) holdNext(method string) browsertest.Hold {
	v.Helper()
	return v.driver().HoldNext(method)
}

func (v visitor) holdAll(method string) browsertest.Hold {
	v.Helper()
	return v.driver().HoldAll(method)
}

func (v visitor) pressDown(element string) {
	v.Helper()
	v.driver().PressDown(element)
}

func (v visitor) release() {
	v.Helper()
	v.driver().Release()
}

func (v visitor) locate(element string) browsertest.Point {
	v.Helper()
	return v.driver().Locate(element)
}

func (v visitor) clickAt(at browsertest.Point) {
	v.Helper()
	v.driver().ClickAt(at)
}

func (v visitor) releaseAt(at browsertest.Point) {
	v.Helper()
	v.driver().ReleaseAt(at)
}

func (v visitor) keysNow(keys string) {
	v.Helper()
	v.driver().KeysNow(keys)
}

// usable returns an expression for the last element that matches the selector and the condition on e, if it is visible and not busy.
func usable(selector, condition string) string {
	return fmt.Sprintf(`[...document.querySelectorAll(%q)].filter(e => e.checkVisibility() && %s).slice(-1).find(e => e.ariaDisabled !== "true")`, selector, condition)
}

// labelled returns an expression for the last visible control whose label starts with the text.
func labelled(label string) string {
	return usable("input, select, textarea", fmt.Sprintf(`(e.labels[0]?.textContent ?? e.ariaLabel ?? "").trim().startsWith(%q)`, label))
}

// press clicks the last button, link or summary whose name starts with the given text.
func (v visitor) press(name string) {
	v.Helper()
	v.click(usable("button, a, summary", fmt.Sprintf(`(e.innerText.trim() || e.ariaLabel || "").startsWith(%q)`, name)))
}

// write fills in the first visible field whose label starts with the given text.
func (v visitor) write(field, text string) {
	v.Helper()
	v.paste(fmt.Sprintf(`[...document.querySelectorAll("label")].find(l => l.checkVisibility() && l.innerText.startsWith(%q))?.control`, field), text)
}

// tabTo presses the tabulator until it comes to what is called so.
func (v visitor) tabTo(name string) {
	v.Helper()
	for range 100 {
		if v.keys("\t"); evaluate[bool](v.window, fmt.Sprintf(`(e => (e.innerText?.trim() || e.ariaLabel || e.labels?.[0].innerText || "").startsWith(%q))(document.activeElement)`, name)) {
			return
		}
	}
	v.Fatalf("the tabulator does not come to %q: the page says\n%s", name, evaluate[string](v.window, `document.body?.innerText ?? ""`))
}

// press clicks the control with that name, using the mouse.
func (v guest) press(words string) {
	v.Helper()
	if view, ok := strings.CutPrefix(words, "views."); ok && slices.Contains(collectionSections, view) {
		v.showView(view)
		return
	}
	name, among := v.text(words), "button, a, summary, .box"
	if strings.HasPrefix(words, "views.") { // a friend may be called alike
		among = "nav a"
	}
	v.click(usable(among, fmt.Sprintf(`e.innerText.trim().startsWith(%q)`, name)))
}

// confirm presses a button, and then the one in the dialog that asks for confirmation.
func (v guest) confirm(words string) {
	v.Helper()
	v.press(words)
	v.click(usable("dialog[open] .danger", "true"))
}

// fills replaces the value of the field that matches a selector.
func (o officer) fills(field, text string) {
	o.Helper()
	o.paste(usable(field, "true"), text)
}

// clicks clicks the last button with exactly that name.
func (o officer) clicks(name string) {
	o.Helper()
	o.click(usable("button", fmt.Sprintf(`e.innerText.trim() === %q`, name)))
}

// enters replaces the value of a field or a select, and presses Tab to commit it.
func (o officer) enters(label, text string) {
	o.Helper()
	o.paste(labelled(label), text)
	o.keys("\t")
}
