package brand

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image/color"
	"math"
	"slices"
	"testing"
)

func bigEndian(n int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(n)) }

func numbersTag(head string, numbers ...float64) string {
	for _, n := range numbers {
		head += string(bigEndian(int(math.Round(n * 65536))))
	}
	return head
}

// iccProfile has one curve for all channels. It is grey if it has no primaries.
func iccProfile(curve string, primaries ...[3]float64) []byte {
	spaces, tags := "GRAYXYZ ", [][2]string{{"kTRC", curve}}
	if len(primaries) > 0 {
		spaces, tags = "RGB XYZ ", nil
	}
	for i, xyz := range primaries {
		name := "rgb"[i : i+1]
		tags = append(tags, [2]string{name + "XYZ", numbersTag("XYZ \x00\x00\x00\x00", xyz[:]...)}, [2]string{name + "TRC", curve})
	}
	table := append(make([]byte, 128), bigEndian(len(tags))...)
	copy(table[16:], spaces)
	var values []byte
	for _, tag := range tags {
		table = slices.Concat(table, []byte(tag[0]), bigEndian(132+12*len(tags)+len(values)), bigEndian(len(tag[1])))
		values = append(values, tag[1]...)
	}
	return append(table, values...)
}

var (
	adobeRGB = iccProfile("curv\x00\x00\x00\x00\x00\x00\x00\x01\x02\x33",
		[3]float64{0.60974, 0.31111, 0.01947}, [3]float64{0.20528, 0.62567, 0.06087}, [3]float64{0.14919, 0.06322, 0.74457})
	displayP3 = iccProfile(numbersTag("para\x00\x00\x00\x00\x00\x03\x00\x00", 2.4, 1/1.055, 0.055/1.055, 1/12.92, 0.04045),
		[3]float64{0.51512, 0.24120, -0.00105}, [3]float64{0.29198, 0.69225, 0.04189}, [3]float64{0.15710, 0.06657, 0.78407})
	linearGrey = iccProfile("curv\x00\x00\x00\x00\x00\x00\x00\x02\x00\x00\xff\xff")
)

func pngWithProfile(c color.NRGBA, icc []byte) []byte {
	const headerEnd = 33
	chunk := bytes.NewBufferString("iCCPname\x00\x00")
	w := zlib.NewWriter(chunk)
	_, _ = w.Write(icc) // writing to a buffer does not fail
	_ = w.Close()
	file := asPNG(plain(8, 8, c))
	return slices.Concat(file[:headerEnd], bigEndian(chunk.Len()-4), chunk.Bytes(), bigEndian(int(crc32.ChecksumIEEE(chunk.Bytes()))), file[headerEnd:])
}

// jpegWithProfile splits the profile into two segments.
func jpegWithProfile(c color.NRGBA, icc []byte) []byte {
	segment := func(n byte, part []byte) []byte {
		return slices.Concat([]byte{0xff, jpegICC}, bigEndian(16 + len(part))[2:], []byte("ICC_PROFILE\x00"), []byte{n, 2}, part)
	}
	file := asJPEG(plain(8, 8, c))
	return slices.Concat(file[:2], segment(1, icc[:100]), segment(2, icc[100:]), file[2:])
}

// webpWithProfile is lossless and has one pixel. Each of its prefix codes has one symbol, so the pixel needs no bits.
func webpWithProfile(c color.NRGBA, icc []byte) []byte {
	chunk := func(name string, body []byte) []byte {
		return slices.Concat(binary.LittleEndian.AppendUint32([]byte(name), uint32(len(body))), body, make([]byte, len(body)%2))
	}
	var codes uint64
	for i, symbol := range []uint8{c.G, c.R, c.B, c.A, 0} {
		codes |= (uint64(symbol)<<3 | 0b101) << (3 + 11*i)
	}
	pixels := binary.LittleEndian.AppendUint64([]byte{0x2f, 0, 0, 0, 0}, codes)
	return chunk("RIFF", slices.Concat([]byte("WEBP"), chunk("VP8X", []byte{0x20, 9: 0}), chunk("ICCP", icc), chunk("VP8L", pixels)))
}

var withProfile = map[string]func(color.NRGBA, []byte) []byte{"png": pngWithProfile, "jpeg": jpegWithProfile, "webp": webpWithProfile}

func wantColour(t *testing.T, what string, got, want color.Color) {
	t.Helper()
	const tolerance = 6 << 8 // conversion magnifies the rounding of a weak channel
	r1, g1, b1, _ := got.RGBA()
	r2, g2, b2, _ := want.RGBA()
	if max(max(r1, r2)-min(r1, r2), max(g1, g2)-min(g1, g2), max(b1, b2)-min(b1, b2)) > tolerance {
		t.Errorf("%s: got %v, want %v", what, color.RGBAModel.Convert(got), want)
	}
}

func opaque(r, g, b uint8) color.NRGBA { return color.NRGBA{R: r, G: g, B: b, A: 255} }

func TestColourProfiles(t *testing.T) {
	for name, tt := range map[string]struct {
		icc          []byte
		stored, want color.NRGBA
	}{
		"Adobe RGB":    {adobeRGB, opaque(99, 168, 87), opaque(30, 170, 80)},
		"Display P3":   {displayP3, opaque(234, 51, 35), opaque(255, 0, 0)},
		"outside sRGB": {displayP3, opaque(0, 255, 0), opaque(0, 255, 0)},
		"grey":         {linearGrey, opaque(128, 128, 128), opaque(188, 188, 188)},
		"truncated":    {adobeRGB[:len(adobeRGB)-1], opaque(99, 168, 87), opaque(99, 168, 87)},
	} {
		for format, encode := range withProfile {
			img, err := decode(t.Context(), encode(tt.stored, tt.icc))
			if err != nil {
				t.Fatalf("%s in %s: %v", name, format, err)
			}
			wantColour(t, name+" in "+format, img.At(0, 0), tt.want)
		}
	}
}

func TestTranslucentImagesKeepTheirColour(t *testing.T) {
	file := pngWithProfile(color.NRGBA{R: 99, G: 168, B: 87, A: 170}, adobeRGB)
	e := newFixture(t, map[string][]byte{"logo.png": file, "gopher.png": file}).load()
	onWhite := opaque(105, 198, 138)
	wantColour(t, "the logo", decoded(t, e.Logo).At(5, 5), onWhite)
	wantColour(t, "the picture", decoded(t, e.Pictures["gopher"]).At(240, 240), onWhite)
}

func FuzzColourProfile(f *testing.F) {
	for _, icc := range [][]byte{adobeRGB, displayP3, linearGrey} {
		f.Add(icc)
	}
	for _, encode := range withProfile {
		f.Add(encode(opaque(1, 2, 3), adobeRGB))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, icc := range [][]byte{data, pngProfile(data), jpegProfile(data), webpProfile(data)} {
			img := plain(1, 1, color.RGBA{G: 100, B: 200, A: 200})
			if profile := parseProfile(icc); profile != nil {
				profile.toSRGB(img)
			}
			if c := img.RGBAAt(0, 0); c.A != 200 || max(c.R, c.G, c.B) > c.A {
				t.Errorf("got the invalid colour %v", c)
			}
		}
	})
}
