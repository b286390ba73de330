package web

import (
	"io/fs"
	"net/http"
	"sync"

	"pinfold/internal/organiser/brand"
)

// FilmOf makes a film with other files than those of this package.
var FilmOf = filmOf

// Sources are the embedded files.
var Sources fs.FS = files

// AddFrom is like Add, but bundles the given sources.
func AddFrom(mux *http.ServeMux, sources fs.FS) {
	event := &brand.Event{}
	addSite(mux, func() *brand.Event { return event }, sync.OnceValues(func() (*site, error) { return buildSite(sources) }))
}
