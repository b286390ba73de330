package rulesform

import (
	"cmp"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/input/typed"
	"pinfold/internal/social/card"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// problems collects the values of a form that cannot be used. Its parsing methods return a zero value for those.
type problems []*gatewayv1.RulesProblem

func (p *problems) add(field, code string) { p.addAt(0, field, code, 0, 0) }

func (p *problems) addAt(row int, field, code string, least, most uint32) {
	*p = append(*p, gatewayv1.RulesProblem_builder{Field: field, Row: uint32(row), Code: code, Min: least, Max: most}.Build())
}

// readForm returns the rules that a form makes of old. They pass [rules.Check] if there are no problems. The rules that the form does not
// show, and the values that are unchanged in it, stay exactly as they are.
func readForm(f *gatewayv1.RulesForm, old named) (r named, p problems) {
	was := old.form()
	r = old
	r.QRTaps = f.GetQrTaps()
	r.Name = p.name(0, "name", f.GetName(), old.Name)
	p.schedule(&r, f, was)

	m := &r.Medals
	m.Bronze = p.number("bronze", f.GetBronze(), 1, rules.MaxFriends)
	m.Silver = p.number("silver", f.GetSilver(), 1, rules.MaxFriends)
	m.Gold = p.number("gold", f.GetGold(), 1, rules.MaxFriends)
	if m.Silver != 0 && m.Silver <= m.Bronze {
		p.addAt(0, "silver", "medal_order", m.Bronze+1, 0)
	}
	if m.Gold != 0 && m.Gold <= m.Silver {
		p.addAt(0, "gold", "medal_order", m.Silver+1, 0)
	}

	r.Sports = p.collectibles(f.GetCollectibles(), old.Sports)
	r.StarterBackgrounds = p.number("starterCollectibles", f.GetStarterCollectibles(), 0, uint32(max(len(f.GetCollectibles()), 1)))
	r.FriendsPerBackground = p.number("friendsPerCollectible", f.GetFriendsPerCollectible(), 1, rules.MaxFriends)
	r.StepGoal = p.number("stepGoal", f.GetStepGoal(), 1, rules.MaxStepGoal)
	if f.GetGraceHours() != was.GetGraceHours() {
		r.UploadGrace = p.grace(f.GetGraceHours())
	}
	return r, p
}

// name returns a tidied name, or the name in force if that is what was typed.
func (p *problems) name(row int, field, text, inForce string) string {
	if text != "" && text == inForce {
		return text
	}
	text = strings.Join(strings.Fields(card.TidyText(text)), " ")
	switch {
	case strings.TrimSpace(typed.Fold(text)) == "":
		p.addAt(row, field, "missing", 0, 0)
	case len(text) > rules.MaxName:
		p.addAt(row, field, "too_long", 0, rules.MaxName)
	case strings.ContainsFunc(text, func(r rune) bool { return r == utf8.RuneError || card.IsUnsafe(r) }):
		p.addAt(row, field, "bad_characters", 0, 0)
	default:
		return text
	}
	return ""
}

func (p *problems) number(field, text string, least, most uint32) uint32 {
	n, err := strconv.ParseInt(typed.Integer(text), 10, 64)
	if err != nil || n < int64(least) || n > int64(most) {
		p.addAt(0, field, "bad_number", least, most)
		return 0
	}
	return uint32(n)
}

// grace accepts hours, with a decimal point or comma, or a duration with its unit.
func (p *problems) grace(text string) time.Duration {
	text = strings.ReplaceAll(typed.Integer(text), ",", ".")
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += "h"
	}
	d, err := typed.Duration(text)
	if err != nil || d < 0 || d > rules.MaxGrace {
		p.addAt(0, "graceHours", "bad_hours", 0, uint32(rules.MaxGrace.Hours()))
		return 0
	}
	return d.Round(time.Second)
}

