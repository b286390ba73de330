// Package web serves Pinfold's browser pages: the companion, the operators' board, the wall and the certificate checker. Like any other
// app, the pages use only the public API. They contact no host other than the gateway that serves them. Their sources are embedded and are
// bundled on the first request, so there is no build step.
//
// [Add] and [AddBranded] register the pages with an HTTP mux. [Film] and [BrandedFilm] write a replay of the wall as one HTML file.
package web

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"io/fs"
	"mime"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/brand"
)

// lib holds what needs no page: bytes that pins sign, sessions, certificates, pictures.
//
//go:embed *.html *.css *.js *.art manifest.json board check companion lib wall
var files embed.FS

// policy lets a page load and call this gateway alone, and makes no text a program.
const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; connect-src 'self'; " +
	"manifest-src 'self'; worker-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
	"require-trusted-types-for 'script'; trusted-types worker" // one policy, of lib/trusted.js

// A file is one that browsers load: its type, what is in it, and its version.
type file struct {
	kind    string
	content []byte
	version string
	policy  string
	gzipped func() []byte // compresses the content on the first call; nil for images, which are already compressed
}

func newFile(name string, content []byte) file {
	sum := sha256.Sum256(content)
	f := file{kind: mime.TypeByExtension(path.Ext(name)), content: content, policy: policy, version: base64.RawURLEncoding.EncodeToString(sum[:12])}
	if !strings.HasPrefix(f.kind, "image/") {
		f.gzipped = sync.OnceValue(func() []byte { return compress(content) })
	}
	return f
}

func compress(content []byte) []byte {
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // the level is valid, and writing to a buffer cannot fail
	_, _ = w.Write(content)
	_ = w.Close()
	return b.Bytes()
}

// acceptsGzip reports whether Accept-Encoding lists gzip with a weight above zero.
func acceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(strings.Join(r.Header.Values("Accept-Encoding"), ","), ",") {
		if name, params, err := mime.ParseMediaType(coding); err == nil && name == "gzip" {
			weight, err := strconv.ParseFloat(cmp.Or(params["q"], "1"), 64)
			return err == nil && weight > 0
		}
	}
	return false
}

// Add registers the web pages with mux. The pages carry the default branding, which is for Tokyo 2020. Add serves the companion at /, the
// other pages at /board, /check and /wall, and their assets under /web/. It serves the service worker at /worker.js, because a service
// worker can only control URLs under its own directory.
func Add(mux *http.ServeMux) {
	event := brand.FromRules(rules.Tokyo2020())
	AddBranded(mux, func() *brand.Event { return event })
}

// AddBranded is like [Add], but uses custom branding, such as the name and logo of the Games, instead of the default.
//
// The "current" callback returns the branding. The handlers call it on each request for a file that depends on the branding, so it must be
// safe for concurrent use. The callback must return the same pointer until the branding changes, because the handlers rebuild those files
// whenever the pointer changes.
func AddBranded(mux *http.ServeMux, current func() *brand.Event) {
	addSite(mux, current, embeddedSite)
}

var embeddedSite = sync.OnceValues(func() (*site, error) { return buildSite(files) })

func addSite(mux *http.ServeMux, current func() *brand.Event, built func() (*site, error)) {
	(&brandedFiles{current: current, site: built}).register(mux)
	for _, route := range []string{"/{$}", checkPage.route, boardPage.route, wallPage.route, assetsPath, artPath, pinsPath, phoneStylePath, "/web/" + scanWorker} {
		mux.HandleFunc("GET "+route, func(w http.ResponseWriter, r *http.Request) {
			s, err := built()
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			serveFrom(s.files, w, r)
		})
	}
	mux.HandleFunc("GET /web/"+wordsDir, serveWords)
	mux.HandleFunc("GET /web/", func(w http.ResponseWriter, r *http.Request) { serveFrom(sourceFiles(), w, r) })
}

// sourceFiles are the unbundled scripts and styles by URL, for other programs and tests to import.
var sourceFiles = sync.OnceValue(func() map[string]file {
	served := map[string]file{}
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, err error) error { // embedded files do not fail
		if ext := path.Ext(name); (ext == ".js" || ext == ".css") && name != "worker.js" {
			served["/web/"+name] = newFile(name, embedded(name))
		}
		return err
	})
	// During a rolling upgrade, the HTML of a release without bundles may request its entry point here.
	for _, name := range []string{"start.js", "check.js", "board.js", "wall.js"} {
		served["/web/"+name] = newFile(name, []byte("setTimeout(() => location.reload(), 1000);\n"))
	}
	return served
})

func embedded(name string) []byte {
	content, err := files.ReadFile(name)
	if err != nil {
		panic(err) // no name comes from a request
	}
	return content
}

func serveFrom(served map[string]file, w http.ResponseWriter, r *http.Request) {
	if f, ok := served[r.URL.Path]; ok {
		f.ServeHTTP(w, r)
		return
	}
	w.Header().Set("Cache-Control", "no-store") // a gateway of another version may have it
	http.NotFound(w, r)
}

// ServeHTTP answers with the file. Browsers revalidate it on each use, unless it is an icon or its URL contains its hash.
func (f file) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Type", f.kind)
	switch at := r.URL.Path; {
	case strings.HasPrefix(at, assetsPath):
		// Imports send an Origin header and the service worker does not, so "Vary: Origin" would download each script twice.
		// Only the gateway's own pages use these files.
		h.Del("Vary")
		h.Del("Access-Control-Allow-Origin")
		fallthrough
	case strings.HasPrefix(at, imagesPath):
		h.Set("Cache-Control", "max-age=31536000, immutable")
	case strings.HasPrefix(f.kind, "image/"):
		h.Set("Cache-Control", "max-age=300") // browsers request the icon after each change of the address
	default:
		h.Set("Cache-Control", "no-cache, no-transform")
	}
	h.Set("Content-Security-Policy", f.policy)
	h.Set("Pinfold-Version", f.version) // for worker.js, because proxies may drop or replace the ETag
	body, tag := f.content, f.version
	if f.gzipped != nil {
		h.Add("Vary", "Accept-Encoding")
		if acceptsGzip(r) {
			// Each encoding needs its own ETag. Both contain the version, which worker.js looks for.
			body, tag = f.gzipped(), f.version+"-gzip"
			h.Set("Content-Encoding", "gzip")
		}
	}
	h.Set("ETag", strconv.Quote(tag))
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(body))
}
