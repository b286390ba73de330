package merkle

import (
	"context"
	"encoding/hex"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"pinfold/internal/storage/eventlog"
)

// originPrefix begins the origin of every checkpoint of ours.
const originPrefix = "pinfold/"

// Origin returns the plain origin of these Games. It is the name of their checkpoint keys, and the first line of their checkpoints
// unless the gateway uses witnesses.
func Origin(games string) string { return originPrefix + games }

// Log identifies one epoch of one installation's log. Witnesses track one append-only tree per origin, so each Log has its own.
type Log struct {
	Games string
	Epoch uint32 // as in Checkpoint
	ID    string // from LogID; "" = the plain origin, which names only the Games
}

// logIDSize is the length of a log ID in bytes.
const logIDSize = 8

// LogID returns the ID of the epoch whose first fact has this leaf hash. That fact is sequence 1, or the Restored fact of a restored log.
// Its leaf includes the time when it was stored, so two restores of the same backup get different IDs.
func LogID(first Hash) string { return hex.EncodeToString(first[:logIDSize]) }

// Identify returns the identity of the log's current epoch.
func Identify(ctx context.Context, games string, log eventlog.Log) (Log, error) {
	head, err := log.Head(ctx)
	if err != nil {
		return Log{}, err
	}
	first, found, err := log.At(ctx, head.Kept+1)
	if err != nil {
		return Log{}, err
	}
	if !found {
		return Log{}, fmt.Errorf("read the first fact of epoch %d: %w", head.Epoch, eventlog.ErrUnreachable)
	}
	leaf, err := Leaf(first)
	return Log{Games: games, Epoch: EpochOf(head.Epoch), ID: LogID(leaf)}, err
}

// Origin returns the first line of the log's checkpoints: pinfold/GAMES/EPOCH/ID, or the plain origin if there is no ID.
func (l Log) Origin() string {
	if l.ID == "" {
		return Origin(l.Games)
	}
	return fmt.Sprintf("%s/%d/%s", Origin(l.Games), max(l.Epoch, 1), l.ID)
}

// Key returns a gateway's public key renamed after the log's origin, which is the name that witnesses expect.
func (l Log) Key(public string) (string, error) {
	if _, err := NewVerifier(public, l.Games); err != nil {
		return "", err
	}
	key, err := publicBytes(public)
	if err != nil {
		return "", err
	}
	return note.NewEd25519VerifierKey(l.Origin(), key)
}

// Signer returns a signer for the same key as s, under the name that Key gives it.
func (l Log) Signer(s note.Signer, public string) (note.Signer, error) {
	key, err := l.Key(public)
	if err != nil {
		return nil, err
	}
	v, err := note.NewVerifier(key)
	return renamedSigner{Signer: s, as: v}, err
}

type renamedSigner struct {
	note.Signer
	as note.Verifier
}

func (s renamedSigner) Name() string    { return s.as.Name() }
func (s renamedSigner) KeyHash() uint32 { return s.as.KeyHash() }

var (
	originSuffix = regexp.MustCompile(`^([1-9][0-9]*)/([0-9a-f]{16})$`)
	// truncatedSuffix matches each prefix of a text that originSuffix matches.
	truncatedSuffix = regexp.MustCompile(`^([1-9][0-9]*(/[0-9a-f]{0,16})?)?$`)
)

// parseOrigin is the inverse of Log.Origin.
func parseOrigin(origin string) (Log, error) {
	rest, ok := strings.CutPrefix(origin, originPrefix)
	games, suffix, unique := strings.Cut(rest, "/")
	if !ok || eventlog.CheckGames(games) != nil {
		return Log{}, fmt.Errorf("%.80q: want %.80q followed by the name of the Games", origin, originPrefix)
	}
	if !unique {
		return Log{Games: games}, nil
	}
	if parts := originSuffix.FindStringSubmatch(suffix); parts != nil {
		if epoch, err := strconv.ParseUint(parts[1], 10, 32); err == nil {
			return Log{Games: games, Epoch: EpochOf(uint32(epoch)), ID: parts[2]}, nil
		}
	}
	return Log{}, fmt.Errorf("%.80q: want %.80q followed by the name of the Games, and optionally by /EPOCH/ID", origin, originPrefix)
}

// beginsOrigin reports whether the text is an origin or the start of one.
func beginsOrigin(text string) bool {
	games, suffix, _ := strings.Cut(strings.TrimPrefix(text, originPrefix), "/")
	return strings.HasPrefix(originPrefix, text) ||
		strings.HasPrefix(text, originPrefix) && eventlog.CheckGames(games) == nil && truncatedSuffix.MatchString(suffix)
}
