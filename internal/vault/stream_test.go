package vault_test

import (
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/storage/natsd"
	"pinfold/internal/vault"
	"pinfold/internal/vault/sessionstore"
)

// TestStream: the bucket is one as all tools know it, and nothing in it can be taken back.
func TestStream(t *testing.T) {
	nc := embedded(t)
	ctx := t.Context()
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() { want(t, "create at once with others", vault.Create(ctx, nc, games, 1, 1, 1<<20), nil) })
	}
	wg.Wait()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	kv, err := js.KeyValue(ctx, bucket)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := kv.Put(ctx, "card.1", []byte("one")); err != nil {
		t.Fatal(err)
	}
	if err := kv.Delete(ctx, "card.1"); err != nil {
		t.Fatal(err)
	}
	stream, err := js.Stream(ctx, "KV_"+bucket)
	if err != nil {
		t.Fatal(err)
	}
	c := stream.CachedInfo().Config
	if c.Replicas != 1 || c.MaxBytes != 1<<20 || c.AllowDirect || c.MaxMsgsPerSubject != 1 || c.MaxAge != 0 || c.Duplicates > 2*time.Minute {
		t.Errorf("the stream: %+v", c)
	}
	last := func() string {
		m, err := stream.GetLastMsgForSubject(ctx, "$KV."+bucket+".card.1")
		if err != nil {
			return err.Error()
		}
		return m.Header.Get("KV-Operation")
	}
	for name, try := range map[string]func() error{
		"purge the stream":    func() error { return stream.Purge(ctx) },
		"purge a key":         func() error { return kv.Purge(ctx, "card.1") },
		"purge tombstones":    func() error { return kv.PurgeDeletes(ctx, jetstream.DeleteMarkersOlderThan(-1)) },
		"delete a message":    func() error { return stream.DeleteMsg(ctx, 2) },
		"expire in a second":  func() error { _, err := kv.Create(ctx, "card.2", nil, jetstream.KeyTTL(time.Second)); return err },
		"roll everything up":  func() error { return rollup(js, t, "all") },
		"roll one subject up": func() error { return rollup(js, t, "sub") },
	} {
		if err := try(); err == nil || last() != "DEL" {
			t.Errorf("%s: got %v, and the tombstone is now %q", name, err, last())
		}
	}
	want(t, "a bucket of the same name is as it must be", vault.Create(ctx, nc, games, 1, 1, 0), nil)
}

func rollup(js jetstream.JetStream, t *testing.T, what string) error {
	_, err := js.PublishMsg(t.Context(), &nats.Msg{Subject: "$KV." + bucket + ".card.1", Header: nats.Header{"Nats-Rollup": {what}}})
	return err
}

// TestStreamRefused: a bucket that does not keep what the vault promises is refused, by the name of the rule.
func TestStreamRefused(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := js.CreateKeyValue(t.Context(), jetstream.KeyValueConfig{Bucket: "PINFOLD_VAULT_library_1", Storage: jetstream.FileStorage}); err != nil {
		t.Fatal(err)
	}
	if err := vault.Create(t.Context(), nc, "library", 1, 1, 0); err == nil || !strings.Contains(err.Error(), "want no direct gets") {
		t.Errorf("as nats.go makes it: %v", err)
	}
	for rule, change := range map[string]func(*jetstream.StreamConfig){
		"storage file":             func(c *jetstream.StreamConfig) { c.Storage = jetstream.MemoryStorage },
		"persist_mode default":     func(c *jetstream.StreamConfig) { c.PersistMode = jetstream.AsyncPersistMode },
		"history 1":                func(c *jetstream.StreamConfig) { c.MaxMsgsPerSubject = 2 },
		"discard new":              func(c *jetstream.StreamConfig) { c.Discard = jetstream.DiscardOld },
		"or age":                   func(c *jetstream.StreamConfig) { c.MaxAge = time.Hour },
		"no limit on":              func(c *jetstream.StreamConfig) { c.MaxMsgs = 1 << 20 },
		"deny_delete":              func(c *jetstream.StreamConfig) { c.DenyDelete = false },
		"deny_purge":               func(c *jetstream.StreamConfig) { c.DenyPurge = false },
		"no direct gets":           func(c *jetstream.StreamConfig) { c.AllowDirect = true },
		"allow_atomic":             func(c *jetstream.StreamConfig) { c.AllowAtomicPublish = false },
		"the vault's own subjects": func(c *jetstream.StreamConfig) { c.Subjects = append(c.Subjects, "more.>") },
	} {
		c := jetstream.StreamConfig{
			Name: "KV_" + bucket, Subjects: []string{"$KV." + bucket + ".>"}, Storage: jetstream.FileStorage, Discard: jetstream.DiscardNew,
			MaxMsgsPerSubject: 1, DenyDelete: true, DenyPurge: true,
		}
		change(&c)
		if _, err := js.CreateStream(t.Context(), c); err != nil {
			t.Fatal(rule, err)
		}
		if err := vault.Create(t.Context(), nc, games, 1, 1, 0); err == nil || !strings.Contains(err.Error(), rule) || !strings.Contains(err.Error(), bucket) {
			t.Errorf("%s: got %v", rule, err)
		}
		if err := js.DeleteStream(t.Context(), c.Name); err != nil {
			t.Fatal(err)
		}
	}
	for _, bad := range []struct {
		games string
		epoch uint32
	}{{"Tokyo", 1}, {"*", 1}, {games, 0}} {
		if err := vault.Create(t.Context(), nc, bad.games, bad.epoch, 1, 0); err == nil {
			t.Errorf("%q epoch %d: it was made", bad.games, bad.epoch)
		}
	}
	if err := vault.Create(t.Context(), nc, games, 1, 3, 0); err == nil || errors.Is(err, vault.ErrRetry) {
		t.Errorf("three copies at a server that is alone for good: got %v", err)
	}
}

// TestOutOfReach: a server that is gone is no answer.
func TestOutOfReach(t *testing.T) {
	e, err := natsd.StartEmbedded(t.TempDir(), 0, discard)
	if err != nil {
		t.Fatal(err)
	}
	nc, err := e.Connect()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	g := start(t, nc)
	e.Stop()
	_, err = sessionstore.Open(t.Context(), g.Vault, session(1))
	want(t, "OpenSession", err, vault.ErrRetry)
}
