package vault_test

import (
	"bytes"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault/jobstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// TestReleasedLeases checks that this build and the released ones exclude each other, and that Outdate always changes the revision.
func TestReleasedLeases(t *testing.T) {
	t.Parallel()
	ctx, nc := t.Context(), embedded(t)
	g := start(t, nc)
	for key, lease := range map[string]jobstore.Lease{"mail-lease": jobstore.Mail, "import-lease": jobstore.Import} {
		released := func(holder string, until int64) []byte {
			value, err := proto.Marshal(vaultv1.Lease_builder{Holder: holder, Until: until}.Build())
			want(t, "marshal", err, nil)
			return value
		}
		raw(t, nc, key, nil, released("old", time.Now().AddDate(1, 0, 0).UnixMilli()))
		want(t, "a lease from a wrong clock", lease.Acquire(ctx, g.Vault, "new", time.Hour), nil)

		raw(t, nc, key, nil, released("old", time.Now().Add(time.Hour).UnixMilli()))
		want(t, "release by another holder", lease.Release(ctx, g.Vault, "new"), nil)
		want(t, "a held lease", lease.Acquire(ctx, g.Vault, "new", time.Hour), jobstore.ErrBusy)

		revision := raw(t, nc, key, nil, nil)
		want(t, "outdate an empty record", lease.Outdate(ctx, g.Vault), nil)
		want(t, "an earlier revision", lease.AcquireAt(ctx, g.Vault, "new", time.Hour, revision), jobstore.ErrOutdated)

		want(t, "acquire", lease.Acquire(ctx, g.Vault, "new", time.Hour), nil)
		e, err := g.Fetch(ctx, key)
		r := &vaultv1.Lease{}
		if err != nil || proto.Unmarshal(e.Value, r) != nil || r.GetUntil() == 0 || !bytes.Equal(e.Value, released("new", r.GetUntil())) {
			t.Errorf("%s: a released build reads %v, %v", key, r, err)
		}
	}
}
