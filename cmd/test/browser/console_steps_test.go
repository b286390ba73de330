//go:build browser

package browser

import (
	_ "embed"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/access"
)

// This file has the steps that all pages of the organiser's console share. They use the English pages.

// organiser signs in to the board with every role and the organiser permission, in a new browser profile.
func (e invitedEvent) organiser(name string) officer {
	e.t.Helper()
	token := harness.MustRun(e.t, "admin", "token", "--role", "register,support,audit,direct", "--organiser", "--name", name,
		"--key", filepath.Join(filepath.Dir(e.At.Token), access.OperatorKeyFile))
	return signInDesk(e.browser, e.t, e.url+"/board#token="+strings.TrimSpace(token), 1280)
}

// opens follows the menu's link to a page, and waits until the page is shown.
func (o officer) opens(page string) {
	o.Helper()
	link := fmt.Sprintf(`[...document.querySelectorAll("#tabs a")].find(e => e.textContent.startsWith(%q))`, page)
	o.clickUnless(usable("#menu-toggle", `e.ariaExpanded === "false"`), link+"?.checkVisibility()") // a phone folds the menu
	o.click(link)
	o.until(link + `.ariaCurrent === "page"`)
}

// holds waits until a field has the value.
func (o officer) holds(label, value string) {
	o.Helper()
	o.until(fmt.Sprintf(`%s?.value === %q`, labelled(label), value))
}

// explains waits until the error beside a field contains the text.
func (o officer) explains(label, text string) {
	o.Helper()
	o.until(fmt.Sprintf(`(field => field?.ariaInvalid === "true" && document.getElementById(field.id + "-error").textContent.includes(%q))(%s)`, text, labelled(label)))
}

// choosesFile gives a file input a file, as the file picker does.
func (o officer) choosesFile(selector, name, content string) {
	o.Helper()
	o.until(fmt.Sprintf(`document.querySelector(%q)`, selector))
	if err := chromedp.Do(o.ctx, chromedp.SetUploadFiles(selector, []string{harness.WriteFile(o.TB, filepath.Join(o.TempDir(), name), content)})); err != nil {
		o.Fatal(err)
	}
}

// downloads presses a button, and returns the content of the file that the browser then saves under the name.
func (o officer) downloads(t *testing.T, button, name string) string {
	t.Helper()
	dir := t.TempDir()
	to := browser.SetDownloadBehaviorParams{Behavior: "allow", DownloadPath: dir, BrowserContextID: chromedp.FromContext(o.ctx).BrowserContextID}
	if _, err := chromedp.CallBrowser(o.ctx, browser.SetDownloadBehavior, to); err != nil {
		t.Fatal(err)
	}
	o.clicks(button)
	path := filepath.Join(dir, name)
	harness.Await(t, name, func() bool {
		info, err := os.Stat(path)
		return err == nil && info.Size() > 0
	})
	return harness.ReadText(t, path)
}

//go:embed scripts/developer.js
var developerText string

// wantBrief checks the number of visible words in an element.
func (o officer) wantBrief(selector string, limit int) {
	o.Helper()
	text := evaluate[string](o.window, fmt.Sprintf(`document.querySelector(%q).innerText`, selector))
	n := len(strings.Fields(text))
	if o.Logf("%s of %s has %d words", selector, evaluate[string](o.window, `location.hash`), n); n > limit {
		o.Errorf("want at most %d words:\n%s", limit, text)
	}
}

// checkPage checks the page's wording, keyboard order, names and contrast on a laptop, and its contrast, touch targets and width on a phone.
// With -shots, it saves the whole page in light and dark on a laptop, and in light on a phone.
func (o officer) checkPage(name string) {
	o.Helper()
	resize := func(width int64) {
		if err := chromedp.Do(o.ctx, chromedp.EmulateViewport(width, 844)); err != nil {
			o.Fatal(err)
		}
	}
	resize(1280)
	for _, text := range evaluate[[]string](o.window, developerText) {
		o.Errorf("%s shows the developer text %q", name, text)
	}
	o.checkView(name)
	o.savePage(name + "-dark")
	o.light("light")
	o.savePage(name + "-light")
	resize(360)
	evaluate[bool](o.window, `(`+stops+`, controlsObserver.disconnect(), true)`)
	for _, fault := range evaluate[[]string](o.window, faults) {
		o.Errorf("%s, on a phone: %s", name, fault)
	}
	o.savePage(name + "-phone")
	resize(1280)
}

func (o officer) savePage(name string) {
	o.Helper()
	if *shots == "" {
		return
	}
	evaluate[bool](o.window, `(document.activeElement.blur(), scrollTo(0, 0), true)`)
	picture, err := chromedp.Run(o.ctx, chromedp.FullScreenshot(100))
	if err != nil {
		o.Fatal(err)
	}
	harness.WriteFile(o.TB, filepath.Join(*shots, name+".png"), string(picture))
}
