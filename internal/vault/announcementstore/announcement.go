// Package announcementstore stores the organiser's announcements. They may name people, so each is an encrypted record, named
// "announcement.<id>", and finishing the event destroys them. Only the time can change. Withdrawing an announcement removes its record.
package announcementstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Prefix is the prefix of the record keys of announcements.
const Prefix = "announcement."

// Max is the number of announcements at which [Add] refuses more. Concurrent calls can each add the last one.
const Max = 50

// ErrFull means that the event already has [Max] announcements.
var ErrFull = errors.New("too many announcements")

// Kind describes the records of announcements to the vault. Backups have the tombstones, so that a retried post stays withdrawn.
var Kind = &vault.Kind{
	Name: "announcements", Prefix: Prefix, Bind: vault.BindKey,
	Backup: vault.BackupRules{Tombstones: true},
	Restore: vault.RestoreRules{RemovedBy: func(w vault.Withdrawal) string {
		if w.Kind != vault.AnnouncementWithdrawn {
			return ""
		}
		return Prefix + vault.Hex(w.Announcement)
	}},
}

// Announcement is a message from the organiser to all attendees.
type Announcement struct {
	// ID has 32 lower-case hex digits.
	ID string
	// Text is plain text.
	Text string
	// Due is when the announcement was posted, or is scheduled to appear.
	Due fact.UnixMilli
	// Scheduled is true if the organiser chose Due.
	Scheduled bool
	// OnWall is true if the wall shows it too.
	OnWall bool
	// Withdrawn is true if it was withdrawn, or destroyed by the finish. Only ID is set then.
	Withdrawn bool
}

// Pending reports whether the announcement must still be hidden from attendees.
func (a Announcement) Pending(now fact.UnixMilli) bool { return a.Scheduled && now < a.Due }

// ValidID reports whether id has the form of an announcement's id.
func ValidID(id string) bool { return new(vault.AnnouncementID).UnmarshalText([]byte(id)) == nil }

// Get returns an announcement from this gateway's copy of the vault. Call [vault.Vault.CatchUp] first if another gateway may have just
// stored it. Get fails with [vault.ErrNone] if the id is unknown or the record is unreadable, and may fail with [vault.ErrRetry].
func Get(v *vault.Vault, id string) (Announcement, error) {
	stored, err := v.Decrypt(Prefix + id)
	r := &vaultv1.Announcement{}
	switch {
	case errors.Is(err, vault.ErrEnded):
		return Announcement{ID: id, Withdrawn: true}, nil
	case errors.Is(err, vault.ErrRetry):
		return Announcement{}, err
	case err != nil, len(stored.Content) == 0, proto.Unmarshal(stored.Content, r) != nil:
		return Announcement{}, fmt.Errorf("vault: announcement %.40q: %w", id, vault.ErrNone)
	}
	return Announcement{ID: id, Text: r.GetText(), Due: fact.UnixMilli(r.GetDue()), Scheduled: r.GetScheduled(), OnWall: r.GetOnWall()}, nil
}

// List returns the announcements that are not withdrawn, with the latest Due first. It does no I/O, and may fail with [vault.ErrRetry].
func List(v *vault.Vault) ([]Announcement, error) {
	var list []Announcement
	for key := range v.All(Prefix) {
		switch a, err := Get(v, strings.TrimPrefix(key, Prefix)); {
		case errors.Is(err, vault.ErrRetry):
			return nil, err
		case err == nil && !a.Withdrawn:
			list = append(list, a)
		}
	}
	slices.SortFunc(list, func(a, b Announcement) int { return cmp.Or(cmp.Compare(b.Due, a.Due), strings.Compare(a.ID, b.ID)) })
	return list, nil
}

// Add stores an announcement, whose id must be valid, and returns it. If the id is already used, Add returns that announcement instead,
// which may be withdrawn. It calls check only for a new id, and returns its error. Add may fail with [ErrFull], [vault.ErrFinished] and
// [vault.ErrRetry].
func Add(ctx context.Context, v *vault.Vault, a Announcement, check func() error) (stored Announcement, err error) {
	err = vault.AtOnce.Do(ctx, Prefix+a.ID, func() error {
		if err := v.CatchUp(ctx); err != nil {
			return err
		}
		if stored, err = Get(v, a.ID); errors.Is(err, vault.ErrNone) {
			stored, err = a, cmp.Or(check(), checkRoom(v))
		}
		if err != nil || stored.Withdrawn {
			return err
		}
		// A repeated write of the same content waits until a key rotation cannot lose the record.
		err := put(ctx, v, stored)
		if errors.Is(err, vault.ErrEnded) || errors.As(err, new(*vault.StaleError)) {
			return vault.ErrConflict
		}
		return err
	})
	return stored, err
}

func checkRoom(v *vault.Vault) error {
	list, err := List(v)
	if len(list) >= Max {
		return ErrFull
	}
	return err
}

func put(ctx context.Context, v *vault.Vault, a Announcement) error {
	content, err := proto.Marshal(vaultv1.Announcement_builder{Text: a.Text, Due: int64(a.Due), Scheduled: a.Scheduled, OnWall: a.OnWall}.Build())
	if err != nil {
		return err
	}
	w := vault.EncryptedWrite{Key: Prefix + a.ID, Content: content}
	if old, err := v.Decrypt(w.Key); err == nil {
		// An unconfirmed write has no content if a rotation has destroyed its key.
		if w.Replaces = old.Version; len(old.Content) > 0 {
			w.Replaces--
		}
	}
	_, err = v.PutEncrypted(ctx, w)
	return err
}

// Withdraw permanently removes an announcement. Neither a restore nor a post that is still in flight brings it back.
// Withdraw is idempotent, and may fail with [vault.ErrRetry].
func Withdraw(ctx context.Context, v *vault.Vault, id string, at fact.UnixMilli) error {
	w := vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.AnnouncementWithdrawn}
	if err := w.Announcement.UnmarshalText([]byte(id)); err != nil {
		return err
	}
	if err := v.WithdrawOnce(ctx, w.Announcement, w); err != nil {
		return err
	}
	revision, err := v.Remove(ctx, Prefix+id)
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}
