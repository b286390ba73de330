package codestore

import (
	"encoding/binary"
	"slices"

	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// DeletionMark returns the hash that replaces the recognition hashes in a deleted invitation's last code. It tells a deletion from a
// revocation or an erasure, whose tombstones look the same. Every release backs up, lists and restores such hashes.
func DeletionMark(id vault.InvitationID) uint64 { return ^binary.BigEndian.Uint64(id[:]) }

// MarksDeletion reports whether a code's record has its invitation's [DeletionMark].
func MarksDeletion(c Code, r *vaultv1.Code) bool {
	return slices.Contains(r.GetRecognition(), DeletionMark(c.Invitation))
}
