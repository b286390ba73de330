package enamel

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"strconv"
	"strings"
)

// A drawing writes the layers of one pin as SVG. Its only text from outside the catalogue is the base64 image and the escaped letters.
type drawing struct {
	part
	image      string
	letters    []string
	defs, body strings.Builder
	defined    map[string]bool
}

// render combines the parts and draws their group "pin".
func render(stack []part, image string, letters []string) []byte {
	d := drawing{part: merge(stack), image: image, letters: letters, defined: map[string]bool{}}
	d.draw(layer{Use: "pin"})
	return fmt.Appendf(nil, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 100 100" fill="none" stroke-linejoin="round" stroke-linecap="round">`+
		`<defs>%s</defs>%s</svg>`, d.defs.String(), d.body.String())
}

func (d *drawing) draw(l layer) {
	style := d.paint("fill", l.Fill) + d.paint("stroke", l.Stroke)
	if l.Width > 0 {
		style += fmt.Sprintf(` stroke-width="%g"`, l.Width)
	}
	if at := strings.Fields(d.value(l.At)); len(at) == 3 {
		style += fmt.Sprintf(` transform="matrix(%[3]s 0 0 %[3]s %[1]s %[2]s)"`, at[0], at[1], at[2])
	}
	if l.Clip != "" {
		style += fmt.Sprintf(` clip-path="url(#%s)"`, d.define("clipPath", "><"+d.path(l.Clip)+"/></clipPath>"))
	}
	switch {
	case l.D != "":
		fmt.Fprintf(&d.body, "<%s%s/>", d.path(l.D), style)
	case l.Picture:
		fmt.Fprintf(&d.body, `<image x="-50" y="-50" width="100" height="100" preserveAspectRatio="xMidYMid slice"%s href="%s"/>`, style, d.image)
	case l.Text:
		size := parts().LetterSizes[len(d.letters)-1]
		fmt.Fprintf(&d.body, `<text y="%.2f" font-size="%g" font-family="%s" font-weight="700" text-anchor="middle"%s>%s</text>`,
			0.36*size, size, d.Values["font"], style, html.EscapeString(strings.Join(d.letters, "")))
	default:
		children := l.Layers
		if l.Use != "" {
			children = d.Groups[l.Use]
		}
		fmt.Fprintf(&d.body, "<g%s>", style)
		for _, child := range children {
			d.draw(child)
		}
		d.body.WriteString("</g>")
	}
}

// path returns the name and first attribute of an element that draws a path. The data of a named path is written only once.
func (d *drawing) path(text string) string {
	if text[0] != '$' {
		return `path d="` + text + `"`
	}
	return `use href="#` + d.define("path", ` d="`+d.value(text)+`"/>`) + `"`
}

// paint returns the attributes for a fill or a stroke, or "" if the layer inherits it.
func (d *drawing) paint(attribute, text string) string {
	if text == "" {
		return ""
	}
	g, ok := parts().Gradients[text[1:]]
	if !ok {
		return colour(attribute, attribute+"-opacity", d.value(text))
	}
	rest := fmt.Sprintf(` gradientUnits="userSpaceOnUse" x1="%g" y1="%g" x2="%g" y2="%g">`, g.Line[0], g.Line[1], g.Line[2], g.Line[3])
	for _, stop := range g.Stops {
		rest += fmt.Sprintf(`<stop offset="%g"%s/>`, stop.Offset, colour("stop-color", "stop-opacity", d.value(stop.Colour)))
	}
	return fmt.Sprintf(` %s="url(#%s)"`, attribute, d.define("linearGradient", rest+"</linearGradient>"))
}

// colour writes the alpha of #rrggbbaa as an attribute of its own, because SVG 1.1 has no such colours.
func colour(attribute, opacity, value string) string {
	if len(value) != len("#rrggbbaa") {
		return fmt.Sprintf(` %s="%s"`, attribute, value)
	}
	alpha, _ := strconv.ParseUint(value[7:], 16, 8) // a test checks the catalogue's colours
	return fmt.Sprintf(` %s="%s" %s="%.2g"`, attribute, value[:7], opacity, float64(alpha)/255)
}

// define adds an element to the definitions and returns its id. The id is a hash of the element, so two pins in one HTML page share
// an id only if they define it identically.
func (d *drawing) define(name, rest string) string {
	sum := sha256.Sum256([]byte(rest))
	id := "e" + base64.RawURLEncoding.EncodeToString(sum[:6])
	if !d.defined[id] {
		d.defined[id] = true
		fmt.Fprintf(&d.defs, `<%s id="%s"%s`, name, id, rest)
	}
	return id
}

// dataURL returns a PNG or JPEG as a data URL, and "" for other data.
func dataURL(picture []byte) string {
	switch {
	case bytes.HasPrefix(picture, []byte("\x89PNG\r\n\x1a\n")):
		return "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture)
	case bytes.HasPrefix(picture, []byte("\xff\xd8\xff")):
		return "data:image/jpeg;base64," + base64.StdEncoding.EncodeToString(picture)
	}
	return ""
}
