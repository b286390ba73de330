package invitecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pinfold/cmd/internal/cli/outdir"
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
	// Unfinished is set while the outputs may differ from the ledger.
	Unfinished bool `json:"unfinished,omitempty"`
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

// number puts the codes that the gateway has just confirmed into the current import.
func (l *ledger) number() {
	for _, e := range l.entries {
		if e.Import == 0 && e.Code != "" {
			e.Import = l.Imports + 1
		}
	}
}

// finishImport ends the current import, and returns the directory that has just its newcomers, or "" if it has none.
func (l *ledger) finishImport(dir string) string {
	l.Unfinished = false
	if !slices.ContainsFunc(l.entries, l.isNew) {
		return ""
	}
	if l.Imports++; !slices.ContainsFunc(l.entries, func(e *entry) bool { return e.Import == l.Imports && e.listed() }) {
		return ""
	}
	return layout.RunDirectory(dir, l.Imports)
}
