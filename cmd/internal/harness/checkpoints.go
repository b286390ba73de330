package harness

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

// PublicKey returns the checkpoint public key of a data directory, and its file.
func PublicKey(t *testing.T, data string) (key, path string) {
	t.Helper()
	path = filepath.Join(data, "keys", "checkpoint.pub")
	return strings.TrimSpace(ReadText(t, path)), path
}

// ReadCheckpoints returns the checkpoints saved in a file.
func ReadCheckpoints(t *testing.T, path, key string) (list []merkle.Checkpoint) {
	t.Helper()
	verifier, err := merkle.NewVerifier(key, "tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	texts, err := merkle.SplitCheckpoints(ReadText(t, path))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range texts {
		c, err := merkle.OpenCheckpoint(text, "tokyo2020", note.VerifierList(verifier))
		if err != nil {
			t.Fatal(err)
		}
		list = append(list, c)
	}
	return list
}

// NewCheckpointKey generates a checkpoint key pair that no server uses.
func NewCheckpointKey(t *testing.T, games string) (private, public string) {
	t.Helper()
	private, public, err := merkle.GenerateKey(games)
	if err != nil {
		t.Fatal(err)
	}
	return private, public
}

// Auditor saves the checkpoints of a server in a file.
type Auditor struct {
	Data, Path string
}

// Fetch saves the server's new checkpoints and returns those that it added to the file.
func (k Auditor) Fetch(t *testing.T, w *Fixture, args ...string) (added []merkle.Checkpoint) {
	t.Helper()
	key, _ := PublicKey(t, k.Data)
	before, _ := os.ReadFile(k.Path)
	printed := MustRun(t, append([]string{"audit", "checkpoint", "--gateway", w.At.Gateway, "--checkpoint-key", key, "--keep", k.Path}, args...)...)
	after := ReadText(t, k.Path)
	more, ok := strings.CutPrefix(after, string(before))
	if !ok {
		t.Fatalf("what was kept has changed: %q, and was %q", after, before)
	}
	if !strings.HasSuffix(after, printed+"\n") {
		t.Errorf("%q was printed, and the file ends with %.300q", printed, more)
	}
	all := ReadCheckpoints(t, k.Path, key)
	for i, c := range all[1:] {
		if c.Size <= all[i].Size {
			t.Errorf("a checkpoint of %d facts was kept behind one of %d", c.Size, all[i].Size)
		}
	}
	return all[len(all)-strings.Count(more, "pinfold/tokyo2020\n"):]
}

// WantNoMore checks that another fetch adds nothing. It retries if the log grew meanwhile, as it does once a minute.
func (k Auditor) WantNoMore(t *testing.T, w *Fixture, args ...string) {
	t.Helper()
	for range 3 {
		if len(k.Fetch(t, w, args...)) == 0 {
			return
		}
	}
	t.Error("each time there is another checkpoint")
}

// Last returns the size of the newest saved checkpoint.
func (k Auditor) Last(t *testing.T) fact.Seq {
	t.Helper()
	key, _ := PublicKey(t, k.Data)
	all := ReadCheckpoints(t, k.Path, key)
	return all[len(all)-1].Size
}

// WantInLog checks every saved checkpoint against the log.
func (k Auditor) WantInLog(t *testing.T) {
	t.Helper()
	log, closeLog := OpenLog(t, k.Data)
	defer closeLog()
	key, _ := PublicKey(t, k.Data)
	var e merkle.Edge
	for _, c := range ReadCheckpoints(t, k.Path, key) {
		for e.Size() < c.Size {
			m, ok, err := log.At(t.Context(), e.Size()+1)
			if err != nil || !ok {
				t.Fatalf("sequence %d: %t, %v", e.Size()+1, ok, err)
			}
			leaf, err := merkle.Leaf(m)
			if err != nil {
				t.Fatal(err)
			}
			e.Add(leaf)
		}
		if c.Root != e.Root() {
			t.Errorf("the checkpoint of %d facts does not fit the log", c.Size)
		}
	}
}

// CopyKey copies the checkpoint key from one data directory to another.
func CopyKey(t *testing.T, from, to string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Join(to, "keys"), 0o700); err != nil {
		t.Fatal(err)
	}
	WriteFile(t, filepath.Join(to, "keys", "checkpoint.key"), ReadText(t, filepath.Join(from, "keys", "checkpoint.key")))
}
