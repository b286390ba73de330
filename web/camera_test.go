//go:build browser

package web_test

import (
	"fmt"
	"testing"

	"pinfold/internal/testkit/browsertest"
)

const cameraReleased = `tracks.every(track => track.readyState === "ended") && !workers.size && !video.srcObject`

// expectScan checks the outcome of a scan, and that the scan released everything.
func expectScan(t *testing.T, b *browsertest.Browser, name, js, want string) {
	t.Helper()
	var got string
	var released bool
	b.Eval(js, &got)
	b.Eval(cameraReleased, &released)
	if got != want || !released {
		t.Errorf("%s: got %q, want %q; camera and worker released: %t", name, got, want, released)
	}
}

func TestCamera(t *testing.T) {
	t.Parallel()
	const ada, ben = "https://pins.example/#ada", "https://pins.example/#ben"
	camera, page := browsertest.NewCamera(t), startPages(t, nil)+"/web/style.css" // a real page would already own the Trusted Types policy
	b, other := browsertest.Start(t, browsertest.Chromium, camera.Option()), browsertest.Start(t, browsertest.Chromium, camera.DeniedOption())
	for _, each := range []*browsertest.Browser{b, other} {
		each.Open(page)
		each.Eval(script(t, "camera.js", "recordScans"), nil)
	}
	show := func(link string) {
		other.Eval(fmt.Sprintf(`import("/web/lib/qr.js").then(qr => document.body.replaceChildren(qr.qrCode(%q, "")))`, link), nil)
		camera.Show(other.Screenshot())
	}

	expectScan(t, other, "denied", `first()`, "denied")
	for name, want := range map[string]string{"NotFoundError": "missing", "NotReadableError": "busy", "UnknownError": "failed"} {
		expectScan(t, other, name, fmt.Sprintf(`permission = () => Promise.reject(new DOMException("", %q)), first()`, name), want)
	}
	expectScan(t, other, "no camera API", `delete Navigator.prototype.mediaDevices, first()`, "missing")

	for _, c := range []struct{ name, action, want string }{
		{"abort while searching", `controller.abort()`, "aborted"},
		{"track ends", `tracks.at(-1).dispatchEvent(new Event("ended"))`, "failed"},
		{"worker fails", `[...workers][0].postMessage(null)`, "failed"},
	} {
		b.Eval(`delete window.BarcodeDetector, void (window.outcome = first())`, nil)
		b.Wait(`video.videoWidth && !video.paused && video.muted && video.playsInline`)
		expectScan(t, b, c.name, c.action+", outcome", c.want)
	}

	show(ada)
	b.Eval(`window.texts = start()`, nil)
	b.Wait(fmt.Sprintf(`(await texts.next()).value === %q`, ada))
	show(ben)
	b.Wait(fmt.Sprintf(`(await texts.next()).value === %q`, ben))
	expectScan(t, b, "abort while the caller handles a text", `controller.abort(), ""`, "")
	expectScan(t, b, "resume after abort", `JSON.stringify(await texts.next())`, `{"done":true}`)

	// Chromium has no BarcodeDetector on Linux, so these imitate other platforms.
	for _, c := range []struct{ name, format, detect, want string }{
		{"works", "qr_code", `[{ rawValue: "detected" }]`, "detected"},
		{"lacks QR", "ean_13", `[{ rawValue: "detected" }]`, ben},
		{"throws", "qr_code", `Promise.reject(new Error())`, ben},
		{"finds nothing", "qr_code", `[]`, ben},
		{"hangs", "qr_code", `new Promise(() => {})`, ben},
	} {
		const js = `window.BarcodeDetector = class { static getSupportedFormats = async () => [%q]; detect = async () => %s }, first()`
		expectScan(t, b, "detector "+c.name, fmt.Sprintf(js, c.format, c.detect), c.want)
	}

	b.Eval(`tracks = [], permission = () => new Promise(resolve => window.allow = resolve), void (outcome = first())`, nil)
	expectScan(t, b, "abort during the prompt", `controller.abort(), outcome`, "aborted")
	b.Eval(`allow()`, nil)
	b.Wait(`tracks.length && ` + cameraReleased)
}
