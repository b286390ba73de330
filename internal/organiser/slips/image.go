package slips

import (
	"fmt"
	"io"
	"strings"

	"pinfold/internal/i18n"
	"pinfold/internal/organiser/brand"
)

// WriteSVG writes an image of one slip, for pages that cannot embed a document. The image wraps the document's own style and markup.
func WriteSVG(w io.Writer, look brand.Look, paper Paper, language string, slip Slip) error {
	const namespace = `xmlns="http://www.w3.org/2000/svg"`
	var document strings.Builder
	if err := Write(&document, look, paper, language, []Slip{slip}); err != nil {
		return err
	}
	_, rest, _ := strings.Cut(document.String(), "<style>") // only the head before it is not well-formed XML
	_, err := fmt.Fprintf(w, `<svg %s width="92mm" height="%dmm"><foreignObject width="100%%" height="100%%">`+
		`<html xmlns="http://www.w3.org/1999/xhtml" lang="%s" dir="%s"><style>:root { width: auto; height: auto; } `+
		`html aside { display: none; } html section { justify-content: start; content-visibility: visible; }%s</foreignObject></svg>`,
		namespace, sheets[paper].SlipHeight, language, i18n.Direction(language), strings.ReplaceAll(rest, "<svg ", "<svg "+namespace+" "))
	return err
}
