package brand

import (
	"bytes"
	"testing"
)

func TestEditionPictures(t *testing.T) {
	for _, name := range []string{"edition/", "edition/0", "edition/07", "edition/+7", "edition/fox", "edition/4294967296"} {
		if _, err := ParseItem(name); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
	f, wide := newFixture(t, nil), asPNG(plain(400, 80, red))
	store, picture := f.withStore(), mustConvert(t, "edition/101", wide, false)
	if !bytes.Equal(picture, mustConvert(t, "team/acme", wide, false)) {
		t.Error("a wide logo is not fitted like a team's")
	}
	f.load()
	store.put("edition/101", true, picture)
	if e := f.Event(); len(e.EditionPictures) != 1 || !bytes.Equal(e.EditionPictures[101], picture) || len(e.Pictures) != 0 || !e.Uses("edition/101") {
		t.Errorf("got %d pictures of editions and %d of backgrounds, used: %v", len(e.EditionPictures), len(e.Pictures), e.Uses("edition/101"))
	}
	if items := f.Describe().GetItems(); len(items) != 1 || items[0].GetName() != "edition/101" {
		t.Errorf("got the items %v", items)
	}
	store.put("edition/101", false, nil)
	if pictures := f.Event().EditionPictures; len(pictures) != 0 {
		t.Errorf("after a reset, got %d pictures", len(pictures))
	}
}
