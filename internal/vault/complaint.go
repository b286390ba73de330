package vault

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// An open complaint is the record complaint.<id>. It has a card's format and follows a card's write and rotation protocol. The id is
// random, so that neither a tombstone nor the withdrawals list shows who reported whom.

// MaxComplaints limits one wearer's open complaints. Concurrent writes can each pass the check.
const MaxComplaints = 20

// ErrTooManyComplaints means that the reporter has MaxComplaints open complaints.
var ErrTooManyComplaints = fmt.Errorf("you have %d open reports: wait until the help desk has handled one, or go to the desk", MaxComplaints)

// ComplaintID identifies a complaint.
type ComplaintID [16]byte

func (id ComplaintID) String() string { return idText(id) }

// MarshalText writes the id in hex.
func (id ComplaintID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText reads an id in hex.
func (id *ComplaintID) UnmarshalText(text []byte) error {
	if idOf(id[:], strings.ToLower(string(text)), "") != nil {
		return errors.New("want a complaint id of 32 hex digits")
	}
	return nil
}

func (id ComplaintID) key() string { return complaintPrefix + idText(id) }

// Complaint is one wearer's open complaint about another.
type Complaint struct {
	ID                ComplaintID
	Version           uint64 // one more each time that the reporter replaces it
	Reporter, Subject fact.WearerID
	Content           []byte
}

// partiesOf returns the wearers that a complaint names. Both are zero for any other record.
func partiesOf(r *vaultv1.Card) (reporter, subject fact.WearerID) {
	copy(reporter[:], r.GetComplaint().GetReporter())
	copy(subject[:], r.GetComplaint().GetSubject())
	return reporter, subject
}

// complaintSubject returns the wearer whom a complaint is about, or zero for any other record.
func complaintSubject(key string, value []byte) (subject fact.WearerID) {
	if strings.HasPrefix(key, complaintPrefix) {
		r, _, _ := decodeCard(value)
		_, subject = partiesOf(r)
	}
	return subject
}

// orphanedComplaint is like orphaned, for a complaint: the tombstone of either wearer's card applies to it.
func (v *Vault) orphanedComplaint(r *vaultv1.Card) bool {
	reporter, subject := partiesOf(r)
	return r.HasComplaint() && (v.held(cardKey(reporter)).gone || v.held(cardKey(subject)).gone)
}

// Complaints returns all open complaints, in no order. Call CatchUp first. It may fail with ErrRetry.
func (v *Vault) Complaints() ([]Complaint, error) {
	return v.complaints(v.complaintKeys(), func(Complaint) bool { return true })
}

// CountComplaints returns the number of open complaints without decrypting them. Call Ready first.
func (v *Vault) CountComplaints() (n int) {
	for _, key := range v.complaintKeys() {
		if r, under, err := decodeCard(v.held(key).value); err == nil && r.HasComplaint() && !v.dead(under) && !v.orphanedComplaint(r) {
			n++
		}
	}
	return n
}

func (v *Vault) complaintKeys() []string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.Collect(maps.Keys(v.mem.complaints))
}

// ComplaintsBy returns the open complaints that a wearer filed, ordered by id. Call CatchUp first. It may fail with ErrRetry.
func (v *Vault) ComplaintsBy(reporter fact.WearerID) ([]Complaint, error) {
	return v.complaints(slices.Sorted(maps.Keys(v.heldOf(reporter))), func(c Complaint) bool { return c.Reporter == reporter })
}

// complaints decrypts the wanted complaints among the keys. It skips corrupt ones, and those whose key is lost.
func (v *Vault) complaints(keys []string, wanted func(Complaint) bool) (found []Complaint, err error) {
	for _, key := range keys {
		var c Complaint
		if idOf(c.ID[:], key, complaintPrefix) != nil {
			continue
		}
		r, _, err := decodeCard(v.held(key).value)
		if c.Reporter, c.Subject = partiesOf(r); err != nil || !wanted(c) || v.orphanedComplaint(r) {
			continue
		}
		opened, err := v.decrypt(slot{name: key})
		if errors.Is(err, ErrRetry) {
			return nil, err
		}
		if c.Version, c.Content = opened.Version, opened.Content; err == nil && len(c.Content) > 0 {
			found = append(found, c)
		}
	}
	return found, nil
}

// FileComplaint stores a complaint, or replaces the reporter's open one about the same wearer. The function content receives the
// content that it replaces, or nil. Call CatchUp first. It fails with ErrTooManyComplaints, with ErrEnded if either wearer was erased,
// or with ErrRetry.
func (v *Vault) FileComplaint(ctx context.Context, reporter, subject fact.WearerID, content func(old []byte) []byte) error {
	open, err := v.ComplaintsBy(reporter)
	if err != nil {
		return err
	}
	write := func(c Complaint) error {
		s := setting{
			v: v, slot: slot{name: c.ID.key()}, key: c.ID.key(), content: content(c.Content), overwrite: true,
			complaint: vaultv1.Complaint_builder{Reporter: reporter[:], Subject: subject[:]}.Build(),
		}
		_, err := s.run(ctx)
		return err
	}
	if i := slices.IndexFunc(open, func(c Complaint) bool { return c.Subject == subject }); i >= 0 {
		if err := write(open[i]); !errors.Is(err, ErrEnded) { // the desk may have just closed it
			return err
		}
	} else if len(open) >= MaxComplaints {
		return ErrTooManyComplaints
	}
	var id ComplaintID
	_, _ = rand.Read(id[:]) // never fails
	return write(Complaint{ID: id})
}

// CloseComplaint removes a complaint permanently. It is idempotent. Call CatchUp first. It fails with ErrNone, with a *StaleError if
// the reporter has replaced that version, or with ErrRetry.
func (v *Vault) CloseComplaint(ctx context.Context, id ComplaintID, version uint64, at fact.UnixMilli) error {
	e := v.held(id.key())
	switch r, _, _ := decodeCard(e.value); {
	case e.gone:
		return nil
	case e.revision == 0:
		return fmt.Errorf("vault: complaint: %w", ErrNone)
	case r.GetVersion() != version:
		return fmt.Errorf("vault: complaint: %w", &StaleError{r.GetVersion()})
	}
	if err := v.Withdrawals.Append(Withdrawal{At: at, Epoch: v.Epoch, Kind: ComplaintClosed, Complaint: id}); err != nil {
		return fmt.Errorf("%w: %w", ErrRetry, err)
	}
	revision, err := v.bury(ctx, id.key())
	if err != nil {
		return err
	}
	return v.brought(ctx, revision)
}

// complaint returns a complaint encrypted under the new key, or nil if it was closed, either wearer was erased or its key is lost.
func (r *restoring) complaint(one Record) ([]byte, error) {
	record, _, err := decodeCard(one.Value)
	if err != nil {
		return nil, err
	}
	if reporter, subject := partiesOf(record); r.ended[one.Key] || r.roster.Erased(reporter) || r.roster.Erased(subject) {
		r.done.LeftOut++
		return nil, nil
	}
	value := r.reencrypt(one.Key, record)
	if value == nil {
		r.done.ComplaintsLost++
	} else {
		r.done.Complaints++
	}
	return value, nil
}
