package art

import (
	"bytes"
	"testing"
)

func TestBackgroundPNG(t *testing.T) {
	seen := map[string]bool{}
	for _, background := range Backgrounds() {
		if seen[background.Name] {
			t.Errorf("two backgrounds have the id %s", background.Name)
		}
		seen[background.Name] = true
		frame := NewFrame()
		frame.Draw(background.Ops, Everywhere)
		var want bytes.Buffer
		if err := frame.WritePNG(&want); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			got, ok := BackgroundPNG(background.Name)
			if !ok || !bytes.Equal(got, want.Bytes()) {
				t.Errorf("%s: got %d bytes and %t, want the drawn frame", background.Name, len(got), ok)
			}
			clear(got) // must not reach the cache
		}
	}
	for _, id := range []string{"", "Leaf", "medal-gold", "scrim", "collectibles/leaf"} {
		if _, ok := BackgroundPNG(id); ok {
			t.Errorf("%q has a background", id)
		}
	}
	if _, ok := Sport("leaf"); ok {
		t.Error("Sport returns a collectible")
	}
}
