package enamel

import (
	"cmp"
	"crypto/sha256"
	"fmt"
)

// HashEdition returns the hashes that the log records of a trading pin. picture is the uploaded picture as the gateway stores it, or nil.
// Two editions with the same hash of their art look the same. docs/reference/formats/log.md specifies both hashes.
func HashEdition(name string, d Design, picture []byte) (nameHash, artHash [32]byte) {
	centre := d.Motif
	if picture != nil {
		centre = fmt.Sprintf("%x", sha256.Sum256(picture))
	}
	return sha256.Sum256(fmt.Appendf(nil, "pinfold edition name 1\n%s", cmp.Or(name, d.Motif))),
		sha256.Sum256(fmt.Appendf(nil, "pinfold edition art 1\n%s\n%s\n%s\n%s\n%s", d.Shape, d.Metal, d.Palette, d.Pattern, centre))
}
