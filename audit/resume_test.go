package audit

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pinfold/internal/domain/fact"
)

// TestResume cuts an archive off in many places, or breaks a byte there: what goes on with it makes the same archive.
func TestResume(t *testing.T) {
	messages := fewMessages()
	whole := archiveOf(t, tokyo, 3, messages)
	head, err := encodeHeader(tokyo)
	if err != nil {
		t.Fatal(err)
	}
	for size := len(whole); size >= 0; size -= 7 {
		broken := append(bytes.Clone(whole[:size]), 0xff)
		for name, there := range map[string][]byte{"cut off": whole[:size], "broken": broken} {
			if size < len(head) {
				if _, err := ReadTorn(bytes.NewReader(there)); !errors.As(err, new(*ArchiveError)) {
					t.Errorf("%s in the header, behind %d bytes: %v", name, size, err)
				}
				continue
			}
			if got := resumed(t, there); !bytes.Equal(got, whole) {
				t.Errorf("%s behind %d of %d bytes: another archive of %d", name, size, len(whole), len(got))
			}
		}
	}
}

// resumed returns the archive of fewMessages that becomes of what is there of it.
func resumed(t *testing.T, there []byte) []byte {
	t.Helper()
	path := filepath.Join(t.TempDir(), "part")
	if err := os.WriteFile(path, there, 0o600); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	torn, err := ReadTorn(f)
	if err != nil || torn.Header != tokyo {
		t.Fatalf("%d bytes: %+v, %v", len(there), torn, err)
	}
	w, err := torn.Resume(f)
	if err != nil {
		t.Fatal(err)
	}
	w.maxFacts = 3
	for _, m := range fewMessages()[torn.Last.Seq:] {
		if err := w.Write(m); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if torn.Last.Seq%3 != 0 || torn.Last.Seq > fact.Seq(len(fewMessages())) {
		t.Errorf("%d bytes: kept up to %d", len(there), torn.Last.Seq)
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return got
}
