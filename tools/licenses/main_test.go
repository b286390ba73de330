package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// program writes a module with one dependency, which has the given extra files. Each contains "text of" and its name.
func program(t *testing.T, extra ...string) string {
	t.Helper()
	files := fstest.MapFS{
		"go.mod":                   {Data: []byte("module m\ngo 1.26\nrequire example.org/dep v1.2.3\nreplace example.org/dep => ./dep\n")},
		"main.go":                  {Data: []byte("package main\nimport _ \"example.org/dep/copied/hash\"\nfunc main() {}\n")},
		"main_windows.go":          {Data: []byte("package main\nimport _ \"example.org/dep/console\"\n")},
		"LICENSE-data":             {Data: []byte("credit for embedded data")},
		"dep/go.mod":               {Data: []byte("module example.org/dep\n")},
		"dep/license.go":           {Data: []byte("package dep\n")},
		"dep/copied/hash/hash.go":  {Data: []byte("package hash\n")},
		"dep/console/character.go": {Data: []byte("package console\n")},
	}
	for _, name := range extra {
		files["dep/"+name] = &fstest.MapFile{Data: []byte("text of " + name)}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestNotices(t *testing.T) {
	files := []string{"LICENSE-MIT", "NOTICE.txt", "copied/Licence.md", "console/COPYING"}
	generate := func(platform string) string {
		text, err := notices(program(t, files...), platform, []string{"."})
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	linux := generate("linux/arm64")
	for _, want := range []string{
		"==== Go runtime and standard library: LICENSE\n\nCopyright",
		"==== example.org/dep v1.2.3: LICENSE-MIT\n\ntext of LICENSE-MIT\n",
		"text of NOTICE.txt",
		"==== m: LICENSE-data\n\ncredit for embedded data\n",
		"text of copied/Licence.md",
	} {
		if !strings.Contains(linux, want) {
			t.Errorf("%q is missing from:\n%s", want, linux)
		}
	}
	if strings.Contains(linux, "console/COPYING") || !strings.Contains(generate("windows/amd64"), "text of console/COPYING") {
		t.Error("want the licence of a Windows-only package for Windows only")
	}
	if generate("linux/arm64") != linux {
		t.Error("the output depends on the directory")
	}
}

func TestMissingLicense(t *testing.T) {
	_, err := notices(program(t, "NOTICE", "copied/LICENSE"), "linux/amd64", []string{"."})
	if err == nil || !strings.Contains(err.Error(), "example.org/dep v1.2.3: no licence file") {
		t.Errorf("got %v, want an error that names the module", err)
	}
}
