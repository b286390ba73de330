package slips

import (
	"fmt"
	"html/template"
	"strconv"

	"rsc.io/qr"
	"rsc.io/qr/coding"
)

// quietZone is the blank border that scanners need, in modules.
const quietZone = 4

// QREncoder draws QR codes. It reuses the module layout, which costs more to compute than a code does. The zero value is usable.
type QREncoder struct {
	plans [coding.MaxVersion + 1]*coding.Plan
	svg   []byte
}

func (e *QREncoder) encode(link string) (*coding.Code, error) {
	text := coding.String(link)
	for v := coding.Version(coding.MinVersion); v <= coding.MaxVersion; v++ {
		if text.Bits(v) > 8*v.DataBytes(coding.M) {
			continue
		}
		if e.plans[v] == nil {
			plan, err := coding.NewPlan(v, coding.M, 0)
			if err != nil {
				return nil, err
			}
			e.plans[v] = plan
		}
		return e.plans[v].Encode(text)
	}
	return nil, fmt.Errorf("a link of %d bytes is too long for a QR code: use a shorter public URL", len(link))
}

// QR returns the link's QR code as an SVG element, in which each run of dark modules is a line.
func (e *QREncoder) QR(link string) (template.HTML, error) {
	code, err := e.encode(link)
	if err != nil {
		return "", err
	}
	svg := fmt.Appendf(e.svg[:0], `<svg viewBox="-%[1]d -%[1]d.5 %[2]d %[2]d"><path d="`, quietZone, code.Size+2*quietZone)
	for y := range code.Size {
		svg = strconv.AppendInt(append(svg, "M0 "...), int64(y), 10)
		for x := 0; x < code.Size; {
			start, dark := x, code.Black(x, y)
			for x < code.Size && code.Black(x, y) == dark {
				x++
			}
			if dark {
				svg = strconv.AppendInt(append(svg, 'h'), int64(x-start), 10)
			} else {
				svg = append(strconv.AppendInt(append(svg, 'm'), int64(x-start), 10), " 0"...)
			}
		}
	}
	e.svg = append(svg, `"/></svg>`...)
	return template.HTML(e.svg), nil //nolint:gosec // only numbers and fixed text
}

// PNG returns the link's QR code as an image with a quiet zone.
func (e *QREncoder) PNG(link string) ([]byte, error) {
	const pixelsPerModule = 8
	code, err := e.encode(link)
	if err != nil {
		return nil, err
	}
	return (&qr.Code{Bitmap: code.Bitmap, Size: code.Size, Stride: code.Stride, Scale: pixelsPerModule}).PNG(), nil
}
