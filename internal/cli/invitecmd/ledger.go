package invitecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pinfold/internal/attendees"
	"pinfold/internal/cli/outdir"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	ledgerName   = "codes.jsonl"
	ledgerFormat = 1
)

// ledger is the state of an output directory. Its file has the header on the first line, and one entry on each further line.
type ledger struct {
	ledgerHeader
	entries []*entry
}

type ledgerHeader struct {
	Format   int    `json:"format"`
	Event    string `json:"event"`
	Origin   string `json:"origin"` // see Event.Origin
	Language string `json:"language"`
	Imports  int    `json:"imports"` // finished imports that had newcomers
	Entries  int    `json:"entries"` // reveals a truncated file
}

// entry is one invitation.
type entry struct {
	Identity  string `json:"identity"`
	Alias     string `json:"alias,omitempty"` // the identity in another kind of export
	Anonymous bool   `json:"anonymous,omitempty"`
	Code      string `json:"code,omitempty"`
	ID        string `json:"id,omitempty"`
	// Import numbers the import in which the gateway first confirmed Code. While it is 0, the code appears in no output.
	Import int `json:"import,omitempty"`
	// Removed entries have no details or code. They stay so that no restore and no other kind of export invites the person again.
	Removed bool `json:"removed,omitempty"`
	// Elsewhere entries have no code, because the person got their link from the board or a reissue. They are never uploaded: if a restore
	// has lost the invitation, that could give the person a second account.
	Elsewhere bool `json:"elsewhere,omitempty"`
	// Movable is set when the code is generated. Entries of earlier releases lack it, because their slips do not warn of a move.
	Movable bool `json:"movable,omitempty"`
	attendees.Details

	outcome gatewayv1.InvitationOutcome // of this run
}

// loadLedger reads the ledger of a directory, or starts one.
func loadLedger(dir string, e Event) (*ledger, error) {
	path := filepath.Join(dir, ledgerName)
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &ledger{ledgerHeader: ledgerHeader{Format: ledgerFormat, Event: e.ID, Origin: e.Origin}}, layout.CheckNoOutputs(dir)
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	l, err := decodeLedger(f)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w: restore the file from a copy, or use a new directory, which will have only the newcomers' links", path, err)
	}
	if l.Origin != e.Origin {
		return nil, fmt.Errorf("%s has the invitations of another event (%.80q, and this one is %.80q with a different log): use a new directory", dir, l.Event, e.ID)
	}
	return l, nil
}

func decodeLedger(r io.Reader) (*ledger, error) {
	l, lines := &ledger{}, json.NewDecoder(r)
	if err := lines.Decode(&l.ledgerHeader); err != nil {
		return nil, fmt.Errorf("line 1: %w", err)
	}
	if l.Format != ledgerFormat {
		return nil, fmt.Errorf("format %d, want %d", l.Format, ledgerFormat)
	}
	for lines.More() {
		e := &entry{}
		err := lines.Decode(e)
		if err == nil && (e.Identity == "" || e.Code == "" && !e.Removed && !e.Elsewhere) {
			err = errors.New("no identity or no code")
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", len(l.entries)+2, err)
		}
		l.entries = append(l.entries, e)
	}
	if len(l.entries) != l.Entries {
		return nil, fmt.Errorf("%d entries, want %d", len(l.entries), l.Entries)
	}
	return l, nil
}

// save replaces the file atomically and durably.
func (l *ledger) save(dir string) error {
	l.Entries = len(l.entries)
	return outdir.SaveLedger(filepath.Join(dir, ledgerName), l.ledgerHeader, l.entries)
}

// isNew reports whether the entry belongs to the current import, which may have begun in an interrupted run.
func (l *ledger) isNew(e *entry) bool { return e.Import > l.Imports }

// finishImport ends the current import, and returns the directory that has just its newcomers, or "" if it has none.
func (l *ledger) finishImport(dir string) string {
	for _, e := range l.entries {
		if l.isNew(e) {
			l.Imports++
			return layout.RunDirectory(dir, l.Imports)
		}
	}
	return ""
}
