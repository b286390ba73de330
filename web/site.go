package web

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"strings"

	"pinfold/art/enamel"
	"pinfold/internal/i18n"
)

// A page names its route and its source files. The style and the loader are inlined, so the HTML alone paints the first screen.
type page struct{ route, html, style, loader, script string }

var (
	companionPage = page{"/", "index.html", "companion/index.css", "companion/start.js", "companion/companion.js"}
	checkPage     = page{"/check", "check.html", "check/check.css", "lib/start.js", "check/check.js"}
	boardPage     = page{"/board", "board.html", "board/board.css", "lib/start.js", "board/board.js"}
	wallPage      = page{"/wall", "wall.html", "wall/wall.css", "lib/start.js", "wall/wall.js"}
)

const (
	artPath  = "/web/art.json"
	pinsPath = "/web/pins.json"
	// phoneStylePath has the companion's styles, for the board's preview of a phone.
	phoneStylePath = "/web/companion.css"
	// scanWorker is served at a fixed URL, because lib/trusted.js lists it.
	scanWorker = "companion/scan/worker.js"
	// inlineMarker is where an HTML file gets its style and script.
	inlineMarker = "<!-- style and script: see site.go -->"
)

// A site is the bundled pages. The same sources always give the same site, so any gateway of a cluster can serve any file.
type site struct {
	files   map[string]file   // by URL
	offline map[string]string // versions of the files that the service worker may cache
}

func buildSite(sources fs.FS) (*site, error) {
	b := &bundler{sources: sources}
	s := &site{files: map[string]file{artPath: newFile(artPath, pictures())}, offline: map[string]string{}}
	s.files[pinsPath] = newFile(pinsPath, enamel.Catalogue())
	s.files["/web/"+scanWorker] = newFile(scanWorker, b.single(scanWorker))
	s.addPages(b, i18n.Languages(), companionPage, checkPage)
	for at, f := range s.files {
		s.offline[at] = f.version
	}
	s.files[phoneStylePath] = newFile(phoneStylePath, b.single(companionPage.style))
	s.addPages(b, i18n.BoardLanguages(), boardPage)
	s.addPages(b, i18n.Languages(), wallPage)
	return s, b.err
}

// addPages adds pages that share one file per language. Sharing saves a request if the service worker caches both pages.
func (s *site) addPages(b *bundler, languages []string, pages ...page) {
	var words []string
	scripts := map[page][]string{}
	for _, p := range pages {
		built := b.program(p.script)
		for at, content := range built.files {
			s.files[at] = newFile(at, content)
		}
		scripts[p], words = built.eager, append(words, built.words...)
	}
	wordsURLs := map[string]string{}
	for _, lang := range languages {
		f := newFile("words.js", languageFile(lang, words))
		wordsURLs[lang] = assetsPath + "words-" + lang + "-" + f.version + ".js"
		s.files[wordsURLs[lang]] = f
	}
	for _, p := range pages {
		doc := b.document(p, b.loader(p.loader, map[string]any{"scripts": scripts[p], "words": wordsURLs}))
		f := newFile(p.html, []byte(doc.head+doc.inline+doc.body))
		f.policy = strings.NewReplacer("script-src", "script-src "+doc.scriptHash, "style-src", "style-src "+doc.styleHash).Replace(policy)
		s.files[p.route] = f
	}
}

// A document is an HTML file, cut at inlineMarker, with the elements that go there and the CSP sources that permit them.
type document struct {
	head, inline, body    string
	styleHash, scriptHash string
}

func (b *bundler) document(p page, script []byte) document {
	style := b.single(p.style)
	if b.err != nil {
		return document{}
	}
	html, err := fs.ReadFile(b.sources, p.html)
	head, body, found := strings.Cut(string(html), inlineMarker)
	if err == nil && !found {
		err = fmt.Errorf("%s lacks %s", p.html, inlineMarker)
	}
	b.err = err
	// esbuild escapes the closing tags in its output.
	inline := fmt.Sprintf("<style>%s</style>\n<script type=\"module\">%s</script>", style, script)
	return document{head: head, inline: inline, body: body, styleHash: cspHash(style), scriptHash: cspHash(script)}
}

func cspHash(content []byte) string {
	sum := sha256.Sum256(content)
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}
