package web

import (
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"path"
	"strconv"

	"pinfold/art/enamel"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/brand"
)

// Film writes a replay of the wall as one HTML page that works without a gateway. The page carries the default branding, which is for Tokyo
// 2020.
//
// Film calls the data callback once to obtain the content. The callback must write the messages of a WatchWall gRPC stream, each prefixed
// with its length as in package protodelim. The pace argument is the playback speed, as a multiple of real time.
func Film(to io.Writer, pace float64, data func(io.Writer) error) error {
	return BrandedFilm(to, pace, func(w io.Writer) (*brand.Event, error) { return brand.FromRules(rules.Tokyo2020()), data(w) })
}

// BrandedFilm is like [Film], but uses custom branding instead of the default. The data callback writes the WatchWall messages as for Film,
// and returns the branding as a [brand.Event]. One callback supplies both so that it needs to read the log only once.
func BrandedFilm(to io.Writer, pace float64, data func(io.Writer) (*brand.Event, error)) error {
	return filmOf(files, to, pace, data)
}

func dataURI(name string, content []byte) string {
	return "data:" + mime.TypeByExtension(path.Ext(name)) + ";base64," + base64.StdEncoding.EncodeToString(content)
}

// filmPolicy lets the page run what it has brought itself, and ask nobody for anything.
const filmPolicy = "default-src 'none'; script-src %s; style-src %s; img-src data: blob:; base-uri 'none'; " +
	"form-action 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

func filmOf(from fs.FS, to io.Writer, pace float64, data func(io.Writer) (*brand.Event, error)) error {
	b := &bundler{sources: from}
	doc := b.document(wallPage, b.single("wall/film.js")) // with every language, because the reader's is unknown
	if b.err != nil {
		return b.err
	}
	before := doc.head + `<meta http-equiv="Content-Security-Policy" content="` + fmt.Sprintf(filmPolicy, doc.scriptHash, doc.styleHash) + `">` + doc.inline
	before += `<script type="application/json" id="` + artPath + `">` + string(pictures()) + "</script>\n"
	before += `<script type="application/json" id="` + pinsPath + `">` + string(marshal(json.RawMessage(enamel.Catalogue()))) + "</script>\n"
	// The names of people stand in here alone, where no text of theirs can end it.
	begin := `<script type="text/plain" id="film" data-pace="` + strconv.FormatFloat(pace, 'g', -1, 64) + `">`
	if _, err := io.WriteString(to, before+begin); err != nil {
		return err
	}
	text := base64.NewEncoder(base64.StdEncoding, to)
	packed := gzip.NewWriter(text)
	event, err := data(packed)
	if err != nil {
		return err
	}
	if err := packed.Close(); err != nil {
		return err
	}
	if err := text.Close(); err != nil {
		return err
	}
	// JSON escapes "<", so no name can end the element.
	look := `<script type="application/json" id="brand">` + string(describe(event, dataURI)) + "</script>\n"
	_, err = io.WriteString(to, "</script>\n"+look+doc.body)
	return err
}
