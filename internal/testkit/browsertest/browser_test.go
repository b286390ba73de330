//go:build browser

package browsertest_test

import (
	"flag"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/qrtest"
	"pinfold/web"
)

var engines = flag.String("engines", "chromium,webkit,firefox", "browser engines to test, separated by commas")

// form replaces a page with a field and, below the fold, a button that shows the field's text as a QR code.
const form = `Promise.all([import("/web/lib/ui/draw.js"), import("/web/lib/qr.js")]).then(([{ h, mount }, { qrCode }]) => {
	const root = document.createElement("div");
	root.style.cssText = "display: grid; gap: 2000px; width: 260px";
	document.body.replaceChildren(root);
	let shown;
	const onclick = event => { shown = root.querySelector("input").value + " " + event.isTrusted; };
	mount(root, () => shown ? qrCode(shown, "") : [h("input", { value: "old text" }), h("button", { onclick }, "Show")]);
})`

// storage defines store, which runs one IndexedDB request, and generate, which retries WebKit's occasional OperationError.
const storage = `
	const done = request => new Promise((resolve, reject) => Object.assign(request, { onsuccess: () => resolve(request.result), onerror: () => reject(request.error) }));
	const db = await done(Object.assign(indexedDB.open("test"), { onupgradeneeded: event => event.target.result.createObjectStore("keys") }));
	const store = use => new Promise((resolve, reject) => {
		const change = db.transaction("keys", "readwrite"), request = use(change.objectStore("keys"));
		Object.assign(change, { oncomplete: () => resolve(request.result), onabort: () => reject(change.error) });
	});
	const generate = () => crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]).catch(error => error.name === "OperationError" ? generate() : Promise.reject(error));`

// TestEngines checks the drivers, and the browser features that a phone pin needs, under the pages' content security policy.
func TestEngines(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	server := httptest.NewServer(mux)
	defer server.Close()
	page := server.URL + "/check"
	for engine := range strings.SplitSeq(*engines, ",") {
		t.Run(engine, func(t *testing.T) {
			b := browsertest.Start(t, browsertest.Engine(engine))
			b.Open(page)
			var size [2]int
			if b.Eval("[innerWidth, innerHeight]", &size); size[0] > 480 || size[1] < 700 {
				t.Errorf("got a viewport of %v, want a phone's", size)
			}

			const text = "Zoë O'Neil <ZOE@pins.example> 山田"
			b.Wait(`!document.querySelector("main").hidden`)
			b.Eval(form, nil)
			b.Type("input", text)
			b.Click("button")
			b.Wait(`document.querySelector(".qr")`)
			b.Eval(`new Promise(painted => requestAnimationFrame(() => requestAnimationFrame(() => painted(true))))`, nil)
			if got, err := qrtest.Decode(b.Screenshot()); err != nil || got != text+" true" {
				t.Errorf("the screenshot shows %q, %v, want %q and a trusted click", got, err, text)
			}

			b.Eval(`navigator.locks.request("key", async () => {`+storage+`
				const pair = await generate();
				await store(keys => keys.put(pair, "pair"));
			})`, nil)
			const signs = `(async () => {` + storage + `
				const pair = await store(keys => keys.get("pair")), message = new Uint8Array(8);
				return !!pair && crypto.subtle.verify("Ed25519", pair.publicKey, await crypto.subtle.sign("Ed25519", pair.privateKey, message), message);
			})()`
			b.Reload()
			b.Wait(`!document.querySelector(".qr")`)
			b.Open(page + "#again")
			var valid bool
			if b.Eval(signs, &valid); !valid {
				t.Error("the stored key does not sign after a reload")
			}

			other := browsertest.Start(t, browsertest.Engine(engine))
			other.Open(page)
			if other.Eval(signs, &valid); valid {
				t.Error("a second browser has the first one's key")
			}
		})
	}
}
