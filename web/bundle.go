package web

import (
	"encoding/json"
	"errors"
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

// A bundler runs esbuild on sources without touching the disk. After a failure, its methods return empty results and err is set.
type bundler struct {
	sources fs.FS
	err     error
}

// A program is a page's script, split at each dynamic import.
type program struct {
	files map[string][]byte // by URL
	eager []string          // URLs of the entry point, then of its static imports
	words []string          // the sections of text that it needs in wordsGlobal
}

// single bundles a script or a style sheet into one file.
func (b *bundler) single(entry string) []byte {
	return onlyOutput(b.run(entry, api.BuildOptions{}))
}

// loader bundles a page's first script, in syntax that old browsers accept. lib/load.js reads urls.
func (b *bundler) loader(entry string, urls any) []byte {
	return onlyOutput(b.run(entry, api.BuildOptions{
		Target: api.ES2017, Supported: map[string]bool{"dynamic-import": true},
		Define: map[string]string{"globalThis.pinfoldURLs": string(marshal(urls))},
	}))
}

// program bundles a page's script without its text, so that all languages share it.
func (b *bundler) program(entry string) program {
	result := b.run(entry, api.BuildOptions{Splitting: true, Metafile: true, EntryNames: "[name]-[hash]"})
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
		if section, ok := sectionOf(strings.TrimPrefix(input, namespace+":")); ok {
			p.words = append(p.words, section)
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

func onlyOutput(result api.BuildResult) []byte {
	if len(result.OutputFiles) == 0 {
		return nil
	}
	return result.OutputFiles[0].Contents
}

// namespace tells esbuild that a path is not on disk.
const namespace = "web"

// run bundles and minifies. A split bundle leaves out its text, and any other contains every language.
func (b *bundler) run(entry string, options api.BuildOptions) api.BuildResult {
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
			if source, ok := wordsModule(args.Path, options.Splitting); ok {
				return api.OnLoadResult{Contents: &source}, nil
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
