package vault_test

import (
	"bytes"
	"errors"
	"sync"
	"testing"
	"time"

	"pinfold/internal/vault/settingstore"
)

func putSetting(t *testing.T, g *gateway, s settingstore.Setting) (stored settingstore.Setting, err error) {
	t.Helper()
	err = insist(t, func() (err error) {
		stored, err = settingstore.Put(t.Context(), g.Vault, s)
		return err
	})
	return stored, err
}

func wantChunks(t *testing.T, g *gateway, n int) {
	t.Helper()
	until(t, "the unused chunks are removed", func() bool { return len(g.All(settingstore.ChunkKind.Prefix)) == n })
}

func TestSettingLifeCycle(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	logo := settingstore.Setting{Name: "logo", Saved: true, Value: bytes.Repeat([]byte("abcdefg"), 20_000), By: "ana", At: now}
	for range 2 { // the second call repeats one whose response was lost
		if stored, err := putSetting(t, g, logo); err != nil || stored.Version != 1 {
			t.Fatalf("got version %d, %v", stored.Version, err)
		}
	}
	if stored, err := settingstore.Get(g.Vault, "logo"); err != nil || !bytes.Equal(stored.Value, logo.Value) {
		t.Errorf("got %d bytes, %v", len(stored.Value), err)
	}
	if stored, err := putSetting(t, g, settingstore.Setting{Name: "logo", Saved: true, Value: []byte("other"), At: now}); !errors.Is(err, settingstore.ErrStale) || stored.By != "ana" {
		t.Errorf("replacing an older version: got %q, %v", stored.By, err)
	}
	_, err := putSetting(t, g, settingstore.Setting{Name: "huge", Saved: true, Value: make([]byte, settingstore.MaxTotal), At: now})
	want(t, "exceeding the total", err, settingstore.ErrFull)

	_, err = g.Put(t.Context(), "chunk.1-LEFTBYACRASH", []byte("part"), 0)
	want(t, "an interrupted write", err, nil)
	_, err = putSetting(t, g, settingstore.Setting{Name: "accent", Saved: true, Value: []byte("#123456"), At: now.Add(2 * time.Hour)})
	want(t, "a later write", err, nil)
	wantChunks(t, g, 3)

	if stored, err := putSetting(t, g, settingstore.Setting{Name: "logo", Version: 1, At: now}); err != nil || stored.Saved || stored.Version != 2 {
		t.Errorf("a reset: got %v, %v", stored, err)
	}
	wantChunks(t, g, 0)
}

func TestSettingRace(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	gateways := []*gateway{start(t, nc), start(t, nc)}
	var errs [2]error
	var writers sync.WaitGroup
	for i, g := range gateways {
		writers.Go(func() {
			_, errs[i] = putSetting(t, g, settingstore.Setting{Name: "logo", Saved: true, Value: bytes.Repeat([]byte{byte(i)}, 60_000), At: now})
		})
	}
	writers.Wait()
	if (errs[0] == nil) == (errs[1] == nil) || !errors.Is(errors.Join(errs[:]...), settingstore.ErrStale) {
		t.Errorf("got %v, want one success and one ErrStale", errs)
	}
	wantChunks(t, gateways[0], 2)
}
