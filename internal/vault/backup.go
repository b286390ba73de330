package vault

import (
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Record is a vault record as a backup stores it.
type Record struct {
	// Key is the record's key in the bucket.
	Key string `json:"key"`
	// Value is the value as the bucket stores it, so an encrypted record stays encrypted. It is empty for a tombstone.
	Value []byte `json:"value"`
}

// BackUp rotates the daily key like [RotateFrom], and calls save to write a backup. The function save receives the vault's records and the
// number of the new daily key, which protects them.
//
// A backup's encrypted records can be decrypted only until the next key rotation destroys their daily key. BackUp therefore destroys the
// old daily keys only after save has succeeded. If save fails, the older backups stay usable until the next rotation.
func BackUp(ctx context.Context, c Config, kinds []*Kind, log eventlog.Log, save func(records []Record, key uint32) error) error {
	return keep(ctx, c, kinds, log, func(ctx context.Context, v *Vault, _ *logRoster) error {
		_, err := v.rotate(ctx, func(key uint32) error { return v.backUp(ctx, key, save) })
		return err
	})
}

// Snapshot calls save to write a backup, like [BackUp], but does not rotate the daily key. The function save receives the vault's records
// and the number of the oldest daily key that may be needed to decrypt them.
func Snapshot(ctx context.Context, c Config, kinds []*Kind, log eventlog.Log, save func(records []Record, key uint32) error) error {
	return keep(ctx, c, kinds, log, func(ctx context.Context, v *Vault, _ *logRoster) error {
		ring, err := (&rotation{v: v}).begin(ctx)
		if err != nil {
			return err
		}
		return v.backUp(ctx, ring.oldest().Number, save)
	})
}

// backupKey is the record key of the time of the latest backup.
const backupKey = "backup"

func (v *Vault) backUp(ctx context.Context, key uint32, save func([]Record, uint32) error) error {
	value, err := proto.Marshal(vaultv1.Backup_builder{Time: time.Now().UnixMilli()}.Build())
	if err == nil {
		err = save(v.records(), key)
	}
	if err != nil {
		return err
	}
	if _, err := v.write(ctx, backupKey, value, nil); err != nil {
		v.Logger.Warn("the backup is complete, but recording its time failed", "error", err)
	}
	return nil
}

// LastBackup returns when the latest backup read the vault. It is 0 if there was none since the event began or was restored.
func (v *Vault) LastBackup() fact.UnixMilli {
	r := &vaultv1.Backup{}
	_ = proto.Unmarshal(v.Get(backupKey).Value, r) // a corrupt record counts as no backup
	return fact.UnixMilli(r.GetTime())
}

// records returns the records for a backup, sorted by key.
func (v *Vault) records() (all []Record) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	for _, k := range v.kinds.ordered {
		if k.Backup.Skip {
			continue
		}
		t, first := v.mem.tables[k.Prefix], len(all)
		for key, e := range t.live {
			all = append(all, Record{key, e.Value})
		}
		if k.Backup.Revise != nil {
			k.Backup.Revise(v, View{v.mem}, all[first:])
		}
		if k.Backup.Tombstones {
			for key := range t.tombstones {
				all = append(all, Record{Key: key})
			}
		}
		if k.Backup.Marker != "" {
			all = append(all, Record{Key: k.Backup.Marker})
		}
	}
	slices.SortFunc(all, func(a, b Record) int { return strings.Compare(a.Key, b.Key) })
	return all
}
