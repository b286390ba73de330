package pinfold

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// sourceRules keep new gateway code on the paths that check a caller before a write, and that show a failing job on Overview.
var sourceRules = []struct {
	pattern, unless string
	except          []string
	remedy          string
}{
	{
		pattern: `context\.(Background|TODO)\(\)`,
		except:  []string{"backend/replicas.go", "bootstrap/notary.go", "core/brand.go", "commit/barrier.go", "watch/hub.go", "vault/fresh.go"},
		remedy:  "derive the context from the call's, with context.WithoutCancel if necessary, so that writes check the caller again",
	},
	{
		pattern: `(?i)(log|commit)\.Append\(|\.Enqueue\(`, unless: `permit\.Check\(`,
		except: []string{"bootstrap/log.go", "commit/health.go"},
		remedy: "write through commit.Committer.Write or commit.FencedWriter, which check the caller again",
	},
	{
		pattern: `Withdrawals\.Append\(`, unless: `permit\.Check\(`,
		remedy: "call Vault.Withdraw, which checks the caller again",
	},
	{
		pattern: `\.(Warn|Error)\("[^"]*(retrying|retried)`, unless: `job\.Report\(`,
		except: []string{"bootstrap/log.go", "desk/admin.go"}, // startup, and the rest of one call
		remedy: "call job.Report after each attempt, so that Overview shows a job that keeps failing",
	},
}

func TestSourceRules(t *testing.T) {
	matched := map[string]bool{}
	check := func(path string, _ fs.DirEntry, err error) error {
		if path = filepath.ToSlash(path); err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || isTestHelper(filepath.Dir(path)) {
			return err
		}
		source, err := os.ReadFile(path)
		for _, r := range sourceRules {
			found := regexp.MustCompile(r.pattern).Find(source)
			matched[r.pattern] = matched[r.pattern] || found != nil
			excepted := slices.ContainsFunc(r.except, func(end string) bool { return strings.HasSuffix(path, "/"+end) })
			if found != nil && !excepted && (r.unless == "" || !regexp.MustCompile(r.unless).Match(source)) {
				t.Errorf("%s has %s: %s", path, found, r.remedy)
			}
		}
		return err
	}
	for _, dir := range []string{"services/gateway", "internal/vault"} {
		if err := filepath.WalkDir(dir, check); err != nil {
			t.Fatal(err)
		}
	}
	for pattern, found := range matched {
		if !found {
			t.Errorf("%s matches nothing: update the rule", pattern)
		}
	}
}
