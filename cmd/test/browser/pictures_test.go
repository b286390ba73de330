//go:build browser

package browser

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/browsertest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

var pictures = flag.String("pictures", "", "directory for the pictures of README.md and docs/getting-started.md")

// phone returns what the page shows on a phone, as a PNG.
func (v visitor) phone(scheme string) []byte {
	v.Helper()
	v.light(scheme)
	if err := chromedp.Do(v.ctx, chromedp.EmulateViewport(390, 844, chromedp.EmulateScale(2), chromedp.EmulateMobile)); err != nil {
		v.Fatal(err)
	}
	evaluate[bool](v.window, `new Promise(done => setTimeout(() => done(true), 1500))`) // pictures are drawn anew in this size
	picture, err := chromedp.Run(v.ctx, chromedp.CaptureScreenshot())
	if err != nil {
		v.Fatal(err)
	}
	return picture
}

// sideBySide shows pictures beside each other, each so many pixels wide.
const sideBySide = `(async (sources, width) => {
	document.body.style.cssText = "margin: 0; padding: 12px; display: inline-flex; gap: 20px; background: none";
	document.body.replaceChildren(...sources.map(source => {
		const image = new Image(width);
		image.src = "data:image/png;base64," + source;
		image.style.cssText = "border-radius: 28px; border: 1px solid #8886";
		return image;
	}));
	await Promise.all(Array.from(document.images, image => image.decode()));
	return [document.body.offsetWidth, document.body.offsetHeight];
})(%s, %d)`

// keep writes pictures of phones, side by side, as NAME.webp.
func keep(ctx context.Context, t *testing.T, name string, width int, shots ...[]byte) {
	t.Helper()
	ctx, cancel := chromedp.NewContext(ctx)
	defer cancel()
	sources := make([]string, len(shots))
	for i, shot := range shots {
		sources[i] = base64.StdEncoding.EncodeToString(shot)
	}
	list, err := json.Marshal(sources)
	if err != nil {
		t.Fatal(err)
	}
	size, err := chromedp.Run(ctx, chromedp.Evaluate[[]int64](fmt.Sprintf(sideBySide, list, width), chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(size[0], size[1])); err != nil {
		t.Fatal(err)
	}
	clear := emulation.SetDefaultBackgroundColorOverrideParams{Color: &cdp.RGBA{A: 0.001}} // 0 would be left out, and so be 1
	if _, err := chromedp.Call(ctx, emulation.SetDefaultBackgroundColorOverride, clear); err != nil {
		t.Fatal(err)
	}
	taken, err := chromedp.Call(ctx, page.CaptureScreenshot, page.CaptureScreenshotParams{Format: page.CaptureScreenshotFormatWebp, Quality: new(int64(80))})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(*pictures, name+".webp"), taken.Data, 0o644); err != nil { //nolint:gosec // for the repository
		t.Fatal(err)
	}
	t.Logf("%s: %d x %d pixels, %d bytes", name, size[0], size[1], len(taken.Data))
}

// TestReadmePictures takes the pictures of the check page and the wall in docs/pictures.
func TestReadmePictures(t *testing.T) {
	if *pictures == "" && *shots == "" {
		t.Skip("nobody wants pictures: make pictures")
	}
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	people := crowd.Config{Gateway: w.GRPC, Operator: client.TokenFile(w.At.Token), Contacts: crowd.Synthetic(100, 1, 1), Seed: 1, Cards: true}
	if _, err := crowd.New(people).Play(t.Context()); err != nil {
		t.Fatal(err)
	}
	star := star(t, w, 57)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	ctx = startBrowser(ctx, t)
	v := wear(ctx, t, at, star)

	certificate, key := certificate(t, w, star, gatewayv1.GetCertificateRequest_builder{Medal: logv1.Medal_MEDAL_BRONZE.Enum()}.Build())
	if err := chromedp.Do(v.ctx, chromedp.Navigate("http://"+at+"/check?lang=en")); err != nil {
		t.Fatal(err)
	}
	v.write("Or paste it", certificate)
	v.write("The organisers", key)
	v.sees("This certificate is valid")
	v.picture("check")
	if *pictures != "" {
		v.phone("light") // the verdict moves with the size
		v.until(`(document.querySelector("#verdict").scrollIntoView(), true)`)
		keep(ctx, t, "check", 300, v.phone("light"))
		keep(ctx, t, "wall", 1000, wallOf(ctx, t, at))
	}
}

// wallOf returns what a big screen shows of the wall, once everybody has found their place.
func wallOf(ctx context.Context, t *testing.T, at string) []byte {
	t.Helper()
	ctx, cancel := browsertest.NewTab(ctx, t)
	defer cancel()
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(1600, 900), chromedp.Navigate("http://"+at+"/wall?lang=en")); err != nil {
		t.Fatal(err)
	}
	hall := &window{TB: t, ctx: ctx, address: at}
	hall.await(`!!document.querySelector("#leaders li")`)
	evaluate[bool](hall, `new Promise(done => setTimeout(() => done(true), 10_000))`)
	picture, err := chromedp.Run(ctx, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	return picture
}
