package initcmd

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strings"
	"text/template"
	"time"

	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// event is what the organiser told us. The templates read its exported fields and methods.
type event struct {
	ID, Name        string
	Days            days
	Zone            *time.Location
	Size            int
	Address         address
	Backup, KeyCopy string
	Trading         bool
}

type medals struct{ Bronze, Silver, Gold int }

// Medals grow with the square root of the size, because people at a larger event meet more others, but a smaller share of them.
// An event of 600 gets 10, 20 and 40.
func (e event) Medals() medals {
	gold := max(3, min(int(math.Round(1.6*math.Sqrt(float64(e.Size)))), e.Size-1, 160))
	if gold >= 20 {
		gold = (gold + 2) / 4 * 4 // halves twice
	}
	return medals{Bronze: max(1, gold/4), Silver: (gold + 1) / 2, Gold: gold}
}

// Collectibles returns no more than a wearer with the gold medal can have unlocked.
func (e event) Collectibles() []fact.Sport {
	all := rules.Collectibles()
	return all[:min(len(all), 1+e.Medals().Gold)]
}

// FriendsPerCollectible unlocks the last collectible at or before the gold medal.
func (e event) FriendsPerCollectible() int { return e.Medals().Gold / (len(e.Collectibles()) - 1) }

// GuestPins leaves room for walk-ins after every invited attendee has joined.
func (e event) GuestPins() int { return min(max(2*e.Size, e.Size+100), maxSize) }

// rareCopies returns the limit of each rare pin in the default series.
func (e event) rareCopies() uint32 { return rules.DefaultLimit(uint32(e.Size)) }

// FirstDay returns "" if the dates have no limit.
func (e event) FirstDay() string { return formatDay(e.Days.first) }

// LastDay returns "" if the dates have no limit.
func (e event) LastDay() string { return formatDay(e.Days.last) }

func formatDay(day time.Time) string {
	if day.IsZero() {
		return ""
	}
	return day.Format(time.DateOnly)
}

//go:embed *.tmpl
var templateFiles embed.FS

// render returns the contents of the rules file and the settings file.
func (e event) render() (rules, settings []byte, err error) {
	templates, err := template.New("").Funcs(template.FuncMap{"json": quoteJSON, "setting": quoteSetting}).ParseFS(templateFiles, "*.tmpl")
	if err != nil {
		return nil, nil, err
	}
	var r, s bytes.Buffer
	err = errors.Join(templates.ExecuteTemplate(&r, "rules.json.tmpl", e), templates.ExecuteTemplate(&s, "settings.env.tmpl", e))
	return r.Bytes(), s.Bytes(), err
}

// quoteJSON leaves characters such as & readable.
func quoteJSON(s string) (string, error) {
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(s)
	return strings.TrimSpace(quoted.String()), err
}

// quoteSetting returns a path as the value of a setting, quoted only if the parser would otherwise change it.
func quoteSetting(path string) (string, error) {
	for _, value := range []string{path, "'" + path + "'"} {
		if parsed, err := eventdir.ParseSettings("X=" + value); err == nil && parsed["X"] == path {
			return value, nil
		}
	}
	return "", fmt.Errorf("%.80q cannot be written to the settings: choose a path without quotes or line breaks", path)
}
