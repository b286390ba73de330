package audit

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/input/typed"
	"pinfold/internal/organiser/rulesfile"
)

// ChangeRules returns a copy of r with the given settings applied. Each setting has the form KEY=VALUE, with the keys and values of a rules
// file. Nested keys are joined with a dot, as in "medals.gold=50". Quotes around a string are optional. An empty value for "opens" or
// "closes" removes that time limit. The time zone cannot be changed.
//
// If a setting is malformed, the error names it. If the resulting rules are invalid, the error gives the field, its value and the violated
// constraint.
func ChangeRules(r fact.Rules, settings []string) (fact.Rules, error) {
	file := rulesFile(r)
	for _, s := range settings {
		if err := set(file, s, r.Zone); err != nil {
			return fact.Rules{}, err
		}
	}
	document, err := json.Marshal(file)
	if err != nil {
		return fact.Rules{}, err
	}
	changed, err := rules.Parse(document)
	if err != nil {
		return fact.Rules{}, err
	}
	changed.Zone = r.Zone
	return changed, nil
}

// rulesFile returns the rules as the keys and values of a rules file. In place of the zone, which the log holds as a
// table without a name, stands any.
func rulesFile(r fact.Rules) map[string]any {
	sports := make([]any, len(r.Sports))
	for i, s := range r.Sports {
		sports[i] = map[string]any{"id": s.ID, "english": s.English, "japanese": s.Japanese, "french": s.French}
	}
	file := map[string]any{
		"name":                   r.Name,
		"sports":                 sports,
		"friends_per_background": r.FriendsPerBackground,
		"starter_backgrounds":    r.StarterBackgrounds,
		"medals":                 map[string]any{"bronze": r.Medals.Bronze, "silver": r.Medals.Silver, "gold": r.Medals.Gold},
		zoneKey:                  "UTC",
		"step_goal":              r.StepGoal,
		"pending_for":            r.PendingFor.String(),
		"upload_grace":           r.UploadGrace.String(),
		"qr_taps":                r.QRTaps,
	}
	if r.Opens != 0 {
		file["opens"] = r.Opens.String()
	}
	if r.Closes != 0 {
		file["closes"] = r.Closes.String()
	}
	return file
}

// differing says what other rules have where they are not the published ones, with the keys and values of a rules file.
func differing(published, other fact.Rules) string {
	before, after := rulesFile(published), rulesFile(other)
	var differ []string
	for key := range after {
		if !reflect.DeepEqual(before[key], after[key]) {
			value, _ := json.Marshal(after[key]) // texts and numbers
			differ = append(differ, key+" "+string(value))
		}
		delete(before, key)
	}
	for key := range before {
		differ = append(differ, "no "+key)
	}
	if from, another := rules.ZonesDifferFrom(published.Zone, other.Zone); another {
		differ = append(differ, fmt.Sprintf("a different %s from %v onwards", zoneKey, from))
	}
	slices.Sort(differ)
	return strings.Join(differ, ", ")
}

// zoneKey is the key of the time zone in a rules file.
const zoneKey = "time_zone"

// errZone says why the zone cannot be changed.
var errZone = errors.New(zoneKey + ": cannot differ from the log's time zone, which defines the days for step counts")

// set changes one value of a rules file. What the key and the value must be is for the reader of the file to say.
func set(file map[string]any, setting string, zone []fact.ZoneOffset) error {
	path, value, ok := strings.Cut(setting, "=")
	if !ok {
		return fmt.Errorf("setting %.80q: must be KEY=VALUE", setting)
	}
	if path == zoneKey {
		return errZone
	}
	keys := strings.Split(path, ".")
	in, key := file, keys[len(keys)-1]
	for _, k := range keys[:len(keys)-1] {
		inner, isObject := in[k].(map[string]any)
		if !isObject {
			return fmt.Errorf("%.80q: unknown key", path)
		}
		in = inner
	}
	if (path == "opens" || path == "closes") && value == "" {
		delete(file, path)
		return nil
	}
	old, known := in[key]
	if !known && path != "opens" && path != "closes" {
		return fmt.Errorf("%.80q: unknown key", path)
	}
	if _, number := old.(uint32); number {
		n, err := strconv.ParseUint(typed.Integer(value), 10, 32)
		if err != nil {
			return fmt.Errorf("%s %.80q: must be a whole number from 0 to %d", path, value, uint32(math.MaxUint32))
		}
		value = strconv.FormatUint(n, 10)
	}
	in[key] = valueOf(old, strictValue(path, value, zone))
	return nil
}

// strictValue converts durations in days and local times, as in a rules file. It leaves invalid values for the parser to report.
func strictValue(key, value string, zone []fact.ZoneOffset) string {
	strict, location := value, time.UTC
	// The log has no zone name, only offsets by instant. Each round finds the offset at the previous round's estimate.
	for range 3 {
		var err error
		if strict, err = rulesfile.Value(key, value, location); err != nil {
			return value
		}
		t, _ := time.Parse(time.RFC3339, strict) // the zero time for a value of another kind
		for _, offset := range zone {
			if int64(offset.From.Start()) <= t.UnixMilli() {
				location = time.FixedZone("", int(offset.Quarters)*15*60)
			}
		}
	}
	return strict
}

// CheckSettings checks that each KEY=VALUE setting for [ChangeRules] has valid syntax and a known key. It needs no rules, so a caller can
// use it before reading the log. ChangeRules may still reject the values.
func CheckSettings(settings []string) error {
	for _, s := range settings {
		if err := set(rulesFile(rules.Tokyo2020()), s, nil); err != nil {
			return err
		}
	}
	return nil
}

// valueOf reads a value as JSON, but where a text is to stand, or it is no JSON, as that text.
func valueOf(old any, value string) any {
	_, text := old.(string)
	if quoted := strings.HasPrefix(value, `"`); json.Valid([]byte(value)) && (quoted || !text) {
		return json.RawMessage(value)
	}
	return value
}

// otherRules returns the rules that stand in the place of adopted ones. Steps are added up by days as they come, so the
// zone must be the same; a table that differs in what is to come, differs from the instant that is returned, and that of
// the log stands in its place.
func otherRules(adopted fact.Rules, change func(fact.Rules) (fact.Rules, error)) (other fact.Rules, from fact.UnixMilli, differ bool, err error) {
	if other, err = change(adopted); err != nil {
		return fact.Rules{}, 0, false, err
	}
	if err := rules.Check(other); err != nil {
		return fact.Rules{}, 0, false, err
	}
	from, differ = rules.ZonesDifferFrom(adopted.Zone, other.Zone)
	other.Zone = adopted.Zone
	return other, from, differ, nil
}
