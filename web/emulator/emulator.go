// Package emulator serves the page of "pinfold demo --pins", which shows two emulated pins and their controls. Gateways do not serve it.
package emulator

import (
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"

	"pinfold/web"
)

//go:embed index.html emulator.css emulator.js
var files embed.FS

const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// State is what the page polls.
type State struct {
	Wall string `json:"wall"` // URL
	Pins [2]Pin `json:"pins"`
}

// Pin describes one pin and its wearer.
type Pin struct {
	Name    string `json:"name"`
	App     string `json:"app"` // link that opens the wearer's account
	Running bool   `json:"running"`
	Display uint64 `json:"display"` // changes whenever the display does
	Friends uint32 `json:"friends"` // according to the gateway
	Medal   string `json:"medal"`   // "bronze", "silver", "gold" or empty
	// UpToDate reports whether the pin has stored the picture of what its wearer wears.
	UpToDate bool `json:"upToDate"`
}

// Pins are the two pins behind the page, numbered 0 and 1. Each action returns a sentence that describes its result.
type Pins interface {
	State() State
	Display(pin int) image.Image
	Tap(ctx context.Context) (string, error)
	Press(ctx context.Context, pin int) (string, error)
	Walk(ctx context.Context, pin int) (string, error)
}

// Wearers changes what the pins' wearers wear. The page has Redesign and Trade buttons if its [Pins] also implement Wearers.
type Wearers interface {
	Redesign(ctx context.Context, pin int) (string, error)
	Trade(ctx context.Context, pin int) (string, error)
}

// Handler serves the page and its requests. It authenticates nobody, so the caller must keep other hosts and other sites' pages out.
func Handler(pins Pins) http.Handler {
	mux, shared := http.NewServeMux(), http.NewServeMux()
	web.Add(shared)
	mux.Handle("GET /web/style.css", shared)
	for _, route := range []string{"/{$}", "/emulator.css", "/emulator.js"} {
		mux.Handle("GET "+route, http.FileServerFS(files))
	}
	wearers, canWear := pins.(Wearers)
	mux.HandleFunc("GET /state", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		state := struct {
			State
			CanWear bool `json:"canWear"`
		}{pins.State(), canWear}
		_ = json.NewEncoder(w).Encode(state) // fails only if the page has gone
	})
	mux.Handle("POST /tap", action(pins.Tap))
	pinActions := map[string]func(context.Context, int) (string, error){"press": pins.Press, "walk": pins.Walk}
	if canWear {
		pinActions["redesign"], pinActions["trade"] = wearers.Redesign, wearers.Trade
	}
	for i := range len(State{}.Pins) {
		mux.HandleFunc(fmt.Sprintf("GET /pins/%d/display.png", i), func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "image/png")
			_ = (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(w, pins.Display(i)) // fails only if the page has gone
		})
		for name, run := range pinActions {
			mux.Handle(fmt.Sprintf("POST /pins/%d/%s", i, name), action(func(ctx context.Context) (string, error) { return run(ctx, i) }))
		}
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Cache-Control", "no-store")
		mux.ServeHTTP(w, r)
	})
}

// action responds with the action's result or error, as text for the page to show.
func action(run func(context.Context) (string, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		result, err := run(r.Context())
		if err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = io.WriteString(w, result)
	}
}
