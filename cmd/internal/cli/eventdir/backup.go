package eventdir

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

// SetupArchive is the file in a backup directory that holds the settings, rules and branding.
const SetupArchive = "event-setup.zip"

// maxSetupFile limits each file in the archive, in bytes. No usable branding image is larger.
const maxSetupFile = 32 << 20

// BackUpSetup copies the settings, and the rules and branding that they name inside the event directory, to a backup directory. It does
// nothing for a data directory without settings.
func BackUpSetup(data, backup string) error {
	if data == "" || !HasSettings(data) {
		return nil
	}
	d, err := Open(data)
	if err != nil {
		return err
	}
	return file.Replace(filepath.Join(backup, SetupArchive), 0o600, func(w io.Writer) error {
		archive := zip.NewWriter(w)
		for _, name := range d.setupFiles() {
			if err := d.addFile(archive, name); err != nil {
				return err
			}
		}
		return archive.Close()
	})
}

// setupFiles returns paths relative to the directory. The settings come last, so that an interrupted restore is repeated in full.
func (d *Dir) setupFiles() (names []string) {
	if name, ok := d.inside(rulesVariable); ok {
		names = append(names, name)
	}
	if dir, ok := d.inside(brandingVariable); ok {
		entries, _ := os.ReadDir(filepath.Join(d.Path, dir)) // branding is optional
		for _, entry := range entries {
			names = append(names, filepath.Join(dir, entry.Name()))
		}
	}
	return append(slices.DeleteFunc(names, func(name string) bool {
		info, err := os.Stat(filepath.Join(d.Path, name))
		return err != nil || !info.Mode().IsRegular() || info.Size() > maxSetupFile
	}), SettingsFile)
}

// inside returns a setting's path relative to the directory, if it is below the directory.
func (d *Dir) inside(variable string) (name string, ok bool) {
	name, err := filepath.Rel(d.Path, d.Locate(d.Settings[variable]))
	return name, err == nil && name != "." && filepath.IsLocal(name)
}

func (d *Dir) addFile(archive *zip.Writer, name string) error {
	content, err := file.Read(filepath.Join(d.Path, name), maxSetupFile)
	if err != nil {
		return err
	}
	w, err := archive.Create(filepath.ToSlash(name))
	if err != nil {
		return err
	}
	_, err = w.Write(content)
	return err
}

// RestoreSetup unpacks a backup's settings, rules and branding into a data directory that has no settings, and never overwrites a file.
// It returns a notice for the operator, or "" if it had nothing to do.
func RestoreSetup(backup, data string) (notice string, err error) {
	path := filepath.Join(backup, SetupArchive)
	if data == "" || HasSettings(data) || !exists(path) {
		return "", nil
	}
	archive, err := zip.OpenReader(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	defer archive.Close()
	notice = "Restored the event's settings, rules and branding.\n"
	for _, entry := range archive.File {
		content, err := readEntry(entry)
		if err != nil {
			return "", fmt.Errorf("%s: %.80q: %w", path, entry.Name, err)
		}
		if entry.Name == SettingsFile {
			var disabled bool
			if content, disabled = disableBackups(content); disabled {
				notice += "Backups are OFF, so that a rehearsal cannot overwrite them. If this server replaces the original, remove the # before\n" +
					"PINFOLD_BACKUP and PINFOLD_KEY_COPY in " + filepath.Join(data, SettingsFile) + ".\n"
			}
		}
		if err := CreateFile(filepath.Join(data, entry.Name), content); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", err
		}
	}
	return notice, nil
}

func readEntry(entry *zip.File) ([]byte, error) {
	if !filepath.IsLocal(entry.Name) {
		return nil, errors.New("the path leads out of the event directory")
	}
	r, err := entry.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(file.Limit(r, "the file", maxSetupFile))
}

var backupSetting = regexp.MustCompile(`(?im)^[ \t]*(export[ \t]+)?PINFOLD_(BACKUP|KEY_COPY)[ \t]*[=:]`)

// disableBackups comments out the settings that make a server write outside its own directory.
func disableBackups(settings []byte) (_ []byte, changed bool) {
	decoded, err := text.Decode(settings)
	if err != nil || !backupSetting.MatchString(decoded) {
		return settings, false
	}
	return []byte(backupSetting.ReplaceAllString(decoded, "#$0")), true
}

// CreateFile atomically creates a file and its directory. If the file exists, the error wraps fs.ErrExist.
func CreateFile(path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return file.New(path, 0o644, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}
