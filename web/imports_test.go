package web_test

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"

	"github.com/evanw/esbuild/pkg/api"

	"pinfold/web"
)

// importGraph returns the static and dynamic imports of each script. Types in JSDoc comments load nothing, so they do not count.
func importGraph(t *testing.T, sources fs.FS) map[string][]string {
	t.Helper()
	var scripts []string
	if err := fs.WalkDir(sources, ".", func(name string, _ fs.DirEntry, err error) error {
		if path.Ext(name) == ".js" {
			scripts = append(scripts, name)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	graph := map[string][]string{}
	record := api.Plugin{Name: "record", Setup: func(build api.PluginBuild) {
		build.OnResolve(api.OnResolveOptions{Filter: ".*"}, func(args api.OnResolveArgs) (api.OnResolveResult, error) {
			if args.Kind == api.ResolveEntryPoint {
				return api.OnResolveResult{Path: path.Clean(args.Path), Namespace: "web"}, nil
			}
			mu.Lock()
			defer mu.Unlock()
			graph[args.Importer] = append(graph[args.Importer], path.Join(path.Dir(args.Importer), args.Path))
			return api.OnResolveResult{External: true}, nil
		})
		build.OnLoad(api.OnLoadOptions{Filter: ".*"}, func(args api.OnLoadArgs) (api.OnLoadResult, error) {
			content, err := fs.ReadFile(sources, args.Path)
			return api.OnLoadResult{Contents: new(string(content))}, err
		})
	}}
	result := api.Build(api.BuildOptions{EntryPoints: scripts, Outdir: "out", Bundle: true, Format: api.FormatESModule, Plugins: []api.Plugin{record}})
	if len(result.Errors) > 0 {
		t.Fatal(api.FormatMessages(result.Errors, api.FormatMessagesOptions{}))
	}
	return graph
}

// cycles returns at least one cycle from each group of scripts that import each other.
func cycles(graph map[string][]string) (found []string) {
	seen := map[string]bool{}
	var walk func(trail []string, name string)
	walk = func(trail []string, name string) {
		if i := slices.Index(trail, name); i >= 0 {
			found = append(found, strings.Join(trail[i:], " -> ")+" -> "+name)
		} else if !seen[name] {
			seen[name] = true
			for _, next := range graph[name] {
				walk(append(trail, name), next)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(graph)) {
		walk(nil, name)
	}
	return found
}

func TestNoImportCycles(t *testing.T) {
	for _, cycle := range cycles(importGraph(t, web.Sources)) {
		t.Errorf("import cycle: %s", cycle)
	}
}

func TestImportCycleIsFound(t *testing.T) {
	got := cycles(importGraph(t, fstest.MapFS{
		"a.js":      {Data: []byte(`export const load = () => import("./b.js");`)},
		"b.js":      {Data: []byte(`export { c } from "./view/c.js"; import "./d.js";`)},
		"view/c.js": {Data: []byte(`import { load } from "../a.js"; export const c = 1;`)},
		"d.js":      {Data: []byte(`/** @import { c } from "./b.js" */`)},
	}))
	if want := []string{"a.js -> b.js -> view/c.js -> a.js"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
