package destination

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// resolve returns the absolute path with the symbolic links of its existing part resolved.
func resolve(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

// Inside reports whether path is dir or lies below it, after resolving symbolic links. Neither needs to exist.
func Inside(path, dir string) bool { return below(resolve(path), resolve(dir)) }

func below(path, dir string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}

// SameFileSystem reports whether two existing paths are known to be on one file system.
func SameFileSystem(a, b string) bool {
	first, known := device(a)
	second, alsoKnown := device(b)
	return known && alsoKnown && first == second
}

// mountPoint returns the topmost directory above an existing path that is on the same file system, or "" if that is unknown.
func mountPoint(path string) string {
	if _, known := device(path); !known {
		return ""
	}
	path = resolve(path)
	for parent := filepath.Dir(path); parent != path && SameFileSystem(parent, path); parent = filepath.Dir(path) {
		path = parent
	}
	return path
}
