package view_test

import (
	"encoding/binary"
	"errors"
	"path/filepath"
	"testing"

	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/view"
)

// TestPassGivesWay: a file that is rewritten again and again does not grow by each time while a pass holds one state of it, and the
// next pass finds what that one would have.
func TestPassGivesWay(t *testing.T) {
	b, err := view.OpenBolt(filepath.Join(t.TempDir(), "view.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer view.WithoutSync(b).Close()
	rewrite := func() {
		if err := b.Update(func(tx kv.Tx) error {
			for i := range uint32(8000) {
				tx.Put("bucket", binary.BigEndian.AppendUint32(nil, i), make([]byte, 1000))
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	rewrite()
	if err := view.WithoutSum(b, func(tx kv.Tx) { tx.Put("bucket", []byte("stray"), []byte{1}) }); err != nil {
		t.Fatal(err)
	}
	before := view.Used(b)
	if err := view.PassBeside(b, rewrite); err != nil || view.Used(b) > before+80<<20 {
		t.Fatalf("the file grew from %d to %d bytes, and the pass came to %v: want it given up", before, view.Used(b), err)
	}
	if _, damaged := errors.AsType[*view.DamagedError](view.PassBeside(b, func() {})); !damaged {
		t.Error("the next pass found no damage")
	}
}
