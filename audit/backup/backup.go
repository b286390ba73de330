// Package backup backs up a live log and its vault to a directory, and restores them as a new epoch.
//
// [Take] creates or extends a backup, and [Verify] checks one without restoring it. To restore a backup, call [Open] and then
// [Backup.Restore].
//
// A backup directory has one subdirectory per epoch, named epoch-N. Each subdirectory contains a [Manifest], archives of the log, the
// vault's records, the latest checkpoints and a withdrawals list. A backup does not contain the vault key.
package backup

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
	"pinfold/internal/vault/kinds"
)

// A backup is a folder for each epoch of the log, epoch-N. The file backup.json in it names all others, with size and
// SHA-256; it is replaced last, whole, and no file that it names ever changes. So a backup that was cut off leaves the one before as it
// was, and whatever is not named is of no use.
//
//	backup.json                  a manifest, and in a second line its SHA-256
//	log-<first>-<last>.pinfold   archives, one behind the other: each backup adds what is new
//	vault-<run>.jsonl            cards and notes, still encrypted, and sessions: a vault.Record in each line
//	checkpoints-<run>.json       the list of the checkpoint keys, with the newest checkpoint of each: notary.Listed
//	withdrawals-<run>            the list of withdrawals, in one
//	lock                         held while a backup is made
const (
	manifestFile = "backup.json"
	lockFile     = "lock"
	folderPrefix = "epoch-"
	format       = 1
)

// Kinds of files, which are how their names begin.
const (
	logKind         = "log"
	vaultKind       = "vault"
	checkpointsKind = "checkpoints"
	withdrawalsKind = "withdrawals"
)

// The largest files that are read into the memory, in bytes.
const (
	maxManifest    = 16 << 20
	maxCheckpoints = 1 << 20
)

// Manifest describes the contents of a backup. It is stored in the file backup.json.
type Manifest struct {
	Format    int            `json:"format"`         // version of the backup format
	Games     string         `json:"games"`          // id of the Games
	Epoch     uint32         `json:"epoch"`          // epoch of the backed-up log
	Kept      fact.Seq       `json:"kept,omitempty"` // number of facts that the last restore copied into the log; 0 if never restored
	Last      fact.Seq       `json:"last"`           // sequence of the last fact in the backup
	Time      fact.UnixMilli `json:"time"`           // when the backup finished, by the clock of the machine that ran it
	Run       int            `json:"run"`            // number of backups taken into this directory so far
	Key       uint32         `json:"key"`            // serial number of the oldest vault key needed to decrypt the backup's records
	CreatedBy string         `json:"created_by"`     // name and version of the program that took the backup; informational only
	Files     []File         `json:"files"`          // data files of the backup
	// LegacySteps reports whether the log must be audited with [audit.Options.LegacySteps]. The archives do not record this setting.
	LegacySteps bool `json:"legacy_steps,omitempty"`
	// LastStored is the time at which the log stored the backup's last fact. If no archive is readable, [Take] uses this time to check that
	// the backup belongs to the live log. It is 0 in older manifests.
	LastStored fact.UnixMilli `json:"last_stored,omitempty"`
}

// File describes one file that a [Manifest] lists.
type File struct {
	Name   string `json:"name"`   // file name, without a directory
	Bytes  int64  `json:"bytes"`  // file size
	SHA256 string `json:"sha256"` // SHA-256 of the contents, in hex
}

func (f File) kind() string { kind, _, _ := strings.Cut(f.Name, "-"); return kind }

func (m Manifest) of(kind string) (files []File) {
	for _, f := range m.Files {
		if f.kind() == kind {
			files = append(files, f)
		}
	}
	return files
}

// DamagedError reports that a backup is incomplete or corrupt.
type DamagedError struct {
	Path   string // affected file or directory
	Reason string // human-readable description of the problem
}

// Error returns the affected path and the reason.
func (e *DamagedError) Error() string { return "backup: " + e.Path + ": " + e.Reason }

