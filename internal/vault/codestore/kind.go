package codestore

import (
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of one-time codes.
const Prefix = vault.CodePrefix

// backupMarker is in every backup that includes the codes.
const backupMarker = "codes"

// Kind describes the records of one-time codes to the vault. They are not encrypted, and [vault.Vault.Clear] does not remove them.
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
		return &index{cancelled: map[string]vault.InvitationID{}, recognised: map[uint64][]vault.InvitationID{}, places: map[string]int{}}
	},
	Changes: vault.Reports(vault.AccountChanged),
	Backup:  vault.BackupRules{Marker: backupMarker, Revise: revokeDeniedIn},
	Restore: vault.RestoreRules{All: restore},
	Clear:   vault.ClearRules{Keep: true, Before: endPoster},
}

// index covers the codes without a wearer, which are the join codes.
type index struct {
	cancelled  map[string]vault.InvitationID
	recognised map[uint64][]vault.InvitationID
	places     map[string]int // the number of each poster place, including corrupt ones
	spent      int            // codes with which an invitation created a wearer
}

func decodeJoinCode(value []byte) (c Code, r *vaultv1.Code, ok bool) {
	c, r, err := Decode(value)
	return c, r, err == nil && c.Wearer == fact.WearerID{}
}

func (x *index) Add(key string, value []byte) {
	if number, ok := placeNumber(key); ok {
		x.places[key] = number
	}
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
	delete(x.places, key)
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

// Cancelled returns a map from the record key of each cancelled join code to the id of the code's invitation. That invitation may have a
// newer code by now. The caller must not modify the map, and may use it only while the view is valid.
func Cancelled(view vault.View) map[string]vault.InvitationID {
	return vault.IndexOf[*index](view, Prefix).cancelled
}

// Recognised returns a map from hashes of attendees' identifying data to their invitations. An import of the attendee list uses the map to
// find existing invitations. The hashes are those that [AddRecognition] has stored in join codes. An invitation is listed once for each of
// its codes that has the hash. The caller must not modify the map, and may use it only while the view is valid.
func Recognised(view vault.View) map[uint64][]vault.InvitationID {
	return vault.IndexOf[*index](view, Prefix).recognised
}
