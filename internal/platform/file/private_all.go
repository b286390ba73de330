package file

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// CheckAllPrivate applies the rules of ReadPrivate to the files that exist, and to their directories. One error lists all that break
// them, with the commands that fix them.
func CheckAllPrivate(paths ...string) error {
	var found, chown, chmodDirs, chmodFiles, seen []string
	var last error
	note := func(path string, err error) {
		if refusal, ok := errors.AsType[*NotPrivateError](err); ok {
			found, last = append(found, path+": "+refusal.Found), err
		}
	}
	for _, path := range paths {
		info, err := os.Lstat(path)
		if err != nil {
			continue // whoever needs the file reports this
		}
		dir := filepath.Dir(path)
		if dirInfo, err := os.Stat(dir); err == nil && !slices.Contains(seen, dir) {
			seen = append(seen, dir)
			note(dir, checkFolder(dir, dirInfo))
			chmodDirs = appendIf(chmodDirs, dir, permissionsOf(dirInfo)&0o022 != 0)
			chown = appendIf(chown, dir, ownerOf(dirInfo) != os.Geteuid() && ownerOf(dirInfo) != 0)
		}
		note(path, checkEntry(path, info))
		if info.Mode().IsRegular() {
			chmodFiles = appendIf(chmodFiles, path, permissionsOf(info)&^0o600 != 0)
			chown = appendIf(chown, path, ownerOf(info) != os.Geteuid())
		}
	}
	if len(found) <= 1 {
		return last
	}
	text := fmt.Sprintf("secrets are not private:\n  %s\nEach must be a regular file with mode 0600, owned by the current user (uid %d), "+
		"in a directory that no other user can write. If someone else could have read them, replace the keys.", strings.Join(found, "\n  "), os.Geteuid())
	if commands := command(fmt.Sprint("chown ", os.Geteuid()), chown) + command("chmod go-w", chmodDirs) + command("chmod 600", chmodFiles); commands != "" {
		text += " To fix the permissions, run:" + commands
	}
	return errors.New(text)
}

func checkEntry(path string, info fs.FileInfo) error {
	rule := fmt.Sprintf(fileRule, os.Geteuid())
	if !info.Mode().IsRegular() {
		return &NotPrivateError{Path: path, Found: kindOf(info.Mode()), Rule: rule}
	}
	return checkOpen(path, info, info, rule)
}

func appendIf(paths []string, path string, yes bool) []string {
	if yes {
		return append(paths, path)
	}
	return paths
}

var needsNoQuotes = regexp.MustCompile(`^[\w./-]+$`)

// command returns an indented line with a shell command, or "" if there are no paths.
func command(name string, paths []string) string {
	if len(paths) == 0 {
		return ""
	}
	words := []string{"\n ", name}
	for _, path := range paths {
		if !needsNoQuotes.MatchString(path) {
			path = "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
		}
		words = append(words, path)
	}
	return strings.Join(words, " ")
}
