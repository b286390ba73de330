//go:build browser

package web_test

import (
	"bytes"
	"flag"
	"image/png"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"rsc.io/qr"
	"rsc.io/qr/coding"
	"rsc.io/qr/gf256"

	"pinfold/internal/testkit/browsertest"
	"pinfold/internal/testkit/testseed"
)

var (
	scanRounds = flag.Int("scan-rounds", 5, "frames per distortion, and rounds of fuzzing, in TestScan")
	scanEngine = flag.String("scan-engine", "chromium", "browser engine of TestScan")
)

const scanPhotos = "../../shared/data/qr"

// scanPage has the pages' CSP but starts no worker, so the source modules can create the only Trusted Types policy.
const scanPage = "/board"

// scanner runs the decoder's tests in one page.
type scanner struct{ *browsertest.Browser }

func TestScan(t *testing.T) {
	t.Parallel()
	s := scanner{browsertest.Start(t, browsertest.Engine(*scanEngine))}
	s.Open(startPages(t, nil) + scanPage)
	t.Run("photos", s.photos)
	t.Run("distortions", s.distortions)
	t.Run("formats", s.formats)
	t.Run("correction", s.correction)
	t.Run("segments", s.segments)
	t.Run("fuzz", s.fuzz)
}

type scanCase struct {
	png  []byte
	text string
}

// count returns how many images were decoded. A wrong text fails the test.
func (s scanner) count(t *testing.T, name string, cases []scanCase) (decoded int) {
	t.Helper()
	var times []float64
	for i, c := range cases {
		var got struct {
			Text   string
			Millis float64
		}
		s.Eval(script(t, "scan.js", "decodePNG", c.png), &got)
		times = append(times, got.Millis)
		if got.Text == c.text {
			decoded++
		} else if got.Text != "" {
			t.Errorf("%s, image %d: got %q, want %q", name, i, got.Text, c.text)
		}
	}
	slices.Sort(times)
	t.Logf("%s: decoded %d of %d, median %.1f ms, slowest %.1f ms", name, decoded, len(cases), times[len(times)/2], slices.Max(times))
	return decoded
}

