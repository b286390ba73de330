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

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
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
	return canvas.toDataURL("image/webp", 0.92).split(",")[1];
})(%s)`

// TestPinPicture takes docs/pictures/pin.webp. The test is the pin's phone, and draws the pictures as a gateway does.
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
	p := newPerson(t, host.Native)
	phone := p.phone(t)
	if _, err := phone.SetTime(t.Context(), link.TimeOf(time.Date(2026, time.July, 24, 12, 0, 0, 0, time.UTC))); err != nil {
		t.Fatal(err)
	}
	p.do(t, host.Accelerometer(host.Walk(7200))...)
	face := pinv1.SetFace_builder{
		Friends: 132, Medal: pinv1.Medal_MEDAL_SILVER, Backgrounds: 26, Background: "cycling", StepGoal: 10_000, KeepPicture: true,
		NextBackground: "table-tennis", NextBackgroundName: "Table Tennis", NextBackgroundFriends: 3,
	}
	for _, f := range []struct {
		caption string
		worn    *image.RGBA
		offer   bool
	}{
		{"Your own design", wearable.Pin(foxDesign, nil, ""), false},
		{"A rare pin, and an offer", wearable.Pin(enamel.ForPacedEdition(110), nil, "17/40"), true},
		{"A background", wearable.Background("surfing", "Surfing", nil), false},
	} {
		face.OfferWaiting = f.offer
		if _, err := phone.SetFace(t.Context(), face.Build()); err != nil {
			t.Fatal(err)
		}
		if err := phone.SendPicture(t.Context(), picture.Encode(f.worn)); err != nil {
			t.Fatal(err)
		}
		add(f.caption, p.screenshot(t))
	}
	p.do(t, host.Press())
	add("Press for the counters", p.screenshot(t))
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
