// Package raster draws anti-aliased SVG paths on opaque images. It supports the subset of SVG that the enamel catalogue uses.
package raster

import "math"

// Point is a position or an offset. Y increases downwards.
type Point struct{ X, Y float64 }

func (p Point) add(q Point) Point      { return Point{p.X + q.X, p.Y + q.Y} }
func (p Point) sub(q Point) Point      { return Point{p.X - q.X, p.Y - q.Y} }
func (p Point) times(k float64) Point  { return Point{p.X * k, p.Y * k} }
func (p Point) dot(q Point) float64    { return p.X*q.X + p.Y*q.Y }
func (p Point) length() float64        { return math.Sqrt(p.dot(p)) }
func lerp(p, q Point, t float64) Point { return p.add(q.sub(p).times(t)) }

// Transform scales around the origin, and then translates.
type Transform struct {
	Scale  float64
	Offset Point
}

// Apply returns the transformed point.
func (t Transform) Apply(p Point) Point { return p.times(t.Scale).add(t.Offset) }

// Then returns the transform that applies t first and next second.
func (t Transform) Then(next Transform) Transform {
	return Transform{t.Scale * next.Scale, next.Apply(t.Offset)}
}

// Path is a list of polylines. Each has at least one point, and a closed polyline ends with its first point.
type Path [][]Point

// Transformed returns a transformed copy of the path.
func (p Path) Transformed(t Transform) Path {
	result := make(Path, len(p))
	for i, line := range p {
		result[i] = make([]Point, len(line))
		for j, point := range line {
			result[i][j] = t.Apply(point)
		}
	}
	return result
}
