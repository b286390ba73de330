package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"

	"golang.org/x/tools/go/packages"
)

// load returns the library packages of the module in dir, by import path. An internal package that has moved in newer, a later version
// of the module, is loaded under its new path.
func load(dir string, newer map[string]*types.Package) (map[string]*types.Package, error) {
	const mode = packages.NeedName | packages.NeedFiles | packages.NeedTypes | packages.NeedImports | packages.NeedDeps
	list, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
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
	moved := moves(byPath, newer)
	if len(moved) == 0 {
		return byPath, nil
	}
	if byPath, err = rename(list, byPath, moved); err != nil {
		return nil, fmt.Errorf("load %s: %w", dir, err)
	}
	return byPath, nil
}

// moves maps the path of each internal package that is missing from newer to the path of the only new package with the same name.
func moves(older, newer map[string]*types.Package) map[string]string {
	added := map[string][]string{} // paths by package name
	for path, p := range newer {
		if older[path] == nil {
			added[p.Name()] = append(added[p.Name()], path)
		}
	}
	moved := map[string]string{}
	for path, p := range older {
		if to := added[p.Name()]; internal(path) && newer[path] == nil && len(to) == 1 {
			moved[path] = to[0]
		}
	}
	return moved
}

// importer maps import paths to packages.
type importer map[string]*types.Package

func (i importer) Import(path string) (*types.Package, error) { return i[path], nil }

// rename type-checks the libraries again, under their new paths, because the path of a types.Package cannot be changed.
func rename(list []*packages.Package, libraries map[string]*types.Package, moved map[string]string) (map[string]*types.Package, error) {
	renamed, imports, positions := map[string]*types.Package{}, importer{}, token.NewFileSet()
	for p := range packages.Postorder(list) {
		if imports[p.PkgPath] = p.Types; libraries[p.PkgPath] == nil {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			files = append(files, file)
		}
		path := cmp.Or(moved[p.PkgPath], p.PkgPath)
		checked, err := (&types.Config{Importer: imports, IgnoreFuncBodies: true}).Check(path, positions, files, nil)
		if err != nil {
			return nil, err
		}
		imports[p.PkgPath], renamed[path] = checked, checked
	}
	return renamed, nil
}
