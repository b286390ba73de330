package raster

import (
	"image"
	"image/color"
	"math"
	"testing"
)

func TestPaintedArea(t *testing.T) {
	for _, tt := range []struct {
		name, path string
		stroke     float64 // 0 fills the path
		want       float64
	}{
		{"implied lines", "m10.5 10.5 20 0 0 20-20 0", 0, 400},
		{"beyond every edge", "M-10-10H900V900H-10z", 0, 100 * 100},
		{"invisible", "M-30 0h9v9z", 0, 0},
		{"same winding", "M0 0h30v30H0zm10 10h10v10H10z", 0, 900},
		{"opposite winding", "M0 0h30v30H0zm10 10v10h10V10z", 0, 800},
		{"parabola", "M0 0Q30 60 60 0", 0, 1200},
		{"large arc", "M50 50h20a20 20 0 1 1-20-20z", 0, 300 * math.Pi},
		{"small arc", "M50 50h20a20 20 0 0 0-20-20z", 0, 100 * math.Pi},
		{"enlarged, rotated ellipse", "M30 50a2 1 90 0 0 40 0", 0, 400 * math.Pi},
		{"dot", "M50 50h0", 20, 100 * math.Pi},
		{"retraced line", "M20 20l30 40z", 10, 500 + 25*math.Pi},
		{"hairline", "M-10 20.4h200", 0.5, 50},
	} {
		path, err := ParsePath(tt.path)
		if err != nil {
			t.Fatal(err)
		}
		img, red := image.NewRGBA(image.Rect(0, 0, 100, 100)), Solid(color.NRGBA{R: 0xff, A: 0xff})
		if tt.stroke > 0 {
			NewCanvas(img).Stroke(path, tt.stroke, red)
		} else {
			NewCanvas(img).Fill(path, red)
		}
		area := 0.0
		for i := 0; i < len(img.Pix); i += 4 {
			area += float64(img.Pix[i]) / 0xff
		}
		if math.Abs(area-tt.want) > tt.want/100 {
			t.Errorf("%s covers %.1f pixels, want %.1f", tt.name, area, tt.want)
		}
	}
}

func TestEnclose(t *testing.T) {
	circles := []Circle{{Point{0, -50}, 2}, {Point{40, 30}, 2}, {Point{-40, 30}, 2}, {Point{9, 9}, 20}}
	if got := Enclose(circles, Point{8, -12}); got.Radius > 52.05 || !got.Contains(circles) {
		t.Errorf("got %v, want a radius of 52 around the origin", got)
	}
}

func TestParsePathRejects(t *testing.T) {
	for _, data := range []string{"1 2", "L1 2", "M1", "M1 2z3", "M0 0S1 2 3 4", "M1e2 3"} {
		if _, err := ParsePath(data); err == nil {
			t.Errorf("%q was accepted", data)
		}
	}
}

func FuzzParsePath(f *testing.F) {
	f.Add("M1-2.5.5,3h4V5q1 2 3 4c1 2 3 4 5 6a1 2 30 1 0 4 5z")
	f.Fuzz(func(t *testing.T, data string) {
		path, _ := ParsePath(data)
		for _, line := range path {
			if len(line) == 0 {
				t.Error("a polyline is empty")
			}
		}
	})
}
