package enamel

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"pinfold/art/internal/raster"
)

// A figure is a path or the picture, with everything that it inherits from the enclosing layers.
type figure struct {
	path         raster.Path
	at           raster.Transform // from the path's coordinates to the pin's square of 100 units
	clips        []*raster.Path   // in the pin's square, and shared by the figures of a group
	fill, stroke string
	width        float64
	picture      bool
	glint        bool // a sparkle, which may float outside the pin
}

// pictureSquare is the area that a picture layer covers.
const pictureSquare = "M-50-50H50V50H-50Z"

// figures flattens the group "pin" into a list in drawing order. It omits text.
func (p part) figures() []figure {
	return p.appendFigures(nil, layer{Use: "pin"}, figure{at: raster.Transform{Scale: 1}, fill: "none", stroke: "none", width: 1})
}

func (p part) appendFigures(list []figure, l layer, f figure) []figure {
	f.fill, f.stroke, f.width = cmp.Or(l.Fill, f.fill), cmp.Or(l.Stroke, f.stroke), cmp.Or(l.Width, f.width)
	f.glint = f.glint || l.Use == "glints"
	var at raster.Transform
	if _, err := fmt.Sscan(p.value(l.At), &at.Offset.X, &at.Offset.Y, &at.Scale); err == nil {
		f.at = at.Then(f.at)
	}
	if l.Clip != "" {
		clip := parsedPath(p.value(l.Clip)).Transformed(f.at)
		f.clips = append(slices.Clip(f.clips), &clip)
	}
	children := l.Layers
	switch {
	case l.D != "":
		f.path = parsedPath(p.value(l.D))
		return append(list, f)
	case l.Picture:
		f.path, f.picture = parsedPath(pictureSquare), true
		return append(list, f)
	case l.Use != "":
		children = p.Groups[l.Use]
	}
	for _, child := range children {
		list = p.appendFigures(list, child, f)
	}
	return list
}

// extent returns the circles that the pen covers at the points of the path, in the pin's square.
func (f figure) extent() []raster.Circle {
	radius := 0.0
	if f.stroke != "none" {
		radius = f.width / 2 * f.at.Scale
	}
	var circles []raster.Circle
	for _, line := range f.path {
		for _, point := range line {
			circles = append(circles, raster.Circle{Centre: f.at.Apply(point), Radius: radius})
		}
	}
	return circles
}

// parsedPaths maps path data to its raster.Path. The catalogue bounds its size.
var parsedPaths sync.Map

func parsedPath(data string) raster.Path {
	if path, ok := parsedPaths.Load(data); ok {
		return path.(raster.Path)
	}
	path, err := raster.ParsePath(data)
	if err != nil {
		panic(fmt.Errorf("parse the catalogue's path %q: %w", data, err)) // a test draws every part
	}
	parsedPaths.Store(data, path)
	return path
}
