// Package web is what people see of Pinfold in a browser. Its pages call the gateway that serves them as any app does, by the public
// API. They need no build step and ask no other host for anything. Scripts are served without their JSDoc comments.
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
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"pinfold/internal/brand"
	"pinfold/internal/rules"
)

// lib holds what needs no page: bytes that pins sign, sessions, certificates, pictures.
//
//go:embed *.html *.css *.js *.art manifest.json board check companion lib wall words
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
	gzipped func() []byte // compresses the content on the first call; nil for images, which are already compressed
}

func newFile(name string, content []byte) file {
	sum := sha256.Sum256(content)
	f := file{kind: mime.TypeByExtension(path.Ext(name)), content: content, version: base64.RawURLEncoding.EncodeToString(sum[:12])}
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

// docComment matches a JSDoc comment that starts a line. No multi-line string in the scripts may contain one.
var docComment = regexp.MustCompile(`(?ms)^\t*/\*\*\s.*?\*/`)

// stripDocs removes those comments, which browsers do not need. It keeps their line breaks, so stack traces match the source.
func stripDocs(script []byte) []byte {
	return docComment.ReplaceAllFunc(script, func(comment []byte) []byte {
		return bytes.Repeat([]byte("\n"), bytes.Count(comment, []byte("\n")))
	})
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

// Add adds the pages to what a gateway serves: index.html at /, any other NAME.html at /NAME, and all that they load at its own path below
// /web/. worker.js is at /worker.js, since a browser lets it serve what stands below it. The pages show the event of the default rules.
func Add(mux *http.ServeMux) {
	event := brand.FromRules(rules.Tokyo2020())
	AddBranded(mux, func() *brand.Event { return event })
}

// AddBranded is like [Add], for the event that current returns. It must return the same pointer while the event is unchanged.
func AddBranded(mux *http.ServeMux, current func() *brand.Event) {
	served := map[string]file{"/web/art.json": newFile("art.json", pictures())}
	_ = fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error { // embedded files do not fail
		if err != nil || entry.IsDir() || path.Ext(name) == ".art" || path.Ext(name) == ".ts" {
			return err
		}
		content, err := files.ReadFile(name)
		if path.Ext(name) == ".js" {
			content = stripDocs(content)
		}
		at := "/web/" + name
		if page, ok := strings.CutSuffix(name, ".html"); ok {
			at = "/" + strings.TrimSuffix(page, "index")
		}
		served[at] = newFile(name, content)
		return err
	})
	branded := &brandedFiles{current: current, worker: served["/web/worker.js"].content, manifest: served[manifestPath].content}
	delete(served, "/web/worker.js")
	delete(served, manifestPath)
	branded.offline = offlineFiles(served)
	branded.register(mux)
	for at, f := range served {
		if at == "/" {
			at = "/{$}"
		}
		mux.Handle("GET "+at, f)
	}
}

// loaded matches the path of what a page, a style or a module loads.
var loaded = regexp.MustCompile(`"([\w./-]+\.(?:js|css|json))"`)

// offlineFiles returns the version of each file that the worker caches: the pages that work offline, and what they load.
func offlineFiles(served map[string]file) map[string]string {
	versions := map[string]string{}
	var add func(at string)
	add = func(at string) {
		f, ok := served[at]
		if !ok || versions[at] != "" {
			return
		}
		versions[at] = f.version
		if path.Ext(at) != ".json" {
			for _, found := range loaded.FindAllSubmatch(f.content, -1) {
				add(path.Join(path.Dir(at), string(found[1])))
				add(string(found[1]))
			}
		}
	}
	add("/")
	add("/check")
	return versions
}

// ServeHTTP answers with the file. A browser keeps it, and asks each time whether it is still the same.
func (f file) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Content-Type", f.kind)
	h.Set("Cache-Control", "no-cache")
	h.Set("Content-Security-Policy", policy)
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
