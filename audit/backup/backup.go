// Package backup copies a log and its vault into a folder while they are in use, and makes a log and a vault of a new epoch of such a
// folder.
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

// Manifest says what is in a backup.
type Manifest struct {
	Format    int            `json:"format"`
	Games     string         `json:"games"`
	Epoch     uint32         `json:"epoch"`
	Kept      fact.Seq       `json:"kept,omitempty"` // as in audit.Header
	Last      fact.Seq       `json:"last"`           // sequence of the last fact
	Time      fact.UnixMilli `json:"time"`           // when it was made, by the clock of who made it
	Run       int            `json:"run"`            // how many times one was made into this folder
	Key       uint32         `json:"key"`            // number of the vault's key that its cards open with
	CreatedBy string         `json:"created_by"`     // program and version, for people only
	Files     []File         `json:"files"`
	// LegacySteps is as in audit.Options. The archives do not record it.
	LegacySteps bool `json:"legacy_steps,omitempty"`
	// LastStored is when the log stored the last fact. It identifies the log if no archive is readable. Older manifests lack it.
	LastStored fact.UnixMilli `json:"last_stored,omitempty"`
}

// File is one of a backup's.
type File struct {
	Name   string `json:"name"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"` // in hex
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

// DamagedError says that a backup is not whole, or not what it was.
type DamagedError struct {
	Path   string
	Reason string
}

func (e *DamagedError) Error() string { return "backup: " + e.Path + ": " + e.Reason }

// Source is what is backed up.
type Source struct {
	Games string
	Log   eventlog.Log
	Keys  notary.List // the checkpoint keys
	// Vault says where the vault is. Its keys are turned first, and none of them is copied.
	Vault       vault.Config
	Withdrawals []string // lists of withdrawals, those of as many gateways as can be reached
	CreatedBy   string   // program and version
	Now         func() fact.UnixMilli
	KeepKey     bool // do not rotate the vault key
}

// Taken says what a backup holds.
type Taken struct {
	Folder   string // of this epoch
	Manifest Manifest
	Facts    uint64 // that were added by this one
	Cards    int
	Notes    int
	Designs  int
	Badges   int // including disabled ones
	Sessions int
	Repaired []string // names of the files that were missing or corrupt

	Invitations int
}

// Take makes a backup in the folder, or adds to the one that is there what is new since. It is a *eventlog.RewrittenError where
// that is of another log. It checks every existing file and rewrites damaged ones from the log. It waits for a concurrent backup.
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
	return backUp(ctx, t.Vault, t.Log, func(records []vault.Record, key uint32) error {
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
