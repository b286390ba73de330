package notary

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/view"
)

// signedFile is the name, in the folder of keys, of the file of what was signed. A later epoch than the first has a file of its own, signed-N.db.
const signedFile = "signed.db"

func signedPath(folder string, epoch uint32) string {
	if epoch <= 1 {
		return filepath.Join(folder, signedFile)
	}
	return filepath.Join(folder, fmt.Sprintf("signed-%d.db", epoch))
}

// signedEpochs returns the epochs of which the folder has a file of what was signed.
func signedEpochs(folder string) (epochs []uint32, err error) {
	paths, err := filepath.Glob(filepath.Join(folder, "signed*.db"))
	for _, path := range paths {
		epoch := uint32(1)
		_, _ = fmt.Sscanf(filepath.Base(path), "signed-%d.db", &epoch) // that of the first has none
		if path == signedPath(folder, epoch) {
			epochs = append(epochs, epoch)
		}
	}
	return epochs, err
}

// OpenSigned opens the file of what was signed with the private key for the epoch of the log, and makes it where there is none. It is no cache: a
// file that is damaged is a *view.DamagedError, and left as it is. What a file of the first format holds is taken over
// once, if the key signed all of it.
func OpenSigned(folder, games, key string, epoch uint32) (*view.Bolt, error) {
	_, public, err := merkle.NewSigner(key, games)
	if err != nil {
		return nil, err
	}
	verifier, err := merkle.NewVerifier(public, games)
	if err != nil {
		return nil, err
	}
	path := signedPath(folder, epoch)
	b, err := view.OpenKept(path, func(from view.Reader, to kv.Tx) error {
		if err := takeOver(from, to, games, note.VerifierList(verifier)); err != nil {
			return &view.DamagedError{Path: path, Reason: err.Error()}
		}
		return nil
	})
	return b, signedError(err)
}

// signedError adds to the error of a damaged file what to do.
func signedError(err error) error {
	if _, damaged := errors.AsType[*view.DamagedError](err); damaged {
		return fmt.Errorf("%w. This file records the signed checkpoints and cannot be rebuilt: restore it from a backup; if "+
			"there is none, see docs/operations/runbook.md before you move it away", err)
	}
	return err
}

// HasSigned reports whether a file of what was signed, in the folder of keys, is there and holds anything. One of another
// version is taken to.
func HasSigned(folder string) (yes bool, err error) {
	epochs, err := signedEpochs(folder)
	for _, epoch := range epochs {
		if err == nil && !yes {
			yes, err = hasSigned(signedPath(folder, epoch))
		}
	}
	return yes, err
}

// SignedBefore returns checkpoints that the private key signed, from the files in the folder. For each epoch before the given one, it
// returns the newest checkpoint, and the last periodic checkpoint whose facts the lineage preserves.
func SignedBefore(folder, games, key string, epoch uint32, lineage merkle.Lineage) (list []merkle.Checkpoint, err error) {
	_, public, err := merkle.NewSigner(key, games)
	if err != nil {
		return nil, err
	}
	epochs, err := signedEpochs(folder)
	if err != nil {
		return nil, err
	}
	for _, before := range epochs {
		if before >= epoch {
			continue
		}
		texts, err := signedUpTo(signedPath(folder, before), lineage.Shared(before))
		if err != nil {
			return nil, signedError(err)
		}
		for _, text := range texts {
			c, err := openNote(games, public, text)
			if err != nil {
				return nil, fmt.Errorf("%w: %s: %w", errSigned, signedPath(folder, before), err)
			}
			list = append(list, c)
		}
	}
	return list, nil
}

// signedUpTo returns the newest checkpoint of a file, and the last that was signed unasked of at most so many facts.
func signedUpTo(path string, most fact.Seq) (texts []string, err error) {
	b, err := view.OpenReadOnly(path)
	if _, other := errors.AsType[*view.FormatError](err); other {
		return nil, nil // of the first version, which this one has not taken over
	}
	if err != nil {
		return nil, err
	}
	defer b.Close()
	err = b.View(func(r view.Reader) error {
		if newest := r.Get(bucketNewest, keyNewest); newest != nil {
			texts = append(texts, string(newest))
		}
		last := ""
		for size, text := range r.Scan(bucketUnasked, nil, nil) {
			if fact.Seq(binary.BigEndian.Uint64(size)) > most {
				break
			}
			last = string(text)
		}
		if last != "" {
			texts = append(texts, last)
		}
		return nil
	})
	return texts, err
}

func hasSigned(path string) (yes bool, err error) {
	b, err := view.OpenReadOnly(path)
	if _, other := errors.AsType[*view.FormatError](err); other {
		return true, nil
	}
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, signedError(err)
	}
	defer b.Close()
	err = b.View(func(r view.Reader) error {
		yes = r.Get(bucketNewest, keyNewest) != nil
		return nil
	})
	return yes, err
}

// takeOver copies what was signed, after a look at every signature.
func takeOver(from view.Reader, to kv.Tx, games string, known note.Verifiers) error {
	var last, noted, newest fact.Seq
	for _, bucket := range from.Buckets() {
		if bucket != bucketUnasked && bucket != bucketNewest {
			return fmt.Errorf("bucket %.32q: want %s and %s", bucket, bucketUnasked, bucketNewest)
		}
	}
	for k, v := range from.Scan(bucketUnasked, nil, nil) {
		c, err := merkle.OpenCheckpoint(string(v), games, known)
		if err != nil {
			return fmt.Errorf("verify stored periodic checkpoint: %w", err)
		}
		if string(k) != string(sizeKey(c.Size)) {
			return fmt.Errorf("the checkpoint of %d facts is stored under the wrong key", c.Size)
		}
		last = c.Size
		to.Put(bucketUnasked, k, v)
	}
	for k, v := range from.Scan(bucketNewest, nil, nil) {
		switch string(k) {
		case string(keyNewest):
			c, err := merkle.OpenCheckpoint(string(v), games, known)
			if err != nil {
				return fmt.Errorf("verify the newest stored checkpoint: %w", err)
			}
			newest = c.Size
		case string(keyUnasked):
			if len(v) != 8 {
				return fmt.Errorf("stored size has %d bytes: want 8", len(v))
			}
			noted = fact.Seq(binary.BigEndian.Uint64(v))
		default:
			return fmt.Errorf("unexpected key %.32q in bucket %s", k, bucketNewest)
		}
		to.Put(bucketNewest, k, v)
	}
	if noted != last {
		return fmt.Errorf("the last periodic checkpoint is recorded as size %d, but the last one stored has size %d", noted, last)
	}
	if newest < last {
		return fmt.Errorf("the newest checkpoint has size %d, but a checkpoint of size %d was signed", newest, last)
	}
	return nil
}