func (s scanner) photos(t *testing.T) {
	paths, _ := filepath.Glob(scanPhotos + "/*/*.png") // the pattern is valid
	if len(paths) == 0 {
		t.Skipf("no photos in %s: add ZXing's test sets qrcode-4 and qrcode-6", scanPhotos)
	}
	read := func(path string) []byte {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	var cases []scanCase
	for _, path := range paths {
		cases = append(cases, scanCase{read(path), string(read(strings.TrimSuffix(path, "png") + "txt"))})
	}
	const want = 60 // of 63; zbar 0.23.92 decodes 49
	if got := s.count(t, "photos", cases); got < want {
		t.Errorf("decoded %d photos, want at least %d", got, want)
	}
}

func randomText(random *rand.Rand, alphabet string, length int) string {
	text := make([]byte, length)
	for i := range text {
		text[i] = alphabet[random.IntN(len(alphabet))]
	}
	return string(text)
}

func (s scanner) distortions(t *testing.T) {
	random := rand.New(rand.NewPCG(testseed.Default(), 0))
	for _, c := range []struct {
		name string
		shot shot
	}{
		{"far", shot{side: 140}},
		{"tilted", shot{side: 240, tilt: 40}},
		{"wide lens", shot{side: 270, barrel: 0.04}},
		{"blurred", shot{side: 260, blur: 8}},
		{"shaken", shot{side: 260, shake: 10}},
		{"glare", shot{side: 260, blur: 1, glare: 0.8}},
		{"moire", shot{side: 260, moire: 0.35}},
		{"overexposed", shot{side: 260, blur: 3, exposure: 1.2}},
		{"dim", shot{side: 260, blur: 1, exposure: -2.5}},
		{"mirrored", shot{side: 240, tilt: 20, mirrored: true}},
		{"inverted", shot{side: 240, tilt: 20, inverted: true}},
		{"combined", shot{side: 250, tilt: 25, barrel: 0.01, blur: 2, shake: 2, glare: 0.4, moire: 0.2, exposure: 0.3}},
	} {
		var cases []scanCase
		for i := range *scanRounds {
			const site = "https://pins.example/#"
			link := site + randomText(random, "abcdefghijKLMNOPQRST0123456789-_", maxQRBytes-len(site)-i%5*35)
			code, err := qr.Encode(link, qr.M)
			if err != nil {
				t.Fatal(err)
			}
			var frame bytes.Buffer
			if err := (&png.Encoder{CompressionLevel: png.NoCompression}).Encode(&frame, c.shot.render(code, random)); err != nil {
				t.Fatal(err)
			}
			cases = append(cases, scanCase{frame.Bytes(), link})
		}
		// The two extra misses let a small sample pass with every seed.
		if got, want := s.count(t, c.name, cases), len(cases)-len(cases)/20-2; got < want {
			t.Errorf("%s: decoded %d frames, want at least %d", c.name, got, want)
		}
	}
}

// formats covers every version and level, and all masks and modes.
func (s scanner) formats(t *testing.T) {
	random := rand.New(rand.NewPCG(testseed.Default(), 0))
	var cases []scanCase
	for i := range 40 {
		version, level := coding.Version(1+i/4), coding.Level(i%4)
		plan, err := coding.NewPlan(version, level, coding.Mask(i/5))
		if err != nil {
			t.Fatal(err)
		}
		length := max(1, version.DataBytes(level)*4/5-8)
		digits, letters := randomText(random, "0123456789", length), randomText(random, "09AMZ $%*+-./:", length)
		code, err := plan.Encode(coding.Num(digits), coding.Alpha(letters), coding.String("é"))
		if err != nil {
			t.Fatal(err)
		}
		picture := qr.Code{Bitmap: code.Bitmap, Size: code.Size, Stride: code.Stride, Scale: max(2, 20/int(version))}
		cases = append(cases, scanCase{picture.PNG(), digits + letters + "é"})
	}
	if got := s.count(t, "formats", cases); got != len(cases) {
		t.Errorf("decoded %d of %d undistorted codes", got, len(cases))
	}
}

// correction corrupts up to one codeword more than a block can correct.
func (s scanner) correction(t *testing.T) {
	random, field := rand.New(rand.NewPCG(testseed.Default(), 0)), gf256.NewField(0x11d, 2)
	for _, c := range []struct{ data, check, limit int }{{19, 7, 2}, {16, 10, 4}, {9, 17, 8}, {116, 30, 15}} {
		for count := range c.limit + 2 {
			want := []byte(randomText(random, "\x00\x01\x7f\x80\xffpin", c.data))
			block := slices.Concat(want, make([]byte, c.check))
			gf256.NewRSEncoder(field, c.check).ECC(want, block[c.data:])
			for _, i := range random.Perm(len(block))[:count] {
				block[i] ^= byte(1 + random.IntN(255))
			}
			if count > c.limit {
				want = nil
			}
			var got []byte
			if s.Eval(script(t, "scan.js", "correctBlock", block, c.check), &got); !bytes.Equal(got, want) {
				t.Errorf("%+v with %d errors: got %x, want %x", c, count, got, want)
			}
		}
	}
}

func (s scanner) segments(t *testing.T) {
	for name, c := range map[string]struct {
		data []int
		want any
	}{
		"declared UTF-8":      {[]int{0x71, 0xa4, 1, 'a'}, "a"},
		"other character set": {[]int{0x71, 0x44, 1, 'a'}, nil},
		"invalid UTF-8":       {[]int{0x40, 0x1f, 0xf0}, nil},
		"truncated":           {[]int{0x40, 0x26, 0x10}, nil},
		"digits above 999":    {[]int{0x10, 0x0f, 0xff}, nil},
		"kanji mode":          {[]int{0x80, 0x10, 0, 0}, nil},
	} {
		var got any
		if s.Eval(script(t, "../companion/scan/segments.js", "parseSegments", c.data, 1), &got); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func (s scanner) fuzz(t *testing.T) {
	var texts []string
	s.Eval(script(t, "scan.js", "fuzz", uint32(testseed.Default()), *scanRounds), &texts)
	if len(texts) > 0 {
		t.Errorf("decoded %q from random data", texts)
	}
}
