package web_test

import (
	"bytes"
	"encoding/json"
	"image"
	"image/png"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/web"
)

const markupName = `</script><script>"{}"`

func brandedEvent(t *testing.T) *brand.Event {
	t.Helper()
	var logo bytes.Buffer
	if err := png.Encode(&logo, image.NewGray(image.Rect(0, 0, 8, 8))); err != nil {
		t.Fatal(err)
	}
	return &brand.Event{
		Look:         brand.Look{Name: markupName, Accent: "#ffcc00", Logo: logo.Bytes()},
		Collectibles: []fact.Sport{{ID: "gopher", English: "Gopher"}, {ID: "tram-28", English: "Elétrico 28"}},
		Pictures:     map[string][]byte{"gopher": []byte("a picture")},
	}
}

// TestBrandedFiles: a new event changes every file that shows it, and the worker caches its images.
func TestBrandedFiles(t *testing.T) {
	mux, event := http.NewServeMux(), &brand.Event{}
	web.AddBranded(mux, func() *brand.Event { return event })
	before := map[string][]byte{"/web/brand.json": nil, "/web/manifest.json": nil, "/web/icon-180.png": nil, "/worker.js": nil}
	for at := range before {
		_, before[at] = fetch(t, mux, at)
	}
	event = brandedEvent(t)
	after := map[string][]byte{}
	for at := range before {
		if _, after[at] = fetch(t, mux, at); bytes.Equal(after[at], before[at]) {
			t.Errorf("%s did not change", at)
		}
	}
	var look, manifest struct {
		Name, Logo   string
		Collectibles []struct{ Picture string }
	}
	if err := json.Unmarshal(after["/web/manifest.json"], &manifest); err != nil || manifest.Name != markupName {
		t.Errorf("manifest: got %+v, %v", manifest, err)
	}
	if err := json.Unmarshal(after["/web/brand.json"], &look); err != nil || len(look.Collectibles) != 2 {
		t.Fatalf("got %+v, %v", look, err)
	}
	for at, kind := range map[string]string{look.Logo: "image/png", look.Collectibles[0].Picture: "image/jpeg", "/web/brand.json": "application/json"} {
		w, _ := fetch(t, mux, at)
		if w.Header().Get("Content-Type") != kind || !bytes.Contains(after["/worker.js"], []byte(strconv.Quote(at)+":"+w.Header().Get("ETag"))) {
			t.Errorf("%s: got %v, want %s in the version that the worker lists", at, w.Header(), kind)
		}
	}
	if w, _ := fetch(t, mux, "/web/brand/accent.txt"); w.Code != http.StatusNotFound {
		t.Errorf("a file of the directory: got status %d", w.Code)
	}
}

func TestEditionPictureIsNotPrecached(t *testing.T) {
	mux, event := http.NewServeMux(), &brand.Event{EditionPictures: map[uint32][]byte{101: []byte("a picture")}}
	web.AddBranded(mux, func() *brand.Event { return event })
	var look struct{ Editions map[string]string }
	_, text := fetch(t, mux, "/web/brand.json")
	if err := json.Unmarshal(text, &look); err != nil || look.Editions["101"] == "" {
		t.Fatalf("got %s, %v", text, err)
	}
	if w, body := fetch(t, mux, look.Editions["101"]); string(body) != "a picture" || w.Header().Get("Content-Type") != "image/jpeg" {
		t.Errorf("got %q with %v", body, w.Header())
	}
	if _, worker := fetch(t, mux, "/worker.js"); bytes.Contains(worker, []byte(look.Editions["101"])) {
		t.Error("the worker fetches the picture in advance")
	}
}

func TestBrandedFilm(t *testing.T) {
	var page strings.Builder
	event := brandedEvent(t)
	if err := web.BrandedFilm(&page, 1, func(io.Writer) (*brand.Event, error) { return event, nil }); err != nil {
		t.Fatal(err)
	}
	if text := page.String(); !strings.Contains(text, event.LogoURI()) || !strings.Contains(text, "Elétrico 28") || strings.Contains(text, markupName) {
		t.Error("the film lacks the logo or a collectible, or contains the event's name unescaped")
	}
}
