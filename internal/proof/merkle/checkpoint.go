package merkle

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// Checkpoint says how large the tree of the log was and what its root was. Its text is a signed note as in
// https://c2sp.org/tlog-checkpoint: the origin, the size in decimal and the root in base64, a line each, then a blank line
// and the signatures. Behind the root, that of a restored log has the line "epoch N", unless its origin includes the epoch.
type Checkpoint struct {
	Games string
	Size  fact.Seq
	Root  Hash
	// Epoch is that of a restored log, 2 or more; 0 = the first.
	Epoch uint32
	// LogID is set if the origin is unique to the installation and epoch; see Log.
	LogID string
}

// Log returns the log that the checkpoint describes.
func (c Checkpoint) Log() Log { return Log{Games: c.Games, Epoch: c.Epoch, ID: c.LogID} }

// EpochOf returns what a checkpoint says of a log of that epoch.
func EpochOf(epoch uint32) uint32 {
	if epoch == 1 {
		return 0
	}
	return epoch
}

func (c Checkpoint) check() error {
	if err := eventlog.CheckGames(c.Games); err != nil {
		return err
	}
	if c.Size == 0 && c.Root != sha256.Sum256(nil) {
		return fmt.Errorf("root %v at size 0: want the SHA-256 of empty input", c.Root)
	}
	if c.Epoch == 1 {
		return errors.New("epoch 1: want 0, because checkpoints omit the first epoch")
	}
	if _, err := parseOrigin(c.Log().Origin()); err != nil {
		return fmt.Errorf("origin %w", err)
	}
	return checkSize(c.Size)
}

// Sign returns the text of the checkpoint. The error says that the checkpoint cannot be one, or that the key is not that
// of its Games.
func (c Checkpoint) Sign(s note.Signer) (string, error) { return c.SignWith(s) }

// SignWith is Sign with one more signature line for each further signer.
func (c Checkpoint) SignWith(s note.Signer, more ...note.Signer) (string, error) {
	if err := c.check(); err != nil {
		return "", fmt.Errorf("checkpoint: %w", err)
	}
	if s.Name() != Origin(c.Games) {
		return "", fmt.Errorf("checkpoint: key %.80q: want %.80q", s.Name(), Origin(c.Games))
	}
	body := fmt.Sprintf("%s\n%d\n%v\n", c.Log().Origin(), c.Size, c.Root)
	if c.Epoch != 0 && c.LogID == "" {
		body += fmt.Sprintf("%s%d\n", epochPrefix, c.Epoch)
	}
	text, err := note.Sign(&note.Note{Text: body}, append([]note.Signer{s}, more...)...)
	if err != nil {
		return "", fmt.Errorf("checkpoint: %w", err)
	}
	return string(text), nil
}

// OpenCheckpoint returns the checkpoint of the text, which a known key named after its Games or its origin has signed. With games
// "" it may be of any Games. Other extension lines than that of the epoch are passed over, as are signatures of unknown keys; one of a known key that
// does not fit the text is an error.
func OpenCheckpoint(text, games string, known note.Verifiers) (Checkpoint, error) {
	n, err := note.Open([]byte(text), known)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("checkpoint: %w", explain(err))
	}
	c, err := parseCheckpoint(n.Text)
	if err != nil {
		return Checkpoint{}, fmt.Errorf("checkpoint: %w", err)
	}
	if games != "" && c.Games != games {
		return Checkpoint{}, fmt.Errorf("checkpoint: origin %.80q: want %.80q", Origin(c.Games), Origin(games))
	}
	for _, sig := range n.Sigs {
		if sig.Name == Origin(c.Games) || sig.Name == c.Log().Origin() {
			return c, nil
		}
	}
	return Checkpoint{}, fmt.Errorf("checkpoint: origin %.80q, but signed by the key of %.80q", c.Log().Origin(), n.Sigs[0].Name)
}

// explain returns the error of note.Open for people.
func explain(err error) error {
	var unknown *note.UnverifiedNoteError
	var invalid *note.InvalidSignatureError
	switch {
	case errors.As(err, &unknown):
		keys := make([]string, len(unknown.Note.UnverifiedSigs))
		for i, sig := range unknown.Note.UnverifiedSigs {
			keys[i] = fmt.Sprintf("%.80q+%08x", sig.Name, sig.Hash)
		}
		return fmt.Errorf("not signed by a known key, only by %s", strings.Join(keys, ", "))
	case errors.As(err, &invalid):
		return fmt.Errorf("the signature by key %s+%08x is invalid: the text or the signature was changed", invalid.Name, invalid.Hash)
	}
	return err
}

