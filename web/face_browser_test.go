//go:build browser

package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"google.golang.org/protobuf/encoding/protojson"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// drawFrames draws the scenes of art/draw_test.go, and comes to their hashes by name, and to the milliseconds of all backgrounds.
const drawFrames = `(async () => {
	const { Frame, TURN, ink, loadArt } = await import("/web/lib/art.js");
	const { sha256, toHex } = await import("/web/lib/bytes.js");
	const art = await loadArt(), white = ink(0xffffff);
	const comb = [1, 0xff, 0xff, 255, 5 << 2, 64];
	const step = (...by) => by.forEach(d => comb.push((d << 1 ^ d >> 31) >> 8 | 128, (d << 1 ^ d >> 31) & 255));
	step(80, 300);
	for (let i = 0; i < 63; i++) step(12, 300 - 600 * (i % 2));
	const scenes = {
		medals(f) {
			art.medals.forEach((medal, i) => f.draw(medal, 300 + 360 * (i % 2), 300 + 360 * (i >> 1), 320));
			f.rim();
		},
		letters(f) {
			["0123456789", "ABCDEFGHIJ", "KLMNOPQRST", "UVWXYZ!?&%", "abcdefghijklm", "nopqrstuvwxyz", "#$@*+-=/.,:;'\"", "()[]{}<>\\^_` + "`" + `|~"]
				.forEach((line, i) => f.text(line, 480, 150 + 96 * i, 70, 11, white));
		},
		face(f) {
			f.draw([...art.sports.values()][5].ops);
			f.draw(art.scrim);
			f.draw(art.medals[2], 480, 200, 200);
			f.text("127", 480, 420, 190, 34, white);
			f.text("friends", 480, 590, 64, 11, white);
			f.text("8,214 steps", 480, 700, 52, 9, white);
			f.arc(480, 480, 458, 20, ink(0, 120));
			f.arc(480, 480, 458, 20, ink(0xffd24a), 0, 40001);
			f.rim();
		},
		forms(f) {
			f.disc(480, 480, 470, ink(0x203040));
			f.box(480, 300, 600, 160, 60, ink(0xf0a030));
			f.box(480, 500, 500, 120, 0, { colour: 0x07e0, alpha: 100 });
			f.arc(480, 480, 400, 40, white, 60000, 30001);
			f.disc(480, 700, 100, { colour: 0xf800, alpha: 128 });
			f.rim();
		},
		comb: f => f.draw(Uint8Array.from(comb)),
	};
	const hashes = {};
	const hash = async (name, frame) => hashes[name] = toHex(await sha256(new Uint8Array(frame.pixels.buffer)));
	for (const [name, draw] of Object.entries(scenes)) {
		const frame = new Frame(art);
		draw(frame);
		await hash(name, frame);
	}
	const begun = performance.now();
	const backgrounds = Array.from(art.sports, ([id, { ops }]) => {
		const frame = new Frame(art);
		frame.draw(ops);
		frame.rim();
		return [id, frame];
	});
	const took = performance.now() - begun;
	for (const [id, frame] of backgrounds) await hash(id, frame);
	return { hashes, took };
})()`

// TestFrames: the browser draws the frames of package art, pixel by pixel.
func TestFrames(t *testing.T) {
	golden, err := os.ReadFile("../art/testdata/frames.sha256")
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	drawn := evaluate[struct {
		Hashes map[string]string
		Took   float64
	}](ctx, t, drawFrames)
	lines := strings.Split(strings.TrimSpace(string(golden)), "\n")
	for _, line := range lines {
		hash, name, _ := strings.Cut(line, "  ")
		if drawn.Hashes[name] != hash {
			t.Errorf("%s is drawn differently than by Go and C", name)
		}
	}
	if len(lines) < 38 || len(drawn.Hashes) != len(lines) {
		t.Errorf("%d frames drawn, %d are golden", len(drawn.Hashes), len(lines))
	}
	t.Logf("all backgrounds in %.0f ms", drawn.Took)
}

// A drawing is what the firmware's tests of the face have drawn.
type drawing struct {
	Face struct {
		Friends               uint32
		Medal                 string
		Background            string
		BackgroundName        string `json:"background_name"`
		Backgrounds           uint32
		NextBackground        string `json:"next_background"`
		NextBackgroundName    string `json:"next_background_name"`
		NextBackgroundFriends uint32 `json:"next_background_friends"`
		FriendsPerBackground  uint32 `json:"friends_per_background"`
		NextMedal             string `json:"next_medal"`
		NextMedalFriends      uint32 `json:"next_medal_friends"`
		StepGoal              uint32 `json:"step_goal"`
		Retired               bool
	}
	Tap, Prompt, Digits string
	Steps, Dropped      uint32
	ClockSet            bool `json:"clock_set"`
	Full, Broken        bool
}

