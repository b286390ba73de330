//go:build browser && long

package browser

import (
	"flag"
	"fmt"
	"sync"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/crowd"
	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

var posterPeople = flag.Int("poster-people", 20_000, "how many people join in TestPosterGuestsSpeed")

// TestPosterGuestsSpeed measures the Guests page after everyone has joined by poster and published a name. Each opening is the first call
// after a restart.
func TestPosterGuestsSpeed(t *testing.T) {
	browsertest.Undisturbed(t)
	const phones = 8
	data, at, browser := t.TempDir(), harness.FreeAddress(t), startBrowser(t.Context(), t)
	start := func(t *testing.T) *harness.Fixture {
		return harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.HTTP, c.GuestPins = at, 100_000 })
	}
	var waiting officer // at the help desk, because another page may fill the gateway's cache
	prepare := func(w *harness.Fixture) {
		waiting = signInDesk(browser, t, "http://"+at+"/board#token="+w.OrganiserToken(t), 1280)
		waiting.opens("Help desk")
	}
	t.Run("join", func(t *testing.T) {
		w := start(t)
		poster := eventtest.NewPoster(t, w.Apps, w.GRPC)
		code := poster.Set(eventtest.OpenPoster, uint32(*posterPeople))
		var joining sync.WaitGroup
		for first := range phones {
			joining.Go(func() {
				for i := first; i < *posterPeople && !t.Failed(); i += phones {
					session, err := poster.Join(client.NewPin(), code)
					if err == nil {
						_, err = session.SetCard(t.Context(), cardv1.Card_builder{Name: eventtest.Field(crowd.Name(i), cardv1.Audience_AUDIENCE_EVERYONE)}.Build(), 0)
					}
					if err != nil {
						t.Errorf("person %d: %v", i, err)
					}
				}
			})
		}
		joining.Wait()
		prepare(w)
	})
	for range 3 {
		t.Run("restart", func(t *testing.T) {
			w, o := start(t), waiting
			o.TB = t
			defer prepare(w)
			opening := o.timeClick(usable("#tab-guests", "true"))
			o.until(fmt.Sprintf(`document.querySelector(".paging").innerText.includes("1–50 of " + (%d).toLocaleString("en"))`, *posterPeople))
			searching := o.timeSearch(crowd.Name(7))
			t.Logf("opening: %.0f ms (target: 1000 ms), searching: %.0f ms (target: 200 ms)", opening, searching)
		})
	}
}
