//go:build firmware && cgo

package cpin_test

import (
	"image"
	"math/rand/v2"
	"slices"
	"testing"

	"pinfold/art/picture"
	"pinfold/firmware/host/cpin"
)

// samplePictures returns a flat picture, a gradient, fine rings and noise.
func samplePictures() (all [][]byte) {
	random := rand.New(rand.NewPCG(1, 1))
	for _, value := range []func(x, y, channel int) int{
		func(_, _, _ int) int { return 255 },
		func(x, y, channel int) int { return (x*channel + y) / 3 },
		func(x, y, channel int) int { return (x*x + y*y) / (90 + channel) },
		func(_, _, _ int) int { return random.Int() },
	} {
		img := image.NewRGBA(image.Rect(0, 0, picture.Size, picture.Size))
		for i := range img.Pix {
			img.Pix[i] = byte(value(i/4%picture.Size, i/4/picture.Size, i%4))
		}
		all = append(all, picture.Encode(img))
	}
	return all
}

// comparePicture checks that C and Go both refuse the picture or decode the same pixels. It reports whether the picture is valid.
func comparePicture(t *testing.T, data []byte) bool {
	t.Helper()
	got := cpin.DecodePicture(data)
	want, err := picture.Decode(data)
	if (got != nil) != (err == nil) {
		t.Fatalf("C accepts the picture: %v, but Go returns %v", got != nil, err)
	}
	for i, pixel := range got {
		if c := want.Pix[4*i:][:3]; pixel != uint16(c[0]>>3)<<11|uint16(c[1]>>2)<<5|uint16(c[2]>>3) {
			t.Fatalf("pixel %d: C has %04x, Go has %x", i, pixel, c)
		}
	}
	return got != nil
}

// FuzzPicture patches valid pictures, because random bytes hardly ever pass the header.
func FuzzPicture(f *testing.F) {
	samples := samplePictures()
	for i := range samples {
		for _, at := range []uint16{0, 4, 800, 902, 933, 941, 957, 1100} { // each part of the format
			f.Add(uint8(i), at, []byte{1}, uint16(0))
		}
		f.Add(uint8(i), uint16(0), []byte{}, uint16(1))
	}
	f.Fuzz(func(t *testing.T, sample uint8, at uint16, patch []byte, cut uint16) {
		data := slices.Clone(samples[int(sample)%len(samples)])
		for i, b := range patch {
			data[(int(at)+i)%len(data)] ^= b
		}
		comparePicture(t, data)
		comparePicture(t, data[:int(cut)%len(data)])
		comparePicture(t, patch)
	})
}

func TestPicturesWithFlippedBits(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	for i, sample := range samplePictures() {
		if !comparePicture(t, sample) {
			t.Fatalf("sample %d is refused", i)
		}
		for run := range 150 {
			data, at := slices.Clone(sample), random.IntN(len(sample))
			if run%2 == 0 {
				at = 772 + random.IntN(186) // the code lengths and the offsets
			}
			data[at] ^= 1 << random.IntN(8)
			comparePicture(t, data)
		}
	}
}
