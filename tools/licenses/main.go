// Command licenses prints the licence notices of everything that is linked into the given programs, including the Go runtime.
// It fails if a dependency has no licence. The output depends only on the sources and the Go version.
//
//	go run tools/licenses/main.go GOOS/GOARCH PACKAGE...
//
// It imports only the standard library, so that the image build can run it without the other tools' modules.
package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

func main() {
	if len(os.Args) < 3 || !strings.Contains(os.Args[1], "/") {
		fmt.Fprintln(os.Stderr, "usage: licenses GOOS/GOARCH PACKAGE...")
		os.Exit(2)
	}
	text, err := notices(".", os.Args[1], os.Args[2:])
	if err == nil {
		_, err = os.Stdout.Write(text)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

var (
	licenseName = regexp.MustCompile(`(?i)^((un)?licen[sc]e|copying)([-._].*)?$`)
	noticeName  = regexp.MustCompile(`(?i)^(notice|patents|copyright)([-._].*)?$`)
)

// component is a module or the Go distribution.
type component struct {
	root string
	dirs map[string]bool // of the linked packages and their parents, relative to root
}

// notices returns the notices for packages of the module in dir.
func notices(dir, platform string, packages []string) ([]byte, error) {
	components, err := linked(dir, platform, packages)
	if err != nil {
		return nil, err
	}
	out := bytes.NewBufferString("This software includes the components below, each under its own licence.\n")
	for _, name := range slices.Sorted(maps.Keys(components)) {
		c := components[name]
		files, err := c.files()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		for _, file := range files {
			text, err := os.ReadFile(filepath.Join(c.root, file))
			if err != nil {
				return nil, err
			}
			fmt.Fprintf(out, "\n==== %s: %s\n\n%s\n", name, filepath.ToSlash(file), bytes.TrimRight(text, "\r\n"))
		}
	}
	return out.Bytes(), nil
}

// linked returns the dependencies of the packages by name and version.
func linked(dir, platform string, packages []string) (map[string]component, error) {
	goos, goarch, _ := strings.Cut(platform, "/")
	list := exec.Command("go", append([]string{"list", "-deps", "-json=Dir,ImportPath,Module"}, packages...)...)
	list.Dir, list.Stderr = dir, os.Stderr
	list.Env = append(os.Environ(), "GOOS="+goos, "GOARCH="+goarch, "CGO_ENABLED=0")
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("list the dependencies of %v: %w", packages, err)
	}
	goRoot, err := goLicenseDir(dir)
	if err != nil {
		return nil, err
	}
	components := map[string]component{}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var p struct {
			Dir, ImportPath string
			Module          *struct {
				Path, Version, Dir string
				Main               bool
			}
		}
		if err := decoder.Decode(&p); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		name, root := "Go runtime and standard library", goRoot
		if p.Module != nil {
			name, root = p.Module.Path+" "+p.Module.Version, p.Module.Dir
			if p.Module.Main { // only a package that embeds others' data has a licence
				if _, err := os.Stat(filepath.Join(p.Dir, "LICENSE-data")); err != nil {
					continue
				}
				name, root = p.ImportPath, p.Dir
			}
		}
		if _, ok := components[name]; !ok {
			components[name] = component{root, map[string]bool{".": true}}
		}
		sub, err := filepath.Rel(root, p.Dir)
		if err != nil {
			return nil, err
		}
		for ; sub != "."; sub = filepath.Dir(sub) { // code copied into a module has its licence in a subdirectory
			components[name].dirs[sub] = true
		}
	}
	return components, nil
}

// goLicenseDir returns the directory with the licence of the Go toolchain that builds the module in dir.
func goLicenseDir(dir string) (string, error) {
	env := exec.Command("go", "env", "GOROOT")
	env.Dir, env.Stderr = dir, os.Stderr
	out, err := env.Output()
	if err != nil {
		return "", fmt.Errorf("find GOROOT: %w", err)
	}
	root := strings.TrimSpace(string(out))
	if filepath.Base(root) == "libexec" { // Homebrew moves the licence one level up
		root = filepath.Dir(root)
	}
	return root, nil
}

// files returns the paths of the component's notices, relative to its root.
func (c component) files() ([]string, error) {
	var files []string
	licensed := false
	for _, dir := range slices.Sorted(maps.Keys(c.dirs)) {
		entries, err := os.ReadDir(filepath.Join(c.root, dir))
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			name := entry.Name()
			license := licenseName.MatchString(name)
			if entry.IsDir() || filepath.Ext(name) == ".go" || !license && !noticeName.MatchString(name) {
				continue
			}
			licensed = licensed || license && dir == "."
			files = append(files, filepath.Join(dir, name))
		}
	}
	if !licensed {
		return nil, errors.New("no licence file in " + c.root + ": use a release that includes one, or remove the dependency")
	}
	return files, nil
}
