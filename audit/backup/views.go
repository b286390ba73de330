package backup

import (
	"errors"
	"os"
	"path/filepath"

	"pinfold/internal/platform/file"
)

// draftViews is the subdirectory of [Target.Views] in which the audit builds the views. Services never read it, so a restore that fails
// leaves their views as they were.
type draftViews struct {
	dir string // "" if the views are not wanted
}

// create also removes the drafts of an interrupted restore.
func (d *draftViews) create(views string) error {
	if views == "" {
		return nil
	}
	d.dir = filepath.Join(views, "restoring")
	return errors.Join(os.RemoveAll(d.dir), os.MkdirAll(d.dir, 0o700))
}

func (d *draftViews) install() error {
	if d.dir == "" {
		return nil
	}
	drafts, err := os.ReadDir(d.dir)
	for _, draft := range drafts {
		err = errors.Join(err, file.Rename(filepath.Join(d.dir, draft.Name()), filepath.Join(filepath.Dir(d.dir), draft.Name())))
	}
	return err
}

func (d *draftViews) discard() {
	_ = os.RemoveAll(d.dir) // the next restore tries again
}