// A picture is a view and the CRC-32 of its pixels. The page gets the view as a gateway's face and what else the pin shows.
type picture struct {
	Name   string          `json:"name"`
	Face   json.RawMessage `json:"face"`
	Notice string          `json:"notice"`
	Scene  string          `json:"scene"`
	Digits string          `json:"digits"`
	crc    string
}

var (
	goldenLine = regexp.MustCompile(`(?m)^\{"(.+?)", (\{.*\}), 0x([0-9a-f]{8})\},$`)
	goldenKey  = regexp.MustCompile(`\.(\w+) = `)
	goldenName = regexp.MustCompile(`\b(?:FACE|TAP|PHONE)_\w+`)
	unsigned   = regexp.MustCompile(`(\d)u\b`)
)

// readPictures reads the golden faces of the firmware, initializers of C.
func readPictures(t *testing.T) (pictures []picture) {
	t.Helper()
	source, err := os.ReadFile("../firmware/test/face_goldens.h")
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range goldenLine.FindAllStringSubmatch(string(source), -1) {
		text := unsigned.ReplaceAllString(goldenName.ReplaceAllString(goldenKey.ReplaceAllString(line[2], `"$1": `), `"$0"`), "$1")
		var v drawing
		if err := json.Unmarshal([]byte(text), &v); err != nil {
			t.Fatalf("%s: %v", line[1], err)
		}
		face, err := protojson.MarshalOptions{EmitDefaultValues: true}.Marshal(v.face())
		if err != nil {
			t.Fatal(err)
		}
		pictures = append(pictures, picture{Name: line[1], Face: face, Notice: v.notice(), Scene: v.scene(), Digits: v.Digits, crc: line[3]})
	}
	if want := strings.Count(string(source), "\n{"); len(pictures) != want || want < 28 {
		t.Fatalf("%d pictures read, want %d", len(pictures), want)
	}
	return pictures
}

func (v *drawing) face() *gatewayv1.Face {
	f := v.Face
	medal := func(name string) logv1.Medal {
		return logv1.Medal(logv1.Medal_value["MEDAL_"+strings.TrimPrefix(name, "FACE_")])
	}
	b := gatewayv1.Face_builder{
		Friends: f.Friends, Medal: medal(f.Medal), Background: f.Background, BackgroundName: f.BackgroundName, Backgrounds: f.Backgrounds,
		StepGoal: f.StepGoal, Thresholds: rewardsv1.Thresholds_builder{FriendsPerBackground: f.FriendsPerBackground}.Build(),
	}
	if f.NextBackground != "" {
		b.NextBackground = rewardsv1.NextBackground_builder{
			Background: f.NextBackground, Name: f.NextBackgroundName, FriendsMore: f.NextBackgroundFriends,
		}.Build()
	}
	if f.NextMedal != "" {
		b.NextMedal = rewardsv1.NextMedal_builder{Medal: medal(f.NextMedal), FriendsMore: f.NextMedalFriends}.Build()
	}
	if v.ClockSet {
		b.Today = stepsv1.Day_builder{Steps: v.Steps}.Build()
	}
	return b.Build()
}

func (v *drawing) notice() string {
	switch {
	case v.Full:
		return "full: to a phone!"
	case v.Dropped > 0:
		return fmt.Sprintf("%d step reports lost", v.Dropped)
	}
	return ""
}

func (v *drawing) scene() string {
	switch {
	case v.Broken:
		return "broken"
	case v.Prompt != "":
		return strings.ToLower(strings.TrimPrefix(v.Prompt, "PHONE_"))
	case v.Face.Retired:
		return "retired"
	case v.Tap != "TAP_IDLE":
		return strings.ToLower(strings.TrimPrefix(v.Tap, "TAP_"))
	}
	return ""
}

// TestFaces: the browser draws each face and scene as the firmware does, pixel by pixel.
func TestFaces(t *testing.T) {
	pictures := readPictures(t)
	wanted, err := json.Marshal(pictures)
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	drawn := evaluate[map[string]string](ctx, t, `(async () => {
		const { Frame, loadArt } = await import("/web/lib/art.js");
		const { drawFace, drawScene } = await import("/web/lib/scene.js");
		const { crc32 } = await import("/web/lib/title.js");
		const art = await loadArt();
		return Object.fromEntries(`+string(wanted)+`.map(({ name, face, notice, scene, digits }) => {
			const frame = new Frame(art);
			if (scene) drawScene(frame, scene, { digits });
			else drawFace(frame, face, notice);
			return [name, crc32(new Uint8Array(frame.pixels.buffer)).toString(16).padStart(8, "0")];
		}));
	})()`)
	for _, p := range pictures {
		if drawn[p.Name] != p.crc {
			t.Errorf("%s: got %s, the pin draws %s", p.Name, drawn[p.Name], p.crc)
		}
	}
}

