// Package art draws the pictures that a pin displays: backgrounds, medals and text. Each built-in background shows either a Tokyo 2020
// sport or a collectible. A collectible is a general subject for other events, such as a leaf or a comet.
//
// Each picture is described in a small text file. README.md in this directory defines the language of these files. [Compile] turns a
// description into ops, a compact bytecode of drawing operations. This package and the firmware render ops with integer arithmetic only,
// and produce exactly the same pixels.
//
// To draw, create a [Band] with [NewFrame] and pass the ops of a [Picture] to [Band.Draw]. [Backgrounds] and [Medal] return the built-in
// pictures. Coordinates and lengths are in units of a quarter pixel, with the origin at the top left.
package art

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
)

//go:generate go run generate.go

//go:embed *.art collectibles/*.art font.glyphs
var files embed.FS

// A Picture is a compiled drawing that [Band.Draw] can render.
type Picture struct {
	Name string // name of the source file, without its directory and the .art extension
	Ops  []byte // drawing bytecode, as returned by Compile
}

// others are the pictures that are no sport's background. The medals stand in the order of the medals of the log.
var others = []string{"medal-none", "medal-bronze", "medal-silver", "medal-gold", "scrim"}

// Sports returns the built-in backgrounds that show Tokyo 2020 sports. They are in the same order as the sports in the default rules.
func Sports() []Picture { return slices.Clone(embedded().sports) }

// Sport returns the built-in background of the sport with the given ID. It returns false if there is no such sport.
func Sport(id string) (Picture, bool) { return find(embedded().sports, id) }

// Backgrounds returns every built-in background. The Tokyo 2020 sports come first, followed by the collectibles in alphabetical order.
// Collectibles are general-purpose backgrounds, which `pinfold init` selects for a new event.
func Backgrounds() []Picture { return slices.Concat(embedded().sports, embedded().collectibles) }

// Medal returns the picture of the medal with the given name: "none", "bronze", "silver" or "gold". It returns false for any other name.
func Medal(name string) (Picture, bool) { return find(embedded().others, "medal-"+name) }

// Scrim returns a translucent overlay. The pin draws it between the background and the numbers, so that the numbers stay legible.
func Scrim() Picture {
	scrim, _ := find(embedded().others, "scrim")
	return scrim
}

func find(pictures []Picture, name string) (Picture, bool) {
	for _, p := range pictures {
		if p.Name == name {
			return p, true
		}
	}
	return Picture{}, false
}

type gallery struct {
	sports, collectibles, others []Picture
	font                         *font
}

// embedded is the compiled content of this folder, which the tests compile too: an error would be a broken build.
var embedded = sync.OnceValue(func() *gallery {
	g, err := compileAll()
	if err != nil {
		panic(err)
	}
	return g
})

func textFont() *font { return embedded().font }

func compileAll() (*gallery, error) {
	g := &gallery{others: make([]Picture, len(others))}
	err := fs.WalkDir(files, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		if err := g.add(file); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		return nil
	})
	return g, err
}

// add compiles an embedded file.
func (g *gallery) add(file string) error {
	source, err := files.ReadFile(file)
	if err != nil {
		return err
	}
	name, isCollectible := strings.CutPrefix(file, "collectibles/")
	name, isPicture := strings.CutSuffix(name, ".art")
	if !isPicture {
		g.font, err = compileFont(source)
		return err
	}
	ops, err := Compile(source)
	if err != nil {
		return err
	}
	picture := Picture{Name: name, Ops: ops}
	switch i := slices.Index(others, name); {
	case i >= 0:
		g.others[i] = picture
	case isCollectible:
		g.collectibles = append(g.collectibles, picture)
	default:
		g.sports = append(g.sports, picture)
	}
	return nil
}
