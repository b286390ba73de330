package servecmd

import (
	"testing"
	"time"

	"pinfold/internal/security/access"
)

// TestOldKeysTurn: the keys turn by their age, however often the process is started again.
func TestOldKeysTurn(t *testing.T) {
	folder, now := t.TempDir(), time.Now()
	if err := access.MakeFolder(folder, now); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ after, made time.Duration }{
		{23 * time.Hour, 0},
		{25 * time.Hour, 25 * time.Hour},
		{26 * time.Hour, 25 * time.Hour},
		{9000 * time.Hour, 9000 * time.Hour}, // a wrong clock
		{27 * time.Hour, 27 * time.Hour},
		{52 * time.Hour, 52 * time.Hour},
	} {
		if err := turnOldKeys(folder, now.Add(tt.after)); err != nil {
			t.Fatal(err)
		}
		f, err := access.OpenFolder(folder)
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Secrets().Tokens.Made().Sub(now).Round(time.Minute); got != tt.made {
			t.Errorf("after %v the newest key is that of %v, want %v", tt.after, got, tt.made)
		}
	}
}
