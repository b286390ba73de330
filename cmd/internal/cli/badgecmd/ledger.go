package badgecmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/cmd/internal/cli/outdir"
	"pinfold/internal/social/badge"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const ledgerFormat = 1

// ledger records the badges of an output directory. It has no names, which each run fetches again.
type ledger struct {
	ledgerHeader
	entries []*entry
}

type ledgerHeader struct {
	Format   int    `json:"format"`
	Event    string `json:"event"`
	Origin   string `json:"origin"` // see invitecmd.Event
	Language string `json:"language"`
	Runs     int    `json:"runs"`    // finished runs that added or corrected badges
	Entries  int    `json:"entries"` // reveals a truncated file
}

// entry is one badge.
type entry struct {
	ID         string `json:"id"`
	Invitation string `json:"invitation,omitempty"` // empty for a blank badge
	Holder     string `json:"holder,omitempty"`     // see fingerprint
	// Run numbers the run that created the badge. A badge from the help desk or another directory counts as part of the first.
	Run int `json:"run"`
	// Reprint numbers the last run that found another name or organisation. That run's directory has the badge too.
	Reprint int `json:"reprint,omitempty"`
	// Disabled entries are never uploaded again, so that they stay unusable even if a restore has lost the record of that.
	Disabled bool `json:"disabled,omitempty"`

	outcome gatewayv1.BadgeOutcome // of this run's upload
}

// isNew reports whether the entry belongs to the current run, which may continue an interrupted one.
func (l *ledger) isNew(e *entry) bool { return e.Run > l.Runs }

// loadLedger reads the ledger of a directory, or starts one.
func loadLedger(dir string, e invitecmd.Event) (*ledger, error) {
	path := filepath.Join(dir, layout.Ledger)
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &ledger{ledgerHeader: ledgerHeader{Format: ledgerFormat, Event: e.ID, Origin: e.Origin}}, layout.CheckNoOutputs(dir)
	} else if err != nil {
		return nil, err
	}
	defer f.Close()
	l, err := decodeLedger(f)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w: restore the file from a copy, or use a new directory, which will have the same links except for blank badges", path, err)
	}
	if l.Origin != e.Origin {
		return nil, fmt.Errorf("%s has the badges of another event (%.80q, and this one is %.80q with a different log): use a new directory", dir, l.Event, e.ID)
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
	for seen := map[string]bool{}; lines.More(); {
		e := &entry{}
		err := lines.Decode(e)
		if id, idErr := badge.ParseID(e.ID); err == nil && (idErr != nil || id.String() != e.ID || seen[e.ID] || e.Run < 1 || e.Run-1 > l.Runs) {
			err = errors.New("the id is invalid or repeated, or the run is out of range")
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", len(l.entries)+2, err)
		}
		l.entries, seen[e.ID] = append(l.entries, e), true
	}
	if len(l.entries) != l.Entries {
		return nil, fmt.Errorf("%d entries, want %d", len(l.entries), l.Entries)
	}
	return l, nil
}

func (l *ledger) save(dir string) error {
	l.Entries = len(l.entries)
	return outdir.SaveLedger(filepath.Join(dir, layout.Ledger), l.ledgerHeader, l.entries)
}
