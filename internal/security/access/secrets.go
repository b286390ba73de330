package access

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"pinfold/internal/platform/file"
)

// The files in a folder of secrets: keys, but for the last, the deny list. Each is read as a file with
// a secret, also what is none: who could write it could let himself in.
const (
	ticketFile   = "ticket.key"
	tokenFile    = "token.key"
	operatorFile = "operator.pub"
	deniedFile   = "operator.denied"
)

// Files that gateways do not read.
const (
	// OperatorKeyFile is the name of the private half of operator.pub.
	OperatorKeyFile = "operator.key"
	// OperatorTokenFile is the name of the token that RenewOperatorToken writes.
	OperatorTokenFile = "operator.token"
)

// servicesFile holds what gateways bring the services of the same machine.
const servicesFile = "services.secret"

// maxSecret bounds a file of the folder, in bytes.
const maxSecret = 1 << 20

// Secrets are what all gateways of one Games share.
type Secrets struct {
	Tickets   TicketKeys
	Tokens    TokenKeys
	Operators OperatorKeys
}

// What holds keys prints none, wherever it comes to be printed.

func (TicketKeys) String() string  { return "ticket keys" }
func (TokenKeys) String() string   { return "token keys" }
func (OperatorKey) String() string { return "operator key" }

// Folder is a folder of secrets, and what it held when it was read last. It may be used by many at once.
type Folder struct {
	path string
	last atomic.Pointer[look]
}

// look is what one look at the folder found.
type look struct {
	texts   [4]string
	secrets Secrets
}

// OpenFolder reads a folder of secrets. The errors are those of file.ReadPrivate, and those of what the files say; none
// holds anything secret.
func OpenFolder(path string) (*Folder, error) {
	f := &Folder{path: path}
	if _, err := f.Refresh(); err != nil {
		return nil, err
	}
	return f, nil
}

// Secrets returns what the folder held when it was read last.
func (f *Folder) Secrets() Secrets { return f.last.Load().secrets }

// Refresh reads the folder again, and says whether it has changed. What cannot be read changes nothing: the secrets stay
// those of before.
func (f *Folder) Refresh() (changed bool, err error) {
	var now look
	for i, name := range []string{ticketFile, tokenFile, operatorFile, deniedFile} {
		text, err := file.ReadPrivate(filepath.Join(f.path, name), maxSecret)
		if err != nil {
			return false, err
		}
		now.texts[i] = string(text)
	}
	if before := f.last.Load(); before != nil && before.texts == now.texts {
		return false, nil
	}
	if now.secrets, err = f.parse(now.texts); err != nil {
		return false, err
	}
	f.last.Store(&now)
	return true, nil
}

func (f *Folder) parse(texts [4]string) (s Secrets, err error) {
	named := func(name string, err error) error {
		return fmt.Errorf("%s: %w", filepath.Join(f.path, name), err)
	}
	tickets, err := parseKeys(savedKeys(texts[0]))
	if err != nil {
		return s, named(ticketFile, err)
	}
	tokens, err := parseKeys(savedKeys(texts[1]))
	if err != nil {
		return s, named(tokenFile, err)
	}
	operators, err := parseKeys(savedKeys(texts[2]))
	if err != nil {
		return s, named(operatorFile, err)
	}
	s = Secrets{Tickets: newTicketKeys(tickets), Tokens: newTokenKeys(tokens), Operators: OperatorKeys{public: verifiers{}}}
	for i, k := range operators {
		public, err := newAppKey(ed25519.PublicKey(k.bytes[:]))
		if err != nil {
			return s, named(operatorFile, fmt.Errorf("line %d: weak key", i+1))
		}
		s.Operators.public[public.thumbprint.String()] = ed25519.PublicKey(k.bytes[:])
	}
	if s.Operators.denied, err = parseDenials(texts[3]); err != nil {
		return s, named(deniedFile, err)
	}
	return s, nil
}

// MakeFolder makes what a folder of secrets lacks, for a machine that is gateway and operator in one. What is there stays.
// Where there is a public key of operators, their private one is elsewhere, and none is made.
func MakeFolder(path string, now time.Time) error {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return err
	}
	if err := file.CheckPrivateFolder(path); err != nil {
		return err
	}
	var services [32]byte
	_, _ = rand.Read(services[:]) // never fails
	for name, text := range map[string]string{
		ticketFile:   newKey(now).line(),
		tokenFile:    newKey(now).line(),
		servicesFile: hex.EncodeToString(services[:]) + "\n",
		deniedFile:   "# Operators' tokens that are not taken any more, by their jti: 32 hex digits, one a line.\n",
	} {
		if err := makeFile(filepath.Join(path, name), text); err != nil {
			return err
		}
	}
	_, err := os.Lstat(filepath.Join(path, operatorFile))
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return makeOperatorKey(path, now)
}

