package cmdutil

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestPlainWriter(t *testing.T) {
	const escapes = "a\x1b[2J\x1b]0;owned\x07\r\x08\u009b31m\u202e\u2066\x7fz"
	const want = `a\u001b[2J\u001b]0;owned\u0007\u000d\u0008\u009b31m\u202e\u2066\u007fz` + "\n\tÉß水泳…▪\ufffd"
	for name, reader := range map[string]func(io.Reader) io.Reader{"whole": func(r io.Reader) io.Reader { return r }, "byte by byte": iotest.OneByteReader} {
		var out bytes.Buffer
		w := &EscapingWriter{To: &out}
		if _, err := io.CopyBuffer(struct{ io.Writer }{w}, struct{ io.Reader }{reader(strings.NewReader(escapes + "\n\tÉß水泳…▪\x9b"))}, make([]byte, 100)); err != nil || out.String() != want {
			t.Errorf("%s: got %q, %v, want %q", name, out.String(), err, want)
		}
	}
	if _, err := fmt.Fprint(&EscapingWriter{To: iotest.TruncateWriter(nil, 0)}, "x"); err != nil {
		t.Errorf("got %v", err)
	}
}
