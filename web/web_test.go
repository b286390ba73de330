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
	"regexp"
	"slices"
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
	const at = "/check"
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
