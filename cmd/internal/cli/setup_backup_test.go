package cli_test

import (
	"bytes"
	"image"
	"image/png"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/cmd/internal/harness"
)

// addTeam adds a team with a picture to the branding directory, which must be the working directory.
func addTeam(t *testing.T) {
	t.Helper()
	var picture bytes.Buffer
	if err := png.Encode(&picture, image.NewGray(image.Rect(0, 0, 8, 8))); err != nil {
		t.Fatal(err)
	}
	harness.WriteFile(t, "teams.csv", "Acme\n")
	if err := eventdir.CreateFile("teams/Acme.png", picture.Bytes()); err != nil {
		t.Fatal(err)
	}
}

// checkRestoredFiles fails for each file of a used event directory that a restore did not bring back, unless the documentation
// explains what happens to it.
func checkRestoredFiles(t *testing.T, original, restored string) {
	t.Helper()
	explained := []string{eventdir.SettingsFile, "pinfold-server.json", "log", "views", "keys", "withdrawals"}
	explained = append(explained, "invites") // the organiser's own output
	err := fs.WalkDir(os.DirFS(original), ".", func(name string, entry fs.DirEntry, err error) error {
		top, _, _ := strings.Cut(name, "/")
		if err != nil || entry.IsDir() || slices.Contains(explained, top) {
			return err
		}
		if got, err := os.ReadFile(filepath.Join(restored, name)); err != nil || string(got) != harness.ReadText(t, filepath.Join(original, name)) {
			t.Errorf("%s is not restored (%v): back it up, or add it to the table in docs/reference/restore.md and to this test", name, err)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestBackupKnowsEveryPathSetting(t *testing.T) {
	t.Parallel()
	parser, err := cli.NewParser(&cli.CLI{}, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	commands := parser.Model.Children
	up := commands[slices.IndexFunc(commands, func(n *kong.Node) bool { return n.Name == "up" })]
	var got []string
	for _, flag := range up.Flags {
		if slices.Contains([]string{"path", "existingfile", "existingdir"}, flag.Tag.Type) || flag.PlaceHolder == "FILE" || flag.PlaceHolder == "DIR" {
			got = append(got, flag.Envs...)
		}
	}
	want := []string{"PINFOLD_DATA", "PINFOLD_BACKUP", "PINFOLD_KEY_COPY"} // the server writes to these
	for _, setting := range eventdir.PathSettings {
		want = append(want, setting.Variable)
	}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("pinfold up has the path settings %q, but backups know %q: update eventdir.PathSettings", got, want)
	}
}
