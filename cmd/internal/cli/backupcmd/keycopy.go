package backupcmd

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/destination"
	"pinfold/internal/vault/keydir"
)

// KeyCopyFlag is the --key-copy flag of commands that rotate the vault key.
type KeyCopyFlag struct {
	KeyCopy string `help:"Keep a copy of the current vault key in this directory, so that contact cards can be restored if this server is lost. Pinfold remembers the directory and updates the copy at every key rotation. Choose another disk, and exclude the directory from backups and snapshots." type:"path" placeholder:"DIR"`
}

// CheckKeyCopy refuses a key copy that would be lost with the key, or archived with a backup. It checks path, or the recorded key copy if
// path is "". The data and backup directories may be "".
func CheckKeyCopy(path, keys, data, backup string) error {
	// A corrupt record must not prevent startup. The backup or the copy reports it.
	recorded, _ := destination.KeyCopy(keys)
	if path = cmp.Or(path, recorded.Path); path == "" {
		return nil
	}
	dirs := []string{data, keys, backup}
	if path != recorded.Path {
		earlier, _ := destination.Backups(keys)
		for _, dir := range earlier {
			dirs = append(dirs, dir.Path)
		}
	}
	switch i := destination.FirstContaining(path, dirs); {
	case i < 0:
		return nil
	case dirs[i] == data || dirs[i] == keys:
		return fmt.Errorf("key copy %s is inside %s and would be lost with it: choose a directory on another disk", path, dirs[i])
	default:
		return fmt.Errorf("key copy %s is inside the backup directory %s, so every copy of the backup could decrypt erased cards: choose separate directories", path, dirs[i])
	}
}

// keyDirFlags select the directory that holds the vault keys.
type keyDirFlags struct {
	Data    string `help:"Data directory of 'pinfold up'." default:"pinfold-data" type:"path"`
	Secrets string `help:"Secrets directory of a cluster. Use this flag instead of --data." type:"existingdir" placeholder:"DIR"`
}

// directories returns the key directory, and the data directory or "" for a cluster.
func (f keyDirFlags) directories() (keys, data string, err error) {
	if keys = f.Secrets; keys == "" {
		keys, data = filepath.Join(f.Data, "keys"), f.Data
	}
	if _, err := keydir.NewestCreated(keys); err != nil {
		return "", "", fmt.Errorf("no vault key in %s: give --data of pinfold up, or --secrets of a cluster (%w)", keys, err)
	}
	return keys, data, keydir.CheckAccess(keys)
}

// KeyCopyCommand is "pinfold vault key-copy".
type KeyCopyCommand struct {
	Dir string `arg:"" optional:"" help:"Directory in which to keep the copy of the vault key. The directory is created if necessary. Any copy in the previously used directory is destroyed." type:"path" placeholder:"DIR"`
	Off bool   `help:"Destroy the copy of the vault key, and stop making new copies." env:"-"`
	keyDirFlags
}

// Validate implements kong.Validatable.
func (c *KeyCopyCommand) Validate() error {
	if c.Off == (c.Dir != "") {
		return errors.New("give either a directory or --off")
	}
	return nil
}

func (c *KeyCopyCommand) Run(s *cmdutil.Env) error {
	keys, data, err := c.directories()
	if err != nil {
		return err
	}
	message := "the vault key is copied to " + c.Dir
	if c.Off {
		message, err = "the vault key is no longer copied", keydir.DropCopy(s.Ctx, keys, s.Logger)
	} else if err = CheckKeyCopy(c.Dir, keys, data, ""); err == nil {
		err = keydir.AdoptCopy(s.Ctx, keys, c.Dir, s.Logger)
	}
	if err != nil {
		return cmdutil.Interrupted(err)
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"key_copy": c.Dir})
	}
	_, err = fmt.Fprintln(s.Stdout, message)
	return err
}