// Source specifies the log and vault that [Take] backs up.
type Source struct {
	Games string       // id of the Games
	Log   eventlog.Log // live log to back up
	Keys  notary.List  // gateways' newest checkpoints, and the public keys that verify them
	// Vault specifies how to reach the vault. Its Logger must not be nil. Take rotates the vault key before it copies the vault, unless
	// KeepKey is set. Vault keys are never copied into the backup.
	Vault vault.Config
	// Withdrawals holds the paths of the gateways' withdrawals lists. Include the list of every gateway that can be reached.
	Withdrawals []string
	// CreatedBy is the name and version of the calling program, for the manifest.
	CreatedBy string
	// Now returns the current time. It must not be nil.
	Now func() fact.UnixMilli
	// KeepKey stops Take from rotating the vault key. A rotation destroys the old key, which earlier backups need for their encrypted
	// records.
	KeepKey bool
}

// Taken summarises the backup that [Take] wrote.
type Taken struct {
	Folder   string   // subdirectory for the log's current epoch
	Manifest Manifest // new manifest
	Facts    uint64   // number of facts added since the previous backup
	Cards    int      // number of cards in the backup
	Notes    int      // number of notes in the backup
	Designs  int      // number of designs in the backup
	Badges   int      // number of badges in the backup, including disabled ones
	Sessions int      // number of sessions in the backup
	Repaired []string // names of the files that were missing or corrupt, and were replaced

	Invitations int // number of invitations in the backup
}

// Take backs up the log and vault of the given [Source] into the directory named by folder. If the directory already has a backup of the
// same epoch, Take adds the new facts and replaces the copy of the vault. It verifies every existing file and rewrites corrupt ones from
// the log. If another backup is running in the directory, Take waits for it.
//
// An interrupted call leaves the previous backup intact. If the existing backup belongs to a different log, Take returns an error that
// wraps an [*eventlog.RewrittenError].
func Take(ctx context.Context, from Source, folder string) (done Taken, err error) {
	head, err := from.Log.Head(ctx)
	if err != nil {
		return done, err
	}
	done.Folder = filepath.Join(folder, fmt.Sprintf("%s%d", folderPrefix, head.Epoch))
	if err := os.MkdirAll(done.Folder, 0o700); err != nil {
		return done, err
	}
	lock, err := file.AwaitPart(ctx, filepath.Join(done.Folder, lockFile), func() {
		from.Vault.Logger.Info("waiting for another process that is using the backup", "dir", done.Folder)
	})
	if err != nil {
		return done, err
	}
	defer lock.Close()
	t := &taking{Source: from, folder: done.Folder}
	if err := t.removeAll(func(name string) bool { return strings.HasPrefix(name, ".") }); err != nil { // of one that was killed
		return done, err
	}
	t.next = Manifest{Format: format, Games: from.Games, Epoch: head.Epoch, Kept: head.Kept, CreatedBy: from.CreatedBy, LegacySteps: head.LegacySteps}
	before, err := t.inspect(ctx, head)
	if err != nil {
		return done, err
	}
	t.next.Run = before.Run + 1
	// What a checkpoint was signed for is in the log by then; what was withdrawn is in the list before it has any effect.
	for _, step := range []func(context.Context) error{t.checkpoints, t.log(before.intact), t.vault} {
		if err := step(ctx); err != nil {
			if len(before.damage) > 0 {
				return done, fmt.Errorf("%w; the repair failed: %w", before.damage[0], err)
			}
			return done, fmt.Errorf("backup: %w", err)
		}
	}
	done.Manifest, done.Facts = t.next, uint64(t.next.Last-before.Last)
	done.Cards, done.Notes, done.Invitations, done.Sessions = t.Cards, t.Notes, t.Invitations, t.Sessions
	done.Designs, done.Badges = t.Designs, t.Badges
	for _, damage := range before.damage {
		from.Vault.Logger.Warn("repaired a corrupt backup file: check the disk", "file", damage.Path, "reason", damage.Reason)
		done.Repaired = append(done.Repaired, filepath.Base(damage.Path))
	}
	return done, nil
}

