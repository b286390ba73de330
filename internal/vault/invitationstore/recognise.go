package invitationstore

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
)

// An invitation's id is the keyed hash of its first identity. The hashes of later identities and of traces are stored in its join codes.
// Those records outlive the invitation, and are copied to the withdrawals list when they are spent or revoked. An import therefore still
// recognises an erased attendee under a corrected spelling, even after a restore.

// Recogniser finds the existing invitation for a row of an attendee list, even if that invitation was removed.
type Recogniser struct {
	v      *vault.Vault
	secret []byte // empty before the first import
}

// NewRecogniser returns a [Recogniser] for the invitations in v. It first waits until this gateway has seen the other gateways' writes. It
// fails with [vault.ErrEnded] once [vault.Vault.Clear] has run, and may fail with [vault.ErrRetry].
func NewRecogniser(ctx context.Context, v *vault.Vault) (Recogniser, error) {
	if err := v.CatchUp(ctx); err != nil {
		return Recogniser{}, err
	}
	secret, err := invitationSecret(ctx, v, true)
	return Recogniser{v, secret}, err
}

// IDs returns the id that the invitation with each identity has, or will get. It fails like [NewRecogniser].
func IDs(ctx context.Context, v *vault.Vault, identities []string) ([]vault.InvitationID, error) {
	secret, err := invitationSecret(ctx, v, false)
	if err != nil {
		return nil, err
	}
	ids := make([]vault.InvitationID, len(identities))
	for n, identity := range identities {
		ids[n], _ = Recogniser{v, secret}.ByIdentity(identity)
	}
	return ids, nil
}

// ByIdentity returns the id of the invitation with the given identity (see [NewInvitation.Identity]), even if that invitation was removed.
// Identities that [Update] added to an invitation also match. A deleted invitation does not. If there is no match, found is false and id
// is the id that a new invitation with that identity would get.
func (r Recogniser) ByIdentity(identity string) (id vault.InvitationID, found bool) {
	if id = r.idOf(identity); r.v.Get(codestore.InvitationKey(id)).Revision != 0 {
		return id, true
	}
	if corrected := r.find(shortHash(id)); len(corrected) > 0 {
		return corrected[0], true
	}
	return id, false
}

// idOf returns the id that is derived from an identity. A deleted invitation's tombstone is permanent, so its successor's id is the hash
// of its own. The first byte is in no identity or trace.
func (r Recogniser) idOf(identity string) vault.InvitationID {
	id := r.hash(identity)
	for IsDeleted(r.v, id) {
		id = r.hash("\xfe" + string(id[:]))
	}
	return id
}

// RemovedByTrace returns the ids of the removed invitations that were stored with the given trace. A trace is a hash of part of an
// attendee's details, such as the ticket reference together with the name. Several invitations may have the same trace.
func (r Recogniser) RemovedByTrace(trace string) []vault.InvitationID {
	return slices.DeleteFunc(r.find(r.traceHash(trace)), func(id vault.InvitationID) bool {
		_, err := WearerOf(r.v, id)
		return !errors.Is(err, vault.ErrEnded)
	})
}

// Traced returns the ids of the invitations that have extra lookup hashes, with which an import can recognise an attendee whose
// [NewInvitation.Identity] has changed. The hashes come from [NewInvitation.Traces] or from an identity that [Update] added, and are stored
// in the invitation's join codes. Invitations from older releases may have none.
func (r Recogniser) Traced() map[vault.InvitationID]bool {
	traced := map[vault.InvitationID]bool{}
	r.v.Read(func(view vault.View) {
		for _, ids := range codestore.Recognised(view) {
			for _, id := range ids {
				traced[id] = true
			}
		}
	})
	return traced
}

func (r Recogniser) find(hash uint64) (ids []vault.InvitationID) {
	r.v.Read(func(view vault.View) {
		ids = slices.DeleteFunc(slices.Clone(codestore.Recognised(view)[hash]), func(id vault.InvitationID) bool {
			return view.Get(codestore.InvitationKey(id)).Revision == 0 || isDeleted(view, id)
		})
	})
	slices.SortFunc(ids, func(a, b vault.InvitationID) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(ids)
}

func (r Recogniser) hash(text string) vault.InvitationID {
	mac := hmac.New(sha256.New, r.secret)
	mac.Write([]byte(text))
	return vault.InvitationID(mac.Sum(nil))
}

func shortHash(id vault.InvitationID) uint64 { return binary.BigEndian.Uint64(id[:]) }

// traceHash starts with a byte that no identity has, because identities are valid UTF-8.
func (r Recogniser) traceHash(trace string) uint64 { return shortHash(r.hash("\xff" + trace)) }

func (r Recogniser) traceHashes(traces []string) (hashes []uint64) {
	for _, trace := range traces {
		hashes = append(hashes, r.traceHash(trace))
	}
	return hashes
}

// Version returns a number that changes whenever any invitation's record is written or removed. It is 0 before the first import.
func Version(v *vault.Vault) (version uint64) {
	v.Read(func(view vault.View) { version = view.LastRevision(Prefix) })
	return version
}

// Revisions maps the id of each invitation that is not removed to the revision of its record. The revision changes with every write of the
// record.
func Revisions(v *vault.Vault) map[vault.InvitationID]uint64 {
	all := v.All(Prefix)
	revisions := make(map[vault.InvitationID]uint64, len(all))
	for key, e := range all {
		var id vault.InvitationID
		if vault.ParseKey(id[:], key, Prefix) == nil {
			revisions[id] = e.Revision
		}
	}
	return revisions
}

// OfCode returns the invitation that a join code belongs to, given the code's text. It also reports whether the code is still the
// invitation's valid code. Call [vault.Vault.CatchUp] first.
//
// OfCode fails with:
//   - [codestore.ErrNoCode] if the text is malformed
//   - [vault.ErrNone] if the code belongs to no invitation
//   - [vault.ErrEnded] if the invitation was removed, in which case only i.ID is set
//   - [vault.ErrRetry] after a transient failure
func OfCode(v *vault.Vault, text string) (i Invitation, current bool, err error) {
	key, err := codestore.Key(text)
	if err != nil {
		return i, false, err
	}
	code, err := readCode(v, key)
	if err != nil || code.Invitation == (vault.InvitationID{}) {
		return i, false, fmt.Errorf("vault: invitation: %w", vault.ErrNone)
	}
	if i, err = Get(v, code.Invitation); errors.Is(err, vault.ErrEnded) {
		i.ID = code.Invitation
	}
	return i, err == nil && i.CodeKey == key && (code.Use != codestore.Use{} || !codestore.Void(v, code.Code)), err
}
