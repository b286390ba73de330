package backup

import (
	"errors"
	"os"
	"path/filepath"

	"pinfold/internal/platform/file"
)

// viewFiles are the files that [audit.Restoration] builds.
var viewFiles = []string{"tap.db", "rewards.db", "steps.db"}

// draftViews is the subdirectory of [Target.Views] in which the audit builds the views. Services never read it.
type draftViews struct {
	dir string // "" if the views are not wanted
}

// create first frees the space of the lost log's views, and of an interrupted restore's drafts.
func (d *draftViews) create(views string) error {
	if views == "" {
		return nil
	}
	d.dir = filepath.Join(views, "restoring")
	err := os.RemoveAll(d.dir)
	for _, name := range viewFiles {
		err = errors.Join(err, os.RemoveAll(filepath.Join(views, name)))
	}
	return errors.Join(err, os.MkdirAll(d.dir, 0o700))
}

func (d *draftViews) install() (err error) {
	if d.dir == "" {
		return nil
	}
	for _, name := range viewFiles {
		err = errors.Join(err, file.Rename(filepath.Join(d.dir, name), filepath.Join(filepath.Dir(d.dir), name)))
	}
	return err
}

func (d *draftViews) discard() {
	_ = os.RemoveAll(d.dir) // the next restore tries again
}
