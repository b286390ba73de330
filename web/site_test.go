package web_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"io/fs"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"pinfold/internal/i18n"
	"pinfold/web"
)

var (
	routes = []string{"/", "/check", "/board", "/wall"}

	assetURL     = regexp.MustCompile(`"/web/assets/([^"]+)"`)
	staticImport = regexp.MustCompile(`(?:from|import)"\./([^"]+)"`)
	anyImport    = regexp.MustCompile(`"(?:\./|/web/assets/)([^"]+\.js)"`)
)

// editedSources returns the embedded files with some added or replaced.
func editedSources(t *testing.T, edits map[string]string) fstest.MapFS {
	t.Helper()
	sources := fstest.MapFS{}
	if err := fs.WalkDir(web.Sources, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			sources[name] = &fstest.MapFile{}
			sources[name].Data, err = fs.ReadFile(web.Sources, name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	for name, text := range edits {
		sources[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return sources
}

func assetsIn(text []byte, pattern *regexp.Regexp) (urls []string) {
	for _, found := range pattern.FindAllSubmatch(text, -1) {
		urls = append(urls, "/web/assets/"+string(found[1]))
	}
	return urls
}

// firstLoad returns the text and the compressed size of all that a page needs to start. The HTML must name it all, to save round trips.
func firstLoad(t *testing.T, mux *http.ServeMux, route, lang string) (text string, size int) {
	t.Helper()
	_, html := fetch(t, mux, route)
	urls := append(assetsIn(html, assetURL), route)
	var all []byte
	for _, at := range urls {
		if strings.Contains(at, "/words-") && !strings.Contains(at, "/words-"+lang) {
			continue
		}
		w, body := fetch(t, mux, at, "Accept-Encoding", "gzip")
		if w.Code != http.StatusOK {
			t.Fatalf("%s: got status %d: %s", at, w.Code, body)
		}
		for _, imported := range assetsIn(body, staticImport) {
			if !slices.Contains(urls, imported) {
				t.Errorf("%s does not preload %s", route, imported)
			}
		}
		all, size = append(all, body...), size+w.Body.Len()
	}
	return string(all), size
}

// TestSize limits the compressed bytes of each page with its styles, scripts and text. Pictures and lazy imports do not count.
func TestSize(t *testing.T) {
	const maxSize = 100_000
	mux := http.NewServeMux()
	web.Add(mux)
	for _, route := range routes {
		languages := i18n.Languages()
		if route == "/board" {
			languages = i18n.BoardLanguages()
		}
		for _, lang := range languages {
			_, size := firstLoad(t, mux, route, lang)
			t.Logf("%s in %s: %d bytes compressed", route, lang, size)
			if size >= maxSize {
				t.Errorf("%s in %s is %d bytes compressed, want under %d", route, lang, size, maxSize)
			}
		}
	}
}

// TestOneLanguage fails if a script contains a language's text, which every visitor would then download.
func TestOneLanguage(t *testing.T) {
	mux, japanese := http.NewServeMux(), regexp.MustCompile(`\p{Hiragana}{2,}`)
	web.Add(mux)
	for _, route := range routes {
		_, html := fetch(t, mux, route)
		for _, at := range assetsIn(html, assetURL) {
			if _, body := fetch(t, mux, at); japanese.Match(body) != strings.Contains(at, "/words-ja") {
				t.Errorf("%s: the Japanese text in %s is %q", route, at, japanese.Find(body))
			}
		}
	}
}

// checkInline checks that a policy permits a page's style and script by their hashes.
func checkInline(t *testing.T, html, policy string) {
	t.Helper()
	found := regexp.MustCompile(`(?s)<style>(.+?)</style>\s*<script type="module">(.+?)</script>`).FindStringSubmatch(html)
	if found == nil {
		t.Fatal("the page has no inline style and script")
	}
	for i, directive := range []string{"style-src", "script-src"} {
		sum := sha256.Sum256([]byte(found[i+1]))
		if want := directive + " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"; !strings.Contains(policy, want) || strings.Contains(policy, "unsafe") {
			t.Errorf("got policy %q, want %s and nothing unsafe", policy, want)
		}
	}
}

func TestPageHeaders(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	for _, route := range routes {
		w, html := fetch(t, mux, route)
		checkInline(t, string(html), w.Header().Get("Content-Security-Policy"))
		for at, want := range map[string]string{
			route: "no-cache", assetsIn(html, assetURL)[0]: "immutable", "/web/assets/other-build.js": "no-store", "/web/lib/messages.d.ts": "no-store",
			"/web/tests/harness.js": "no-store",
		} {
			if w, _ := fetch(t, mux, at); !strings.Contains(w.Header().Get("Cache-Control"), want) || (w.Code == http.StatusNotFound) != (want == "no-store") {
				t.Errorf("%s: got status %d and %v, want %s", at, w.Code, w.Header(), want)
			}
		}
	}
}

// TestReproducible checks that two gateways of one build serve the same files, whatever their working directories.
func TestReproducible(t *testing.T) {
	first, second := http.NewServeMux(), http.NewServeMux()
	web.Add(first)
	fetch(t, first, "/")
	t.Chdir(t.TempDir())
	web.AddFrom(second, web.Sources)
	for _, route := range routes {
		_, want := fetch(t, first, route)
		if _, got := fetch(t, second, route); !bytes.Equal(got, want) {
			t.Errorf("%s differs", route)
		}
	}
}

func TestBundleError(t *testing.T) {
	mux := http.NewServeMux()
	web.AddFrom(mux, editedSources(t, map[string]string{"companion/companion.js": "\nimport './missing.js';"}))
	if w, body := fetch(t, mux, "/"); w.Code != http.StatusInternalServerError || !bytes.Contains(body, []byte("companion/companion.js:2")) {
		t.Errorf("got status %d and %q, want an error that names the line", w.Code, body)
	}
}

// newBuild returns a gateway whose companion sets the global "build", and has a global function "lazy" that imports more code.
func newBuild(t *testing.T, name string) *http.ServeMux {
	t.Helper()
	sources := editedSources(t, map[string]string{"companion/lazy.js": `export { lang } from "../lib/words.js"; export default "lazy ` + name + `";`})
	entry := sources["companion/companion.js"]
	entry.Data = append(entry.Data, `globalThis.build = "`+name+`"; globalThis.lazy = async () => (await import("./lazy.js")).default;`...)
	mux := http.NewServeMux()
	web.AddFrom(mux, sources)
	return mux
}

// TestWorker checks that the worker lists the two offline pages with their lazy imports and all languages, and nothing else.
func TestWorker(t *testing.T) {
	mux := newBuild(t, "one")
	if text, _ := firstLoad(t, mux, "/", "en"); strings.Contains(text, "lazy one") {
		t.Error("a dynamic import is loaded at the start")
	}
	want, got := map[string]string{}, map[string]string{}
	for queue := []string{"/", "/check", "/web/art.json", "/web/pins.json", "/web/brand.json", "/web/manifest.json", "/web/companion/scan/worker.js"}; len(queue) > 0; queue = queue[1:] {
		if w, body := fetch(t, mux, queue[0]); want[queue[0]] == "" {
			want[queue[0]], queue = w.Header().Get("ETag"), append(queue, assetsIn(body, anyImport)...)
		}
	}
	_, worker := fetch(t, mux, "/worker.js")
	for _, found := range regexp.MustCompile(`"(/[^"]*)":("[^"]+")`).FindAllStringSubmatch(string(worker), -1) {
		got[found[1]] = found[2]
	}
	if !maps.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
