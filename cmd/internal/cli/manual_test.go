package cli_test

import (
	"encoding/json"
	"io"
	"regexp"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
)

// TestManual: the manual has all commands and flags. Whether man has anything against it, `make package-test` sees.
func TestManual(t *testing.T) {
	code, page, stderr := harness.Run(t, "manual")
	if code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	page = strings.ReplaceAll(page, `\-`, "-")
	parser, err := cli.NewParser(&cli.CLI{}, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, command := range parser.Model.Leaves(true) {
		_, section, found := strings.Cut(page, "\n.SS \""+command.Path()+" ")
		if !found {
			_, section, found = strings.Cut(page, "\n.SS \""+command.Path()+"\"")
		}
		if !found {
			t.Errorf("there is no section %s", command.Path())
		}
		section, _, _ = strings.Cut(section, "\n.SS ")
		for _, flag := range command.Flags {
			if !flag.Hidden && !strings.Contains(section, "\n.B --"+flag.Name) {
				t.Errorf("%s: --%s is not there", command.Path(), flag.Name)
			}
		}
	}
}

// TestSettings: what the package's file of settings explains is there, and where it shows a default, that is the default.
func TestSettings(t *testing.T) {
	defaults := configOf(t)
	lines := regexp.MustCompile(`(?m)^#?(PINFOLD_(\w+))=(.*)$`).FindAllStringSubmatch(harness.ReadText(t, "../../../deploy/package/pinfold.env"), -1)
	if len(lines) < 10 {
		t.Fatalf("%d settings", len(lines))
	}
	for _, line := range lines {
		value := line[3]
		if line[2] == "RULES" {
			value = "../../../internal/domain/rules/tokyo2020.json" // it has to be there
		}
		if line[2] == "DOMAIN" { // an alternative to the certificate files, which come later
			t.Run(line[2], func(t *testing.T) {
				t.Setenv(line[1], value)
				if got := configOf(t)["--domain"]; got.Value != value {
					t.Errorf("%s sets nothing: --domain is %+v", line[1], got)
				}
			})
			continue
		}
		t.Setenv(line[1], value)
		flag := "--" + strings.ReplaceAll(strings.ToLower(line[2]), "_", "-")
		if got := configOf(t)[flag]; got.Origin != "environment "+line[1] {
			t.Errorf("%s sets nothing: %s is %+v", line[1], flag, got)
		}
		if usual := defaults[flag].Value; usual != "" && usual != "[]" && usual != value {
			t.Errorf("%s=%s: the default is %s", line[1], value, usual)
		}
	}
}

// configOf returns what `up` would run with.
func configOf(t *testing.T) map[string]cmdutil.ConfigValue {
	t.Helper()
	code, stdout, stderr := harness.Run(t, "up", "--print-config", "--output", "json")
	if code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	var report cmdutil.ConfigReport
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		t.Fatal(err)
	}
	flags := map[string]cmdutil.ConfigValue{}
	for _, f := range report.Flags {
		flags[f.Flag] = f
	}
	return flags
}
