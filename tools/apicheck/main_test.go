package main

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// module writes a small module with the given replacements applied to its paths and source.
func module(t *testing.T, replacements ...string) string {
	t.Helper()
	edit, files := strings.NewReplacer(replacements...), fstest.MapFS{}
	for path, text := range map[string]string{
		"go.mod": "module m\ngo 1.26\n",
		"api/api.go": `package api
			import "m/internal/core"
			type Pin = core.Pin
			func Dial(port int) {}`,
		"internal/core/core.go": `package core
			type Pin struct{ Serial int; cache Cache }
			func (*Pin) Cards() map[string][]*Card { return nil }
			type Card struct{ Name string }
			type Cache struct{ Size int }`,
	} {
		files[edit.Replace(path)] = &fstest.MapFile{Data: []byte(edit.Replace(text))}
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestIncompatible(t *testing.T) {
	released := module(t)
	for name, tt := range map[string]struct{ from, to, want string }{
		"added field":             {"Serial int", "Serial, Batch int", ""},
		"unexposed internal type": {"Size", "Bytes", ""},
		"signature":               {"port int", "port string", "m/api: Dial: changed from func(int) to func(string)"},
		"moved package":           {"api/", "sdk/", "m/api: removed"},
		"field of an alias":       {"Serial", "Number", "m/internal/core: Pin.Serial: removed"},
		"method of an alias":      {"Cards", "List", "m/internal/core: (*Pin).Cards: removed"},
		"field of a result":       {"Name", "Title", "m/internal/core: Card.Name: removed"},
	} {
		t.Run(name, func(t *testing.T) {
			lines, err := incompatible(released, module(t, tt.from, tt.to))
			if got := strings.Join(lines, "\n"); err != nil || got != tt.want {
				t.Errorf("got %q, %v; want %q", got, err, tt.want)
			}
		})
	}
	const from, to = "internal/core", "internal/domain/core"
	if lines, err := incompatible(released, module(t, from, to)); err != nil || len(lines) > 0 {
		t.Errorf("moved internal package: got %q, %v; want no changes", lines, err)
	}
	const want = "m/internal/domain/core: Pin.Serial: removed"
	if lines, err := incompatible(released, module(t, from, to, "Serial", "Number")); err != nil || strings.Join(lines, "\n") != want {
		t.Errorf("field of a moved package: got %q, %v; want %q", lines, err, want)
	}
	if _, err := incompatible(released, module(t, "port int", "port unknown")); err == nil {
		t.Error("a module that does not compile was accepted")
	}
}
