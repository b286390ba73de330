package web

import (
	"compress/gzip"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"path"
	"regexp"
	"strconv"
	"strings"

	"pinfold/internal/brand"
	"pinfold/internal/rules"
)

// Film writes the page of the wall as one that opens from a disk, without a gateway. It shows what data writes, messages of WatchWall, each
// behind its length as package protodelim has them, so many times as fast as they came.
func Film(to io.Writer, pace float64, data func(io.Writer) error) error {
	return BrandedFilm(to, pace, func(w io.Writer) (*brand.Event, error) { return brand.FromRules(rules.Tokyo2020()), data(w) })
}

// BrandedFilm is like [Film], for the event that data returns once it has read the log.
func BrandedFilm(to io.Writer, pace float64, data func(io.Writer) (*brand.Event, error)) error {
	return filmOf(files, to, pace, data)
}

func dataURI(name string, content []byte) string {
	return "data:" + mime.TypeByExtension(path.Ext(name)) + ";base64," + base64.StdEncoding.EncodeToString(content)
}

// filmPolicy lets the page run what it has brought itself, and ask nobody for anything. A module that one with the nonce imports has it too.
const filmPolicy = "default-src 'none'; script-src 'nonce-%[1]s'; style-src 'nonce-%[1]s'; img-src data: blob:; base-uri 'none'; " +
	"form-action 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

func filmOf(from fs.FS, to io.Writer, pace float64, data func(io.Writer) (*brand.Event, error)) error {
	page, err := fs.ReadFile(from, "wall.html")
	if err != nil {
		return err
	}
	nonce := rand.Text()
	before, after, err := alone(from, string(page), nonce)
	if err != nil {
		return err
	}
	before += `<script type="application/json" id="art">` + string(pictures()) + "</script>\n"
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
	_, err = io.WriteString(to, "</script>\n"+look+after)
	return err
}

var (
	styles = regexp.MustCompile(`<link rel="stylesheet" href="/web/([^"]+)">`)
	links  = regexp.MustCompile(`<link [^>]*href="/[^>]*>\n?`)
	// specifier is where a module names another one that it needs.
	specifier = regexp.MustCompile(`(?m)^((?:import|export|\} from)\b[^"\n]*)"(\.{1,2}/[^"]+)"`)
)

const (
	charset = `<meta charset="utf-8">`
	script  = `<script type="module" src="/web/wall/wall.js"></script>`
)

// alone returns the page with all that it loads in it, in two parts: between them belongs what it shows.
func alone(from fs.FS, page, nonce string) (before, after string, err error) {
	page = styles.ReplaceAllStringFunc(page, func(link string) string {
		css, failed := fs.ReadFile(from, styles.FindStringSubmatch(link)[1])
		if failed != nil {
			err = failed
		}
		return `<style nonce="` + nonce + `">` + string(css) + `</style>`
	})
	if err != nil {
		return "", "", err
	}
	page = links.ReplaceAllString(page, "") // icons and the like
	before, after, whole := strings.Cut(page, script)
	if !whole || !strings.Contains(before, charset) || strings.Contains(before+after, `="/`) {
		return "", "", fmt.Errorf("wall.html: want %s, %s and nothing else that is loaded but styles", charset, script)
	}
	policy := charset + `<meta http-equiv="Content-Security-Policy" content="` + fmt.Sprintf(filmPolicy, nonce) + `">`
	before = strings.Replace(before, charset, policy, 1)
	modules := map[string]string{}
	if err := gather(from, "wall/film.js", modules); err != nil {
		return "", "", err
	}
	imports, err := json.Marshal(map[string]map[string]string{"imports": modules})
	if err != nil {
		return "", "", err
	}
	before += `<script type="importmap" nonce="` + nonce + `">` + string(imports) + "</script>\n" +
		`<script type="module" nonce="` + nonce + `">import "wall/film.js";</script>` + "\n"
	return before, after, nil
}

// gather adds the module and all that it needs, by their names, which are their paths: one that is an address of data itself cannot name
// another one by where that is.
func gather(from fs.FS, name string, modules map[string]string) error {
	if _, known := modules[name]; known {
		return nil
	}
	code, err := fs.ReadFile(from, name)
	if err != nil {
		return err
	}
	var needs []string
	code = specifier.ReplaceAllFunc(code, func(found []byte) []byte {
		parts := specifier.FindSubmatch(found)
		other := path.Join(path.Dir(name), string(parts[2]))
		needs = append(needs, other)
		return fmt.Appendf(nil, "%s%q", parts[1], other)
	})
	modules[name] = "data:text/javascript;base64," + base64.StdEncoding.EncodeToString(code)
	for _, other := range needs {
		if err := gather(from, other, modules); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
