package raster

import "math"

const (
	tolerance   = 0.02 // the largest distance between a curve and its polyline, in the path's units
	maxSegments = 256  // per curve
)

// segments returns the number of straight segments for a curve whose second derivative is at most bend.
func segments(bend float64) int {
	if n := math.Sqrt(bend / (8 * tolerance)); n < maxSegments {
		return int(n) + 1
	}
	return maxSegments
}

// appendCubic continues a polyline with a cubic Bézier curve.
func appendCubic(line []Point, control1, control2, end Point) []Point {
	start := line[len(line)-1]
	bend1 := start.add(control2).sub(control1.times(2))
	bend2 := control1.add(end).sub(control2.times(2))
	n := segments(6 * max(bend1.length(), bend2.length()))
	for i := 1; i < n; i++ {
		t := float64(i) / float64(n)
		a, b, c := lerp(start, control1, t), lerp(control1, control2, t), lerp(control2, end, t)
		line = append(line, lerp(lerp(a, b, t), lerp(b, c, t), t))
	}
	return append(line, end)
}

// An arc has the parameters of SVG's elliptical arc command.
type arc struct {
	radii            Point
	degrees          float64 // the rotation of the ellipse
	large, clockwise bool
}

// appendArc continues a polyline with an arc.
func appendArc(line []Point, a arc, end Point) []Point {
	start := line[len(line)-1]
	if a.radii.X == 0 || a.radii.Y == 0 || start == end {
		return append(line, end)
	}
	// In the coordinates of these axes, the ellipse is a circle and the arc starts at the origin.
	sin, cos := math.Sincos(a.degrees * math.Pi / 180)
	xAxis, yAxis := Point{cos, sin}.times(a.radii.X), Point{-sin, cos}.times(a.radii.Y)
	chord := Point{end.sub(start).dot(xAxis) / xAxis.dot(xAxis), end.sub(start).dot(yAxis) / yAxis.dot(yAxis)}
	radius := max(1, chord.length()/2) // SVG enlarges an ellipse that is too small

	sweep := 2 * math.Asin(chord.length()/2/radius)
	if a.large {
		sweep = 2*math.Pi - sweep
	}
	if !a.clockwise {
		sweep = -sweep
	}
	tangent := math.Atan2(chord.Y, chord.X) - sweep/2
	n := segments(sweep * sweep * radius * max(a.radii.X, a.radii.Y))
	for i := 1; i < n; i++ {
		// A chord deviates from the tangent by half of the angle that it spans.
		half := sweep / 2 * float64(i) / float64(n)
		sin, cos = math.Sincos(tangent + half)
		direction := xAxis.times(cos).add(yAxis.times(sin))
		line = append(line, start.add(direction.times(2*radius*math.Abs(math.Sin(half)))))
	}
	return append(line, end)
}
