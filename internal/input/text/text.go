// Package text reads text files that were saved by editors or spreadsheets. It handles their various encodings and line endings.
package text

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"

	"pinfold/internal/platform/file"
)

// BOM is the byte order mark. Excel needs it to recognise a file as UTF-8.
const BOM = "\ufeff"

// ErrBinary is the error for a file that does not contain text.
var ErrBinary = errors.New("not a text file: save it as plain text in UTF-8")

// ReadFile reads and decodes a file of at most limit bytes. Its errors name the file.
func ReadFile(path string, limit int64) (string, error) {
	data, err := file.Read(path, limit)
	if err != nil {
		return "", err
	}
	s, err := Decode(data)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	return s, nil
}

// Decode returns the text in data as UTF-8, with "\n" line endings and without byte order marks at the start of lines. It accepts UTF-8,
// UTF-16, Windows-1252 and Shift JIS. If the encoding is unclear, the error names the first line that depends on it.
func Decode(data []byte) (string, error) {
	s, err := toUTF8(data)
	if err != nil {
		return "", err
	}
	if strings.Contains(s, "\x00") || strings.HasPrefix(s, "%PDF-") || strings.HasPrefix(s, `{\rtf`) {
		return "", ErrBinary
	}
	// Concatenated files have a mark where each part starts, and old DOS tools end a file with Ctrl-Z.
	s = strings.ReplaceAll(unixLines(s), "\n"+BOM, "\n")
	return strings.TrimSuffix(strings.TrimLeft(s, BOM), "\x1a"), nil
}

func unixLines(s string) string {
	// A CRLF that is written in text mode on Windows becomes CR CR LF.
	for _, ending := range []string{"\r\r\n", "\r\n", "\r"} {
		s = strings.ReplaceAll(s, ending, "\n")
	}
	return s
}

func toUTF8(data []byte) (string, error) {
	if order, ok := utf16Order(data); ok {
		if len(data)%2 != 0 {
			return "", Because("corrupt", errors.New("the UTF-16 text is truncated: save the file again as UTF-8"))
		}
		decoded, err := unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder().Bytes(data)
		return string(decoded), err
	}
	switch {
	case bytes.IndexByte(data, 0) >= 0:
		return "", ErrBinary
	case utf8.Valid(data):
		return string(data), nil
	}
	return decodeLegacy(data)
}

// utf16Order recognises UTF-16 by its byte order mark, or else by the zero bytes of its ASCII characters.
func utf16Order(data []byte) (unicode.Endianness, bool) {
	switch {
	case bytes.HasPrefix(data, []byte{0xff, 0xfe}):
		return unicode.LittleEndian, true
	case bytes.HasPrefix(data, []byte{0xfe, 0xff}):
		return unicode.BigEndian, true
	}
	sample := data[:min(len(data), 1024)]
	var zeros [2]int
	for i, b := range sample {
		if b == 0 {
			zeros[i%2]++
		}
	}
	switch quarter := len(sample) / 4; {
	case zeros[1] > quarter && zeros[0] <= zeros[1]/8:
		return unicode.LittleEndian, true
	case zeros[0] > quarter && zeros[1] <= zeros[0]/8:
		return unicode.BigEndian, true
	}
	return unicode.LittleEndian, false
}
