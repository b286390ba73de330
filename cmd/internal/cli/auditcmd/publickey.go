package auditcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/input/text"
	"pinfold/internal/proof/merkle"
)

// KeyFlag holds the public keys that verify checkpoints. Each gateway has its own key, so the flag is repeatable, and a file may hold
// several keys separated by white space.
type KeyFlag []string

// text returns all keys that were given, with white space between; "" = none were.
func (f KeyFlag) text() (string, error) {
	var texts []string
	for _, given := range f {
		text, err := keyText(given)
		if err != nil {
			return "", err
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, "\n"), nil
}

// Check returns an error if a value is neither a key nor an existing path. It does not read files, because a pipe can be read only once.
func (f KeyFlag) Check() error {
	for _, given := range f {
		if _, err := os.Stat(given); err == nil {
			continue
		}
		if _, err := keyText(given); err != nil {
			return err
		}
	}
	return nil
}

// Verifiers reads the keys and returns their verifiers. There must be at least one.
func (f KeyFlag) Verifiers(games string) (note.Verifiers, error) {
	text, err := f.text()
	if err != nil {
		return nil, err
	}
	known, err := parseKeys(text, games)
	if err != nil {
		return nil, fmt.Errorf("--checkpoint-key: %w", err)
	}
	return known, nil
}

// keyText returns what --checkpoint-key means, without white space around it: what the file of that name holds, or the text
// itself where there is no such file. What is neither is an error that says so; it never shows what may be a private key.
func keyText(textOrName string) (string, error) {
	saved, err := text.ReadFile(textOrName, merkle.MaxKeys)
	switch {
	case err == nil && strings.TrimSpace(saved) == "":
		return "", fmt.Errorf("--checkpoint-key: %s is empty: want a public key in the form name+hash+key", textOrName)
	case err == nil:
		return strings.TrimSpace(saved), nil
	case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) && !errors.Is(err, syscall.ENAMETOOLONG):
		return "", fmt.Errorf("--checkpoint-key: %w", err)
	}
	// A key begins with pinfold/, and the binary is called pinfold: hence ENOTDIR. All keys hold a plus.
	key := strings.TrimSpace(textOrName)
	if !strings.Contains(key, "+") {
		return "", fmt.Errorf("--checkpoint-key: %.80q is neither an existing file nor a public key: want a key in the form name+hash+key", textOrName)
	}
	if _, err := parseKeys(key, ""); err != nil {
		return "", fmt.Errorf("--checkpoint-key: the value is neither an existing file nor a public key: %w", err)
	}
	return key, nil
}

func parseKeys(text, games string) (note.Verifiers, error) {
	keys := splitKeys(text)
	if len(keys) == 0 {
		return nil, errors.New("no public key: want a key in the form name+hash+key")
	}
	slices.Sort(keys)
	var list []note.Verifier
	for _, key := range slices.Compact(keys) {
		verifier, err := merkle.NewVerifier(key, games)
		if err != nil {
			return nil, err
		}
		list = append(list, verifier)
	}
	return note.VerifierList(list...), nil
}

// splitKeys splits text at white space, and joins the parts of a key that was wrapped. It skips lines that start with #.
func splitKeys(text string) (keys []string) {
	const longestKey = 128
	complete := true
	for line := range strings.Lines(text) {
		if strings.HasPrefix(strings.TrimSpace(line), "#") {
			continue
		}
		for _, field := range strings.Fields(line) {
			if complete || strings.HasPrefix(field, merkle.Origin("")) || strings.HasPrefix(field, "PRIVATE") {
				keys = append(keys, "")
			}
			last := &keys[len(keys)-1]
			*last += field
			_, err := note.NewVerifier(*last)
			complete = err == nil || len(*last) > longestKey
		}
	}
	return keys
}