// schedule sets the zone, the opening and the closing. In a new zone, the dates keep their local times.
func (p *problems) schedule(r *named, f, was *gatewayv1.RulesForm) {
	sameOpening := f.GetFirstDay() == was.GetFirstDay() && f.GetOpeningTime() == was.GetOpeningTime()
	sameClosing := f.GetLastDay() == was.GetLastDay() && f.GetClosingTime() == was.GetClosingTime()
	if sameOpening && sameClosing && f.GetTimeZone() == r.zone {
		return
	}
	old := *r
	location, err := typed.Place(f.GetTimeZone())
	if err == nil && location.String() != r.zone {
		r.zone = location.String()
		r.Zone, err = rules.ZoneNamed(r.zone)
	}
	if err != nil {
		city, _ := errors.AsType[typed.AmbiguousCityError](err)
		*p = append(*p, gatewayv1.RulesProblem_builder{Field: "timeZone", Code: "bad_zone", Choices: city.Zones}.Build())
		return
	}
	keeps := func(t fact.UnixMilli) bool { return rules.FormatTime(old.Zone, t) == rules.FormatTime(r.Zone, t) }
	if !sameOpening || !keeps(r.Opens) {
		r.Opens = p.moment("firstDay", f.GetFirstDay(), "openingTime", f.GetOpeningTime(), location, typed.Start)
	}
	if !sameClosing || !keeps(r.Closes) {
		r.Closes = p.moment("lastDay", f.GetLastDay(), "closingTime", f.GetClosingTime(), location, typed.End)
	}
	if r.Closes != 0 && r.Closes <= r.Opens {
		p.add("lastDay", "before_opening")
	}
}

// moment reads a day and an optional time. Midnight is the same as no time, so a closing at 00:00 includes the last day.
func (p *problems) moment(dayField, day, clockField, clock string, zone *time.Location, parse func(string, *time.Location) (time.Time, error)) fact.UnixMilli {
	day, clock = strings.TrimSpace(day), strings.TrimSpace(clock)
	if day == "" {
		if clock != "" {
			p.add(dayField, "time_without_day")
		}
		return 0
	}
	if date, err := typed.Date(day); err != nil || date.Year() < 2000 || date.Year() > 2098 {
		p.addAt(0, dayField, "bad_day", 2000, 2098)
		return 0
	}
	if clock != "" && clock != "00:00" {
		day += " " + clock
	}
	t, err := parse(day, zone)
	if err != nil {
		p.add(clockField, "bad_time")
		return 0
	}
	return fact.UnixMilli(t.UnixMilli())
}

func (p *problems) collectibles(list []*gatewayv1.RulesCollectible, inForce []fact.Sport) []fact.Sport {
	if len(list) == 0 || len(list) > rules.MaxSports {
		p.addAt(0, "collectibles", "bad_count", 1, rules.MaxSports)
		return nil
	}
	sports, taken := make([]fact.Sport, len(list)), map[string]bool{}
	for i, c := range list {
		if id := c.GetId(); id != "" && (taken[id] || !rules.IsID(id)) {
			p.addAt(i+1, "name", "bad_id", 0, 0)
		}
		taken[c.GetId()] = true
	}
	for i, c := range list {
		was, _ := findSport(inForce, c.GetId())
		s := fact.Sport{ID: c.GetId(), English: p.name(i+1, "name", c.GetName(), was.English)}
		translation := func(field, text, inForce string) string {
			if strings.TrimSpace(text) == "" {
				return s.English
			}
			return p.name(i+1, field, text, inForce)
		}
		s.Japanese, s.French = translation("japanese", c.GetJapanese(), was.Japanese), translation("french", c.GetFrench(), was.French)
		if s.ID == "" {
			s.ID = deriveID(s.English, taken)
			taken[s.ID] = true
		}
		sports[i] = s
	}
	return sports
}

func findSport(sports []fact.Sport, id string) (fact.Sport, bool) {
	if i := slices.IndexFunc(sports, func(s fact.Sport) bool { return s.ID == id }); i >= 0 {
		return sports[i], true
	}
	return fact.Sport{}, false
}

// deriveID returns an id that is not taken. If the id cannot spell the whole name, it ends in the name's checksum. Otherwise a new
// collectible could get the id of a removed one, and with it the owners and the picture.
func deriveID(name string, taken map[string]bool) string {
	const longest = rules.MaxIDLength - len("-12345678-120")
	base := typed.Slug(name, longest)
	foreign := func(r rune) bool { return r > unicode.MaxASCII && !unicode.In(r, unicode.Latin, unicode.P) }
	if base == "" || base != typed.Slug(name, math.MaxInt) || strings.ContainsFunc(typed.Fold(name), foreign) {
		base = fmt.Sprintf("%s-%08x", cmp.Or(base, "c"), crc32.ChecksumIEEE([]byte(name)))
	}
	id := base
	for n := 2; taken[id]; n++ {
		id = fmt.Sprintf("%s-%d", base, n)
	}
	return id
}
