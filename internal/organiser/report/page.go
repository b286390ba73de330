package report

import (
	"cmp"
	_ "embed"
	"html/template"
	"io"
	"slices"
	"strings"
	"time"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/brand"
)

const (
	// maxHourCharts and maxNamed limit the page's length. The CSV files have all days and all names.
	maxHourCharts = 21
	maxNamed      = 10
	// minHours is the narrowest range of hours that a chart shows.
	minHours = 8

	hourChartHeight, histogramHeight = 100, 120 // pixels
)

var (
	//go:embed page.html
	pageSource string
	//go:embed page.css
	pageStyle string
	//go:embed places.css
	placesStyle string

	pageTemplate = template.Must(template.New("page").Parse(pageSource))
)

// page prepares a report for page.html, which calls its exported methods.
type page struct {
	*Report
	words
	Look brand.Look
}

func (r *Report) writePage(out io.Writer, look brand.Look, language Language) error {
	look.Name = cmp.Or(look.Name, r.Rules.Name)
	return pageTemplate.Execute(out, page{r, newWords(language), look})
}

func (p page) Style() template.CSS {
	if len(p.Places) == 0 {
		return template.CSS(pageStyle)
	}
	return template.CSS(pageStyle + placesStyle)
}

func (p page) Logo() template.URL { return template.URL(p.Look.LogoURI()) }

// Period returns the first and last day with activity, or else the day of the report.
func (p page) Period() string {
	if len(p.Days) == 0 {
		return p.date(p.Created)
	}
	first, last := p.date(midnight(p.Days[0].Date)), p.date(midnight(p.Days[len(p.Days)-1].Date))
	return strings.Join(slices.Compact([]string{first, last}), " – ")
}

func (p page) Footer() string {
	var offsets []string
	for _, d := range p.Days {
		for _, h := range d.Hours {
			offsets = append(offsets, utcOffset(h.Start))
		}
	}
	if offsets == nil {
		offsets = []string{utcOffset(p.Created)}
	}
	slices.Sort(offsets)
	return p.Say("footer", "date", p.date(p.Created), "time", clock(p.Created), "zone", strings.Join(slices.Compact(offsets), ", "))
}

func (p page) AverageFriends() string {
	return p.decimal(2 * float64(p.Totals.GetFriendshipsCurrent()) / float64(max(p.Totals.GetJoined(), 1)))
}

// Funnel leads from the invitations, if there are any, to the first friend.
func (p page) Funnel() []barRow {
	invited, accepted, joined := p.Totals.GetInvited(), p.Totals.GetJoinedByInvitation(), p.Totals.GetJoined()
	top := max(invited, joined)
	var rows []barRow
	if invited > 0 {
		rows = append(rows, newBarRow(p.words, p.Say("invited"), invited, top, p.Say("used", "n", accepted, "percent", p.percent(accepted, invited))))
	}
	var share string
	if joined > 0 {
		share = p.Say("ofJoined", "percent", p.percent(p.Totals.GetMadeFirstFriend(), joined))
	}
	return append(rows,
		newBarRow(p.words, p.Say("joined"), joined, top, ""),
		newBarRow(p.words, p.Say("firstFriend"), p.Totals.GetMadeFirstFriend(), top, share))
}

func (p page) FormedByDay() []barRow { return p.byDay(func(d Day) uint64 { return d.Formed }) }

func (p page) StepsByDay() []barRow { return p.byDay(func(d Day) uint64 { return d.Steps }) }

func (p page) byDay(value func(Day) uint64) []barRow {
	var top uint64
	for _, d := range p.Days {
		top = max(top, value(d))
	}
	var rows []barRow
	for _, d := range p.Days {
		if value(d) > 0 {
			rows = append(rows, newBarRow(p.words, p.day(midnight(d.Date)), value(d), top, ""))
		}
	}
	return rows
}

// hourCharts has one chart for each day. All of them have the same scale and the same range of hours.
type hourCharts struct {
	Note string
	Days []dayChart
}

