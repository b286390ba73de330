package keydir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestKeyFromWrongClockIsRotated(t *testing.T) {
	for ahead, want := range map[time.Duration]bool{time.Hour: false, 365 * KeyLife: true} {
		dir, made := t.TempDir(), time.Now().Add(ahead)
		if err := errors.Join(Init(dir), os.Chtimes(filepath.Join(dir, "vault-000001.key"), made, made)); err != nil {
			t.Fatal(err)
		}
		if got := RotationOverdue(dir); got != want {
			t.Errorf("a key dated %v ahead: overdue is %t, want %t", ahead, got, want)
		}
	}
}
