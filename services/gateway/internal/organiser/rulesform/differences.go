package rulesform

import (
	"slices"
	"strconv"
	"strings"

	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// differences lists every value of the form that differs, in the order of the page.
func differences(old, next named) (all []*gatewayv1.RulesDifference) {
	add := func(field, before, after string) {
		all = append(all, gatewayv1.RulesDifference_builder{Field: field, Before: before, After: after}.Build())
	}
	compare := func(field, before, after string) {
		if before != after {
			add(field, before, after)
		}
	}
	when := func(day, clock string) string { return strings.TrimSpace(day + " " + clock) }
	a, b := old.form(), next.form()
	compare("name", a.GetName(), b.GetName())
	compare("opens", when(a.GetFirstDay(), a.GetOpeningTime()), when(b.GetFirstDay(), b.GetOpeningTime()))
	compare("closes", when(a.GetLastDay(), a.GetClosingTime()), when(b.GetLastDay(), b.GetClosingTime()))
	compare("timeZone", a.GetTimeZone(), b.GetTimeZone())
	compare("bronze", a.GetBronze(), b.GetBronze())
	compare("silver", a.GetSilver(), b.GetSilver())
	compare("gold", a.GetGold(), b.GetGold())
	compare("starterCollectibles", a.GetStarterCollectibles(), b.GetStarterCollectibles())
	compare("friendsPerCollectible", a.GetFriendsPerCollectible(), b.GetFriendsPerCollectible())
	for _, s := range old.Sports {
		if is, stays := findSport(next.Sports, s.ID); !stays {
			add("collectible", s.English, "")
		} else if is != s {
			add("collectible", allNames(s), allNames(is))
		}
	}
	for _, s := range next.Sports {
		if _, known := findSport(old.Sports, s.ID); !known {
			add("collectible", "", s.English)
		}
	}
	if isReordered(old.Sports, next.Sports) {
		add("order", listNames(alsoIn(old.Sports, next.Sports)), listNames(alsoIn(next.Sports, old.Sports)))
	}
	compare("stepGoal", a.GetStepGoal(), b.GetStepGoal())
	compare("graceHours", a.GetGraceHours(), b.GetGraceHours())
	compare("qrTaps", strconv.FormatBool(a.GetQrTaps()), strconv.FormatBool(b.GetQrTaps()))
	return all
}

// alsoIn returns the sports whose ids the other list has too.
func alsoIn(sports, other []fact.Sport) []fact.Sport {
	return slices.DeleteFunc(slices.Clone(sports), func(s fact.Sport) bool {
		_, found := findSport(other, s.ID)
		return !found
	})
}

// missingFrom returns the sports whose ids the other list lacks.
func missingFrom(sports, other []fact.Sport) []fact.Sport {
	return slices.DeleteFunc(slices.Clone(sports), func(s fact.Sport) bool {
		_, found := findSport(other, s.ID)
		return found
	})
}

func sameID(a, b fact.Sport) bool { return a.ID == b.ID }

func isReordered(old, next []fact.Sport) bool {
	return !slices.EqualFunc(alsoIn(old, next), alsoIn(next, old), sameID)
}

func allNames(s fact.Sport) string {
	if s.Japanese == s.English && s.French == s.English {
		return s.English
	}
	return s.English + " / " + s.Japanese + " / " + s.French
}

func listNames(sports []fact.Sport) string {
	names := make([]string, len(sports))
	for i, s := range sports {
		names[i] = s.English
	}
	return strings.Join(names, ", ")
}
