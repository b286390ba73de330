package cmdutil

import (
	"fmt"
	"strings"

	"rsc.io/qr"
)

// qrMargin is the quiet zone in modules. The standard asks for 4, but 2 scan well and let a sign-in link fit in 80 columns.
const qrMargin = 2

// ShowQR draws a QR code on standard error, if that is a terminal with enough columns.
func (s *Env) ShowQR(content string) {
	columns, _ := s.TerminalSize()
	code, err := qr.Encode(content, qr.L)
	if err != nil || code.Size+2*qrMargin > columns {
		return
	}
	var picture strings.Builder
	for y := -qrMargin; y < code.Size+qrMargin; y += 2 { // a character is two modules high
		picture.WriteString("\x1b[30;107m") // black on white, whatever the terminal's theme
		for x := -qrMargin; x < code.Size+qrMargin; x++ {
			picture.WriteString(halfBlocks[[2]bool{code.Black(x, y), code.Black(x, y+1)}])
		}
		picture.WriteString("\x1b[0m\n")
	}
	fmt.Fprint(s.Screen, picture.String())
}

// halfBlocks maps whether the upper and the lower module are black to a character.
var halfBlocks = map[[2]bool]string{{false, false}: " ", {true, false}: "▀", {false, true}: "▄", {true, true}: "█"}
