package vault

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// An invitation's id is the keyed hash of its first identity. The hashes of later identities and of traces are stored in its join codes.
// Those records outlive the invitation, and are copied to the withdrawals list when they are spent or revoked. An import therefore still
// recognises an erased attendee under a corrected spelling, even after a restore.

// maxRecognition limits the hashes in one code, so that the record fits in a line of the withdrawals list.
const maxRecognition = 16

// Recogniser finds the invitations, including removed ones, that the rows of an attendee list describe.
type Recogniser struct {
	v      *Vault
	secret []byte // empty before the first import
}

// Recogniser catches up with the other gateways and returns a Recogniser. It fails with ErrEnded after Clear, or with ErrRetry.
func (v *Vault) Recogniser(ctx context.Context) (Recogniser, error) {
	if err := v.CatchUp(ctx); err != nil {
		return Recogniser{}, err
	}
	secret, err := v.invitationSecret(ctx, true)
	return Recogniser{v, secret}, err
}

// ByIdentity returns the invitation that has or has had the identity. If there is none, it returns the id for a new one.
func (r Recogniser) ByIdentity(identity string) (id InvitationID, found bool) {
	if id = r.hash(identity); r.v.held(id.key()).revision != 0 {
		return id, true
	}
	if corrected := r.find(shortHash(id)); len(corrected) > 0 {
		return corrected[0], true
	}
	return id, false
}

// RemovedByTrace returns the removed invitations that had the trace. A trace stands for a combination of details, which several
// invitations may share.
func (r Recogniser) RemovedByTrace(trace string) []InvitationID {
	return slices.DeleteFunc(r.find(r.traceHash(trace)), func(id InvitationID) bool {
		_, err := r.v.invitationWearer(id)
		return !errors.Is(err, ErrEnded)
	})
}

// Traced returns the invitations that have traces or later identities. Those of release 5f59c00 have none.
func (r Recogniser) Traced() map[InvitationID]bool {
	r.v.mu.RLock()
	defer r.v.mu.RUnlock()
	traced := map[InvitationID]bool{}
	for _, ids := range r.v.mem.recognised {
		for _, id := range ids {
			traced[id] = true
		}
	}
	return traced
}

func (r Recogniser) find(hash uint64) []InvitationID {
	r.v.mu.RLock()
	defer r.v.mu.RUnlock()
	ids := slices.Clone(r.v.mem.recognised[hash])
	slices.SortFunc(ids, func(a, b InvitationID) int { return slices.Compare(a[:], b[:]) })
	return slices.DeleteFunc(slices.Compact(ids), func(id InvitationID) bool { return r.v.mem.entries[id.key()].revision == 0 })
}

func (r Recogniser) hash(text string) InvitationID {
	mac := hmac.New(sha256.New, r.secret)
	mac.Write([]byte(text))
	return InvitationID(mac.Sum(nil))
}

func shortHash(id InvitationID) uint64 { return binary.BigEndian.Uint64(id[:]) }

// traceHash starts with a byte that no identity has, because identities are valid UTF-8.
func (r Recogniser) traceHash(trace string) uint64 { return shortHash(r.hash("\xff" + trace)) }

func (r Recogniser) traceHashes(traces []string) (hashes []uint64) {
	for _, trace := range traces {
		hashes = append(hashes, r.traceHash(trace))
	}
	return hashes
}

// addRecognition adds hashes to a code, and drops the oldest ones beyond the limit. It reports whether any was new.
func addRecognition(code *vaultv1.Code, hashes []uint64) bool {
	stored := code.GetRecognition()
	if !slices.ContainsFunc(hashes, func(hash uint64) bool { return !slices.Contains(stored, hash) }) {
		return false
	}
	stored = append(slices.DeleteFunc(stored, func(hash uint64) bool { return slices.Contains(hashes, hash) }), hashes...)
	code.SetRecognition(stored[max(0, len(stored)-maxRecognition):])
	return true
}

func (m *memory) indexRecognition(id InvitationID, hashes []uint64, there bool) {
	for _, hash := range hashes {
		ids := m.recognised[hash]
		if there {
			ids = append(ids, id)
		} else if at := slices.Index(ids, id); at >= 0 {
			ids = slices.Delete(ids, at, at+1)
		}
		if m.recognised[hash] = ids; len(ids) == 0 {
			delete(m.recognised, hash)
		}
	}
}

// InvitationsVersion returns a number that changes when any invitation does. It is 0 before the first import.
func (v *Vault) InvitationsVersion() uint64 {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.mem.lastInvitation
}

// InvitationRevisions returns the ids of the invitations that are not removed, each with a number that changes with its record.
func (v *Vault) InvitationRevisions() map[InvitationID]uint64 {
	v.mu.RLock()
	defer v.mu.RUnlock()
	revisions := make(map[InvitationID]uint64, len(v.mem.invitations))
	for key := range v.mem.invitations {
		var id InvitationID
		if idOf(id[:], key, invitationPrefix) == nil {
			revisions[id] = v.mem.entries[key].revision
		}
	}
	return revisions
}

// InvitationOfCode returns the invitation of a join code, and whether the code is still its valid one. Call CatchUp first. It fails with
// ErrNone, with ErrRetry, or with ErrEnded if the invitation was removed; the result then has only the id.
func (v *Vault) InvitationOfCode(text string) (i Invitation, current bool, err error) {
	key, err := codeKey(text)
	if err != nil {
		return i, false, err
	}
	code, err := v.storedCode(key)
	if err != nil || code.Invitation == (InvitationID{}) {
		return i, false, fmt.Errorf("vault: invitation: %w", ErrNone)
	}
	if i, err = v.Invitation(code.Invitation); errors.Is(err, ErrEnded) {
		i.ID = code.Invitation
	}
	return i, err == nil && i.code == key && (code.Use != Use{} || !v.Void(code.Code)), err
}
