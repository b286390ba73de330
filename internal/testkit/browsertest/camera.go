//go:build browser || firmware

package browsertest

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
	"golang.org/x/image/draw"
)

const frameWidth, frameHeight = 1280, 720

// Camera is a fake camera for Chromium. All profiles of one browser process share it.
type Camera struct {
	t    testing.TB
	path string
}

// NewCamera returns a camera that sees black.
func NewCamera(t testing.TB) *Camera {
	t.Helper()
	c := &Camera{t: t, path: filepath.Join(t.TempDir(), "camera.y4m")}
	c.Cover()
	return c
}

// Option gives Chromium the camera and grants every request for it. Pass it to [Start] or chromedp.WithAllocatorOptions.
func (c *Camera) Option() chromedp.ExecAllocatorOption { return c.option(true) }

// DeniedOption is like [Camera.Option], but denies every request.
func (c *Camera) DeniedOption() chromedp.ExecAllocatorOption { return c.option("deny") }

func (c *Camera) option(permission any) chromedp.ExecAllocatorOption {
	return func(a *chromedp.ExecAllocator) {
		chromedp.Flag("use-fake-device-for-media-stream", true)(a)
		chromedp.Flag("use-file-for-fake-video-capture", c.path)(a)
		chromedp.Flag("use-fake-ui-for-media-stream", permission)(a)
	}
}

// Show points the camera at a PNG image, scaled to fit the frame. It also works while a page has the camera open.
func (c *Camera) Show(screenshot []byte) {
	c.t.Helper()
	picture, err := png.Decode(bytes.NewReader(screenshot))
	if err != nil {
		c.t.Fatalf("read the camera's picture: %v", err)
	}
	size := picture.Bounds().Size()
	size = image.Pt(min(frameWidth, size.X*frameHeight/size.Y), min(frameHeight, size.Y*frameWidth/size.X))
	frame := image.NewGray(image.Rect(0, 0, frameWidth, frameHeight))
	area := image.Rectangle{Max: size}.Add(frame.Rect.Max.Sub(size).Div(2))
	draw.BiLinear.Scale(frame, area, picture, picture.Bounds(), draw.Src, nil)
	c.write(frame.Pix)
}

// Cover makes the camera see black.
func (c *Camera) Cover() {
	c.t.Helper()
	c.write(make([]byte, frameWidth*frameHeight))
}

// write stores a grey video of one frame. Chromium keeps the file open and reads it for every frame, so it is overwritten in place.
func (c *Camera) write(luma []byte) {
	c.t.Helper()
	file, err := os.OpenFile(c.path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		c.t.Fatal(err)
	}
	header := fmt.Appendf(nil, "YUV4MPEG2 W%d H%d F10:1 Ip A1:1 C420jpeg\nFRAME\n", frameWidth, frameHeight)
	_, err = file.Write(slices.Concat(header, luma, bytes.Repeat([]byte{128}, len(luma)/2)))
	if err := errors.Join(err, file.Close()); err != nil {
		c.t.Fatal(err)
	}
}
