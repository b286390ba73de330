package codestore

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix starts the key of a one-time code.
const Prefix = vault.CodePrefix

// backupMarker is in every backup that includes the codes.
const backupMarker = "codes"

// Kind registers one-time codes with the vault.
var Kind = &vault.Kind{
	Name:   "codes",
	Prefix: Prefix,
	Owner: func(_ string, value []byte) (o vault.Owner) {
		if c, _, err := Decode(value); err == nil {
			o.Wearer = c.Wearer
		}
		return o
	},
	NewIndex: func() vault.Index {
		return &index{cancelled: map[string]vault.InvitationID{}, recognised: map[uint64][]vault.InvitationID{}}
	},
	Changes: vault.Reports(vault.AccountChanged),
	Backup:  vault.BackupRules{Marker: backupMarker, Revise: revokeDeniedIn},
	Restore: vault.RestoreRules{All: restore},
	Clear:   vault.ClearRules{Keep: true},
}

// index covers the codes without a wearer, which are the join codes.
type index struct {
	cancelled  map[string]vault.InvitationID
	recognised map[uint64][]vault.InvitationID
	spent      int // codes with which an invitation created a wearer
}

func decodeJoinCode(value []byte) (c Code, r *vaultv1.Code, ok bool) {
	c, r, err := Decode(value)
	return c, r, err == nil && c.Wearer == fact.WearerID{}
}

func (x *index) Add(key string, value []byte) {
	c, r, ok := decodeJoinCode(value)
	if !ok {
		return
	}
	if c.Cancelled {
		x.cancelled[key] = c.Invitation
	}
	for _, hash := range r.GetRecognition() {
		x.recognised[hash] = append(x.recognised[hash], c.Invitation)
	}
	if c.Joined != (fact.WearerID{}) {
		x.spent++
	}
}

func (x *index) Remove(key string, value []byte) {
	c, r, ok := decodeJoinCode(value)
	if !ok {
		return
	}
	delete(x.cancelled, key)
	for _, hash := range r.GetRecognition() {
		ids := x.recognised[hash]
		if at := slices.Index(ids, c.Invitation); at >= 0 {
			ids = slices.Delete(ids, at, at+1)
		}
		if x.recognised[hash] = ids; len(ids) == 0 {
			delete(x.recognised, hash)
		}
	}
	if c.Joined != (fact.WearerID{}) {
		x.spent--
	}
}

func (x *index) Summary() any { return x.spent }

// Cancelled returns a map from the key of each cancelled join code to its invitation. That invitation may have another code by now. The
// caller must not modify the map, or use it after the view has become invalid.
func Cancelled(view vault.View) map[string]vault.InvitationID {
	return vault.IndexOf[*index](view, Prefix).cancelled
}

// Recognised returns the index with which an import finds an attendee's existing invitation. It maps each hash that [AddRecognition] has
// stored in a join code to that code's invitation. An invitation appears once for each of its codes that has the hash. The caller must not
// modify the map, or use it after the view has become invalid.
func Recognised(view vault.View) map[uint64][]vault.InvitationID {
	return vault.IndexOf[*index](view, Prefix).recognised
}
