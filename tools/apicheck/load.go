package main

import (
	"fmt"
	"go/token"
	"go/types"
	"os"

	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

// load returns the library packages of the module in dir, by import path. An internal package that has moved in newer, a later version
// of the module, is loaded under its new path.
func load(dir string, newer map[string]*types.Package) (map[string]*types.Package, error) {
	config := &packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedFiles | packages.NeedExportFile}
	list, err := packages.Load(config, "./...")
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", dir, err)
	}
	// The export data reader fills in the packages that it finds in imports, so they must all be there before the first read.
	imports := map[string]*types.Package{}
	var libraries []*packages.Package
	for _, p := range list {
		if len(p.Errors) > 0 {
			return nil, fmt.Errorf("load %s: %w", dir, p.Errors[0])
		}
		if p.Name != "main" && len(p.GoFiles) > 0 {
			imports[p.PkgPath] = types.NewPackage(p.PkgPath, p.Name)
			libraries = append(libraries, p)
		}
	}
	if len(libraries) == 0 {
		return nil, fmt.Errorf("load %s: no library packages; name the root directory of a module", dir)
	}
	for path, to := range moves(imports, newer) {
		imports[path] = types.NewPackage(to, imports[path].Name())
	}
	byPath := map[string]*types.Package{}
	for _, p := range libraries {
		loaded, err := readTypes(p, imports)
		if err != nil {
			return nil, fmt.Errorf("load %s: %s: %w", dir, p.PkgPath, err)
		}
		byPath[loaded.Path()] = loaded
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

func readTypes(p *packages.Package, imports map[string]*types.Package) (*types.Package, error) {
	file, err := os.Open(p.ExportFile)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	data, err := gcexportdata.NewReader(file)
	if err != nil {
		return nil, err
	}
	return gcexportdata.Read(data, token.NewFileSet(), imports, p.PkgPath)
}
