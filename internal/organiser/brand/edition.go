package brand

import (
	"strconv"
	"strings"
)

// editionRole is followed by the id of a trading pin's edition. No file has this role.
const editionRole role = "the picture of the edition "

// edition returns the id of the edition whose picture has this role, or 0. An id has one spelling, so that it has one item.
func (r role) edition() uint32 {
	text, ok := strings.CutPrefix(string(r), string(editionRole))
	id, err := strconv.ParseUint(text, 10, 32)
	if !ok || err != nil || text[0] == '0' {
		return 0
	}
	return uint32(id)
}

// editionPictures returns the saved pictures by edition.
func (s *Source) editionPictures() map[uint32][]byte {
	pictures := map[uint32][]byte{}
	for r := range s.saved {
		if id, picture := r.edition(), s.content(r); id != 0 && picture != nil {
			pictures[id] = picture
		}
	}
	return pictures
}

// Edition returns the id of the edition whose picture the item is, or 0.
func (i Item) Edition() uint32 { return i.role().edition() }
