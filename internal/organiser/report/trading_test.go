package report

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
)

func (e *event) command(command fact.Fact, outcomes ...fact.Fact) {
	cause := e.add(0, fact.Record{Fact: command})
	for _, f := range outcomes {
		e.add(0, fact.Record{Fact: f, Derivation: fact.Derivation{Cause: cause}})
	}
}

func TestTrading(t *testing.T) {
	const day, booth, name = 20_730, 7, `=1+1 <b>R&D</b>`
	e := fullEvent(t)
	drawn, given := fact.CopyIssued{Series: 1}, fact.CopyIssued{Copy: fact.Copy{Edition: booth}, Limit: 2}
	e.command(fact.PackOpened{}, drawn, drawn, drawn)
	e.command(fact.PackOpened{}, drawn)
	e.command(fact.PackOpened{}, fact.TradeRefused{Refusal: fact.TradeNoPack})
	e.command(fact.PlaceVisited{Edition: booth, Day: day}, given)
	e.command(fact.PlaceVisited{Edition: booth, Day: day + 1}, given)
	for _, refusal := range []fact.TradeRefusal{fact.TradeSoldOut, fact.TradeRepeated, fact.TradeWrongDay} {
		e.command(fact.PlaceVisited{Edition: booth, Day: day + 1}, fact.TradeRefused{Edition: booth, Refusal: refusal})
	}
	e.command(fact.PlaceVisited{Edition: booth, Day: day + 2}) // not decided yet
	swap := fact.CopiesTraded{Returned: fact.Copy{Edition: 1, Number: 1}}
	e.command(fact.OfferAnswered{}, swap, fact.OfferEnded{})
	e.command(fact.OfferAnswered{}, swap)
	e.command(fact.OfferAnswered{}, fact.CopiesTraded{})
	svg := enamel.ForEdition(booth).SVG(nil)
	e.fold.AddTrading([]Place{{Edition: booth, Name: name, SVG: svg, Limit: 2}, {Edition: 8, Name: "Quiet corner", SVG: svg}})

	for _, language := range []Language{"en", "fr", "ja"} {
		files := e.files(brand.Look{}, language, nil)
		for file, want := range map[string]string{
			"report-totals.csv": "packs_opened,2\ncopies_issued,6\nswaps,2\ngifts,1\nplace_visits,3\n",
			"report-places.csv": "place,edition,visits,copies_given,limit,visits_2026-10-04,visits_2026-10-05\n'" + name + ",7,3,2,2,1,2\nQuiet corner,8,0,0,,0,0\n",
		} {
			if got := strings.NewReplacer("\r", "", `"`, "").Replace(files[file]); !strings.HasSuffix(got, want) {
				t.Errorf("%s is %q, want it to end with %q", file, got, want)
			}
		}
		page := files[PageName]
		for _, want := range []string{name, "Quiet corner", string(svgURL(svg)), newWords(language).Say("limit", "n", 2)} {
			if !strings.Contains(html.UnescapeString(page), want) {
				t.Errorf("%v: the page lacks %.60q", language, want)
			}
		}
		if found := regexp.MustCompile(`\{\w+\}|ZgotmplZ|NaN%|<b>|<(h\d|p|dt|small)></`).FindString(page); found != "" {
			t.Errorf("%v: the page contains %q", language, found)
		}
	}
}

func TestNothingAboutTradingWithoutEditions(t *testing.T) {
	for name, content := range fullEvent(t).files(brand.Look{}, "en", nil) {
		if found := regexp.MustCompile(`(?i)\b(places?|place_visits|packs_opened|packs|swaps|gifts)\b`).FindString(name + content); found != "" {
			t.Errorf("%s contains %q", name, found)
		}
	}
}
