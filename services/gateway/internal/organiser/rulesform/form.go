package rulesform

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// named is a set of rules with the name of their time zone.
type named struct {
	fact.Rules
	zone string // "" if it is unknown
}

func (r named) form() *gatewayv1.RulesForm {
	b := gatewayv1.RulesForm_builder{
		Name: r.Name, TimeZone: r.zone, QrTaps: r.QRTaps, Collectibles: collectibleForms(r.Sports),
		Bronze: fmt.Sprint(r.Medals.Bronze), Silver: fmt.Sprint(r.Medals.Silver), Gold: fmt.Sprint(r.Medals.Gold),
		StarterCollectibles: fmt.Sprint(r.StarterBackgrounds), FriendsPerCollectible: fmt.Sprint(r.FriendsPerBackground),
		StepGoal: fmt.Sprint(r.StepGoal), GraceHours: strconv.FormatFloat(math.Round(r.UploadGrace.Hours()*1e4)/1e4, 'f', -1, 64),
	}
	b.FirstDay, b.OpeningTime = r.dayAndTime(r.Opens, r.Opens)
	b.LastDay, b.ClosingTime = r.dayAndTime(r.Closes, r.Closes-1)
	return b.Build()
}

// dayAndTime formats an opening or a closing. If t is where a day begins, the time is empty and the day is that of the instant "within".
func (r named) dayAndTime(t, within fact.UnixMilli) (day, clock string) {
	if t == 0 {
		return "", ""
	}
	dayOf := func(t fact.UnixMilli) string { return rules.LocalTime(r.Zone, t).Format(time.DateOnly) }
	if dayOf(t) != dayOf(t-1) {
		return dayOf(within), ""
	}
	return dayOf(t), rules.LocalTime(r.Zone, t).Format("15:04")
}

func collectibleForms(sports []fact.Sport) (all []*gatewayv1.RulesCollectible) {
	for _, s := range sports {
		translation := func(text string) string {
			if text == s.English {
				return ""
			}
			return text
		}
		all = append(all, gatewayv1.RulesCollectible_builder{
			Id: s.ID, Name: s.English, Japanese: translation(s.Japanese), French: translation(s.French),
		}.Build())
	}
	return all
}
