package access

import (
	"strings"

	"pinfold/internal/input/text"
)

// savedKeys returns a key file in the form that parseKeys accepts, however an editor or mail program has encoded, spaced or wrapped it.
func savedKeys(saved string) string {
	var lines []string
	for _, field := range strings.Fields(tidy(saved)) {
		if isTime := strings.Contains(field, ":"); isTime || lines == nil {
			lines = append(lines, field+" ")
		} else {
			lines[len(lines)-1] += field
		}
	}
	if lines == nil {
		return ""
	}
	return strings.Join(lines, "\n") + "\n"
}

func tidy(saved string) string { return string(text.Tidy([]byte(saved))) }