// taking is a backup on its way.
type taking struct {
	Source
	Counts
	folder string
	next   Manifest
}

// write makes a file of the backup, whole, and names it.
func (t *taking) write(name string, write func(io.Writer) error) error {
	m := file.Measure(io.Discard)
	err := file.Replace(filepath.Join(t.folder, name), 0o600, func(w io.Writer) error {
		m = file.Measure(w)
		buffered := bufio.NewWriterSize(m, 1<<16)
		if err := write(buffered); err != nil {
			return err
		}
		return buffered.Flush()
	})
	t.next.Files = append(t.next.Files, File{Name: name, Bytes: m.Size(), SHA256: m.SHA256()})
	return err
}

func (t *taking) checkpoints(ctx context.Context) error {
	all, err := t.Keys.All(ctx)
	if errors.Is(err, notary.ErrNoList) {
		all, err = nil, nil
	}
	if err != nil {
		return err
	}
	return t.write(fmt.Sprintf("%s-%d.json", checkpointsKind, t.next.Run), func(w io.Writer) error { return json.NewEncoder(w).Encode(all) })
}

// log keeps the intact archives, and adds the facts that follow them.
func (t *taking) log(intact []File) func(context.Context) error {
	return func(ctx context.Context) error {
		t.next.Files = append(t.next.Files, intact...)
		var after eventlog.Position
		if len(intact) > 0 {
			last, err := end(t.folder, intact[len(intact)-1])
			if err == nil {
				err = t.holds(ctx, last)
			}
			if err != nil {
				return err
			}
			after, t.next.Last, t.next.LastStored = last.Position(t.next.Epoch), last.Seq, last.Stored
		}
		head, messages, err := audit.FromLogBehind(ctx, t.Log, after)
		if err != nil {
			return err
		}
		if head.Last == after.Seq {
			for _, err := range messages { // it is compared all the same
				return err
			}
			return nil
		}
		last, _, err := t.Log.At(ctx, head.Last)
		if err != nil {
			return err
		}
		t.next.Last, t.next.LastStored = head.Last, last.Stored
		name := fmt.Sprintf("%s-%d-%d.pinfold", logKind, after.Seq+1, head.Last)
		return t.write(name, func(w io.Writer) error {
			return audit.WriteAll(w, audit.Header{Games: t.Games, Epoch: head.Epoch, First: after.Seq + 1, Kept: head.Kept, CreatedBy: t.CreatedBy}, messages)
		})
	}
}

// holds returns a *eventlog.RewrittenError unless the log stored that fact when the backup says so: another log may hold one that
// says the same.
func (t *taking) holds(ctx context.Context, last eventlog.Message) error {
	m, found, err := t.Log.At(ctx, last.Seq)
	if err == nil && found && m.Stored != last.Stored {
		err = &eventlog.RewrittenError{After: last.Position(t.next.Epoch), Reason: fmt.Sprintf("%s contains a backup of a different log: sequence %d was stored at %v in the backup, but at %v in this log",
			t.folder, last.Seq, last.Stored, m.Stored)}
	}
	return err
}

// end returns the last fact of an archive, by which the log is recognised.
func end(folder string, of File) (end eventlog.Message, err error) {
	path := filepath.Join(folder, of.Name)
	f, err := os.Open(path)
	if err != nil {
		return end, damaged(path, err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return end, damaged(path, err)
	}
	archive, err := audit.OpenArchive(f, info.Size())
	if err != nil {
		return end, damaged(path, err)
	}
	end, found, err := archive.At(context.Background(), of.last())
	if err != nil || !found {
		return end, damaged(path, errors.Join(err, fmt.Errorf("sequence %d is missing", of.last())))
	}
	return end, nil
}

// unreadable treats a read error as damage, unless the file is missing or this user may not read it.
func unreadable(path string, err error) error {
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission) {
		return err
	}
	return damaged(path, err)
}