// elements are functions for programs that put the elements on a page: until awaits words of an element, which come with its pixels.
const elements = `
	await customElements.whenDefined("pinfold-face");
	const { Frame, loadArt } = await import("/web/lib/art.js");
	const { drawFace, drawScene } = await import("/web/lib/scene.js");
	const art = await loadArt();
	const add = (name, attributes = {}) => {
		const element = document.createElement(name);
		for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
		document.body.append(element);
		return element;
	};
	const canvasOf = element => element.shadowRoot.querySelector("canvas[role=img]");
	const until = (element, is) => new Promise(done => {
		const look = () => {
			const words = canvasOf(element).getAttribute("aria-label");
			if (words && is(words)) done(words);
		};
		new MutationObserver(look).observe(canvasOf(element), { attributes: true });
		look();
	});
	const shows = (element, draw) => {
		const canvas = canvasOf(element), frame = new Frame(art, canvas.width);
		draw(frame);
		const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
		return canvas.width > 0 && frame.image().data.every((byte, i) => byte === data[i]);
	};
`

// TestFaceElement: the element shows the face and says it in words, and a new friend has a moment of both.
func TestFaceElement(t *testing.T) {
	const face = `{ friends: 7, medal: "MEDAL_BRONZE", background: "judo", backgroundName: "Judo", backgrounds: 1, stepGoal: 10000,
		nextBackground: { background: "karate", friendsMore: 3, name: "Karate" }, today: { steps: 1234 } }`
	ctx := startBrowser(t)
	if err := chromedp.Do(ctx, chromedp.EmulateViewport(800, 600, chromedp.EmulateScale(2))); err != nil {
		t.Fatal(err)
	}
	open(ctx, t, startPages(t, nil)+"/check?lang=en")
	for _, still := range []bool{false, true} {
		got := evaluate[[]any](ctx, t, fmt.Sprintf(`(async () => {%s
			const face = %s, met = words => words.startsWith("Friends!");
			if (%t) matchMedia = query => ({ matches: query === "(prefers-reduced-motion: reduce)" });
			const element = add("pinfold-face");
			element.face = face;
			const first = await until(element, words => !met(words)), drawn = shows(element, frame => drawFace(frame, face));
			element.face = { ...face, friends: 8 };
			await until(element, met);
			const settled = shows(element, frame => drawScene(frame, "friends", { lines: ["friends!", "that makes 8"] }));
			const last = await until(element, words => !met(words)), again = shows(element, frame => drawFace(frame, element.face));
			return [canvasOf(element).width, first, drawn, settled, last.slice(0, 9), again];
		})()`, elements, face, still))
		words := "7 friends, bronze medal, background: Judo, 3 more for Karate, 1,234 steps today, goal: 10,000"
		want := []any{480.0, words, true, still, "8 friends", true}
		if !slices.Equal(got, want) {
			t.Errorf("reduced motion %t:\ngot  %v\nwant %v", still, got, want)
		}
	}
}

// TestFaceCaptions: the face is captioned in the reader's language, and shows steps only if there are any.
func TestFaceCaptions(t *testing.T) {
	ctx := startBrowser(t)
	pages := startPages(t, nil)
	for lang, want := range map[string][]string{
		"ja": {"友だち", "12歩", "あと3人で空手", "友だち", "あと3人で空手"},
		"fr": {"amis", "12 pas", "encore 3\u00a0: Karaté", "amis", "encore 3\u00a0: Karaté"},
	} {
		open(ctx, t, pages+"/check?lang="+lang)
		got := evaluate[[]string](ctx, t, `(async () => {`+elements+`
			const element = add("pinfold-face"), all = [];
			let captions = [];
			Object.assign(canvasOf(element).getContext("2d"), { putImageData: () => captions = [], fillText: text => captions.push(text) });
			for (const steps of [12, 0]) {
				element.face = { friends: 7, nextBackground: { background: "karate", friendsMore: 3 }, today: { steps }, stepGoal: 10000 };
				await element.redraw();
				all.push(...captions);
			}
			return all;
		})()`)
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", lang, got, want)
		}
	}
}

// TestBackgroundElement: a background is named in the reader's language, and one to come is drawn as such.
func TestBackgroundElement(t *testing.T) {
	ctx := startBrowser(t)
	pages := startPages(t, nil)
	for lang, want := range map[string]string{"en": "Karate, locked", "ja": "空手（未獲得）", "fr": "Karaté, verrouillé"} {
		open(ctx, t, pages+"/check?lang="+lang)
		got := evaluate[[]any](ctx, t, `(async () => {`+elements+`
			const element = add("pinfold-background", { sport: "karate", locked: "" }), plain = frame => frame.draw(art.sports.get("karate").ops);
			const locked = await until(element, () => true), dim = !shows(element, plain);
			element.removeAttribute("locked");
			await until(element, words => words !== locked);
			return [document.documentElement.lang, locked, dim, shows(element, plain)];
		})()`)
		if !slices.Equal(got, []any{lang, want, true, true}) {
			t.Errorf("got %v, want %s, dim and then plain", got, want)
		}
	}
}
