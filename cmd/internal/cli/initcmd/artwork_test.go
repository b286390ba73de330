package initcmd

import (
	"testing"

	"pinfold/art"
	"pinfold/internal/domain/rules"
)

func TestCollectiblesHaveArtwork(t *testing.T) {
	for _, c := range rules.Collectibles() {
		if _, ok := art.BackgroundPNG(c.ID); !ok {
			t.Errorf("%s has no artwork: draw art/collectibles/%[1]s.art", c.ID)
		}
	}
}
