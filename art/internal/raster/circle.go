package raster

// Circle is a centre and a radius.
type Circle struct {
	Centre Point
	Radius float64
}

// Enclose approximates the smallest circle that contains all of the given circles. The result is never too small.
func Enclose(circles []Circle, guess Point) Circle {
	// The centre moves towards the farthest circle in ever smaller steps.
	centre := guess
	for step := 0.05; step > 1e-4; step *= 0.95 {
		towards, _ := farthest(circles, centre)
		centre = lerp(centre, towards, step)
	}
	_, radius := farthest(circles, centre)
	return Circle{centre, radius}
}

// Contains reports whether all of the circles are inside c.
func (c Circle) Contains(circles []Circle) bool {
	_, reach := farthest(circles, c.Centre)
	return reach <= c.Radius
}

// Onto returns the transform that maps c to target.
func (c Circle) Onto(target Circle) Transform {
	scale := target.Radius / c.Radius
	return Transform{scale, target.Centre.sub(c.Centre.times(scale))}
}

// farthest returns the centre of the circle that reaches farthest from a point, and that distance.
func farthest(circles []Circle, from Point) (centre Point, reach float64) {
	for _, c := range circles {
		if distance := c.Centre.sub(from).length() + c.Radius; distance > reach {
			centre, reach = c.Centre, distance
		}
	}
	return centre, reach
}
