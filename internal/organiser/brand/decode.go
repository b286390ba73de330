package brand

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	_ "image/gif" // The formats that image.Decode accepts.
	_ "image/jpeg"
	_ "image/png"
	"io"
	"runtime/debug"

	"golang.org/x/image/draw"
	_ "golang.org/x/image/webp"
)

const (
	maxFileSize = 32 << 20
	// maxPixels admits the photos of a 50-megapixel camera, which have slightly more than that.
	maxPixels = 52_000_000
	// workingSize limits the longer side of a decoded image, in pixels. It leaves room for cropping and for a smooth final scaling.
	workingSize = 1536
)

var errFormat = errors.New("not a PNG, JPEG, WebP or GIF image: export it as a PNG, at least 512 pixels wide")

// decode returns the upright sRGB pixels of an image file, at most workingSize pixels wide and high. It detects the format from the content.
func decode(ctx context.Context, data []byte) (img *image.RGBA, err error) {
	defer func() {
		if r := recover(); r != nil { // A decoder's bug must not stop the gateway.
			img, err = nil, corrupt(r)
		}
	}()
	config, format, err := image.DecodeConfig(bytes.NewReader(data))
	switch {
	case errors.Is(err, image.ErrFormat):
		return nil, errFormat
	case err != nil:
		return nil, corrupt(err)
	case int64(config.Width)*int64(config.Height) > maxPixels:
		return nil, fmt.Errorf("%d by %d pixels is more than %d megapixels: scale the image down", config.Width, config.Height, maxPixels/1_000_000)
	}
	memory := decoderMemory(data, format, config)
	if memory > maxDecoderMemory {
		return nil, tooMuchMemory(config)
	}
	if format == "jpeg" {
		if data, err = limitScans(data); err != nil {
			return nil, err
		}
	}
	if memory+int64(len(data)) >= largeMemory {
		defer debug.FreeOSMemory() // Otherwise the garbage of several images adds up.
	}
	full, _, err := image.Decode(interruptible{bytes.NewReader(data), ctx.Err})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	} else if err != nil {
		return nil, corrupt(err)
	}
	if full.Bounds().Empty() {
		return nil, corrupt("no pixels")
	}
	if format == "webp" {
		expandVideoRange(full)
	}
	img = image.NewRGBA(image.Rectangle{Max: shrunk(full.Bounds().Size(), workingSize)})
	draw.ApproxBiLinear.Scale(img, img.Rect, full, full.Bounds(), draw.Src, nil)
	if profile := parseProfile(embeddedProfile(data, format)); profile != nil {
		profile.toSRGB(img)
	}
	return jpegOrientation(data).apply(img), nil
}

// interruptible ends a decoder's work once stop returns an error. Its reads are short, because a few bytes can describe many pixels.
type interruptible struct {
	io.Reader
	stop func() error
}

// Read implements io.Reader.
func (r interruptible) Read(p []byte) (int, error) {
	const piece = 128
	if err := r.stop(); err != nil {
		return 0, err
	}
	return r.Reader.Read(p[:min(len(p), piece)])
}

// expandVideoRange corrects a lossy WebP. Its samples use the limited range of video, but package image reads them as full range, which
// would turn white to grey.
func expandVideoRange(img image.Image) {
	if withAlpha, ok := img.(*image.NYCbCrA); ok {
		img = &withAlpha.YCbCr
	}
	planes, lossy := img.(*image.YCbCr)
	if !lossy {
		return
	}
	expand := func(samples []uint8, from, to, steps int) {
		for i, v := range samples {
			samples[i] = uint8(min(max(to+(int(v)-from)*255/steps, 0), 255))
		}
	}
	expand(planes.Y, 16, 0, 219)
	expand(planes.Cb, 128, 128, 224)
	expand(planes.Cr, 128, 128, 224)
}

func corrupt(cause any) error {
	return fmt.Errorf("cannot read the image (%v): export it again as a still PNG or JPEG", cause)
}
