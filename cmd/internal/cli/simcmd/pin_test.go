package simcmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEndlessSamples(t *testing.T) {
	zeros := filepath.Join(t.TempDir(), "zeros.csv")
	if err := os.Symlink("/dev/zero", zeros); err != nil {
		t.Fatal(err)
	}
	if samples, err := readSamples(zeros); err == nil || samples != nil {
		t.Errorf("samples: %d, %v", len(samples), err)
	}
}