// parseCheckpoint reads what was signed. There is one text for each checkpoint, other extension lines aside.
func parseCheckpoint(text string) (Checkpoint, error) {
	lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
	if len(lines) < 3 {
		return Checkpoint{}, fmt.Errorf("%d lines: want origin, size and root", len(lines))
	}
	for i, line := range lines {
		if line == "" {
			return Checkpoint{}, fmt.Errorf("line %d is empty", i+1)
		}
	}
	log, err := parseOrigin(lines[0])
	if err != nil {
		return Checkpoint{}, fmt.Errorf("origin %w", err)
	}
	size, err := strconv.ParseUint(lines[1], 10, 64)
	if err != nil || strconv.FormatUint(size, 10) != lines[1] {
		return Checkpoint{}, fmt.Errorf("size %.80q: want a decimal number without leading zeros", lines[1])
	}
	root, err := tlog.ParseHash(lines[2])
	if err != nil || root.String() != lines[2] {
		return Checkpoint{}, fmt.Errorf("root %.80q: want 32 bytes in base64", lines[2])
	}
	c := Checkpoint{Games: log.Games, Size: fact.Seq(size), Root: root, LogID: log.ID}
	if c.Epoch, err = epochIn(lines[3:]); err != nil {
		return Checkpoint{}, err
	}
	if c.LogID != "" {
		if c.Epoch != 0 {
			return Checkpoint{}, errors.New("epoch line: want none, because the origin includes the epoch")
		}
		c.Epoch = log.Epoch
	}
	return c, c.check()
}

// epochPrefix begins the extension line that names the epoch of a restored log.
const epochPrefix = "epoch "

// epochIn returns the epoch that one of the extension lines names; 0 = none does.
func epochIn(extensions []string) (epoch uint32, err error) {
	for _, line := range extensions {
		text, is := strings.CutPrefix(line, epochPrefix)
		if !is {
			continue
		}
		n, err := strconv.ParseUint(text, 10, 32)
		if err != nil || n < 2 || strconv.FormatUint(n, 10) != text || epoch != 0 {
			return 0, fmt.Errorf("epoch %.80q: want a single epoch line with a value of 2 or more", text)
		}
		epoch = uint32(n)
	}
	return epoch, nil
}

// signaturePrefix begins each signature line of a note.
const signaturePrefix = "— "

// The largest files of checkpoints and of keys, in bytes. One checkpoint a minute for a month is 11 MB.
const (
	MaxKept = 64 << 20
	MaxKeys = 64 << 10
)

// TornError says that a file of checkpoints ends within one, as where the disk was full or the power failed while it was
// written. Those before it are whole.
type TornError struct {
	Line  int // at which the torn one begins, from 1
	Whole int // bytes of the file before it
	Torn  int // bytes of the torn one
}

func (e *TornError) Error() string {
	return fmt.Sprintf("checkpoints: the last checkpoint, at line %d, is truncated after %d bytes", e.Line, e.Torn)
}

// SplitCheckpoints returns the texts of a file of any number of checkpoints, one after the other, with or without blank
// lines between them. They are cut apart, not opened. The error names the line of the text that is incomplete; it is a
// *TornError, beside the texts of all others, where only the last one is, and would be a checkpoint if it went on.
func SplitCheckpoints(file string) ([]string, error) {
	var texts []string
	for rest := strings.TrimLeft(file, "\n"); rest != ""; rest = strings.TrimLeft(rest, "\n") {
		body, signatures, _ := strings.Cut(rest, "\n\n")
		n, err := signatureLines(signatures)
		if err != nil {
			whole := len(file) - len(rest)
			line := 1 + strings.Count(file[:whole], "\n")
			if begins(rest) {
				return texts, &TornError{Line: line, Whole: whole, Torn: len(rest)}
			}
			return nil, fmt.Errorf("checkpoints: checkpoint at line %d: %w", line, err)
		}
		end := len(body) + len("\n\n") + n
		texts, rest = append(texts, rest[:end]), rest[end:]
	}
	return texts, nil
}

// begins reports whether the text, which has no whole signature at its end, is the beginning of a checkpoint. What a file
// was to hold and never got is zero bytes.
func begins(text string) bool {
	text = strings.TrimRight(text, "\x00")
	body, signatures, signed := strings.Cut(text, "\n\n")
	if signed {
		_, err := parseCheckpoint(body + "\n")
		return err == nil && (strings.HasPrefix(signaturePrefix, signatures) || strings.HasPrefix(signatures, signaturePrefix))
	}
	lines := strings.Split(body, "\n")
	last := len(lines) - 1
	switch last {
	case 0:
		return beginsOrigin(lines[0])
	case 1:
		return isOrigin(lines[0]) && strings.Trim(lines[1], "0123456789") == ""
	case 2:
		return isOrigin(lines[0]) && isSize(lines[1]) && len(lines[2]) <= base64.StdEncoding.EncodedLen(sha256.Size)
	}
	_, err := parseCheckpoint(strings.Join(lines[:last], "\n") + "\n") // the last may be that of an extension
	return err == nil
}

