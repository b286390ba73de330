package auditcmd

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/witness"
)

// keptFile is a file of checkpoints that were kept. One that is torn, where the disk was full or the power failed while it
// was written, is told, and passed over: those before it are as good as ever.
type keptFile struct {
	path       string
	stderr     io.Writer
	whole, all int64  // bytes of the checkpoints that are whole, and of the file, in its normal form
	normal     []byte // the normal form, if an editor has saved the file in another
}

// read returns the texts of the checkpoints. The error wraps fs.ErrNotExist where there is no such file.
func (k *keptFile) read() ([]string, error) {
	saved, err := file.Read(k.path, merkle.MaxKept)
	if err != nil {
		return nil, err
	}
	text := normalCheckpoints(saved)
	if !bytes.Equal(text, saved) {
		k.normal = text
	}
	k.all = int64(len(text))
	k.whole = k.all
	texts, err := merkle.SplitCheckpoints(string(text))
	if torn, ok := errors.AsType[*merkle.TornError](err); ok {
		k.whole = int64(torn.Whole)
		fmt.Fprintf(k.stderr, "%s: %v. Skipping it and using the %d checkpoints before it.\n", k.path, torn, len(texts))
		return texts, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", k.path, err)
	}
	return texts, nil
}

// wholeSignature matches the end of a line with a complete Ed25519 signature or cosignature.
var wholeSignature = regexp.MustCompile(` ([A-Za-z0-9+/]{91}=|[A-Za-z0-9+/]{102}==)\n$`)

// normalCheckpoints undoes what an editor did to the file: its encoding, line endings, indentation and missing final newline.
// The signatures are verified on the result. A truncated checkpoint stays truncated.
func normalCheckpoints(saved []byte) []byte {
	if bytes.HasSuffix(saved, []byte("—")[:1]) || bytes.HasSuffix(saved, []byte("—")[:2]) {
		return saved // truncated inside the dash of a signature line, which is not a legacy encoding
	}
	normal := text.Tidy(saved)
	if !bytes.HasSuffix(saved, []byte("\n")) && !wholeSignature.Match(normal[max(0, len(normal)-110):]) {
		return bytes.TrimSuffix(normal, []byte("\n"))
	}
	return normal
}

// savedCheckpoint is a verified checkpoint with its text, which may include cosignatures.
type savedCheckpoint struct {
	merkle.Checkpoint
	text string
}

type savedCheckpoints []savedCheckpoint

func (l savedCheckpoints) all() (list []merkle.Checkpoint) {
	for _, c := range l {
		list = append(list, c.Checkpoint)
	}
	return list
}

// cosigned returns the checkpoints that satisfy the policy, or none if the policy is nil.
func (l savedCheckpoints) cosigned(p *witness.Policy) (list []merkle.Checkpoint) {
	if p == nil {
		return nil
	}
	for _, c := range l {
		if _, enough := p.Cosigners(c.text); enough {
			list = append(list, c.Checkpoint)
		}
	}
	return list
}

// signatures returns the largest number of signatures with which this checkpoint was saved.
func (l savedCheckpoints) signatures(c merkle.Checkpoint) (most int) {
	for _, saved := range l {
		if saved.Checkpoint == c {
			most = max(most, countSignatures(saved.text))
		}
	}
	return most
}

// checkpoints reads the checkpoints, all of which are to be signed with a known key.
func (k *keptFile) checkpoints(games string, known note.Verifiers) (savedCheckpoints, error) {
	texts, err := k.read()
	if err != nil {
		return nil, err
	}
	list := make(savedCheckpoints, len(texts))
	for i, text := range texts {
		list[i].text = text
		if list[i].Checkpoint, err = merkle.OpenCheckpoint(text, games, known); err != nil {
			return nil, fmt.Errorf("%s: checkpoint %d: %w", k.path, i+1, err)
		}
	}
	return list, nil
}

// add writes a checkpoint behind those that are whole, durably: all of it, or the file keeps what it had.
func (k *keptFile) add(text string) error {
	text += "\n"
	if k.whole+int64(len(text)) > merkle.MaxKept {
		return fmt.Errorf("%s: another checkpoint would exceed the file size limit of %d bytes: continue in a new file", k.path, merkle.MaxKept)
	}
	if k.normal != nil {
		if err := k.rewrite(); err != nil {
			return err
		}
	}
	if err := file.Append(k.path, k.whole, k.all, []byte(text)); err != nil {
		return err
	}
	k.whole += int64(len(text))
	k.all = k.whole
	return nil
}

// rewrite replaces the file with its normal form, so that it has one encoding after a checkpoint is added.
func (k *keptFile) rewrite() error {
	path, err := filepath.EvalSymlinks(k.path)
	if err != nil {
		return err
	}
	if now, err := file.Read(path, merkle.MaxKept); err != nil || !bytes.Equal(normalCheckpoints(now), k.normal) {
		return fmt.Errorf("%s: %w", k.path, cmp.Or(err, file.ErrChanged))
	}
	if err := file.Replace(path, 0o644, func(w io.Writer) error { _, err := w.Write(k.normal); return err }); err != nil {
		return err
	}
	k.normal = nil
	return nil
}
