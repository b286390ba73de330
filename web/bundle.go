package web

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

// assetsPath holds the bundled scripts. Their names contain a hash of their content.
const assetsPath = "/web/assets/"

// wordsGlobal is where a language's bundle puts the text for the page's scripts, by the name of the words file.
const wordsGlobal = "globalThis.pinfoldWords"

// A bundler runs esbuild on sources without touching the disk. After a failure, its methods return empty results and err is set.
type bundler struct {
	sources fs.FS
	err     error
}

// A program is a page's script, split at each dynamic import.
type program struct {
	files map[string][]byte // by URL
	eager []string          // URLs of the entry point, then of its static imports
	words []string          // the words files that it needs in wordsGlobal
}

// single bundles a script or a style sheet into one file.
func (b *bundler) single(entry string) []byte {
	return onlyOutput(b.run(entry, api.BuildOptions{}, nil))
}

// loader bundles a page's first script, in syntax that old browsers accept. lib/load.js reads urls.
func (b *bundler) loader(entry string, urls any) []byte {
	return onlyOutput(b.run(entry, api.BuildOptions{
		Target: api.ES2017, Supported: map[string]bool{"dynamic-import": true},
		Define: map[string]string{"globalThis.pinfoldURLs": string(marshal(urls))},
	}, nil))
}

// language bundles one language of the given words files.
func (b *bundler) language(lang string, words []string) []byte {
	var imports, table strings.Builder
	for i, name := range words {
		fmt.Fprintf(&imports, "import { %s as w%d } from %q;\n", lang, i, "./"+name)
		fmt.Fprintf(&table, "%q: w%d,", name, i)
	}
	const entry = "language.js"
	return onlyOutput(b.run(entry, api.BuildOptions{}, func(name string) (string, bool) {
		return imports.String() + wordsGlobal + " = {" + table.String() + "};", name == entry
	}))
}

// program bundles a page's script without its text, so that all languages share it.
func (b *bundler) program(entry string) program {
	result := b.run(entry, api.BuildOptions{Splitting: true, Metafile: true, EntryNames: "[name]-[hash]"}, func(name string) (string, bool) {
		return fmt.Sprintf("const w = %s[%q]; export { w as %s };", wordsGlobal, name, strings.Join(languages, ", w as ")), isWords(name)
	})
	var meta struct {
		Inputs  map[string]struct{}
		Outputs map[string]struct {
			EntryPoint string
			Imports    []struct{ Path, Kind string }
		}
	}
	if b.err == nil {
		b.err = json.Unmarshal([]byte(result.Metafile), &meta)
	}
	p := program{files: map[string][]byte{}}
	for _, out := range result.OutputFiles {
		p.files[assetsPath+filepath.Base(out.Path)] = out.Contents
	}
	for _, input := range slices.Sorted(maps.Keys(meta.Inputs)) {
		if name := strings.TrimPrefix(input, namespace+":"); isWords(name) {
			p.words = append(p.words, name)
		}
	}
	for name, out := range meta.Outputs {
		if out.EntryPoint != namespace+":"+entry {
			continue
		}
		p.eager = []string{assetsPath + path.Base(name)}
		for _, imported := range out.Imports { // an entry point imports all of its chunks directly
			if imported.Kind == "import-statement" {
				p.eager = append(p.eager, assetsPath+path.Base(imported.Path))
			}
		}
	}
	return p
}

func isWords(name string) bool { return strings.HasPrefix(name, "words/") }

func onlyOutput(result api.BuildResult) []byte {
	if len(result.OutputFiles) == 0 {
		return nil
	}
	return result.OutputFiles[0].Contents
}

// namespace tells esbuild that a path is not on disk.
const namespace = "web"

// run bundles and minifies. If replace is not nil, it may supply the text of a module.
func (b *bundler) run(entry string, options api.BuildOptions, replace func(name string) (string, bool)) api.BuildResult {
	if b.err != nil {
		return api.BuildResult{}
	}
	options.EntryPoints, options.Outdir = []string{entry}, "assets"
	options.Bundle, options.Format, options.Charset = true, api.FormatESModule, api.CharsetUTF8
	options.MinifyWhitespace, options.MinifyIdentifiers, options.MinifySyntax = true, true, true
	options.Engines = []api.Engine{{Name: api.EngineSafari, Version: "17"}, {Name: api.EngineChrome, Version: "137"}, {Name: api.EngineFirefox, Version: "129"}}
	options.Plugins = []api.Plugin{{Name: namespace, Setup: func(build api.PluginBuild) {
		build.OnResolve(api.OnResolveOptions{Filter: ".*"}, func(args api.OnResolveArgs) (api.OnResolveResult, error) {
			if args.Kind == api.ResolveCSSURLToken {
				return api.OnResolveResult{Path: args.Path, External: true}, nil
			}
			return api.OnResolveResult{Path: path.Join(path.Dir(args.Importer), args.Path), Namespace: namespace}, nil
		})
		build.OnLoad(api.OnLoadOptions{Filter: ".*"}, func(args api.OnLoadArgs) (api.OnLoadResult, error) {
			if replace != nil {
				if text, ok := replace(args.Path); ok {
					return api.OnLoadResult{Contents: &text}, nil
				}
			}
			content, err := fs.ReadFile(b.sources, args.Path)
			return api.OnLoadResult{Contents: new(string(content)), Loader: api.LoaderDefault}, err
		})
	}}}
	result := api.Build(options)
	if len(result.Errors) > 0 {
		b.err = errors.New("bundle " + entry + ": " + strings.Join(api.FormatMessages(result.Errors, api.FormatMessagesOptions{}), ""))
	}
	return result
}
