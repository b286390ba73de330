package notice_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinfold/internal/i18n"
	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// TestBoardWordsEveryCode finds the codes in the sources that read guest lists and team lists. Package i18n checks the other languages.
func TestBoardWordsEveryCode(t *testing.T) {
	var sources strings.Builder
	for _, pattern := range []string{
		"../attendees/*.go", "../importer/*.go", "../brand/team*.go", "../../input/*/*.go", "../../../services/gateway/internal/organiser/guests/import.go",
	} {
		paths, _ := filepath.Glob(pattern)
		if len(paths) == 0 {
			t.Errorf("no file matches %s", pattern)
		}
		for _, path := range slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			sources.Write(data)
		}
	}
	// The board words the first two skips from their cell, and team-import.js words or leaves out the others.
	elsewhere := strings.Fields("status chosen possible_header possible_booth_numbers ambiguous_columns other_sheets no_teams teams_without_members near_misses")
	for pattern, groups := range map[string][]string{
		`Code: +"(\w+)"`: {"notices", "skips"},
		`(?:columnNotice\(|columnError\(|\.notices\(|warn\(|notice\.Of\(err, |sharedTicket = )"(\w+)"`: {"notices"},
		`(?:\.skip\(|\.skipAfter\(|\.reason\()[^"\n]*"(\w+)", `:                                        {"skips"},
		`(?:Because\(|cause = |cause, advice := )"([a-z_]+)"`:                                          {"causes"},
	} {
		found := regexp.MustCompile(pattern).FindAllStringSubmatch(sources.String(), -1)
		if len(found) == 0 {
			t.Errorf("%s finds no code", pattern)
		}
		for _, m := range found {
			worded := func(group string) bool {
				return i18n.Lookup(i18n.English, "board/import-notices/"+group+"/"+m[1]) != nil
			}
			if !slices.ContainsFunc(groups, worded) && !slices.Contains(elsewhere, m[1]) {
				t.Errorf("board/import-notices/%s has no text for %s", groups[0], m[1])
			}
		}
	}
}

func TestOfNamesTheCause(t *testing.T) {
	_, err := table.Parse([]byte("Name\n\"Ana\n"), table.Options{})
	if err == nil {
		t.Fatal("an unclosed quote is accepted")
	}
	if n := notice.Of(fmt.Errorf("read: %w", err), "unreadable_file"); n.Values["cause"] != "quote" || n.Values["line"] != "2" || !strings.HasPrefix(n.Text, "read: line 2: a quoted") {
		t.Errorf("got %+v", n)
	}
}
