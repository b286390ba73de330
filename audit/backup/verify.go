package backup

import (
	"context"
	"fmt"

	"pinfold/audit"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/notestore"
	"pinfold/internal/vault/sessionstore"
)

// Verified describes a backup that [Verify] has checked: its manifest, the audit of its log, and the numbers of its vault records.
type Verified struct {
	Backup
	Report audit.Report // audit of the backup's log
	Counts
	Keys []vault.KeyCheck // for each key directory passed to Verify, how many records its keys can decrypt
}

// Counts holds the number of vault records of each kind in a backup.
type Counts struct{ Cards, Notes, Invitations, Sessions, Designs, Badges int }

// encryptedKinds are the kinds in Counts that need a key.
var encryptedKinds = []*vault.Kind{cardstore.Kind, notestore.Kind, invitationstore.Kind, designstore.Kind}

func count(records []vault.Record) (c Counts) {
	for _, r := range records {
		switch {
		case cardstore.Kind.Has(r):
			c.Cards++
		case notestore.Kind.Has(r):
			c.Notes++
		case invitationstore.Kind.Has(r):
			c.Invitations++
		case designstore.Kind.Has(r):
			c.Designs++
		case badgestore.Kind.Has(r):
			c.Badges++
		case sessionstore.Kind.Has(r):
			c.Sessions++
		}
	}
	return c
}

// Verify checks every file of the latest backup in the given directory and audits its log, as a restore would. It needs no live log and
// changes nothing. For each directory of vault keys in keyDirs, it also reports how many of the encrypted records those keys can decrypt.
// The parameter scratch names the directory for temporary files.
//
// If a file is missing or corrupt, Verify returns an error that wraps a [*DamagedError]. If the log fails the audit, Verify returns a
// [*BrokenError].
func Verify(ctx context.Context, folder, scratch string, keyDirs []string) (v Verified, err error) {
	release, err := Hold(ctx, folder, nil)
	if err != nil {
		return v, err
	}
	defer release()
	b, err := Open(ctx, folder)
	if err != nil {
		return v, err
	}
	v.Backup = *b
	records, err := b.records()
	if err != nil {
		return v, err
	}
	v.Counts = count(records)
	for _, dir := range keyDirs {
		check, err := vault.CheckKeys(encryptedKinds, records, dir)
		if err != nil {
			return v, err
		}
		v.Keys = append(v.Keys, check)
	}
	if _, err := readWithdrawals([]string{b.path(withdrawalsKind)}); err != nil {
		return v, damaged(b.path(withdrawalsKind), err)
	}
	checkpoints, err := b.coveredCheckpoints()
	if err != nil {
		return v, err
	}
	options := audit.Options{
		Epoch: b.Epoch, Kept: b.Kept, Unfinished: true, Checkpoints: checkpoints, Scratch: scratch, LegacySteps: b.LegacySteps, LargeBatches: true,
	}
	if v.Report, err = audit.Verify(ctx, b.Games, b.Messages(), options); err == nil && v.Report.Verdict == audit.Broken {
		err = &BrokenError{v.Report}
	}
	return v, err
}

// coveredCheckpoints returns the stored checkpoints of the backup's own epoch.
func (b *Backup) coveredCheckpoints() (list []merkle.Checkpoint, err error) {
	listed, err := b.Listed()
	if err != nil {
		return nil, damaged(b.path(checkpointsKind), err)
	}
	for _, l := range listed {
		c, signed, err := l.Checkpoint(b.Games)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", b.path(checkpointsKind), err)
		}
		if signed && !l.Removed && c.Epoch == merkle.EpochOf(b.Epoch) {
			list = append(list, c)
		}
	}
	return list, nil
}
