package sheets

import (
	"html/template"
	"slices"
	"strconv"
	"strings"

	"pinfold/art"
	"pinfold/art/enamel"
	"pinfold/internal/organiser/brand"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// pinLibrary holds the SVG definitions of a document's pins. Most pins differ, but they are made of few parts, so each path, picture and
// group is defined only once. A pin fills the square from 0 to 100. The zero value is usable.
type pinLibrary struct {
	svg     []byte
	ids     map[string]string // by the element without its id
	defined map[string]bool   // the ids that package enamel chose
	pins    map[any]string    // by design or team id
}

// SVG returns the definitions.
func (l *pinLibrary) SVG() template.HTML {
	return template.HTML(l.svg) //nolint:gosec // package enamel escapes its only text
}

// own returns the id of a wearer's pin, or "" for nil.
func (l *pinLibrary) own(d *cardv1.Design, pictures map[string][]byte) string {
	if d == nil {
		return ""
	}
	design := enamel.Design{
		Shape: d.GetShape(), Metal: d.GetMetal(), Palette: d.GetPalette(), Pattern: d.GetPattern(), Motif: d.GetMotif(),
		Background: d.GetBackground(), Ribbon: d.GetRibbon(),
	}
	if id, ok := l.pins[design]; ok {
		return id
	}
	picture := pictures[design.Background]
	if picture == nil {
		picture, _ = art.BackgroundPNG(design.Background) // without a picture, the motif is drawn
	}
	return l.add(design, design.SVG(picture))
}

// team returns the id of a team's pin, or "" if there is no such team.
func (l *pinLibrary) team(team string, teams []brand.Team) string {
	if id, ok := l.pins[team]; ok || team == "" {
		return id
	}
	i := slices.IndexFunc(teams, func(t brand.Team) bool { return t.ID == team })
	if i < 0 {
		return ""
	}
	return l.add(team, enamel.TeamSVG(team, teams[i].Name, teams[i].Picture))
}

// add defines an image from package enamel. In such an image, ">" only ever ends a tag, and the definitions come first.
func (l *pinLibrary) add(key any, image []byte) string {
	if l.pins == nil {
		l.ids, l.defined, l.pins = map[string]string{}, map[string]bool{}, map[any]string{}
	}
	_, rest, _ := strings.Cut(string(image), "<defs>")
	definitions, rest, _ := strings.Cut(rest, "</defs>")
	l.addDefinitions(definitions)
	content, _ := l.share(rest)
	l.pins[key] = l.define("g", ` fill="none" stroke-linejoin="round" stroke-linecap="round">`+content+"</g>")
	return l.pins[key]
}

// addDefinitions copies the elements that the library lacks. Their ids are hashes of their content.
func (l *pinLibrary) addDefinitions(definitions string) {
	isNew := false
	for tag := range strings.SplitAfterSeq(definitions, ">") {
		if _, rest, ok := strings.Cut(tag, ` id="`); ok {
			id, _, _ := strings.Cut(rest, `"`)
			if isNew = !l.defined[id]; isNew {
				l.defined[strings.Clone(id)] = true
			}
		}
		if isNew {
			l.svg = append(l.svg, tag...)
		}
	}
}

// share rewrites the content of an element to refer to shared definitions. It also returns the text after the element's end tag.
func (l *pinLibrary) share(svg string) (content, rest string) {
	const worthSharing = 120 // bytes; a definition and its reference add about 40
	var out strings.Builder
	use := func(id, attributes string) { out.WriteString(`<use href="#` + id + `"` + attributes + "/>") }
	for {
		tag, after, ok := strings.Cut(svg, ">")
		svg = after
		switch {
		case !ok || tag == "</g" || tag == "</svg":
			return out.String(), svg
		case strings.HasPrefix(tag, "<g"):
			var inner string
			if inner, svg = l.share(svg); len(inner) > worthSharing {
				use(l.define("g", ">"+inner+"</g>"), tag[len("<g"):])
			} else if inner != "" {
				out.WriteString(tag + ">" + inner + "</g>")
			}
		case strings.HasPrefix(tag, `<path d="`):
			data, attributes, _ := strings.Cut(tag[len(`<path d="`):len(tag)-len("/")], `"`)
			use(l.define("path", ` d="`+data+`"/>`), attributes)
		case strings.HasPrefix(tag, "<image"):
			use(l.define("image", tag[len("<image"):]+">"), "")
		default:
			out.WriteString(tag + ">")
		}
	}
}

// define returns the id of an element, and adds the element if it is new. The argument rest is everything after the element's name.
func (l *pinLibrary) define(name, rest string) string {
	id, ok := l.ids[rest]
	if !ok {
		id = "_" + strconv.FormatInt(int64(len(l.ids)), 36)
		l.ids[rest] = id
		l.svg = append(l.svg, "<"+name+` id="`+id+`"`+rest...)
	}
	return id
}
