package attendees

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/organiser/notice"
)

var (
	// sideQuestion matches the headers of common questions that do not decide who is coming.
	sideQuestion = regexp.MustCompile(`(?i)^\W*(what|which|where|how|who|welche|wo\b|quel)|shirt|size|diet|veg[ae]|allerg|newsletter|marketing|` +
		`subscri|consent|opt.?(in|out)|photo|foto|privacy|terms|datenschutz|gdpr|rgpd|first.time|parking|accessib|speaker|student|vip|` +
		`correspond|present(er|ing)`)
	clothingSize = regexp.MustCompile(`(?i)^(\d?x*[sl]|m)$`)
)

const aboutSomethingElse = aboutThing | aboutProduct | aboutKind | aboutQuantity | aboutEmail | aboutStranger | aboutOrganisation | aboutGuest

// answer returns coming for a value that starts with a word for yes, and notComing for a word for no.
func answer(value string) verdict {
	if i := strings.IndexAny(value, ",!、，"); i > 0 {
		value = value[:i]
	}
	switch key := statusKey(value); {
	case affirmative.MatchString(key):
		return coming
	case negative.MatchString(key) && key != "none" && key != "なし":
		return notComing
	}
	return unclear
}

// splitsLikeStatus reports whether the values of the invited rows look like statuses, or like answers to a question about attendance.
// If the list has a status already, a yes or no is probably about something else.
func splitsLikeStatus(label string, values []*valueCount, rows int, hasStatus bool) bool {
	var statuses, answers, wordAnswers, filled int
	for _, v := range values {
		filled += v.invited.rows
		switch {
		case answer(v.text) != unclear:
			if answers++; len(v.text) > 1 {
				wordAnswers++
			}
		case statusMeaning(statusKey(v.text)) == notComing:
			return len(values) > 1 || v.invited.rows < rows
		case statusMeaning(statusKey(v.text)) == coming && !slices.Contains([]string{"free", "comp", "complimentary", "gratuit"}, v.key):
			statuses++
		}
	}
	n := len(values)
	switch {
	case n == 0 || n == 1 && (filled == rows || values[0].key == "1" || values[0].key == "0"):
		return false
	case statuses > 0:
		return statuses < n
	case hasStatus || n > 4:
		return false
	case answers == n || wordAnswers > 0:
		return true
	}
	// In any language, a question that has two or three repeated answers may be about attendance.
	return strings.ContainsAny(label, "?？؟;\u037e") && n > 1 && n <= 3 && n < filled &&
		!slices.ContainsFunc(values, func(v *valueCount) bool { return clothingSize.MatchString(v.text) || amount.MatchString(v.text) })
}

// question asks whether an unused column says who is coming, if it looks so.
func (c *census) question(p *profile, l layout, confirm notice.Fix) []notice.Notice {
	column, label := c.columns[p.number-1], c.labels[p.number-1]
	if about := interpret(label); column == nil || about.topics.any(aboutSomethingElse) || about.field == product || sideQuestion.MatchString(label) {
		return nil
	}
	values := slices.DeleteFunc(slices.Clone(column.values), func(v *valueCount) bool { return v.invited.rows == 0 })
	if !splitsLikeStatus(label, values, c.invited, l.has(Status, approval)) {
		return nil
	}
	// The likeliest refusal comes first: a word for no, or else the rarest value.
	rank := func(v *valueCount) int {
		if answer(v.text) == notComing || statusMeaning(statusKey(v.text)) == notComing {
			return 0
		}
		return v.invited.rows
	}
	slices.SortStableFunc(values, func(a, b *valueCount) int { return rank(a) - rank(b) })
	counts, empty := make([]string, len(values)), c.invited
	for i, v := range values {
		counts[i], empty = fmt.Sprintf("%q (%d)", v.text, v.invited.rows), empty-v.invited.rows
	}
	first := values[0]
	fixes := []notice.Fix{skipFix(fmt.Sprintf("To skip the rows with %q", first.text), skipChoice(c.labels, p.number, first.text))}
	if empty > 0 {
		counts = append(counts, fmt.Sprintf("empty (%d)", empty))
	}
	if len(values) == 1 {
		fixes = append(fixes, skipFix("To skip the other rows", skipChoice(c.labels, p.number, "")))
	}
	changes, named := slices.Clone(fixes), map[string]string{"value": first.text}
	if len(changes) > 1 && answer(first.text) == coming {
		changes, named["empty"] = changes[1:], strconv.Itoa(empty) // the board asks about the empty rows
	}
	return []notice.Notice{{
		Values: named, Answers: changes,
		Code: "possible_status", Count: first.invited.rows, Line: first.invited.firstLine, Column: p.number, Fixes: append(fixes, confirm),
		Text: fmt.Sprintf("Does %s say who is coming? It is not used, so rows with all of its values are invited: %s.",
			Column{Header: label, Number: p.number}.label(), strings.Join(counts, ", ")),
	}}
}
