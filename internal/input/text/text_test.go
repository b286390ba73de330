package text_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/korean"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"pinfold/internal/input/text"
)

func encode(t *testing.T, e encoding.Encoding, s string) []byte {
	t.Helper()
	data, err := e.NewEncoder().Bytes([]byte(s))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestEncodingsAndLineEndings(t *testing.T) {
	western := []string{"José Díaz", "Müller", "Renée", "O’Brien", "“Hélène”", "éléments d’Aéro", "Ångström – Šárka", "Conceição", "5 €", "£5", "20 m³", "¿qué?", "Œuvre", "Jääskeläinen"}
	eastern := []string{"山田 太郎", "林", "さくら,ｻｸﾗ", "ABC株式会社", "髙橋,渡邉", "ソニー"}
	all := append(append([]string{"😀"}, western...), eastern...)
	for e, names := range map[encoding.Encoding][]string{
		unicode.UTF8: all, unicode.UTF8BOM: all, charmap.Windows1252: western, japanese.ShiftJIS: eastern,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM): all, unicode.UTF16(unicode.BigEndian, unicode.UseBOM): all,
		unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM): all, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM): all,
	} {
		for _, name := range append(names, strings.Join(names, "\n")) {
			want := "name,email\n" + name + ",a@example.org\n"
			for _, ending := range []string{"\n", "\r\n", "\r", "\r\r\n"} {
				if got, err := text.Decode(encode(t, e, strings.ReplaceAll(want, "\n", ending))); got != want {
					t.Errorf("%v with %q: got %q, %v, want %q", e, ending, got, err, want)
				}
			}
		}
	}
}

func TestUnclearEncodingsAreRefused(t *testing.T) {
	for name, data := range map[string][]byte{
		"Cyrillic":  encode(t, charmap.Windows1251, "name\nИванова\n"),
		"Chinese":   encode(t, simplifiedchinese.GBK, "name\n王小明\n"),
		"Korean":    encode(t, korean.EUCKR, "name\n김민준\n"),
		"Mac Roman": encode(t, charmap.Macintosh, "name\nJosé,Müller\n"),
		"Polish":    encode(t, charmap.Windows1250, "name\nMichał Nowak\n"),
		"Slovak":    encode(t, charmap.Windows1250, "name\nĽubica\n"),
		"mixed":     []byte("Díaz\rJos\xe9\r"),
	} {
		if got, err := text.Decode(data); err == nil || !strings.Contains(err.Error(), "line 2: unknown or mixed text encoding") {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestReadFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "list")
	if err := os.WriteFile(path, []byte("\x89PNG\x00\x00\x00\r"), 0o600); err != nil {
		t.Fatal(err)
	}
	for limit, want := range map[int64]string{7: "want at most 7", 8: "not a text file"} {
		if _, err := text.ReadFile(path, limit); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), path) {
			t.Errorf("limit %d: got %v, want the path and %q", limit, err, want)
		}
	}
}

func FuzzDecode(f *testing.F) {
	for _, seed := range []string{"", "a\r\nb", "\xff\xfea\x00", "\x8eR\x93c", "Jos\xe9", "\xef\xbb\xbf\x93"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if s, err := text.Decode(data); err == nil && (!utf8.ValidString(s) || strings.ContainsAny(s, "\r\x00")) {
			t.Errorf("got %q", s)
		}
	})
}

func TestToken(t *testing.T) {
	for _, in := range []string{"ab.cd", "\ufeffab.cd\r\n", "ab\r\n  .c\u200bd\n\n", "Bearer ab.cd", "\"ab.cd\"\n", "\xff\xfea\x00b\x00.\x00c\x00d\x00"} {
		if got, err := text.Token([]byte(in)); got != "ab.cd" {
			t.Errorf("%q: got %q, %v", in, got, err)
		}
	}
	for _, in := range []string{" \n", "ab.cd…", "ab\x01"} {
		if got, err := text.Token([]byte(in)); err == nil {
			t.Errorf("%q: got %q", in, got)
		}
	}
}

func TestNewReader(t *testing.T) {
	for _, e := range []encoding.Encoding{unicode.UTF8BOM, unicode.UTF16(unicode.BigEndian, unicode.UseBOM)} {
		r, err := text.NewReader(iotest.OneByteReader(bytes.NewReader(encode(t, e, strings.Repeat("é\r\nb\r\rc\n", 500)))))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != strings.Repeat("é\nb\n\nc\n", 500) {
			t.Errorf("%v: got %.40q, %v", e, got, err)
		}
	}
}
