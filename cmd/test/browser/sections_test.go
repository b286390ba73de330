//go:build browser

package browser

import (
	"fmt"
	"strings"

	"github.com/chromedp/chromedp"
)

// checkSections opens each section of the Collection tab by its address, as released links do. The wearer must have all five.
func (v guest) checkSections(lang string) {
	v.Helper()
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(360, 640)); err != nil {
		v.Fatal(err)
	}
	address, _, _ := strings.Cut(v.address, "?")
	v.lang = lang
	v.browse("about:blank", address+"?lang="+lang+"#collection")
	v.until(usable(".trading .series", "true"))
	content := map[string]string{"trade": ".series", "awards": ".gallery", "teams": ".album li", "ranking": ".standing .board", "steps": ".days li"}
	for _, name := range collectionSections {
		evaluate[string](v.window, fmt.Sprintf(`location.hash = %q`, name))
		v.until(usable(content[name], "true"))
		v.wantTexts("nav [aria-current], .sections [aria-current]", v.text("views.collection"), v.text("views."+name))
		v.checkLayout("section-" + name)
	}
}
