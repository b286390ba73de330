//go:build browser

package web_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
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
	mux.HandleFunc("POST /pinfold.gateway.v1.GatewayService/GetGames", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"publicUrl":"https://pins.example.org"}`))
	})
	mux.HandleFunc("POST /pinfold.gateway.v1.WallService/WatchWall", func(w http.ResponseWriter, r *http.Request) {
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
		return evaluate[[]string](ctx, t, fmt.Sprintf(`Array.from(document.querySelectorAll("#%s li:not(.free) button span"), span => span.textContent)`, list))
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
	wait(ctx, t, `document.querySelector("#latest span").textContent === "Eve"`)
	if met, leaders := names("latest"), names("leaders"); len(met) != 2 || slices.Contains(leaders, script) {
		t.Errorf("got %q and %q, want nothing of who is gone and of what has ended", met, leaders)
	}

	// Who came with a medal has not won it here, nor has who lost a better one.
	lesser := person(5, "Eve")
	lesser.SetMedal("silver")
	for _, p := range []*gatewayv1.WallPerson{lesser, person(5, "Eve"), lesser} {
		tells <- gatewayv1.WatchWallResponse_builder{Time: began + 2000, People: []*gatewayv1.WallPerson{p}}.Build()
		wait(ctx, t, fmt.Sprintf(`!!document.querySelector("#latest li:first-child button:first-child .%s")`, p.GetMedal()))
		if got := evaluate[string](ctx, t, `document.querySelector("#honoured").innerText.trim()`); (got == "Eve") != (p != lesser) {
			t.Errorf("with %s, new medals are those of %q", p.GetMedal(), got)
		}
	}

	tells <- nil
	wait(ctx, t, `document.querySelector("#away").textContent !== ""`)
	tells <- whole
	tells <- rest
	wait(ctx, t, `document.querySelector("#away").textContent === "" && document.querySelector("#latest span").textContent !== "Eve"`)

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

// settle has ten teams of sixty, who mostly meet their own, find their places; then one more comes.
const settle = `(async () => {
	const { Graph } = await import("/web/wall/graph.js"), { Layout } = await import("/web/wall/layout.js");
	const teams = 10, each = 60, people = teams * each, graph = new Graph(), layout = new Layout(graph), { hypot } = Math;
	let seed = 1, steps = 0;
	const random = most => Math.floor((seed = seed * 16807 % 2147483647) / 2147483647 * most);
	for (let i = 0; i < people; i++) graph.put({ number: i + 1 });
	for (let i = 0; i < people; i++) for (let k = 0; k < 5; k++) {
		graph.meet({ a: i + 1, b: 1 + (random(10) ? i % teams : random(teams)) + teams * random(each), time: i });
	}
	layout.stir(1);
	while (layout.run(1) > 0 && steps < 9999) steps++;
	const x = graph.x.slice(0, people), y = graph.y.slice(0, people), apart = (i, j) => hypot(x[i] - x[j], y[i] - y[j]);
	const middles = Array.from({ length: teams }, (_, team) => [x, y].map(at => at.filter((_, i) => i % teams === team).reduce((a, b) => a + b) / each));
	let home = 0, all = 0, near = 0, closest = Infinity, moved = 0;
	for (let i = 0; i < people; i++) {
		const away = middles.map(([mx, my]) => hypot(x[i] - mx, y[i] - my));
		home += away.indexOf(Math.min(...away)) === i % teams ? 1 / people : 0;
		for (let j = 0; j < i; j++) {
			all += apart(i, j) / (people * (people - 1) / 2);
			closest = Math.min(closest, apart(i, j));
		}
	}
	for (let i = 0; i < graph.ties; i++) near += apart(graph.a[i], graph.b[i]) / graph.ties;
	graph.put({ number: people + 1 });
	graph.meet({ a: people + 1, b: 1, time: people });
	layout.stir(0.12);
	const beside = hypot(graph.x[people] - x[0], graph.y[people] - y[0]);
	layout.run();
	for (let i = 0; i < people; i++) moved += hypot(graph.x[i] - x[i], graph.y[i] - y[i]) / people;
	return { steps, home, near: near / all, closest, beside, moved: moved / all, places: [...x, ...y].join() };
})()`

// TestWallSettles: friends stand near each other, teams apart, nobody on another, and who comes later moves the others little.
func TestWallSettles(t *testing.T) {
	address := startPages(t, nil)
	ctx := startBrowser(t)
	open(ctx, t, address+"/check")
	type places struct {
		Steps                              int
		Home, Near, Closest, Beside, Moved float64
		Places                             string
	}
	got := evaluate[places](ctx, t, settle)
	if got.Steps > 500 || got.Home < 0.9 || got.Near > 0.4 || got.Closest < 0.3 || got.Beside > 2 || got.Moved > 0.1 {
		got.Places = ""
		t.Errorf("%+v: want at most 500 steps, 0.9 of the people nearest to their own team, friends at 0.4 of the mean distance at most, "+
			"nobody closer than 0.3, who is new within 2 of the friend, and the others moved by 0.1 of the mean distance at most", got)
	}
	if again := evaluate[places](ctx, t, settle); again.Places != got.Places && got.Places != "" {
		t.Error("the same people stand elsewhere the second time")
	}
}

// tangle has people meet at random, in forty parts as a day brings them. It comes to how many other lines of the backbone one of them crosses
// on average, and to how many people with friends have no such line.
const tangle = `(async (people, friendships) => {
	const { Graph } = await import("/web/wall/graph.js"), { Layout } = await import("/web/wall/layout.js");
	const graph = new Graph(), layout = new Layout(graph);
	let seed = 1, crossings = 0;
	const somebody = () => 1 + (seed = seed * 16807 % 2147483647) % people;
	for (let i = 0; i < people; i++) graph.put({ number: i + 1 });
	for (let part = 1; part <= 40; part++) {
		while (graph.ties < friendships * part / 40) graph.meet({ a: somebody(), b: somebody() });
		layout.stir(0.12);
		layout.run(part < 40 ? 20 : Infinity);
	}
	const { a, b, x, y } = graph, lines = Array.from({ length: graph.ties }, (_, i) => i).filter(i => graph.inBackbone(i));
	const side = (i, p) => (x[b[i]] - x[a[i]]) * (y[p] - y[a[i]]) - (y[b[i]] - y[a[i]]) * (x[p] - x[a[i]]);
	const parts = (i, j) => side(i, a[j]) * side(i, b[j]) < 0;
	for (const i of lines) for (const j of lines) if (parts(i, j) && parts(j, i)) crossings++;
	return [crossings / lines.length, graph.friends.filter(Boolean).length - new Set(lines.flatMap(i => [a[i], b[i]])).size];
})`

// TestWallUntangled: also where there are no groups, the lines that are drawn strongly can be followed, and leave nobody out.
func TestWallUntangled(t *testing.T) {
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	for people, friendships := range map[int]int{10: 30, 400: 10_000, 2000: 10_000} {
		got := evaluate[[]float64](ctx, t, fmt.Sprintf("%s(%d, %d)", tangle, people, friendships))
		t.Logf("%d people: a line crosses %.2f others", people, got[0])
		if got[0] > 0.5 || got[1] > 0 {
			t.Errorf("%d people: a line crosses %.2f others, and %v have none; want at most 0.5, and 0", people, got[0], got[1])
		}
	}
}

// frames comes to how many frames a second are drawn within ten, and to the MB of memory that the page's programs take.
const frames = `new Promise(resolve => {
	let drawn = 0, begun;
	requestAnimationFrame(function next(now) {
		begun ??= now;
		if (now - begun < 10000) requestAnimationFrame(next);
		else resolve([drawn / (now - begun) * 1000, performance.memory.usedJSHeapSize / 1e6]);
		drawn++;
	});
})`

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
				got := evaluate[[]float64](ctx, b, frames)
				b.ReportMetric(got[0], "frames/s")
				b.ReportMetric(got[1], "MB")
			}
		})
	}
}
