// Command apicheck reports incompatible changes to the public Go API between two checkouts of a module.
//
// It differs from `apidiff -m` in two ways: it exits with code 1 on an incompatible change, and it also
// compares the internal types that public packages expose through aliases, fields and signatures.
package main

import (
	"fmt"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/exp/apidiff"
	"golang.org/x/tools/go/packages"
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
	released, err := load(releasedDir)
	if err != nil {
		return nil, err
	}
	current, err := load(currentDir)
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

// load returns the library packages of the module in dir, by import path.
func load(dir string) (map[string]*types.Package, error) {
	list, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedFiles | packages.NeedTypes}, "./...")
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", dir, err)
	}
	byPath := map[string]*types.Package{}
	for _, p := range list {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("load %s: %w", dir, p.Errors[0])
		}
		if p.Name != "main" && len(p.GoFiles) > 0 {
			byPath[p.PkgPath] = p.Types
		}
	}
	if len(byPath) == 0 {
		return nil, fmt.Errorf("load %s: no library packages; name the root directory of a module", dir)
	}
	return byPath, nil
}

func internal(path string) bool {
	return slices.Contains(strings.Split(path, "/"), "internal")
}
