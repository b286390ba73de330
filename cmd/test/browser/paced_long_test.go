//go:build browser && long

package browser

import "testing"

// TestPacedEvents plays an evening and a three-day event in three languages. With -shots, it saves each screen.
func TestPacedEvents(t *testing.T) {
	for _, lang := range []string{"en", "de", "ar"} {
		t.Run("evening-"+lang, func(t *testing.T) { startPacedEvent(t, 20, 1).play(lang, lang) })
		t.Run("three-days-"+lang, func(t *testing.T) { startPacedEvent(t, 100, 3).play(lang, lang) })
	}
}
