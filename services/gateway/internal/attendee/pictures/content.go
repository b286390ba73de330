// Package pictures draws and caches the pictures that wearables show. It knows nothing about their wearers.
package pictures

import (
	"crypto/sha256"
	"fmt"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
)

// Content is everything that determines a picture: a background if Background is set, and otherwise an enamel pin.
type Content struct {
	Design enamel.Design // complete
	Serial string        // of a trading pin, such as "17/40"

	Background     string
	BackgroundName string // in English

	Uploaded []byte // the organiser's picture for the trading pin or the background, or nil
}

type contentKey [sha256.Size]byte

func (c Content) key() contentKey {
	return sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %x", c.Design, c.Serial, c.Background, c.BackgroundName, sha256.Sum256(c.Uploaded)))
}

// Draw returns the encoded picture. It is slow, so handlers call it through a [Cache].
func Draw(c Content) []byte {
	if c.Background != "" {
		return picture.Encode(wearable.Background(c.Background, c.BackgroundName, c.Uploaded))
	}
	return picture.Encode(wearable.Pin(c.Design, c.Uploaded, c.Serial))
}