type dayChart struct {
	Title string
	Chart columnChart
}

// FormedByHour must only be called if a friendship has formed.
func (p page) FormedByHour() hourCharts {
	days := slices.DeleteFunc(slices.Clone(p.Days), func(d Day) bool { return d.Formed == 0 })
	var busiest Hour
	for _, d := range days {
		for _, h := range d.Hours {
			if h.Formed > busiest.Formed {
				busiest = h
			}
		}
	}
	charts := hourCharts{Note: p.Say("busiest", "time", clock(busiest.Start), "day", p.day(busiest.Start))}
	if len(days) > maxHourCharts {
		slices.SortStableFunc(days, func(a, b Day) int { return cmp.Compare(b.Formed, a.Formed) })
		days = days[:maxHourCharts]
		slices.SortFunc(days, func(a, b Day) int { return cmp.Compare(a.Date, b.Date) })
		charts.Note += " " + p.Say("someDays", "n", maxHourCharts)
	}
	first, last := activeHours(days)
	for _, d := range days {
		title := p.day(midnight(d.Date))
		chart := newColumnChart(p.words, title, hourData(d.Hours, first, last), busiest.Formed, hourChartHeight)
		charts.Days = append(charts.Days, dayChart{title, chart})
	}
	return charts
}

// activeHours returns the range of clock hours in which friendships formed, widened to minHours.
func activeHours(days []Day) (first, last int) {
	first = 23
	for _, d := range days {
		for _, h := range d.Hours {
			if h.Formed > 0 {
				first, last = min(first, h.Start.Hour()), max(last, h.Start.Hour())
			}
		}
	}
	for last-first+1 < minHours {
		first, last = max(first-1, 0), min(last+1, 23)
	}
	return first, last
}

// hourData returns a day's hours from first to last. If the clocks changed on that day, each name includes the UTC offset.
func hourData(hours []Hour, first, last int) []datum {
	clocksChanged := utcOffset(hours[0].Start) != utcOffset(hours[len(hours)-1].Start)
	var data []datum
	for _, h := range hours {
		if h.Start.Hour() < first || h.Start.Hour() > last {
			continue
		}
		name := clock(h.Start)
		if clocksChanged {
			name += " " + utcOffset(h.Start)
		}
		data = append(data, datum{label: h.Start.Format("15"), name: name, value: h.Formed})
	}
	return data
}

// Spread and Histogram must only be called if somebody has joined.
func (p page) Spread() string {
	return p.Say("spread", "median", p.decimal(median(p.Friends, p.Totals.GetJoined())), "n", len(p.Friends)-1)
}

func (p page) Histogram() columnChart {
	bins := histogram(p.Friends)
	return newColumnChart(p.words, p.Say("perPerson"), bins, bins[highest(bins)].value, histogramHeight)
}

type medalCount struct {
	Medal     fact.Medal
	Count     uint64
	Threshold string
}

func (m medalCount) Picture() template.URL { return svgURL(enamel.MedalSVG(m.Medal.String())) }

func (p page) Medals() []medalCount {
	counts := map[fact.Medal]uint64{
		fact.Bronze: p.Totals.GetBronzeAwarded(), fact.Silver: p.Totals.GetSilverAwarded(), fact.Gold: p.Totals.GetGoldAwarded(),
	}
	var list []medalCount
	for _, m := range fact.Medals() {
		threshold := p.Say("thresholdOne")
		if needed := rules.Needed(p.Rules, m); needed > 1 {
			threshold = p.Say("threshold", "n", needed)
		}
		list = append(list, medalCount{m, counts[m], threshold})
	}
	return list
}

// MostConnected returns the first named people who have a friend.
func (p page) MostConnected() []Person {
	top := slices.Clone(p.People[:min(len(p.People), maxNamed)])
	return slices.DeleteFunc(top, func(one Person) bool { return one.Friends == 0 })
}

func clock(t time.Time) string { return t.Format("15:04") }
