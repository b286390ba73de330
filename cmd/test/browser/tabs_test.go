//go:build browser

package browser

import (
	"fmt"
	"slices"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"pinfold/internal/testkit/browsertest"
)

// These helpers need no word files, so they also work in a tab that was opened offline.

func (v visitor) succeeds(_ any, err error) {
	v.Helper()
	if err != nil {
		v.Fatal(err)
	}
}

// openTab opens another tab of the phone's profile, as the camera app does. An uncaught exception in it fails the test.
func (h handset) openTab(fragment string) (tab handset, closeTab func()) {
	h.Helper()
	ctx, cancel := browsertest.NewTab(h.ctx, h.TB)
	h.Cleanup(cancel)
	h.window = &window{TB: h.TB, ctx: ctx, address: h.address}
	h.succeeds(nil, chromedp.Listen(ctx, func(event any) {
		if e, ok := event.(*runtime.EventExceptionThrown); ok {
			h.Errorf("uncaught exception: %+v", e.ExceptionDetails.Exception)
		}
	}))
	h.succeeds(nil, chromedp.Do(ctx, chromedp.EmulateViewport(h.width, 844), chromedp.Navigate(h.address+fragment)))
	h.labelRequests()
	return h, cancel
}

func (v visitor) setLifecycle(state page.SetWebLifecycleStateState, visible bool) {
	v.Helper()
	v.succeeds(chromedp.Call(v.ctx, emulation.SetFocusEmulationEnabled, emulation.SetFocusEmulationEnabledParams{Enabled: visible}))
	v.succeeds(chromedp.Call(v.ctx, page.SetWebLifecycleState, page.SetWebLifecycleStateParams{State: state}))
}

// freeze hides the tab and suspends its scripts.
func (v visitor) freeze() { v.setLifecycle("frozen", false) }

// thaw resumes a frozen tab, on screen or in the background.
func (v visitor) thaw(visible bool) {
	v.Helper()
	v.setLifecycle("active", visible)
	v.until(fmt.Sprint("document.hidden !== ", visible))
}

// closeDatabase closes the page's IndexedDB connection before each of its next transactions. As on iOS, there is no close event,
// and the transaction throws InvalidStateError.
func (v visitor) closeDatabase(times int) {
	v.Helper()
	v.until(fmt.Sprintf(`(window.closings = %d, window.transaction ??= IDBDatabase.prototype.transaction, IDBDatabase.prototype.transaction = function (...args) {
		if (closings-- > 0) this.close();
		return transaction.apply(this, args);
	})`, times))
}

// holdDatabase makes the page's reads and writes wait until release is called.
func (v visitor) holdDatabase() (release func()) {
	v.Helper()
	v.until(`new Promise(resolve => {
		indexedDB.open("pinfold").onsuccess = ({ target: { result: db } }) => {
			const store = db.transaction("kept", "readwrite").objectStore("kept");
			const hold = () => { store.get(0).onsuccess = () => window.released ? db.close() : (resolve(true), hold()); };
			hold();
		};
	})`)
	return func() { v.until(`window.released = true`) }
}

// hasStored waits until the text is somewhere in IndexedDB.
func (v visitor) hasStored(text string) {
	v.Helper()
	v.until(inStorage(text))
}

// inStorage returns a promise of whether the text is somewhere in IndexedDB.
func inStorage(text string) string {
	return fmt.Sprintf(`new Promise(resolve => {
		indexedDB.open("pinfold").onsuccess = ({ target: { result: db } }) => {
			const reading = (window.transaction ?? db.transaction).call(db, "kept");
			reading.objectStore("kept").getAll().onsuccess = ({ target }) => resolve(JSON.stringify(target.result).includes(%q));
			db.close();
		};
	})`, text)
}

func (v visitor) awaitCached() {
	v.Helper()
	v.until(`navigator.serviceWorker.getRegistration().then(r => r?.active?.state === "activated")`)
}

// collectionSections are the screens of the Collection tab.
var collectionSections = []string{"trade", "awards", "teams", "ranking", "steps"}

// showView opens a tab, or a section of the Collection tab.
func (v visitor) showView(name string) {
	v.Helper()
	link := fmt.Sprintf(`nav [href="#%s"]`, name)
	if slices.Contains(collectionSections, name) {
		v.showView("collection")
		v.until(`location.hash === "#collection" && document.querySelector(".sections > :first-child").ariaCurrent`)
		link = fmt.Sprintf(`.sections [href="#%s"]`, name)
		if evaluate[bool](v.window, "!!"+usable(link, "e.ariaCurrent")) {
			return
		}
	}
	v.click(usable(link, "true"))
	v.until(usable(link, "e.ariaCurrent"))
}

// gatewayReturns waits until the response r to a call with the phone's session meets the condition.
func (v visitor) gatewayReturns(method, request, condition string) {
	v.Helper()
	v.until(fmt.Sprintf(`Promise.all(["app", "pin"].map(name => import("/web/lib/" + name + ".js")))
		.then(async ([{ App }, { SoftwarePin }]) => (await App.of(await SoftwarePin.ofWindow())).call(%q, %s)).then(r => %s)`, method, request, condition))
}