func makeOperatorKey(path string, now time.Time) error {
	private := filepath.Join(path, OperatorKeyFile)
	if err := makeFile(private, newKey(now).line()); err != nil {
		return err
	}
	ks, err := readKeys(private, file.ReadPrivate) // it may have been there
	if err != nil {
		return err
	}
	for i := range ks {
		copy(ks[i].bytes[:], ed25519.NewKeyFromSeed(ks[i].bytes[:])[ed25519.SeedSize:])
	}
	return makeFile(filepath.Join(path, operatorFile), ks.text())
}

// makeFile makes a file with a secret, unless there is one of that name.
func makeFile(path, text string) error {
	err := file.New(path, 0o600, func(w io.Writer) error { _, err := io.WriteString(w, text); return err })
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}

// secretReader is file.ReadPrivate for a directory that Pinfold maintains, or file.ReadSecret for a file that an operator supplies.
type secretReader func(path string, most int64) ([]byte, error)

func readKeys(path string, read secretReader) (keys, error) {
	text, err := read(path, maxSecret)
	if err != nil {
		return nil, err
	}
	ks, err := parseKeys(savedKeys(string(text)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return ks, nil
}

// ReadOperatorKey reads the private key of the operators, of several the newest.
func ReadOperatorKey(path string) (OperatorKey, error) {
	return readOperatorKey(path, file.ReadPrivate)
}

// ReadSuppliedOperatorKey is ReadOperatorKey for a file that an operator names, which may be a mounted secret.
func ReadSuppliedOperatorKey(path string) (OperatorKey, error) {
	return readOperatorKey(path, file.ReadSecret)
}

func readOperatorKey(path string, read secretReader) (OperatorKey, error) {
	ks, err := readKeys(path, read)
	if err != nil {
		return OperatorKey{}, err
	}
	return OperatorKey{newSigner(ks[len(ks)-1].bytes)}, nil
}

// TurnFolder gives a folder of secrets new keys for tickets and tokens, beside those that it has until nothing needs them
// any more. A new key is used once it has been there for 5 minutes: by then every gateway must have read the folder again. While
// the newest is younger, it stays the newest. Only one may turn a folder at a time.
func TurnFolder(path string, now time.Time) error {
	for _, name := range []string{ticketFile, tokenFile} {
		whole := filepath.Join(path, name)
		ks, err := readKeys(whole, file.ReadPrivate)
		if err != nil {
			return err
		}
		turned, changed := ks.turn(now)
		if !changed {
			continue
		}
		if err := file.Replace(whole, 0o600, func(w io.Writer) error { _, err := io.WriteString(w, turned.text()); return err }); err != nil {
			return err
		}
	}
	return nil
}

// ServicesSecret reads what a gateway brings the services that listen on the same machine.
func ServicesSecret(folder string) (string, error) { return servicesSecret(folder, file.ReadPrivate) }

// SuppliedServicesSecret is ServicesSecret for a directory that an operator names, which may be a mounted secret.
func SuppliedServicesSecret(folder string) (string, error) {
	return servicesSecret(folder, file.ReadSecret)
}

func servicesSecret(folder string, read secretReader) (string, error) {
	text, err := read(filepath.Join(folder, servicesFile), maxSecret)
	return strings.TrimSpace(tidy(string(text))), err
}

// RenewOperatorToken writes a token that registers pins, good for MaxOperatorLife, into the folder of secrets of a machine that is
// gateway and operator in one.
func RenewOperatorToken(folder, games, name string, now time.Time) error {
	key, err := ReadOperatorKey(filepath.Join(folder, OperatorKeyFile))
	if err != nil {
		return err
	}
	token, err := key.Sign(Operator{ID: NewTokenID(), Name: name, Roles: []Role{Register}, Ends: now.Add(MaxOperatorLife).Truncate(time.Second)}, games, now)
	if err != nil {
		return err
	}
	return file.Replace(filepath.Join(folder, OperatorTokenFile), 0o600, func(w io.Writer) error {
		_, err := io.WriteString(w, token+"\n")
		return err
	})
}
