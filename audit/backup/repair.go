package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// previous is the state in which a backup finds its directory.
type previous struct {
	Manifest        // reconstructed from the file names if the manifest is missing or corrupt
	intact   []File // the archives before the first damaged one, which the new backup keeps
	damage   []*DamagedError
}

// inspect checks every file of the existing backup. If any is damaged, it makes sure that the live log can replace it.
func (t *taking) inspect(ctx context.Context, head eventlog.Head) (p previous, err error) {
	p.Manifest, err = readManifest(t.folder)
	damage, corrupt := errors.AsType[*DamagedError](err)
	switch {
	case err == nil:
		err = t.checkFiles(ctx, head, &p)
	case corrupt:
		p.Manifest, err = reconstruct(t.folder)
		p.damage = append(p.damage, damage)
	case errors.Is(err, fs.ErrNotExist):
		if p.Manifest, err = reconstruct(t.folder); p.Run > 0 || p.Last > 0 {
			p.damage = append(p.damage, &DamagedError{Path: filepath.Join(t.folder, manifestFile), Reason: "file is missing"})
		}
	}
	if err != nil || len(p.damage) == 0 {
		return p, err
	}
	if err := t.sameLog(ctx, p.Manifest); err != nil {
		return p, fmt.Errorf("%w; it cannot be repaired from this log: %w", p.damage[0], err)
	}
	return p, nil
}

func (t *taking) checkFiles(ctx context.Context, head eventlog.Head, p *previous) error {
	if p.Games != t.Games || p.Kept != head.Kept {
		return fmt.Errorf("backup: %s contains a backup of %s from a different restore (%d facts kept): use another directory", t.folder, p.Games, p.Kept)
	}
	broken := false
	for _, f := range p.Files {
		err := checkFile(ctx, t.folder, f)
		if damage, ok := errors.AsType[*DamagedError](err); ok {
			p.damage = append(p.damage, damage)
		} else if err != nil {
			return err
		}
		if f.kind() == logKind {
			if broken = broken || err != nil; !broken {
				p.intact = append(p.intact, f)
			}
		}
	}
	return nil
}

// reconstruct derives the last run, the last sequence and the archives of a backup from its file names. The archives have no hashes.
func reconstruct(folder string) (m Manifest, err error) {
	entries, err := os.ReadDir(folder)
	for _, e := range entries {
		f := File{Name: e.Name()}
		var run int
		if _, err := fmt.Sscanf(f.Name, vaultKind+"-%d.jsonl", &run); err == nil {
			m.Run = max(m.Run, run)
		}
		if f.last() > 0 {
			m.Files, m.Last = append(m.Files, f), max(m.Last, f.last())
		}
	}
	slices.SortFunc(m.Files, func(a, b File) int { return cmp.Compare(a.last(), b.last()) })
	return m, err
}

// last returns the last sequence in the name of an archive, or 0 for any other name.
func (f File) last() fact.Seq {
	var first, last uint64
	if _, err := fmt.Sscanf(f.Name, logKind+"-%d-%d.pinfold", &first, &last); err != nil {
		return 0
	}
	return fact.Seq(last)
}

// sameLog returns a *eventlog.RewrittenError unless the live log continues the backup. A repair from another log, such as the empty
// one of a reinstalled server, would destroy what is left of the backup.
func (t *taking) sameLog(ctx context.Context, m Manifest) error {
	if m.Last == 0 {
		return nil
	}
	different := func(seq fact.Seq) error {
		return &eventlog.RewrittenError{
			After:  eventlog.Position{Epoch: t.next.Epoch, Seq: seq},
			Reason: fmt.Sprintf("%s contains a backup of a different or longer log (sequence %d differs): keep it, and back up to another directory", t.folder, seq),
		}
	}
	live, found, err := t.Log.At(ctx, m.Last)
	if err != nil {
		return err
	}
	if !found || m.LastStored != 0 && live.Stored != m.LastStored {
		return different(m.Last)
	}
	for _, f := range slices.Backward(m.of(logKind)) {
		saved, err := end(t.folder, f)
		if err != nil {
			continue // try an earlier archive
		}
		live, found, err := t.Log.At(ctx, saved.Seq)
		if err == nil && (!found || live.Position(0) != saved.Position(0)) {
			err = different(saved.Seq)
		}
		return err
	}
	return nil
}
