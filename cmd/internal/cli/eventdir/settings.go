package eventdir

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/joho/godotenv"

	"pinfold/internal/input/text"
)

// SettingsFile is the name of an event's configuration file. It differs from the package's /etc/pinfold/pinfold.env, so that /etc/pinfold
// is never mistaken for a data directory.
const SettingsFile = "pinfold-event.env"

const maxSettings = 1 << 16

const (
	rulesVariable    = "PINFOLD_RULES"
	brandingVariable = "PINFOLD_BRANDING"
)

// Settings maps variables, such as PINFOLD_GAMES, to their values.
type Settings map[string]string

func readSettings(path string) (Settings, error) {
	content, err := text.ReadFile(path, maxSettings)
	if err != nil {
		return nil, err
	}
	settings, err := ParseSettings(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return settings, nil
}

// straightQuotes undoes the substitutions of word processors.
var straightQuotes = strings.NewReplacer("=“", `="`, "”\n", "\"\n", "=‘", "='", "’\n", "'\n")

// ParseSettings reads NAME=value lines. It parses them one at a time, so that an error can name its line and an unclosed quote cannot
// swallow the next setting.
func ParseSettings(content string) (Settings, error) {
	settings, lineOf := Settings{}, map[string]int{}
	for i, line := range strings.Split(content, "\n") {
		parsed, err := godotenv.Unmarshal(straightQuotes.Replace(strings.TrimSpace(line) + "\n"))
		if _, nameless := parsed[""]; err != nil || nameless {
			return nil, fmt.Errorf("line %d: %.80q: want NAME=value with matching quotes, or a comment that starts with #", i+1, line)
		}
		for name, value := range parsed {
			name = strings.ToUpper(name)
			if earlier, repeated := settings[name]; repeated && earlier != value {
				return nil, fmt.Errorf("line %d: %.80s is also set on line %d: remove one of the two", i+1, name, lineOf[name])
			}
			settings[name], lineOf[name] = value, i+1
		}
	}
	return settings, nil
}

// Locate returns the file that a setting names. Relative paths start at the event directory, wherever the command runs.
func (d *Dir) Locate(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	if rest, inHome := strings.CutPrefix(path, "~/"); inHome {
		if home, err := os.UserHomeDir(); err == nil {
			return filepath.Join(home, rest)
		}
	}
	return filepath.Join(d.Path, path)
}
