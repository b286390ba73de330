package brand

import (
	"bytes"
	"context"
	"fmt"
	"image/png"
)

// logoNameRole is the organiser's answer to whether the logo spells out the event's name. No file has this role.
const logoNameRole role = "the name in the logo"

// wordmarkRatio is the ratio of width to height from which a logo is assumed to be lettering. Emblems are about square.
const wordmarkRatio = 2.5

func isWordmark(logo []byte) bool {
	size, err := png.DecodeConfig(bytes.NewReader(logo))
	return err == nil && float64(size.Width) >= wordmarkRatio*float64(size.Height)
}

func checkLogoName(_ context.Context, data []byte) ([]byte, error) {
	if text := string(data); text != "true" && text != "false" {
		return nil, fmt.Errorf("%.40q is not an answer: send true or false", text)
	}
	return data, nil
}
