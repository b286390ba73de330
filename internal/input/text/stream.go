package text

import (
	"bufio"
	"errors"
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader is like Decode for files that are too large to hold in memory. It converts UTF-16 and line endings. Bytes of legacy encodings
// pass unchanged, because recognising those needs the whole file.
func NewReader(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	head, err := in.Peek(1024)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	if order, ok := utf16Order(head); ok {
		in = bufio.NewReader(transform.NewReader(in, unicode.UTF16(order, unicode.IgnoreBOM).NewDecoder()))
	}
	if head, _ = in.Peek(len(BOM)); string(head) == BOM {
		_, _ = in.Discard(len(BOM)) // it is buffered
	}
	return &lineReader{in: in}, nil
}

// lineReader turns CR and CRLF into LF.
type lineReader struct {
	in      io.Reader
	afterCR bool
}

// Read implements io.Reader.
func (l *lineReader) Read(p []byte) (int, error) {
	n, err := l.in.Read(p)
	out := p[:0]
	for _, b := range p[:n] {
		switch {
		case b == '\r':
			out = append(out, '\n')
		case b != '\n' || !l.afterCR:
			out = append(out, b)
		}
		l.afterCR = b == '\r'
	}
	return len(out), err
}
