package host

import "math"

// Walk returns synthetic accelerometer samples of a steady walk at two steps a second, sampled at 25 Hz by a tilted pin.
func Walk(steps int) []Sample {
	const rate, perSecond = 25, 2
	var list []Sample
	for i := range steps * rate / perSecond {
		mg := 1000 + 250*math.Sin(2*math.Pi*float64(i)*perSecond/rate)
		list = append(list, Sample{Time: uint32(i * 1000 / rate), X: int16(mg * 0.48), Y: int16(mg * -0.6), Z: int16(mg * 0.64)})
	}
	return list
}
