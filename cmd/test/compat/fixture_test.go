// Package compat checks that the current code opens the data that releases stored, and keeps their JSON output and routes. See README.md.
package compat

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/klauspost/compress/zstd"
)

var record = flag.String("record", "", "write the missing fixtures of this release to testdata")

// fixture is the path of a fixture without its extension. PATH.tar.zst has the stored files, PATH.json the expected results.
type fixture string

// absent lists the fixtures that a release does not have. Any other missing fixture is an error.
var absent = map[string][]string{
	"46bf94d": {"event", "journal", "pages", "commands", "pin-commands", "routes", "board", "board-pages", "keepsake", "midevent", "midevent-pages"},
	"5f59c00": {"commands", "pin-commands", "routes", "board", "board-pages", "keepsake", "midevent", "midevent-pages"},
	"c08d237": {"board", "board-pages", "keepsake", "midevent", "midevent-pages"},
	"571d9c1": {"midevent", "midevent-pages"},
}

// eachRelease runs test on the named fixture of every release. With -record, it first calls write if the fixture is missing.
// write fills a directory and returns the expected results.
func eachRelease[T any](t *testing.T, name string, write func(t *testing.T, dir string) T, test func(t *testing.T, f fixture, want T)) {
	t.Parallel()
	if f, ok := toRecord(name); ok {
		dir := t.TempDir()
		want := write(t, dir)
		f.saveFiles(t, dir)
		f.saveResults(t, want)
	}
	for _, release := range releasesWith(t, name) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			f := fixtureOf(release, name)
			test(t, f, results[T](t, f))
		})
	}
}

func fixtureOf(release, name string) fixture {
	return fixture(filepath.Join("testdata", release, name))
}

// toRecord returns the named fixture of the release in -record, and reports whether it must be written.
func toRecord(name string) (fixture, bool) {
	f := fixtureOf(*record, name)
	_, err := os.Stat(string(f) + ".json")
	return f, *record != "" && errors.Is(err, os.ErrNotExist)
}

// releasesWith returns the releases that must have the named fixture.
func releasesWith(t *testing.T, name string) (releases []string) {
	for _, d := range must(os.ReadDir("testdata"))(t) {
		if d.Name() != firstVersion && !slices.Contains(absent[d.Name()], name) {
			releases = append(releases, d.Name())
		}
	}
	if len(releases) == 0 {
		t.Fatalf("no release in testdata has the fixture %q", name)
	}
	return releases
}

func results[T any](t *testing.T, f fixture) T {
	return decode[T](t, must(os.ReadFile(string(f)+".json"))(t))
}

func (f fixture) saveResults(t *testing.T, want any) {
	if t.Failed() {
		t.Fatalf("%s was not recorded", f)
	}
	check(t, os.MkdirAll(filepath.Dir(string(f)), 0o755))
	check(t, os.WriteFile(string(f)+".json", append(must(json.MarshalIndent(want, "", "\t"))(t), '\n'), 0o644))
}

func (f fixture) saveFiles(t *testing.T, dir string) {
	var packed bytes.Buffer
	z := must(zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedBestCompression)))(t)
	w := tar.NewWriter(z)
	check(t, errors.Join(w.AddFS(os.DirFS(dir)), w.Close(), z.Close()))
	check(t, os.MkdirAll(filepath.Dir(string(f)), 0o755))
	check(t, os.WriteFile(string(f)+".tar.zst", packed.Bytes(), 0o644))
}

// unpack extracts the fixture into a new temporary directory.
func (f fixture) unpack(t *testing.T) string {
	dir := shortTempDir(t)
	z := must(zstd.NewReader(bytes.NewReader(must(os.ReadFile(string(f)+".tar.zst"))(t)), zstd.WithDecoderConcurrency(1)))(t)
	defer z.Close()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		check(t, err)
		if path, info := filepath.Join(dir, h.Name), h.FileInfo(); info.IsDir() {
			check(t, os.Mkdir(path, info.Mode().Perm()))
		} else {
			writeSparse(t, path, info, r)
		}
	}
}

// writeSparse writes a file without its blocks of zeros. Each view is a file of 16 MiB that is almost empty.
func writeSparse(t *testing.T, path string, info fs.FileInfo, content io.Reader) {
	f := must(os.OpenFile(path, os.O_CREATE|os.O_WRONLY, info.Mode()))(t)
	defer f.Close()
	check(t, f.Truncate(info.Size()))
	var buffer, zeros [32 << 10]byte
	for offset := int64(0); offset < info.Size(); offset += int64(len(buffer)) {
		block := buffer[:min(int64(len(buffer)), info.Size()-offset)]
		must(io.ReadFull(content, block))(t)
		if !bytes.Equal(block, zeros[:len(block)]) {
			must(f.WriteAt(block, offset))(t)
		}
	}
}

// shortTempDir is like t.TempDir, but the path is short enough for Unix sockets.
func shortTempDir(t *testing.T) string {
	dir := must(os.MkdirTemp("", "compat"))(t)
	t.Cleanup(func() { check(t, os.RemoveAll(dir)) })
	return dir
}

// object is a JSON object.
type object = map[string]any

// compare fails the test unless got and want are equal as JSON. Objects in got may have additional fields.
func compare(t *testing.T, name string, got, want any) {
	t.Helper()
	for _, d := range diff(name, decode[any](t, encode(t, got)), decode[any](t, encode(t, want))) {
		t.Error(d)
	}
}

func diff(path string, got, want any) (found []string) {
	switch want := want.(type) {
	case object:
		if got, ok := got.(object); ok {
			for _, key := range slices.Sorted(maps.Keys(want)) {
				found = append(found, diff(path+"."+key, got[key], want[key])...)
			}
			return found
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			for i := range want {
				found = append(found, diff(fmt.Sprintf("%s[%d]", path, i), got[i], want[i])...)
			}
			return found
		}
	default:
		if got == want {
			return nil
		}
	}
	return []string{fmt.Sprintf("%s: got %v, want %v", path, got, want)}
}

func TestDiff(t *testing.T) {
	want := decode[any](t, []byte(`{"a": [{"b": 1}], "c": null}`))
	for got, n := range map[string]int{
		`{"a": [{"b": 1, "new": 2}], "new": 3}`: 0,
		`{"a": [{"b": 2}]}`:                     1,
		`{"a": [{}]}`:                           1,
		`{"a": []}`:                             1,
		`{"a": [{"b": 1}, {"b": 1}]}`:           1,
		`{"a": [{"b": 1}], "c": {}}`:            1,
		`null`:                                  1,
	} {
		if found := diff("", decode[any](t, []byte(got)), want); len(found) != n {
			t.Errorf("%s: got %q, want %d differences", got, found, n)
		}
	}
}

func encode(t *testing.T, v any) []byte {
	t.Helper()
	return must(json.Marshal(v))(t)
}

func decode[T any](t *testing.T, text []byte) (v T) {
	t.Helper()
	if err := json.Unmarshal(text, &v); err != nil {
		t.Fatalf("decode %.200q: %v", text, err)
	}
	return v
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// must(f())(t) returns the result of f, or fails the test with its error.
func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		check(t, err)
		return v
	}
}
