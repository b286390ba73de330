//go:build browser

package web_test

import (
	"image"
	"math"
	"math/rand/v2"

	"rsc.io/qr"
)

const frameWidth, frameHeight = 480, 400

// A shot describes how a camera sees a code on a dark page. Position, rotation and the direction of each effect are random.
type shot struct {
	side     float64 // of the code, in pixels
	tilt     float64 // degrees, seen from three times the code's side
	barrel   float64 // lens distortion at the code's edge, as a fraction
	blur     int     // passes of a filter with a variance of half a pixel
	shake    int     // further passes in one direction
	glare    float64 // peak of a reflection, as a fraction of white
	moire    float64 // amplitude of fine stripes, as a fraction
	exposure float64 // stops; overexposure makes the dark modules shrink
	mirrored bool
	inverted bool
}

// render returns a camera frame with sensor noise.
func (s shot) render(code *qr.Code, random *rand.Rand) *image.Gray {
	screen, light := s.screen(code, random), make([]float64, frameWidth*frameHeight)
	glareX, glareY := frameWidth/2+s.side*(random.Float64()-0.5), frameHeight/2+s.side*(random.Float64()-0.5)
	waveX, waveY := random.Float64(), random.Float64()
	for i := range light {
		x, y := float64(i%frameWidth), float64(i/frameWidth)
		distance := math.Hypot(x-glareX, y-glareY) / (s.side / 4)
		light[i] = (screen(x, y)+screen(x+0.5, y+0.5))/2*(1+s.moire*math.Sin(x*waveX+y*waveY)) + s.glare/(1+distance*distance)
	}
	light = smear(smear(light, 1, s.blur+s.shake), frameWidth, s.blur)
	frame, gain := image.NewGray(image.Rect(0, 0, frameWidth, frameHeight)), 255*math.Exp2(s.exposure)
	for i, value := range light {
		frame.Pix[i] = uint8(max(0, min(255, gain*value+4*random.NormFloat64())))
	}
	return frame
}

// screen returns the screen's brightness at each position of the frame.
func (s shot) screen(code *qr.Code, random *rand.Rand) func(x, y float64) float64 {
	rollSin, rollCos := math.Sincos(2 * math.Pi * random.Float64())
	spinSin, spinCos := math.Sincos(2 * math.Pi * random.Float64())
	tiltSin, tiltCos := math.Sincos(s.tilt * math.Pi / 180)
	centreX, centreY, size := frameWidth/2+40*(random.Float64()-0.5), frameHeight/2+random.Float64(), float64(code.Size)
	return func(x, y float64) float64 {
		x, y = (x-centreX)/s.side, (y-centreY)/s.side
		lens := 1 + 4*s.barrel*(x*x+y*y)
		x, y = lens*(x*rollCos-y*rollSin), lens*(x*rollSin+y*rollCos)
		x /= tiltCos - x*tiltSin/3
		y *= 1 + x*tiltSin/3
		x, y = size*(x*spinCos-y*spinSin), size*(x*spinSin+y*spinCos)
		if s.mirrored {
			x = -x
		}
		if max(math.Abs(x), math.Abs(y)) > size/2+4 || code.Black(int(math.Floor(x+size/2)), int(math.Floor(y+size/2))) != s.inverted {
			return 0.1
		}
		return 0.8
	}
}

// smear blurs along rows (step 1) or columns (step frameWidth). It may overwrite its input.
func smear(light []float64, step, passes int) []float64 {
	next := make([]float64, len(light))
	for range passes {
		for i := range light {
			next[i] = (light[max(0, i-step)] + 2*light[i] + light[min(len(light)-1, i+step)]) / 4
		}
		light, next = next, light
	}
	return light
}
