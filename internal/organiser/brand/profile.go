package brand

import (
	"encoding/binary"
	"image"
	"math"
	"sync"
)

// colourProfile has the linear sRGB light that each level of an image's red, green and blue channel adds to a pixel.
type colourProfile [3][256][3]float64

// xyzToSRGB converts from the XYZ of ICC profiles, whose white is D50, to linear sRGB.
var xyzToSRGB = [3][3]float64{{3.13414, -1.61739, -0.49066}, {-0.97880, 1.91625, 0.03344}, {0.07196, -0.22898, 1.40539}}

// parseProfile reads an ICC profile that consists of tone curves and primaries, as those of Adobe RGB, Display P3 and greyscale do.
// It returns nil for any other profile, and for a corrupt one.
func parseProfile(icc []byte) *colourProfile {
	const spacesAt, spacesEnd = 16, 24
	if len(icc) < spacesEnd {
		return nil
	}
	grey := string(icc[spacesAt:spacesEnd]) == "GRAYXYZ "
	var p colourProfile
	for channel, name := range []string{"r", "g", "b"} {
		var primary [3]float64
		if grey {
			name, primary[channel] = "k", 1
		} else if kind, xyz := profileTag(icc, name+"XYZ"); kind == "XYZ " && len(xyz) >= 12 {
			for i, row := range xyzToSRGB {
				primary[i] = row[0]*fixedPoint(xyz) + row[1]*fixedPoint(xyz[4:]) + row[2]*fixedPoint(xyz[8:])
			}
		} else {
			return nil
		}
		curve := toneCurve(profileTag(icc, name+"TRC"))
		if curve == nil {
			return nil
		}
		for level := range p[channel] {
			light := min(max(curve(float64(level)/255), 0), 1)
			if math.IsNaN(light) {
				return nil
			}
			p[channel][level] = [3]float64{light * primary[0], light * primary[1], light * primary[2]}
		}
	}
	return &p
}

// profileTag returns the type of a tag, and the profile from the tag's value onwards. The type is empty if the tag is missing.
func profileTag(icc []byte, name string) (kind string, value []byte) {
	const countAt, tableAt, entrySize, valueAt = 128, 132, 12, 8
	entries := skip(icc, tableAt)
	for i := uint32(0); len(entries) >= entrySize && i < binary.BigEndian.Uint32(icc[countAt:]); i++ {
		if tag := skip(icc, binary.BigEndian.Uint32(entries[4:])); string(entries[:4]) == name && len(tag) >= valueAt+4 {
			return string(tag[:4]), tag[valueAt:]
		}
		entries = entries[entrySize:]
	}
	return "", nil
}

func fixedPoint(b []byte) float64 { return float64(int32(binary.BigEndian.Uint32(b))) / (1 << 16) }

// toneCurve returns the function from a level to its light, both from 0 to 1, or nil if the tag is no curve.
func toneCurve(kind string, value []byte) func(float64) float64 {
	switch kind {
	case "curv":
		return sampledCurve(int64(binary.BigEndian.Uint32(value)), value[4:])
	case "para":
		return parametricCurve(int(binary.BigEndian.Uint16(value)), value[4:])
	}
	return nil
}

func sampledCurve(count int64, samples []byte) func(float64) float64 {
	sample := func(i float64) float64 { return float64(binary.BigEndian.Uint16(samples[2*int(i):])) }
	switch {
	case int64(len(samples)) < 2*count:
		return nil
	case count == 0:
		return func(x float64) float64 { return x }
	case count == 1: // a gamma
		return func(x float64) float64 { return math.Pow(x, sample(0)/256) }
	}
	return func(x float64) float64 {
		at := x * float64(count-1)
		below, share := math.Modf(at)
		return (sample(below)*(1-share) + sample(math.Ceil(at))*share) / math.MaxUint16
	}
}

// parametricCurve treats the five forms of the ICC specification as cases of the last one.
func parametricCurve(form int, parameters []byte) func(float64) float64 {
	var gamma, a, b, c, d, e, f float64
	forms := [][]*float64{{&gamma}, {&gamma, &a, &b}, {&gamma, &a, &b, &e}, {&gamma, &a, &b, &c, &d}, {&gamma, &a, &b, &c, &d, &e, &f}}
	if form >= len(forms) || len(parameters) < 4*len(forms[form]) {
		return nil
	}
	a = 1
	for i, parameter := range forms[form] {
		*parameter = fixedPoint(parameters[4*i:])
	}
	return func(x float64) float64 {
		if x < d {
			return c*x + f
		}
		return math.Pow(max(a*x+b, 0), gamma) + e
	}
}

const lightSteps = 1 << 14

// srgbLevels has the sRGB level for each step of linear light.
var srgbLevels = sync.OnceValue(func() []uint8 {
	levels := make([]uint8, lightSteps+1)
	for i := range levels {
		light := float64(i) / lightSteps
		level := 12.92 * light
		if light > 0.0031308 {
			level = 1.055*math.Pow(light, 1/2.4) - 0.055
		}
		levels[i] = uint8(math.Round(255 * level))
	}
	return levels
})

// toSRGB converts an image in place, and clips the colours that sRGB lacks.
func (p *colourProfile) toSRGB(img *image.RGBA) {
	levels := srgbLevels()
	for pixel := img.Pix; len(pixel) > 0; pixel = pixel[4:] {
		alpha := int(pixel[3]) // the other channels are multiplied by it
		if alpha == 0 {
			continue
		}
		lightOf := func(channel int) *[3]float64 { return &p[channel][min(int(pixel[channel])*255/alpha, 255)] }
		r, g, b := lightOf(0), lightOf(1), lightOf(2)
		for i := range 3 {
			light := min(max(r[i]+g[i]+b[i], 0), 1)
			pixel[i] = uint8((int(levels[int(light*lightSteps+0.5)])*alpha + 127) / 255)
		}
	}
}