func isOrigin(line string) bool {
	_, err := parseOrigin(line)
	return err == nil
}

func isSize(line string) bool {
	_, err := strconv.ParseUint(line, 10, 64)
	return err == nil
}

// signatureLines returns the length in bytes of the signature lines, at least one, with which s begins.
func signatureLines(s string) (int, error) {
	n := 0
	for strings.HasPrefix(s[n:], signaturePrefix) {
		end := strings.IndexByte(s[n:], '\n')
		if end < 0 {
			return 0, errors.New("the last signature is truncated: want a final newline")
		}
		n += end + 1
	}
	if rest := strings.TrimRight(s[n:], "\x00"); n > 0 && rest != "" && strings.HasPrefix(signaturePrefix, rest) {
		return 0, errors.New("the last signature is truncated")
	}
	if n == 0 {
		return 0, fmt.Errorf("no signature: want a blank line and lines that begin with %.80q", signaturePrefix)
	}
	return n, nil
}

// GenerateKey returns a new key with the name of the Games' origin, in the text forms of package note. The private one
// signs checkpoints and is secret; the public one verifies them.
func GenerateKey(games string) (private, public string, err error) {
	if err := eventlog.CheckGames(games); err != nil {
		return "", "", fmt.Errorf("key: %w", err)
	}
	return note.GenerateKey(rand.Reader, Origin(games))
}

// NewSigner returns the signer of a private key, and the public key that belongs to it, both as GenerateKey returns them;
// white space around the text is no matter. The error, which never holds the key, says that the text is none, or that the
// key is of other Games.
func NewSigner(private, games string) (s note.Signer, public string, err error) {
	private = strings.TrimSpace(private)
	s, err = note.NewSigner(private)
	if err != nil {
		return nil, "", errors.New("private key: want the generated format, PRIVATE+KEY+name+hash+key")
	}
	if s.Name() != Origin(games) {
		return nil, "", fmt.Errorf("private key: name %.80q: want %.80q", s.Name(), Origin(games))
	}
	public, err = publicOf(private, s.Name())
	if err != nil {
		return nil, "", fmt.Errorf("private key: %w", err)
	}
	return s, public, nil
}

// publicOf returns the public text of a private one that note.NewSigner took. Package note has no function for it.
func publicOf(private, name string) (string, error) {
	fields := strings.SplitN(private, "+", 5) // base64 has pluses of its own
	key, err := base64.StdEncoding.DecodeString(fields[len(fields)-1])
	if err != nil || len(key) != 1+ed25519.SeedSize {
		return "", errors.New("want an Ed25519 seed")
	}
	pair := ed25519.NewKeyFromSeed(key[1:]) // behind the number of the algorithm
	return note.NewEd25519VerifierKey(name, ed25519.PublicKey(pair[ed25519.SeedSize:]))
}

// publicBytes returns the Ed25519 key of a public key that NewVerifier accepts.
func publicBytes(public string) (ed25519.PublicKey, error) {
	fields := strings.SplitN(strings.TrimSpace(public), "+", 3)
	key, err := base64.StdEncoding.DecodeString(fields[len(fields)-1])
	if err != nil || len(key) != 1+ed25519.PublicKeySize {
		return nil, errors.New("public key: want an Ed25519 key")
	}
	return key[1:], nil
}

// NewVerifier returns the verifier of a public key as GenerateKey or Log.Key returns it; white space around the text is no matter.
// With games "" the key may be of any Games. The error says that the text is none, or that the key is of other Games.
func NewVerifier(public, games string) (note.Verifier, error) {
	v, err := note.NewVerifier(strings.TrimSpace(public))
	if err != nil {
		return nil, fmt.Errorf("public key: %w: want the generated format, name+hash+key", err)
	}
	log, err := parseOrigin(v.Name())
	if err != nil {
		return nil, fmt.Errorf("public key: name %w", err)
	}
	if games != "" && log.Games != games {
		return nil, fmt.Errorf("public key: name %.80q: want %.80q", v.Name(), Origin(games))
	}
	return v, nil
}

// KeyName returns the name of a public key among those of its Games: its hash, as 8 hex digits.
func KeyName(public string) (string, error) {
	v, err := NewVerifier(public, "")
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%08x", v.KeyHash()), nil
}
