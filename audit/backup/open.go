package backup

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/vault"
)

// Backup is a backup on disk whose files [Open] has verified against the manifest.
type Backup struct {
	Folder string // directory that contains the manifest and the data files
	Manifest
}

// Open opens the backup in the given directory, and verifies the size and checksum of every file. If the directory has backups of several
// epochs, Open selects the latest. If the backup is incomplete or corrupt, Open returns an error that wraps a [*DamagedError].
func Open(ctx context.Context, folder string) (*Backup, error) {
	folder, err := latest(folder)
	if err != nil {
		return nil, err
	}
	m, err := readManifest(folder)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, &DamagedError{Path: folder, Reason: "no " + manifestFile + ": this is not a backup directory, or its first backup was interrupted"}
	}
	if err != nil {
		return nil, err
	}
	b := &Backup{Folder: folder, Manifest: m}
	for _, kind := range []string{vaultKind, checkpointsKind, withdrawalsKind} {
		if n := len(m.of(kind)); n != 1 {
			return nil, &DamagedError{Path: folder, Reason: fmt.Sprintf("the manifest lists %d files of kind %s: want one", n, kind)}
		}
	}
	var failures []error
	for _, f := range m.Files {
		failures = append(failures, checkFile(ctx, folder, f))
	}
	if err := cmp.Or(ctx.Err(), errors.Join(failures...)); err != nil {
		return nil, err
	}
	return b, nil
}

// latest returns the folder of the latest epoch, or the folder itself where it is of one.
func latest(folder string) (string, error) {
	if _, err := os.Stat(filepath.Join(folder, manifestFile)); err == nil {
		return folder, nil
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return "", err
	}
	found, newest := folder, uint64(0)
	for _, e := range entries {
		text, ours := strings.CutPrefix(e.Name(), folderPrefix)
		if epoch, err := strconv.ParseUint(text, 10, 32); ours && err == nil && epoch > newest {
			found, newest = filepath.Join(folder, e.Name()), epoch
		}
	}
	return found, nil
}

// checkFile compares a file with its size and hash in the manifest.
func checkFile(ctx context.Context, folder string, f File) error {
	path := filepath.Join(folder, f.Name)
	if filepath.Base(f.Name) != f.Name {
		return &DamagedError{Path: path, Reason: "want a file name without a directory"}
	}
	in, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &DamagedError{Path: path, Reason: "file is missing"}
	}
	if err != nil {
		return unreadable(path, err)
	}
	defer in.Close()
	sum := sha256.New()
	n, err := io.Copy(sum, untilEnd{ctx, in})
	if err != nil {
		return cmp.Or(ctx.Err(), unreadable(path, err))
	}
	if got := hex.EncodeToString(sum.Sum(nil)); n != f.Bytes || got != f.SHA256 {
		return &DamagedError{Path: path, Reason: fmt.Sprintf("corrupt: %d bytes with SHA-256 %s: want %d bytes with %s", n, got, f.Bytes, f.SHA256)}
	}
	return nil
}

// untilEnd is a reader that ends with its context.
type untilEnd struct {
	ctx context.Context //nolint:containedctx // it lives as long as one copy
	r   io.Reader
}

func (u untilEnd) Read(p []byte) (int, error) {
	if err := u.ctx.Err(); err != nil {
		return 0, err
	}
	return u.r.Read(p)
}

func (b *Backup) path(kind string) string { return filepath.Join(b.Folder, b.of(kind)[0].Name) }

// Messages yields all facts of the backup in log order. An error is yielded with a zero message and ends the iteration.
func (b *Backup) Messages() iter.Seq2[eventlog.Message, error] {
	return func(yield func(eventlog.Message, error) bool) {
		next := fact.Seq(1)
		for _, f := range b.of(logKind) {
			more, err := b.segment(f, &next, yield)
			if err != nil {
				yield(eventlog.Message{}, err)
			}
			if err != nil || !more {
				return
			}
		}
		if next != b.Last+1 {
			yield(eventlog.Message{}, &DamagedError{Path: b.Folder, Reason: fmt.Sprintf("the archives end at sequence %d: want %d", next-1, b.Last)})
		}
	}
}

func (b *Backup) segment(f File, next *fact.Seq, yield func(eventlog.Message, error) bool) (more bool, err error) {
	path := filepath.Join(b.Folder, f.Name)
	in, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer in.Close()
	r, err := audit.NewReader(in)
	if err != nil {
		return false, fmt.Errorf("%s: %w", path, err)
	}
	if h := r.Header(); h.Games != b.Games || h.Epoch != b.Epoch || h.Kept != b.Kept || h.First != *next {
		return false, &DamagedError{Path: path, Reason: fmt.Sprintf("archive is for %s, epoch %d, from sequence %d: want %s, epoch %d, from %d", h.Games, h.Epoch, h.First, b.Games, b.Epoch, *next)}
	}
	for m, err := range r.Messages() {
		if err != nil {
			return false, fmt.Errorf("%s: %w", path, err)
		}
		*next = m.Seq + 1
		if !yield(m, nil) {
			return false, nil
		}
	}
	return true, nil
}

// records reads the cards and sessions.
func (b *Backup) records() (list []vault.Record, err error) {
	in, err := os.Open(b.path(vaultKind))
	if err != nil {
		return nil, err
	}
	defer in.Close()
	lines := json.NewDecoder(bufio.NewReader(in))
	for {
		var r vault.Record
		switch err := lines.Decode(&r); {
		case errors.Is(err, io.EOF):
			return list, nil
		case err != nil:
			return nil, damaged(in.Name(), err)
		}
		list = append(list, r)
	}
}

// Listed returns the gateways' checkpoint verification keys, as recorded in the backup. Each entry includes the newest checkpoint signed
// with its key.
func (b *Backup) Listed() (list []notary.Listed, err error) {
	text, err := file.Read(b.path(checkpointsKind), maxCheckpoints)
	if err == nil {
		err = json.Unmarshal(text, &list)
	}
	return list, err
}
