package pinfold

import (
	"cmp"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// These tests enforce the import rules described in docs/layout.md. The rules do not apply to _test.go files.

// layers assigns a layer to each directory and its subdirectories. A package may import its own directory and the lower layers.
var layers = map[string]int{
	"cmd/pinfold":          5,
	"cmd/internal/harness": 5,

	"bench":            4,
	"examples":         4,
	"cmd/internal/cli": 4,

	"audit":    3,
	"crowd":    3,
	"firmware": 3,

	"services/gateway": 2,
	"services/tap":     2,
	"services/rewards": 2,
	"services/steps":   2,
	"client":           2,

	// Layer 1 is listed in libraries.

	"proto":  0,
	"art":    0,
	"deploy": 0,
}

const libraryLayer = 1

// libraries lists the directories of layer 1: the groups of internal/, then web. Each may also import those listed before it.
var libraries = []string{
	domain,
	"internal/i18n",
	"internal/platform",
	testkit,
	"internal/input",
	"internal/storage",
	"internal/social",
	"internal/proof",
	"internal/security",
	"internal/serve",
	"internal/vault",
	"internal/organiser",
	"web",
}

const (
	domain  = "internal/domain"
	testkit = "internal/testkit"
	harness = "cmd/internal/harness"
)

// gatewayParts contains the gateway's shared layer, core, and its audiences. An audience may import core, but no other audience.
const gatewayParts = "services/gateway/internal"

var audiences = []string{"ingest", "attendee", "organiser", "desk"}

// coreImporters may import every service's core, because they run the folds themselves.
var coreImporters = []string{"audit", "bench"}

// serverImporters may import every service's server, because they start the services.
var serverImporters = []string{"cmd/internal/cli", harness}

// impure lists the standard packages that cores and domain packages, except rules, must not import. A fold's state must depend only on
// the log, and never on a clock, randomness, the network or scheduling.
var impure = []string{
	"context", "crypto/rand", "io", "log", "log/slog", "math/rand", "math/rand/v2", "net", "os",
	"sync", "sync/atomic", "time/tzdata", "unsafe",
}

// vagueNames are not allowed as package names.
var vagueNames = []string{"util", "utils", "common", "helpers", "types", "models", "misc", "shared"}

func TestImports(t *testing.T) {
	used := map[string]bool{}
	for pkg, imports := range packages(t) {
		dir, _ := locate(pkg)
		if dir == "" && pkg != "." {
			t.Errorf("%s is in no layer: move it, or add its directory to layers or libraries and to docs/layout.md", pkg)
		}
		used[dir] = true
		if part := gatewayPart(pkg); part != "" && part != "core" && !slices.Contains(audiences, part) {
			t.Errorf("%s is in no audience: move it to core or to one of %v", pkg, audiences)
		}
		for imp := range imports {
			if why := forbidden(pkg, imp); why != "" {
				t.Errorf("%s imports %s: %s", pkg, imp, why)
			}
		}
		if slices.Contains(vagueNames, path.Base(pkg)) {
			t.Errorf("%s has a vague name: name it after its purpose", pkg)
		}
	}
	for _, dir := range slices.AppendSeq(slices.Clone(libraries), maps.Keys(layers)) {
		if !used[dir] {
			t.Errorf("%s contains no packages: remove it from layers or libraries", dir)
		}
	}
}

// locate returns the closest directory in layers or libraries that contains pkg, and its layer. It returns "" if there is none.
func locate(pkg string) (dir string, layer int) {
	for dir = pkg; dir != "."; dir = path.Dir(dir) {
		if layer, ok := layers[dir]; ok {
			return dir, layer
		}
		if slices.Contains(libraries, dir) {
			return dir, libraryLayer
		}
	}
	return "", 0
}

// within reports whether pkg is dir or is below it.
func within(pkg, dir string) bool { return strings.HasPrefix(pkg+"/", dir+"/") }

// isCore reports whether pkg is the core of a service, or a part of one.
func isCore(pkg string) bool { return path.Dir(pkg) == "services" || pkg == "services/rewards/trading" }

// isTestHelper reports whether pkg exists only for tests. Outside testkit and the harness, such packages have names like logtest.
func isTestHelper(pkg string) bool {
	return within(pkg, testkit) || within(pkg, harness) || strings.HasSuffix(pkg, "test")
}

// forbidden returns the reason why pkg must not import imp, or "". pkg is relative to the module root, and imp is a full import path.
func forbidden(pkg, imp string) string {
	target, ours := strings.CutPrefix(imp, "pinfold/")
	standard := !ours && !strings.Contains(imp, ".")
	pure := isCore(pkg) || within(pkg, domain)
	switch {
	case pure && !standard && (!ours || !within(target, domain) && (!isCore(target) || !within(target, pkg))):
		return "cores and domain packages import only the standard library and internal/domain"
	case pure && pkg != "internal/domain/rules" && slices.Contains(impure, imp):
		return "cores and domain packages must be pure"
	case pkg == "internal/domain/fact" && !standard:
		return "fact imports only the standard library"
	case !ours:
		return ""
	case within(pkg, "examples") && !within(target, "client") && !strings.HasPrefix(target, "proto/"):
		return "examples import only the public API: client and the generated protobuf packages"
	case strings.HasPrefix(pkg, "proto/") && !strings.HasPrefix(target, "proto/"):
		return "generated protobuf packages import only each other"
	case isTestHelper(target) && !isTestHelper(pkg):
		return "only tests and test helpers may import a test helper"
	case pkg == "services/gateway/internal/gatewaytest" && target == "client":
		return "" // test fixtures sign statements with software pins
	case pkg == testkit+"/eventtest", pkg == gatewayParts+"/apitest":
		return "" // these fixtures drive a whole gateway from outside
	}
	return cmp.Or(forbiddenByLayer(pkg, target), forbiddenByService(pkg, target), forbiddenByAudience(pkg, target))
}

// forbiddenByLayer checks an import against layers and libraries.
func forbiddenByLayer(pkg, target string) string {
	from, fromLayer := locate(pkg)
	to, toLayer := locate(target)
	switch {
	case from == "" || to == "":
		return "one of the two packages is in no layer"
	case from == to || toLayer < fromLayer:
		return ""
	case toLayer > fromLayer:
		return "a package must not import a higher layer"
	case fromLayer != libraryLayer:
		return "directories in the same layer must not import each other"
	case slices.Index(libraries, to) > slices.Index(libraries, from):
		return to + " comes after " + from + " in libraries"
	}
	return ""
}

// forbiddenByService checks an import of a package under services/.
func forbiddenByService(pkg, target string) string {
	from, _ := locate(pkg)
	importers := coreImporters
	if path.Base(target) == "server" {
		importers = serverImporters
	}
	if !within(target, "services") || within(target, from) || slices.Contains(importers, from) {
		return ""
	}
	return "services communicate only through the log and gRPC"
}

// gatewayPart returns the directory of gatewayParts that contains pkg. It returns "" for other packages and for test helpers.
func gatewayPart(pkg string) string {
	rest, ok := strings.CutPrefix(pkg, gatewayParts+"/")
	if !ok || isTestHelper(pkg) {
		return ""
	}
	part, _, _ := strings.Cut(rest, "/")
	return part
}

// forbiddenByAudience checks an import within the gateway.
func forbiddenByAudience(pkg, target string) string {
	if from, to := gatewayPart(pkg), gatewayPart(target); from != "" && to != "" && to != from && to != "core" {
		return "core and the audiences must not import another audience: move the shared logic to core"
	}
	return ""
}

// packages returns the imports of each package in the module, ignoring test files.
func packages(t *testing.T) map[string]map[string]bool {
	t.Helper()
	found := map[string]map[string]bool{}
	err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && name != "." && (strings.HasPrefix(d.Name(), ".") || d.Name() == "tools" || d.Name() == "testdata") {
			return filepath.SkipDir
		}
		if d.IsDir() || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		dir := filepath.ToSlash(filepath.Dir(name))
		if found[dir] == nil {
			found[dir] = map[string]bool{}
		}
		for _, spec := range file.Imports {
			imp, err := strconv.Unquote(spec.Path.Value)
			if err != nil {
				return err
			}
			found[dir][imp] = true
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(found) < 15 {
		t.Fatalf("only %d packages found", len(found))
	}
	return found
}

// TestForbidden checks the rules against imports that they must allow and reject.
func TestForbidden(t *testing.T) {
	for _, tt := range []struct {
		pkg, imp string
		want     bool
	}{
		// Cores and domain packages.
		{"services/tap", "time", false},
		{"services/tap", "pinfold/internal/domain/kv", false},
		{"services/tap", "context", true},
		{"services/tap", "pinfold/internal/storage/view", true},
		{"services/tap", "google.golang.org/protobuf/proto", true},
		{"internal/domain/fact", "pinfold/internal/domain/kv", true},
		{"internal/domain/fact", "encoding/hex", false},
		{"internal/domain/kv", "github.com/tidwall/btree", true},
		{"internal/domain/kv", "os", true},
		{"internal/domain/rules", "io", false},
		{"internal/domain/rules", "pinfold/internal/platform/file", true},
		{"internal/domain/roster", "pinfold/internal/domain/kv", false},
		{"internal/domain/roster", "pinfold/proto/pinfold/log/v1", true},
		{"internal/domain/added", "sync", true},
		// Services.
		{"services/tap", "pinfold/services/rewards", true},
		{"services/tap/server", "pinfold/services/tap", false},
		{"services/tap/server", "pinfold/services/rewards", true},
		{"services/tap/server", "pinfold/services/rewards/server", true},
		{"services/gateway/server", "pinfold/proto/pinfold/tap/v1", false},
		{"audit", "pinfold/services/tap", false},
		{"audit", "pinfold/services/tap/server", true},
		{"crowd", "pinfold/services/tap", true},
		{"crowd/play", "pinfold/services/tap", true},
		{"cmd/internal/cli/servecmd", "pinfold/services/tap/server", false},
		{"cmd/internal/cli/servecmd", "pinfold/services/tap", true},
		{"cmd/pinfold", "pinfold/services/tap/server", true},
		{"services/gateway/server", "pinfold/services/gateway/internal/core/commit", false},
		{"services/gateway/internal/core/commit", "pinfold/services/gateway", false},
		{"services/gateway/internal/core/commit", "pinfold/services/tap", true},
		{"services/gateway/internal/core/commit", "pinfold/client", true},
		{"services/gateway", "pinfold/services/gateway/internal/core/commit", true},
		// The gateway's audiences.
		{"services/gateway/server", "pinfold/services/gateway/internal/desk", false},
		{"services/gateway/internal/attendee", "pinfold/services/gateway/internal/attendee/social", false},
		{"services/gateway/internal/attendee/social", "pinfold/services/gateway/internal/core/profile", false},
		{"services/gateway/internal/attendee/social", "pinfold/services/gateway/internal/desk", true},
		{"services/gateway/internal/desk", "pinfold/services/gateway/internal/organiser/guests", true},
		{"services/gateway/internal/core", "pinfold/services/gateway/internal/ingest", true},
		// Examples.
		{"examples/tap", "pinfold/client", false},
		{"examples/tap", "pinfold/client/link", false},
		{"examples/tap", "pinfold/proto/pinfold/gateway/v1", false},
		{"examples/tap", "google.golang.org/grpc", false},
		{"examples/tap", "pinfold/internal/domain/fact", true},
		{"examples/tap", "pinfold/crowd", true},
		{"cmd/internal/cli", "pinfold/examples/tap", true},
		// Imports of a lower layer.
		{"cmd/pinfold", "pinfold/cmd/internal/cli", false},
		{"cmd/internal/cli/auditcmd", "pinfold/audit", false},
		{"crowd", "pinfold/client/link", false},
		{"firmware/host", "pinfold/client/link", false},
		{"services/gateway/server", "pinfold/internal/proof/notary", false},
		{"internal/proof/notary", "pinfold/proto/pinfold/log/v1", false},
		// Imports within a layer.
		{"firmware/host", "pinfold/firmware/host/cpin", false},
		{"internal/proof/notary", "pinfold/internal/proof/evidence", false},
		{"audit", "pinfold/crowd", true},
		{"firmware/host", "pinfold/crowd", true},
		{"client/link", "pinfold/services/tap/server", true},
		{"services/gateway/server", "pinfold/client/link", true},
		// Imports of a higher layer.
		{"internal/serve", "pinfold/cmd/pinfold", true},
		{"internal/storage/fold", "pinfold/services/tap", true},
		{"internal/serve", "pinfold/client/link", true},
		{"internal/proof/notary", "pinfold/audit", true},
		{"client/link", "pinfold/crowd", true},
		{"services/tap/server", "pinfold/audit", true},
		{"audit", "pinfold/cmd/internal/cli/cmdutil", true},
		{"cmd/internal/cli", "pinfold/cmd/internal/harness", true},
		{"cmd/pinfold", "pinfold/cmd/internal/harness", true},
		{"art", "pinfold/internal/domain/fact", true},
		{"art/enamel", "pinfold/internal/i18n", true},
		{"proto/pinfold/log/v1", "pinfold/internal/domain/fact", true},
		{"internal/organiser/report", "pinfold/crowd", true},
		{"internal/vault/cards", "pinfold/firmware/host", true},
		// The order of the libraries.
		{"internal/storage/eventlog", "pinfold/internal/input/text", false},
		{"internal/input/text", "pinfold/internal/storage/eventlog", true},
		{"internal/vault", "pinfold/internal/security/access", false},
		{"internal/security/access", "pinfold/internal/vault/store", true},
		{"internal/vault", "pinfold/internal/vault/cards", false},
		{"internal/vault/cards", "pinfold/internal/vault/store", false},
		{"internal/serve/gate", "pinfold/internal/serve", false},
		{"web", "pinfold/internal/organiser/brand", false},
		{"internal/organiser/brand", "pinfold/web", true},
		// Test helpers.
		{"cmd/internal/harness", "pinfold/internal/testkit/porttest", false},
		{"internal/storage/eventlog/logtest", "pinfold/internal/testkit/porttest", false},
		{"internal/testkit/transcript", "pinfold/internal/testkit/testseed", false},
		{"services/gateway/internal/gatewaytest", "pinfold/internal/testkit/testseed", false},
		{"services/gateway/internal/gatewaytest", "pinfold/client", false},
		{"services/gateway/internal/gatewaytest", "pinfold/client/link", true},
		{"internal/storage/eventlog", "pinfold/internal/testkit/porttest", true},
		{"cmd/internal/cli", "pinfold/internal/testkit/transcript", true},
		{"services/tap/server", "pinfold/internal/storage/eventlog/logtest", true},
		// Directories that are in no layer.
		{"internal/storage/fold", "pinfold/internal/domainx", true},
		{"services/stray/server", "pinfold/internal/serve", true},
		{"internal/stray", "pinfold/internal/domain/fact", true},
		{"internal/storage/fold", "pinfold/internal/stray", true},
	} {
		if got := forbidden(tt.pkg, tt.imp) != ""; got != tt.want {
			t.Errorf("%s imports %s: forbidden %t, want %t", tt.pkg, tt.imp, got, tt.want)
		}
	}
}

// TestFirmwareIncludes: of two parts of the pin's core at most one knows the other, also by way of others. A part is a .c file
// with its header.
func TestFirmwareIncludes(t *testing.T) {
	knows := map[string][]string{} // part -> parts
	for _, dir := range []string{"core", "gen"} {
		files, err := filepath.Glob("firmware/" + dir + "/*.[ch]")
		if err != nil {
			t.Fatal(err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			part := partOf(file)
			for _, match := range included.FindAllStringSubmatch(string(text), -1) {
				if other := partOf(match[1]); other != part {
					knows[part] = append(knows[part], other)
				}
			}
		}
	}
	if !slices.Contains(knows["pin"], "phone") {
		t.Fatal("pin does not know phone: are the files read as they are written?")
	}
	for part := range knows {
		if way := wayBack(knows, part); way != nil {
			t.Errorf("%s know each other: let one know the other", strings.Join(way, " -> "))
		}
	}
}

var included = regexp.MustCompile(`(?m)^#include "([^"]+)"`)

// partOf returns the name of a file without folder and ending.
func partOf(file string) string {
	name := filepath.Base(file)
	return strings.TrimSuffix(name, filepath.Ext(name))
}

// wayBack returns by which parts a part knows itself, or nil.
func wayBack(knows map[string][]string, part string) []string {
	seen := map[string]bool{}
	var from func(at string) []string
	from = func(at string) []string {
		for _, next := range knows[at] {
			if next == part {
				return []string{at, part}
			}
			if seen[next] {
				continue
			}
			seen[next] = true
			if way := from(next); way != nil {
				return append([]string{at}, way...)
			}
		}
		return nil
	}
	return from(part)
}
