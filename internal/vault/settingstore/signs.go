package settingstore

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Trading is the name of the setting that holds the labels of trading pins, with the codes on the places' signs.
const Trading = "trading"

// The withdrawals list records a revoked sign as a [vault.GrantEnded], which earlier releases read and ignore. The grant is the sign's id,
// followed by random bytes that turn the old code into the new one. They are zero if the place was removed. A new code therefore needs both
// the old code and the list.
type signID [8]byte

func idOfSign(code string) signID {
	sum := sha256.Sum256([]byte("pinfold sign id " + code))
	return signID(sum[:])
}

// nextCode returns the code that replaces a revoked one, or "".
func nextCode(code string, g vault.Grant) string {
	if [8]byte(g[len(signID{}):]) == [8]byte{} {
		return ""
	}
	sum := sha256.Sum256([]byte("pinfold next sign " + code + string(g[:])))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:10]))
}

// RevokeSigns adds the codes that next replaces or removes to the withdrawals list. It changes each replacement in next to a code that
// a restore can compute. Call it just before storing next. It may fail with [vault.ErrRetry].
func RevokeSigns(ctx context.Context, v *vault.Vault, stored, next *vaultv1.TradingLabels, at fact.UnixMilli) error {
	var entries []vault.Withdrawal
	for id, was := range stored.GetEditions() {
		code, is := was.GetCode(), next.GetEditions()[id]
		if code == "" || code == is.GetCode() {
			continue
		}
		var g vault.Grant
		sign := idOfSign(code)
		copy(g[:], sign[:])
		if is.GetCode() != "" {
			_, _ = rand.Read(g[len(sign):]) // never fails
			is.SetCode(nextCode(code, g))
		}
		entries = append(entries, vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.GrantEnded, Grant: g})
	}
	return v.Withdraw(ctx, entries...)
}

// replaceSigns repeats the listed revocations, and reports whether a code has changed.
func replaceSigns(labels *vaultv1.TradingLabels, list []vault.Withdrawal) (changed bool) {
	revoked := map[signID]vault.Grant{}
	for _, w := range list {
		if w.Kind == vault.GrantEnded {
			revoked[signID(w.Grant[:])] = w.Grant // an earlier entry for the same sign is from a failed save
		}
	}
	for _, label := range labels.GetEditions() {
		for label.GetCode() != "" {
			g, found := revoked[idOfSign(label.GetCode())]
			if !found {
				break
			}
			label.SetCode(nextCode(label.GetCode(), g))
			changed = true
		}
	}
	return changed
}

// reviseSigns keeps a restore from bringing back revoked signs.
func reviseSigns(r *vault.Restoring, one vault.Record) ([]byte, error) {
	if one.Key != key(Trading) {
		return one.Value, nil
	}
	record, labels := &vaultv1.Setting{}, &vaultv1.TradingLabels{}
	if err := proto.Unmarshal(one.Value, record); err != nil {
		return nil, fmt.Errorf("decode a setting: %w", err)
	}
	value, chunks := record.GetValue(), r.Records(chunkPrefix)
	for _, key := range record.GetChunks() {
		i := slices.IndexFunc(chunks, func(chunk vault.Record) bool { return chunk.Key == key })
		if i < 0 { // the setting counts as reset, so no sign works
			return one.Value, nil
		}
		value = append(value, chunks[i].Value...)
	}
	if err := proto.Unmarshal(value, labels); err != nil {
		return nil, fmt.Errorf("decode the labels of the editions: %w", err)
	}
	if !replaceSigns(labels, r.Since.Withdrawals) {
		return one.Value, nil
	}
	value, err := proto.Marshal(labels)
	if err != nil {
		return nil, err
	}
	var keys []string // the old chunks become orphans
	for part := range slices.Chunk(value, chunkSize) {
		keys = append(keys, newChunkKey(r.Since.Now))
		r.Put(keys[len(keys)-1], part)
	}
	record.SetValue(nil)
	record.SetChunks(keys)
	return proto.Marshal(record)
}
