//go:build firmware

package e2e

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"image"
	"image/png"
	"os"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"pinfold/client/link"
	"pinfold/firmware/host"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

var pictureFile = flag.String("picture", "", "WebP file for the picture of the pin in README.md")

// pinsInARow puts each frame in a case with a caption, and returns a WebP file in base64. The captions have their own background, so that
// they are legible on light and dark pages.
const pinsInARow = `(async frames => {
	const pitch = 284, canvas = Object.assign(document.createElement("canvas"), {width: pitch * frames.length, height: 316});
	const c = canvas.getContext("2d");
	const fill = (style, path) => { c.fillStyle = style; c.beginPath(); path(); c.fill(); };
	c.translate(pitch / 2, 134);
	for (const {caption, png} of frames) {
		const display = Object.assign(new Image(), {src: "data:image/png;base64," + png});
		await display.decode();
		const metal = c.createLinearGradient(-80, -110, 80, 110);
		["#e9edf0", "#8b949c", "#c5ccd2"].forEach((colour, i) => metal.addColorStop(i / 2, colour));
		fill(metal, () => c.arc(0, 0, 132, 0, 2 * Math.PI));
		fill("#000", () => c.arc(0, 0, 128, 0, 2 * Math.PI));
		c.drawImage(display, -120, -120);
		Object.assign(c, {font: "600 17px system-ui, sans-serif", textAlign: "center", textBaseline: "middle"});
		const width = c.measureText(caption).width + 32;
		fill("#39424b", () => c.roundRect(-width / 2, 146, width, 34, 17));
		c.fillStyle = "#fff";
		c.fillText(caption, 0, 164);
		c.translate(pitch, 0);
	}
	return canvas.toDataURL("image/webp", 0.82).split(",")[1];
})(%s)`

// TestPinPicture takes docs/pictures/pin.webp. The pin really taps and counts the steps. The test, as its phone, sends the faces that the
// Tokyo 2020 rules give for 5, 50 and 132 friends.
func TestPinPicture(t *testing.T) {
	if *pictureFile == "" {
		t.Skip("run make firmware-picture")
	}
	type frame struct {
		Caption string `json:"caption"`
		PNG     []byte `json:"png"`
	}
	var frames []frame
	add := func(caption string, display image.Image) {
		var b bytes.Buffer
		if err := png.Encode(&b, display); err != nil {
			t.Fatal(err)
		}
		frames = append(frames, frame{caption, b.Bytes()})
	}
	p, friend := newPerson(t, host.Native), newPerson(t, host.Native)
	phone := p.phone(t)
	if _, err := phone.SetTime(t.Context(), link.TimeOf(time.Date(2026, time.July, 24, 12, 0, 0, 0, time.UTC))); err != nil {
		t.Fatal(err)
	}
	add("A tap", tapScreen(t, p, friend))
	p.do(t, host.Press())
	for _, f := range []struct {
		caption string
		walk    int
		face    pinv1.SetFace_builder
	}{
		{"A new background", 850, pinv1.SetFace_builder{Friends: 5, Background: "aquatics", NextBackground: "archery", NextBackgroundName: "Archery", NextBackgroundFriends: 5}},
		{"A medal", 2400, pinv1.SetFace_builder{Friends: 50, Medal: pinv1.Medal_MEDAL_BRONZE, Background: "cycling", NextBackground: "fencing", NextBackgroundName: "Fencing", NextBackgroundFriends: 5}},
		{"The day's steps", 7200, pinv1.SetFace_builder{Friends: 132, Medal: pinv1.Medal_MEDAL_SILVER, Background: "surfing", NextBackground: "table-tennis", NextBackgroundName: "Table Tennis", NextBackgroundFriends: 3}},
	} {
		f.face.StepGoal, f.face.Backgrounds = 10_000, f.face.Friends/5
		p.do(t, host.Accelerometer(host.Walk(f.walk))...)
		if _, err := phone.SetFace(t.Context(), f.face.Build()); err != nil {
			t.Fatal(err)
		}
		add(f.caption, p.screenshot(t))
	}
	list, err := json.Marshal(frames)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := chromedp.Run(openWindow(t).ctx, chromedp.Evaluate[string](fmt.Sprintf(pinsInARow, list), chromedp.EvalAwaitPromise))
	if err != nil {
		t.Fatal(err)
	}
	webp, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(*pictureFile, webp, 0o644); err != nil {
		t.Fatal(err)
	}
}

// tapScreen returns the display that announces a tap. The pin shows it only briefly, so a late screenshot is taken again.
func tapScreen(t *testing.T, p, friend *person) (display image.Image) {
	t.Helper()
	air := newAir(t, host.AirConfig{}, p, friend)
	eventually(t, "the screenshot shows the tap", func() (bool, string) {
		tap(t, air, p, friend)
		display = p.screenshot(t)
		seen, err := p.Look(t.Context())
		return err == nil && seen.Tap.String() == "friends!", fmt.Sprint(seen.Tap, err)
	})
	return display
}
