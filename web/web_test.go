package web_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinfold/web"
)

// TestServed asks for a page as a browser does, first and again.
func TestServed(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	for at, kind := range map[string]string{
		"/check": "text/html; charset=utf-8", "/web/lib/bytes.js": "text/javascript; charset=utf-8", "/web/art.json": "application/json",
		"/worker.js": "text/javascript; charset=utf-8", "/web/manifest.json": "application/json", "/web/icon-512.png": "image/png",
	} {
		first := httptest.NewRecorder()
		mux.ServeHTTP(first, httptest.NewRequest(http.MethodGet, at, http.NoBody))
		h := first.Result().Header
		if first.Code != http.StatusOK || h.Get("Content-Type") != kind || strings.Contains(h.Get("Content-Security-Policy"), "unsafe") {
			t.Errorf("%s: got %d and %v", at, first.Code, h)
		}
		r := httptest.NewRequest(http.MethodGet, at, http.NoBody)
		r.Header.Set("If-None-Match", h.Get("ETag"))
		again := httptest.NewRecorder()
		if mux.ServeHTTP(again, r); again.Code != http.StatusNotModified || again.Body.Len() > 0 {
			t.Errorf("%s, that the browser has: got %d and %d bytes, want %d", at, again.Code, again.Body.Len(), http.StatusNotModified)
		}
	}
}

