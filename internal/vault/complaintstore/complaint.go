// Package complaintstore stores wearers' open complaints about each other in the vault. Each is an encrypted record named "complaint.<id>".
// The id is random, so that neither a tombstone nor the withdrawals list shows who reported whom.
package complaintstore

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of complaints.
const Prefix = "complaint."

// Kind describes complaint records to the vault. Complaints are encrypted. Erasing the reporter or the reported wearer removes the
// complaint.
var Kind = &vault.Kind{
	Name:   "complaints",
	Prefix: Prefix,
	Owner:  owner,
	Bind:   vault.BindKey,
	Restore: vault.RestoreRules{
		RemovedBy: func(w vault.Withdrawal) string {
			if w.Kind != vault.ComplaintClosed {
				return ""
			}
			return Key(w.Complaint)
		},
		Counters: func(r *vault.Restored) (restored, lost *int) { return &r.Complaints, &r.ComplaintsLost },
	},
}

// MaxComplaints is the largest number of open complaints that one wearer may have filed. Concurrent calls of [File] can exceed the limit
// slightly, because the check and the write are not atomic.
const MaxComplaints = 20

// ErrTooManyComplaints means that the reporter has MaxComplaints open complaints.
var ErrTooManyComplaints = fmt.Errorf(
	"you have %d open reports: wait until the help desk has handled one, or go to the desk", MaxComplaints,
)

// Key returns the record key under which the vault stores the complaint.
func Key(id vault.ComplaintID) string { return Prefix + vault.Hex(id) }

// Complaint is one wearer's open complaint about another.
type Complaint struct {
	// ID identifies the complaint. It is random.
	ID vault.ComplaintID
	// Version starts at 1 and increases each time that the reporter replaces the complaint.
	Version uint64
	// Reporter is the wearer who filed the complaint, and Subject is the wearer whom it is about.
	Reporter, Subject fact.WearerID
	// Content is the decrypted body of the complaint, as the caller of [File] encoded it.
	Content []byte
}

// owner returns the reporter as Wearer and the subject as Other.
func owner(_ string, value []byte) (o vault.Owner) {
	r, _ := vault.DecodeEncrypted(value) // a record with a corrupt key id may still name its wearers
	copy(o.Wearer[:], r.GetComplaint().GetReporter())
	copy(o.Other[:], r.GetComplaint().GetSubject())
	return o
}

// All returns all open complaints that can be decrypted, in no particular order. Call [vault.Vault.CatchUp] first. It may fail with
// [vault.ErrRetry].
func All(v *vault.Vault) ([]Complaint, error) {
	return complaints(v, slices.Collect(maps.Keys(v.All(Prefix))), func(Complaint) bool { return true })
}

// Count returns the number of open complaints without decrypting them. Call [vault.Vault.Ready] first.
func Count(v *vault.Vault) (n int) {
	for key, e := range v.All(Prefix) {
		if owner(key, e.Value) != (vault.Owner{}) && v.Decryptable(key, e.Value) {
			n++
		}
	}
	return n
}

// By returns the open complaints that a wearer filed, ordered by id. Call [vault.Vault.CatchUp] first. It may fail with [vault.ErrRetry].
func By(v *vault.Vault, reporter fact.WearerID) ([]Complaint, error) {
	return complaints(v, slices.Sorted(maps.Keys(v.Of(reporter, Prefix))), func(c Complaint) bool { return c.Reporter == reporter })
}

// complaints decrypts the wanted complaints among the keys. It skips corrupt ones, and those whose key is lost.
func complaints(v *vault.Vault, keys []string, wanted func(Complaint) bool) (found []Complaint, err error) {
	for _, key := range keys {
		var c Complaint
		if vault.ParseKey(c.ID[:], key, Prefix) != nil {
			continue
		}
		o := owner(key, v.Get(key).Value)
		if c.Reporter, c.Subject = o.Wearer, o.Other; !wanted(c) {
			continue
		}
		opened, err := v.Decrypt(key)
		if errors.Is(err, vault.ErrRetry) {
			return nil, err
		}
		if c.Version, c.Content = opened.Version, opened.Content; err == nil && len(c.Content) > 0 {
			found = append(found, c)
		}
	}
	return found, nil
}

// File stores a complaint by one wearer, the reporter, about another wearer, the subject. If the reporter already has an open complaint
// about the subject, File replaces it. The content callback returns the body to store. The callback receives the previous body, or nil for
// a new complaint. Call [vault.Vault.CatchUp] first.
//
// File fails with [ErrTooManyComplaints], with [vault.ErrEnded] if either wearer was erased, or with [vault.ErrRetry].
func File(ctx context.Context, v *vault.Vault, reporter, subject fact.WearerID, content func(old []byte) []byte) error {
	open, err := By(v, reporter)
	if err != nil {
		return err
	}
	write := func(c Complaint) error {
		parties := vaultv1.Complaint_builder{Reporter: reporter[:], Subject: subject[:]}.Build()
		_, err := v.PutEncrypted(ctx, vault.EncryptedWrite{
			Key: Key(c.ID), Content: content(c.Content), Overwrite: true, SetPlain: func(r *vaultv1.Card) { r.SetComplaint(parties) },
		})
		return err
	}
	if i := slices.IndexFunc(open, func(c Complaint) bool { return c.Subject == subject }); i >= 0 {
		if err := write(open[i]); !errors.Is(err, vault.ErrEnded) { // the desk may have just closed it
			return err
		}
	} else if len(open) >= MaxComplaints {
		return ErrTooManyComplaints
	}
	var id vault.ComplaintID
	_, _ = rand.Read(id[:]) // never fails
	return write(Complaint{ID: id})
}

// Close permanently removes a complaint, provided that the complaint still has the given version. It is idempotent. Call
// [vault.Vault.CatchUp] first. Close fails with [vault.ErrNone] if the id is unknown, and with a [*vault.StaleError] if the complaint has
// another version. It may also fail with [vault.ErrRetry].
func Close(ctx context.Context, v *vault.Vault, id vault.ComplaintID, version uint64, at fact.UnixMilli) error {
	e := v.Get(Key(id))
	switch r, _ := vault.DecodeEncrypted(e.Value); {
	case e.Gone:
		return nil
	case e.Revision == 0:
		return fmt.Errorf("vault: complaint: %w", vault.ErrNone)
	case r.GetVersion() != version:
		return fmt.Errorf("vault: complaint: %w", &vault.StaleError{Version: r.GetVersion()})
	}
	if err := v.Withdraw(vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.ComplaintClosed, Complaint: id}); err != nil {
		return err
	}
	revision, err := v.Remove(ctx, Key(id))
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}