func damaged(path string, err error) error {
	return &DamagedError{Path: path, Reason: "corrupt or incomplete: " + err.Error()}
}

// vault adds the vault, and has the backup whole before the key is destroyed with which the cards of the one before open.
func (t *taking) vault(ctx context.Context) error {
	t.Vault.Games = t.Games
	backUp := vault.BackUp
	if t.KeepKey {
		backUp = vault.Snapshot
	}
	return backUp(ctx, t.Vault, kinds.All, t.Log, func(records []vault.Record, key uint32) error {
		t.next.Key, t.Counts = key, count(records)
		if err := t.write(fmt.Sprintf("%s-%d.jsonl", vaultKind, t.next.Run), func(w io.Writer) error { return writeLines(w, records) }); err != nil {
			return err
		}
		if err := t.withdrawals(); err != nil {
			return err
		}
		return t.finish()
	})
}

func writeLines[T any](w io.Writer, list []T) error {
	lines := json.NewEncoder(w)
	for _, one := range list {
		if err := lines.Encode(one); err != nil {
			return err
		}
	}
	return nil
}

func (t *taking) withdrawals() error {
	list, err := readWithdrawals(t.Withdrawals)
	if err != nil {
		return err
	}
	return t.write(fmt.Sprintf("%s-%d", withdrawalsKind, t.next.Run), func(w io.Writer) error { return writeLines(w, list) })
}

// readWithdrawals is vault.ReadWithdrawals for lists that are in use: a torn last line is one that is being written.
func readWithdrawals(paths []string) ([]vault.Withdrawal, error) {
	list, err := vault.ReadWithdrawals(paths...)
	if _, torn := errors.AsType[*vault.TornError](err); torn {
		err = nil
	}
	return list, err
}

// finish puts the manifest in its place, and removes what it does not name.
func (t *taking) finish() error {
	t.next.Time = t.Now()
	text, err := json.Marshal(t.next)
	if err != nil {
		return err
	}
	if err := file.Replace(filepath.Join(t.folder, manifestFile), 0o600, func(w io.Writer) error {
		_, err := fmt.Fprintf(w, "%s\n%x\n", text, sha256.Sum256(text))
		return err
	}); err != nil {
		return err
	}
	return t.removeAll(func(name string) bool {
		return !slices.ContainsFunc(t.next.Files, func(named File) bool { return named.Name == name })
	})
}

// removeAll removes those of the files of backups that are of no use. One that is not whole yet has a dot before its name.
func (t *taking) removeAll(useless func(name string) bool) error {
	entries, err := os.ReadDir(t.folder)
	if err != nil {
		return err
	}
	for _, e := range entries {
		kind := File{Name: strings.TrimPrefix(e.Name(), ".")}.kind()
		ours := slices.Contains([]string{logKind, vaultKind, checkpointsKind, withdrawalsKind}, kind)
		if ours && useless(e.Name()) {
			if err := os.Remove(filepath.Join(t.folder, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

// readManifest reads the manifest of a folder. The error wraps fs.ErrNotExist where there is none.
func readManifest(folder string) (m Manifest, err error) {
	path := filepath.Join(folder, manifestFile)
	text, err := file.Read(path, maxManifest)
	if err != nil {
		return m, unreadable(path, err)
	}
	body, sum, _ := bytes.Cut(text, []byte("\n"))
	if want := fmt.Sprintf("%x\n", sha256.Sum256(body)); string(sum) != want {
		return m, damaged(path, errors.New("the checksum on line 2 is not the SHA-256 of line 1"))
	}
	if err := json.Unmarshal(body, &m); err != nil {
		return m, damaged(path, err)
	}
	if m.Format != format {
		return m, fmt.Errorf("backup: %s: format %d: this program reads format %d", path, m.Format, format)
	}
	return m, nil
}
