package merkle_test

import (
	"errors"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/proof/merkle"
)

const logID = "0123456789abcdef"

// signUnique returns a checkpoint under a unique origin, its text, and the key that is named after the origin.
func signUnique(t *testing.T, epoch uint32) (c merkle.Checkpoint, text, key string) {
	t.Helper()
	c = merkle.Checkpoint{Games: "tokyo2020", Size: 7, Root: merkle.Hash{1}, Epoch: epoch, LogID: logID}
	s := newSigner(t, tokyoPrivate)
	renamed, err := c.Log().Signer(s, tokyoPublic)
	if err != nil {
		t.Fatal(err)
	}
	text, signErr := c.SignWith(s, renamed)
	key, keyErr := c.Log().Key(tokyoPublic)
	if err := errors.Join(signErr, keyErr); err != nil {
		t.Fatal(err)
	}
	return c, text, key
}

func TestUniqueOrigin(t *testing.T) {
	for epoch, origin := range map[uint32]string{0: "pinfold/tokyo2020/1/" + logID, 3: "pinfold/tokyo2020/3/" + logID} {
		c, text, key := signUnique(t, epoch)
		if !strings.HasPrefix(text, origin+"\n7\n"+c.Root.String()+"\n\n") || !strings.HasPrefix(key, origin+"+") {
			t.Errorf("got %q and the key %s, want three lines under %s", text, key, origin)
		}
		for _, public := range []string{tokyoPublic, key} {
			if got, err := merkle.OpenCheckpoint(text, "tokyo2020", known(t, public)); err != nil || got != c {
				t.Errorf("with %s: got %+v, %v, want %+v", public, got, err, c)
			}
		}
	}
}

// TestOriginKeyPins verifies that a key named after one origin accepts no other, even though the signature is valid.
func TestOriginKeyPins(t *testing.T) {
	first, _, key := signUnique(t, 0)
	s := newSigner(t, tokyoPrivate)
	renamed, err := first.Log().Signer(s, tokyoPublic)
	if err != nil {
		t.Fatal(err)
	}
	for _, other := range []merkle.Checkpoint{{Epoch: 2, LogID: logID}, {LogID: strings.Repeat("f", 16)}, {}} {
		other.Games, other.Size = "tokyo2020", 7
		text, err := other.SignWith(s, renamed)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := merkle.OpenCheckpoint(text, "tokyo2020", known(t, key)); err == nil {
			t.Errorf("%s accepts %q", key, text)
		}
	}
}

func TestMalformedUniqueOrigin(t *testing.T) {
	rest := "\n7\n" + merkle.Hash{1}.String() + "\n"
	for _, body := range []string{
		"/" + rest, "/1" + rest, "/0/" + logID + rest, "/01/" + logID + rest, "/4294967296/" + logID + rest, "/1/" + logID[1:] + rest,
		"/1/" + strings.ToUpper(logID) + rest, "/1/" + logID + "/" + rest, "/2/" + logID + rest + "epoch 2\n",
	} {
		text, err := note.Sign(&note.Note{Text: "pinfold/tokyo2020" + body}, newSigner(t, tokyoPrivate))
		if err != nil {
			t.Fatal(err)
		}
		if c, err := merkle.OpenCheckpoint(string(text), "", known(t, tokyoPublic)); err == nil {
			t.Errorf("%q is read as %+v", body, c)
		}
	}
}

// TestTruncatedUniqueOrigin cuts the second checkpoint of a file at every byte. The first one must stay usable.
func TestTruncatedUniqueOrigin(t *testing.T) {
	_, text, _ := signUnique(t, 12)
	for n := range len(text) {
		texts, err := merkle.SplitCheckpoints(text + "\n" + text[:n])
		if _, torn := errors.AsType[*merkle.TornError](err); err != nil && !torn || len(texts) == 0 || texts[0] != text {
			t.Errorf("cut after %q: got %q, %v", text[:n], texts, err)
		}
	}
}
