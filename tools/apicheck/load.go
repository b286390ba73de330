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
	const mode = packages.NeedName | packages.NeedCompiledGoFiles | packages.NeedImports | packages.NeedDeps
	list, err := packages.Load(&packages.Config{Dir: dir, Mode: mode}, "./...")
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", dir, err)
	}
	names := map[string]string{} // of the libraries, by import path
	for _, p := range list {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("load %s: %w", dir, p.Errors[0])
		}
		if p.Name != "main" && len(p.CompiledGoFiles) > 0 {
			names[p.PkgPath] = p.Name
		}
	}
	if len(names) == 0 {
		return nil, fmt.Errorf("load %s: no library packages; name the root directory of a module", dir)
	}
	moved, libraries, positions := moves(names, newer), map[string]*types.Package{}, token.NewFileSet()
	for p := range packages.Postorder(list) {
		path := cmp.Or(moved[p.PkgPath], p.PkgPath)
		if p.Types, err = declarations(p, path, positions); err != nil {
			return nil, fmt.Errorf("load %s: %w", dir, err)
		}
		if names[p.PkgPath] != "" {
			libraries[path] = p.Types
		}
	}
	return libraries, nil
}

// moves maps the path of each internal package that is missing from newer to the path of the only new package with the same name.
func moves(older map[string]string, newer map[string]*types.Package) map[string]string {
	added := map[string][]string{} // paths by package name
	for path, p := range newer {
		if older[path] == "" {
			added[p.Name()] = append(added[p.Name()], path)
		}
	}
	moved := map[string]string{}
	for path, name := range older {
		if to := added[name]; internal(path) && newer[path] == nil && len(to) == 1 {
			moved[path] = to[0]
		}
	}
	return moved
}

// importer holds the imports of a package, by import path.
type importer map[string]*packages.Package

func (i importer) Import(path string) (*types.Package, error) { return i[path].Types, nil }

// declarations type-checks p under the given path. It skips function bodies, which are not part of the API and take most of the time.
func declarations(p *packages.Package, path string, positions *token.FileSet) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	var files []*ast.File
	for _, name := range p.CompiledGoFiles {
		file, err := parser.ParseFile(positions, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return (&types.Config{Importer: importer(p.Imports), IgnoreFuncBodies: true}).Check(path, positions, files, nil)
}
