package web

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"path"
	"sync"

	"pinfold/internal/organiser/brand"
)

const (
	brandPath    = "/web/brand.json"
	imagesPath   = "/web/brand/"
	manifestPath = "/web/manifest.json"
	workerPath   = "/worker.js"
	// onDemand names the images that the service worker does not fetch in advance, because there may be hundreds.
	onDemand = "on-demand.jpg"
)

// iconSizes are those that iOS and the manifest use.
var iconSizes = []int{180, 192, 512}

func iconPath(size int) string { return fmt.Sprintf("/web/icon-%d.png", size) }

// brandedFiles serves the files that depend on the event, and rebuilds them when it changes.
type brandedFiles struct {
	current func() *brand.Event
	site    func() (*site, error)

	mu    sync.Mutex
	event *brand.Event
	files map[string]func() file
}

func (b *brandedFiles) register(mux *http.ServeMux) {
	for _, at := range []string{brandPath, imagesPath + "{name}", manifestPath, workerPath} {
		mux.Handle("GET "+at, b)
	}
	for _, size := range iconSizes {
		mux.Handle("GET "+iconPath(size), b)
	}
}

// ServeHTTP implements http.Handler.
func (b *brandedFiles) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	event := b.current()
	b.mu.Lock()
	if event != b.event {
		b.event, b.files = event, b.build(event)
	}
	get, ok := b.files[r.URL.Path]
	b.mu.Unlock()
	if !ok {
		http.NotFound(w, r)
		return
	}
	get().ServeHTTP(w, r)
}

func (b *brandedFiles) build(event *brand.Event) map[string]func() file {
	built, offline := map[string]func() file{}, map[string]string{}
	add := func(at string, f file) { built[at], offline[at] = func() file { return f }, f.version }
	add(brandPath, newFile(brandPath, describe(event, func(name string, content []byte) string {
		f := newFile(name, content)
		at := imagesPath + f.version + path.Ext(name)
		if name == onDemand {
			built[at] = func() file { return f }
		} else {
			add(at, f)
		}
		return at
	})))
	add(manifestPath, newFile(manifestPath, manifest(embedded("manifest.json"), event.Look)))
	built[workerPath] = sync.OnceValue(func() file {
		s, err := b.site()
		if err != nil { // a script that throws leaves the browser's current worker in place
			return newFile(workerPath, fmt.Appendf(nil, "throw new Error(%s);", marshal(err.Error())))
		}
		maps.Copy(offline, s.offline)
		return newFile(workerPath, bytes.Replace(embedded("worker.js"), []byte("{}"), marshal(offline), 1))
	})
	for _, size := range iconSizes {
		built[iconPath(size)] = sync.OnceValue(func() file {
			content, err := event.Icon(size)
			if err != nil { // no logo
				content = icon(size)
			}
			return newFile("icon.png", content)
		})
	}
	return built
}

// describe returns the JSON that lib/brand.js reads. link returns the URL of an image, whose name gives its type.
func describe(event *brand.Event, link func(name string, content []byte) string) []byte {
	type collectible struct {
		ID      string `json:"id"`
		En      string `json:"en"`
		Ja      string `json:"ja"`
		Fr      string `json:"fr"`
		Picture string `json:"picture,omitempty"`
	}
	type team struct {
		ID      string `json:"id"`
		Name    string `json:"name"`
		Picture string `json:"picture,omitempty"`
	}
	all := struct {
		Name         string            `json:"name"`
		Logo         string            `json:"logo,omitempty"`
		LogoHasName  bool              `json:"logoHasName,omitempty"`
		Colours      map[string]string `json:"colours,omitempty"` // custom properties of style.css
		Links        []brand.Link      `json:"links,omitempty"`
		Collectibles []collectible     `json:"collectibles"`
		Teams        []team            `json:"teams,omitempty"`
		Editions     map[uint32]string `json:"editions,omitempty"` // the pictures of trading pins
	}{Name: event.Name, LogoHasName: event.LogoOnly(), Links: event.Links, Collectibles: []collectible{}, Editions: map[uint32]string{}}
	if event.Logo != nil {
		all.Logo = link("logo.png", event.Logo)
	}
	if event.Accent != "" {
		all.Colours = map[string]string{"--accent-light": event.OnLight(), "--accent-dark": event.OnDark(), "--fill": event.Fill(), "--on-fill": event.TextOnFill()}
	}
	for _, s := range event.Collectibles {
		c := collectible{ID: s.ID, En: s.English, Ja: s.Japanese, Fr: s.French}
		if picture := event.Pictures[s.ID]; picture != nil {
			c.Picture = link("picture.jpg", picture)
		}
		all.Collectibles = append(all.Collectibles, c)
	}
	for _, t := range event.Teams {
		described := team{ID: t.ID, Name: t.Name}
		if t.Picture != nil {
			described.Picture = link(onDemand, t.Picture)
		}
		all.Teams = append(all.Teams, described)
	}
	for id, picture := range event.EditionPictures {
		all.Editions[id] = link(onDemand, picture)
	}
	return marshal(all)
}

// manifest fills in the name and colour of the installed app. Browsers update its icon only if the icon's URL changes.
func manifest(template []byte, look brand.Look) []byte {
	if look.Logo != nil {
		template = bytes.ReplaceAll(template, []byte(`.png"`), []byte(`.png?`+newFile("logo.png", look.Logo).version+`"`))
	}
	var m map[string]any
	if err := json.Unmarshal(template, &m); err != nil {
		panic(err) // the template is embedded, and a test reads it
	}
	name := cmp.Or(look.Name, "Pinfold")
	m["name"], m["short_name"] = name, name
	if look.Accent != "" {
		m["theme_color"] = look.Fill()
	}
	return marshal(m)
}

func marshal(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err) // all callers pass plain data
	}
	return text
}
