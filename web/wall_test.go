//go:build browser

package web_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/art/enamel"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// told is what a stand-in for a gateway tells a wall; nil ends the stream as a gateway does that stops.
type told chan *gatewayv1.WatchWallResponse

func (c told) serve(mux *http.ServeMux) {
	var asked atomic.Bool
	mux.HandleFunc("POST /pinfold.gateway.v1.GatewayService/GetGames", func(w http.ResponseWriter, _ *http.Request) {
		if !asked.Swap(true) { // a proxy responds to the first call
			w.Header().Del("Cross-Origin-Resource-Policy")
			w.Header().Set("Content-Type", "text/html")
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"publicUrl":"https://pins.example.org"}`))
	})
	mux.HandleFunc("POST /pinfold.gateway.v1.WallService/WatchWall", func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // or the server never notices that the page has left
		w.Header().Set("Content-Type", "application/connect+json")
		send := func(flags byte, text []byte) {
			_, _ = w.Write(append(binary.BigEndian.AppendUint32([]byte{flags}, uint32(len(text))), text...))
			_ = http.NewResponseController(w).Flush()
		}
		for {
			select {
			case m := <-c:
				if m == nil {
					send(2, []byte(`{"error":{"code":"unavailable"}}`))
					return
				}
				text, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(m)
				if err != nil {
					panic(err)
				}
				send(0, text)
			case <-r.Context().Done():
				return
			}
		}
	})
}

func person(number uint32, name string) *gatewayv1.WallPerson {
	d := enamel.Default(fmt.Sprint(number))
	design := cardv1.Design_builder{Shape: d.Shape, Metal: d.Metal, Palette: d.Palette, Pattern: d.Pattern, Motif: d.Motif}.Build()
	return gatewayv1.WallPerson_builder{Number: number, Name: name, Medal: "gold", Background: "judo", Friends: 151, Design: design}.Build()
}

func friends(a, b uint32, time int64) *gatewayv1.WallFriendship {
	return gatewayv1.WallFriendship_builder{A: a, B: b, Time: time}.Build()
}

// TestWall shows people as they come, meet and go, whatever they are called, and goes on after a break.
func TestWall(t *testing.T) {
	for _, tt := range []struct {
		lang       string
		wide, high int64
	}{{"en", 1920, 1080}, {"ja", 1440, 900}, {"fr", 390, 844}} {
		t.Run(tt.lang, func(t *testing.T) {
			tells := make(told)
			address := startPages(t, tells.serve) + "/wall?lang=" + tt.lang
			ctx := startBrowser(t)
			console := chromedp.Console(ctx)
			if err := chromedp.Do(ctx, chromedp.EmulateViewport(tt.wide, tt.high)); err != nil {
				t.Fatal(err)
			}
			open(ctx, t, address)
			showWall(ctx, t, tells)
			wait(ctx, t, `document.querySelector("#join a").href === "https://pins.example.org/"`)
			checkManners(ctx, t, fmt.Sprintf("%d wide", tt.wide))
			checkSilent(ctx, t, console)
		})
	}
}

func showWall(ctx context.Context, t *testing.T, tells told) {
	t.Helper()
	const script, backwards, began = "<img src=x onerror=alert(1)>", "\u202eAda\u0301\u0301\u0301", 1_700_000_000_000
	long := strings.Repeat("Long", 99)
	whole := gatewayv1.WatchWallResponse_builder{
		Time: began, Anew: true, People: []*gatewayv1.WallPerson{person(1, script), person(2, backwards), person(3, long), person(4, "")},
	}.Build()
	rest := gatewayv1.WatchWallResponse_builder{
		Time: began, Friendships: []*gatewayv1.WallFriendship{friends(1, 2, began-9000), friends(2, 3, began-5000)},
		Totals:  gatewayv1.WallTotals_builder{Friendships: 2, Gold: 4}.Build(),
		Walkers: gatewayv1.WallWalkers_builder{Places: []*gatewayv1.WallWalker{gatewayv1.WallWalker_builder{Rank: 4, Steps: 900, Number: 2}.Build()}}.Build(),
		Leaders: []*gatewayv1.WallPlace{gatewayv1.WallPlace_builder{Rank: 1, Friends: 151, Number: 1}.Build(), gatewayv1.WallPlace_builder{Rank: 2}.Build()},
	}.Build()
	names := func(list string) []string {
		return evaluate[[]string](ctx, t, fmt.Sprintf(`Array.from(document.querySelectorAll("#%s li:not(.free) button bdi"), name => name.textContent)`, list))
	}
	tells <- whole
	tells <- rest
	wait(ctx, t, `document.querySelector("#total strong").textContent === "2"`)
	if got, want := names("latest"), []string{backwards, long, script, backwards}; !slices.Equal(got, want) {
		t.Errorf("who met is %q, want %q", got, want)
	}
	if got := names("leaders"); len(got) != 2 || got[0] != script || got[1] == "" {
		t.Errorf("the leaders are %q, want %q and somebody", got, script)
	}
	if got := evaluate[string](ctx, t, `Array.from(document.querySelectorAll("#leaders .friends"), span => span.textContent).join()`); !strings.HasPrefix(got, "151,,") {
		t.Errorf("the leaders have %q friends, want 151, and nothing of somebody", got)
	}
	if got, want := evaluate[string](ctx, t, `document.querySelector("#walkers li").textContent`), "4"+backwards+"900"; got != want {
		t.Errorf("most steps has %q, want %q", got, want)
	}

	// By keyboard alone one shows a person, and everybody again.
	if err := chromedp.Do(ctx, chromedp.Focus("#leaders button"), chromedp.KeyEvent("\r")); err != nil {
		t.Fatal(err)
	}
	wait(ctx, t, `document.querySelector("#leaders button").ariaPressed === "true"`)
	if err := chromedp.Do(ctx, chromedp.KeyEvent("\u001b")); err != nil {
		t.Fatal(err)
	}
	wait(ctx, t, `document.querySelector("#leaders button").ariaPressed === "false"`)

	tells <- gatewayv1.WatchWallResponse_builder{
		Time: began + 1000, Gone: []uint32{1}, People: []*gatewayv1.WallPerson{person(5, "Eve")},
		Friendships: []*gatewayv1.WallFriendship{friends(5, 4, began+900)}, Ended: []*gatewayv1.WallFriendship{friends(3, 2, 0)}, Sparks: 3,
	}.Build()
	wait(ctx, t, `document.querySelector("#latest bdi").textContent === "Eve"`)
	if met, leaders := names("latest"), names("leaders"); len(met) != 2 || slices.Contains(leaders, script) {
		t.Errorf("got %q and %q, want nothing of who is gone and of what has ended", met, leaders)
	}

	// Who came with a medal has not won it here, nor has who lost a better one.
	lesser := person(5, "Eve")
	lesser.SetMedal("silver")
	for _, p := range []*gatewayv1.WallPerson{lesser, person(5, "Eve"), lesser} {
		tells <- gatewayv1.WatchWallResponse_builder{Time: began + 2000, People: []*gatewayv1.WallPerson{p}}.Build()
		wait(ctx, t, fmt.Sprintf(`document.querySelector("#latest li:first-child button:first-child .best-medal .enamel")?.pin.medal === %q`, p.GetMedal()))
		if got := evaluate[string](ctx, t, `document.querySelector("#honoured").innerText.trim()`); (got == "Eve") != (p != lesser) {
			t.Errorf("with %s, new medals are those of %q", p.GetMedal(), got)
		}
	}

	tells <- nil
	wait(ctx, t, `document.querySelector("#away").textContent !== ""`)
	tells <- whole
	tells <- rest
	wait(ctx, t, `document.querySelector("#away").textContent === "" && document.querySelector("#latest bdi").textContent !== "Eve"`)

	// A minute later, and still away, it names nobody.
	evaluate[any](ctx, t, `(now => { performance.now = () => now() + 60_000; })(performance.now.bind(performance))`)
	tells <- nil
	wait(ctx, t, `document.querySelector("#away").textContent !== "" && !document.querySelector("#leaders").textContent.includes("onerror")`)
	tells <- whole
	tells <- rest
	wait(ctx, t, `document.querySelector("#leaders").textContent.includes("onerror")`)
	// What is drawn is more than the ground.
	wait(ctx, t, `(canvas => new Set(new Uint32Array(canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.buffer)).size > 9)(document.querySelector("canvas"))`)
}

// BenchmarkWall prints how smoothly a wall is drawn on a large screen while four friendships form each second.
func BenchmarkWall(b *testing.B) {
	for _, size := range []struct{ people, friendships int }{{450, 2000}, {2000, 10_000}, {5000, 25_000}} {
		b.Run(fmt.Sprintf("%d people", size.people), func(b *testing.B) {
			tells := make(told)
			address := startPages(b, tells.serve)
			ctx := startBrowser(b)
			if err := chromedp.Do(ctx, chromedp.EmulateViewport(1920, 1080)); err != nil {
				b.Fatal(err)
			}
			open(ctx, b, address+"/wall")
			random := rand.New(rand.NewPCG(1, 0))
			meet := func(time int64) *gatewayv1.WallFriendship { // mostly one of the same forty
				one := random.IntN(size.people)
				other := one/40*40 + random.IntN(40)
				if random.IntN(8) == 0 {
					other = random.IntN(size.people)
				}
				return friends(uint32(one+1), uint32(other+1), time)
			}
			whole := gatewayv1.WatchWallResponse_builder{Time: 1e12, Anew: true, Totals: &gatewayv1.WallTotals{}}
			for i := range size.people {
				p := person(uint32(i+1), fmt.Sprintf("Person %d", i+1))
				if i%8 > 0 {
					p.SetMedal("")
				}
				whole.People = append(whole.People, p)
			}
			for i := range size.friendships {
				whole.Friendships = append(whole.Friendships, meet(int64(i)))
			}
			tells <- whole.Build()
			ends := make(chan struct{})
			defer close(ends)
			go func() {
				tick := time.NewTicker(250 * time.Millisecond)
				defer tick.Stop()
				for now := int64(1e12); ; now += 250 {
					m := gatewayv1.WatchWallResponse_builder{Time: now, Friendships: []*gatewayv1.WallFriendship{meet(now)}}.Build()
					select {
					case <-tick.C:
					case <-ends:
						return
					}
					select {
					case tells <- m:
					case <-ends:
						return
					}
				}
			}()
			for b.Loop() {
				got := evaluate[[]float64](ctx, b, script(b, "page.js", "smoothness"))
				b.ReportMetric(got[0], "frames/s")
				b.ReportMetric(got[1], "MB")
			}
		})
	}
}
