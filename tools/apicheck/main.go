// Command apicheck reports incompatible changes to the public Go API between two checkouts of a module.
//
// It differs from `apidiff -m` in two ways: it exits with code 1 on an incompatible change, and it also compares the internal types that
// public packages expose through aliases, fields and signatures. Moving an internal package to another directory is not reported as a
// change, because other modules cannot import that package.
package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: apicheck RELEASED_DIR CURRENT_DIR")
		os.Exit(2)
	}
	changes, err := incompatible(os.Args[1], os.Args[2])
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
	if len(changes) > 0 {
		fmt.Fprintln(os.Stderr, strings.Join(changes, "\n"))
		fmt.Fprintln(os.Stderr, "apicheck: these changes break the released Go API; keep the old declarations and add new ones")
		os.Exit(1)
	}
}

// subject matches the declaration that an apidiff message is about: T in "T.Field: removed" or "(*T).Method: removed".
var subject = regexp.MustCompile(`\w+`)

// incompatible returns a sorted line for each change that can break a program written against the released module.
func incompatible(releasedDir, currentDir string) ([]string, error) {
	current, err := load(currentDir, nil)
	if err != nil {
		return nil, err
	}
	released, err := load(releasedDir, current)
	if err != nil {
		return nil, err
	}
	exposed := exposedTypes(released)
	var lines []string
	for path, old := range released {
		if internal(path) && len(exposed[path]) == 0 {
			continue
		}
		if current[path] == nil {
			lines = append(lines, path+": removed")
			continue
		}
		for _, change := range apidiff.Changes(old, current[path]).Changes {
			if !change.Compatible && (!internal(path) || exposed[path][subject.FindString(change.Message)]) {
				lines = append(lines, path+": "+change.Message)
			}
		}
	}
	slices.Sort(lines)
	return lines, nil
}

func internal(path string) bool {
	return slices.Contains(strings.Split(path, "/"), "internal")
}