// fetch requests a file with the given headers, as name and value pairs. It returns the response and its decoded body.
func fetch(t *testing.T, mux *http.ServeMux, at string, headers ...string) (*httptest.ResponseRecorder, []byte) {
	t.Helper()
	r, w := httptest.NewRequest(http.MethodGet, at, http.NoBody), httptest.NewRecorder()
	for pair := range slices.Chunk(headers, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	mux.ServeHTTP(w, r)
	if w.Header().Get("Content-Encoding") != "gzip" {
		return w, w.Body.Bytes()
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(w.Body.Bytes()))
	if err != nil {
		t.Fatalf("%s: %v", at, err)
	}
	body, err := io.ReadAll(unzipped)
	if err != nil {
		t.Fatalf("%s: %v", at, err)
	}
	return w, body
}

// TestCompression checks content negotiation, and that revalidation and the worker's version check work for both encodings.
func TestCompression(t *testing.T) {
	const at = "/web/companion/companion.js"
	mux := http.NewServeMux()
	web.Add(mux)
	plain, want := fetch(t, mux, at)
	_, worker := fetch(t, mux, "/worker.js")
	version := regexp.MustCompile(`"` + at + `":"([^"]+)"`).FindSubmatch(worker)
	if version == nil {
		t.Fatalf("the worker does not list %s", at)
	}
	for accept, encoding := range map[string]string{
		"gzip, deflate, br, zstd": "gzip", "br;q=1.0, GZIP ; q=0.5": "gzip", "": "", "identity": "", "br": "", "gzip;q=0": "", "gzip;q=x": "",
	} {
		w, body := fetch(t, mux, at, "Accept-Encoding", accept)
		h, tag := w.Header(), w.Header().Get("ETag")
		if h.Get("Content-Encoding") != encoding || h.Get("Vary") != "Accept-Encoding" || !bytes.Equal(body, want) {
			t.Errorf("%q: got %v and %d bytes, want encoding %q and %d bytes", accept, h, len(body), encoding, len(want))
		}
		if !strings.Contains(tag, string(version[1])) || (tag == plain.Header().Get("ETag")) != (encoding == "") {
			t.Errorf("%q: got ETag %s, want one per encoding that contains %s", accept, tag, version[1])
		}
		for _, cached := range []string{tag, "W/" + tag} { // a proxy that changes the encoding weakens the ETag
			if again, _ := fetch(t, mux, at, "Accept-Encoding", accept, "If-None-Match", cached); again.Code != http.StatusNotModified {
				t.Errorf("%q, cached as %s: got %d, want %d", accept, cached, again.Code, http.StatusNotModified)
			}
		}
	}
	if w, _ := fetch(t, mux, "/web/icon-180.png", "Accept-Encoding", "gzip"); w.Header().Get("Content-Encoding") != "" {
		t.Errorf("an icon is compressed twice: %v", w.Header())
	}
}

// TestScriptsKeepTheirCode: each served line is the source line with the same number, less a leading JSDoc comment.
func TestScriptsKeepTheirCode(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	names, err := filepath.Glob("*/*.js")
	if err != nil {
		t.Fatal(err)
	}
	comment, removed := regexp.MustCompile(`^\s*(/\*)?\*`), 0
	for _, name := range names {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		_, served := fetch(t, mux, "/web/"+name)
		got, want := strings.Split(string(served), "\n"), strings.Split(string(source), "\n")
		if len(got) != len(want) {
			t.Fatalf("%s: got %d lines, want %d", name, len(got), len(want))
		}
		for i, line := range want {
			if _, code, _ := strings.Cut(line, "*/"); got[i] != line && (!comment.MatchString(line) || got[i] != code) {
				t.Errorf("%s:%d: got %q for %q", name, i+1, got[i], line)
			}
		}
		removed += len(source) - len(served)
	}
	if removed <= 0 {
		t.Error("no comment was removed")
	}
}

// maxSize limits the compressed bytes of a page with its styles and scripts. Pictures and the code that draws them are not counted.
const maxSize = 100_000

var (
	notCounted = regexp.MustCompile(`^/web/lib/(art|face|scene|title)\.js$`)
	loads      = regexp.MustCompile(`(?m)(?:src|href)="(/web/[^"]+\.(?:css|js))"|(?:^import | from |await import\()"(\.[^"]+)"`)
)

// sizeOf returns the bytes that the gateway sends for a file and everything it loads, except for the files already seen.
func sizeOf(t *testing.T, mux *http.ServeMux, at string, seen map[string]bool) (sum int) {
	t.Helper()
	if seen[at] {
		return 0
	}
	seen[at] = true
	w, text := fetch(t, mux, at, "Accept-Encoding", "gzip, deflate, br")
	if w.Code != http.StatusOK {
		t.Fatalf("%s: got status %d", at, w.Code)
	}
	if !notCounted.MatchString(at) {
		sum = w.Body.Len()
	}
	for _, load := range loads.FindAllSubmatch(text, -1) {
		next := string(load[1])
		if next == "" {
			next = path.Join(path.Dir(at), string(load[2]))
		}
		sum += sizeOf(t, mux, next, seen)
	}
	return sum
}

func TestSize(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	pages, err := filepath.Glob("*.html")
	if err != nil || len(pages) == 0 {
		t.Fatalf("pages: %q, %v", pages, err)
	}
	for _, page := range pages {
		seen := map[string]bool{}
		size := sizeOf(t, mux, "/"+strings.TrimSuffix(strings.TrimSuffix(page, ".html"), "index"), seen)
		t.Logf("%s: %d bytes compressed, %d files", page, size, len(seen))
		if size >= maxSize {
			t.Errorf("%s is %d bytes compressed, want under %d", page, size, maxSize)
		}
	}
}

// TestIcons: each icon of the manifest is there, in its size, and drawn over its whole square, as masks want it.
func TestIcons(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	get := func(at string) []byte {
		w := httptest.NewRecorder()
		mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, at, http.NoBody))
		return w.Body.Bytes()
	}
	var manifest struct{ Icons []struct{ Src, Sizes string } }
	if err := json.Unmarshal(get("/web/manifest.json"), &manifest); err != nil || len(manifest.Icons) == 0 {
		t.Fatalf("got %v, %v", manifest, err)
	}
	for _, icon := range manifest.Icons {
		picture, err := png.Decode(bytes.NewReader(get(icon.Src)))
		if err != nil {
			t.Fatalf("%s: %v", icon.Src, err)
		}
		if size := picture.Bounds().Size(); fmt.Sprintf("%dx%d", size.X, size.Y) != icon.Sizes {
			t.Errorf("%s is %v large, want %s", icon.Src, size, icon.Sizes)
		}
		if opaque, ok := picture.(interface{ Opaque() bool }); !ok || !opaque.Opaque() {
			t.Errorf("%s: something is seen through it", icon.Src)
		}
	}
}

// TestWorker: the browser keeps both pages and all that they load, and nothing else.
func TestWorker(t *testing.T) {
	mux := http.NewServeMux()
	web.Add(mux)
	w := httptest.NewRecorder()
	mux.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/worker.js", http.NoBody))
	for at, want := range map[string]bool{
		"/": true, "/check": true, "/web/companion/companion.js": true, "/web/lib/art.js": true, "/web/art.json": true, "/web/companion/view/me.js": true,
		"/worker.js": false, "/web/worker.js": false,
	} {
		if got := strings.Contains(w.Body.String(), strconv.Quote(at)+":"); got != want {
			t.Errorf("%s is kept: %t, want %t", at, got, want)
		}
	}
}
