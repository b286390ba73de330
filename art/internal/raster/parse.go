package raster

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// pathToken matches a number, or any other character that is not a separator.
var pathToken = regexp.MustCompile(`[-+]?(?:\d*\.\d+|\d+)|[^\s,]`)

var argumentCounts = map[string]int{"M": 2, "L": 2, "H": 1, "V": 1, "Q": 4, "C": 6, "A": 7, "Z": 0}

// ParsePath converts SVG path data to polylines. It does not support the commands S and T, exponents, or arc flags without separators.
func ParsePath(data string) (Path, error) {
	var b pathBuilder
	command := ""
	for tokens := pathToken.FindAllString(data, -1); len(tokens) > 0; {
		if _, ok := argumentCounts[strings.ToUpper(tokens[0])]; ok {
			command, tokens = tokens[0], tokens[1:]
		}
		if command == "" {
			return nil, fmt.Errorf("got %q, want a command", tokens[0])
		}
		name := strings.ToUpper(command)
		if b.path == nil && name != "M" {
			return nil, errors.New("the path does not start with M")
		}
		args, err := numbers(tokens, argumentCounts[name])
		if err != nil {
			return nil, fmt.Errorf("command %s: %w", command, err)
		}
		b.add(name, command != name, args)
		command, tokens = impliedAfter(command), tokens[len(args):]
	}
	return b.path, nil
}

// impliedAfter returns the command that applies if more numbers follow a command's arguments.
func impliedAfter(command string) string {
	switch command {
	case "M":
		return "L"
	case "m":
		return "l"
	case "Z", "z":
		return ""
	}
	return command
}

func numbers(tokens []string, count int) ([]float64, error) {
	if len(tokens) < count {
		return nil, fmt.Errorf("got %d arguments, want %d", len(tokens), count)
	}
	values := make([]float64, count)
	for i := range values {
		var err error
		if values[i], err = strconv.ParseFloat(tokens[i], 64); err != nil {
			return nil, err
		}
	}
	return values, nil
}

type pathBuilder struct {
	path Path
	pen  Point
}

func (b *pathBuilder) add(command string, relative bool, args []float64) {
	var origin Point
	if relative {
		origin = b.pen
	}
	point := func(i int) Point { return origin.add(Point{args[i], args[i+1]}) }
	if command == "M" {
		b.path = append(b.path, nil)
	}
	line := b.path[len(b.path)-1]
	switch command {
	case "M", "L":
		line = append(line, point(0))
	case "H":
		line = append(line, Point{origin.X + args[0], b.pen.Y})
	case "V":
		line = append(line, Point{b.pen.X, origin.Y + args[0]})
	case "Q":
		line = appendCubic(line, lerp(b.pen, point(0), 2.0/3), lerp(point(2), point(0), 2.0/3), point(2))
	case "C":
		line = appendCubic(line, point(0), point(2), point(4))
	case "A":
		radii := Point{math.Abs(args[0]), math.Abs(args[1])}
		line = appendArc(line, arc{radii: radii, degrees: args[2], large: args[3] != 0, clockwise: args[4] != 0}, point(5))
	case "Z":
		line = append(line, line[0])
	}
	b.path[len(b.path)-1], b.pen = line, line[len(line)-1]
}
