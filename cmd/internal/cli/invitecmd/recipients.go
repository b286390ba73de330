package invitecmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/organiser/attendees"
)

// Directory is an import directory that is open for sending its invitations. No import changes it until it is closed.
type Directory struct {
	io.Closer
	// Language is the language of the slips.
	Language string
	// Invitations are the rows of invitations.csv.
	Invitations []attendees.Invitation
}

// OpenDirectory locks and reads the directory of an earlier import into this event.
func OpenDirectory(s *cmdutil.Env, dir string, e Event) (*Directory, error) {
	if _, err := os.Stat(filepath.Join(dir, ledgerName)); err != nil {
		return nil, fmt.Errorf(`%s is not an import directory: %w: give the --out directory of "pinfold admin invite"`, dir, err)
	}
	lock, err := layout.Lock(s, dir)
	if err != nil {
		return nil, err
	}
	l, err := loadLedger(dir, e)
	if err == nil && l.Unfinished {
		err = fmt.Errorf(`the last import into %s was interrupted: run "pinfold admin invite" again to finish it`, dir)
	}
	if err != nil {
		_ = lock.Close()
		return nil, err
	}
	d := &Directory{Closer: lock, Language: l.Language}
	for _, one := range l.entries {
		if one.listed() {
			d.Invitations = append(d.Invitations, attendees.Invitation{
				Details: one.Details, ID: one.ID, Code: one.Code, Link: e.URL + "/#pin=" + one.Code, Movable: one.Movable,
			})
		}
	}
	return d, nil
}
