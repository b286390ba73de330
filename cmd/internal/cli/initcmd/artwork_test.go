package initcmd

import (
	"testing"

	"pinfold/art"
)

func TestCollectiblesHaveArtwork(t *testing.T) {
	for _, c := range collectibles {
		if _, ok := art.BackgroundPNG(c.ID); !ok {
			t.Errorf("%s has no artwork: draw art/collectibles/%[1]s.art", c.ID)
		}
	}
}
