package report

import (
	"fmt"
	"slices"
	"time"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

// Language is a language of the page. The zero value is English.
type Language int

const (
	english Language = iota
	japanese
	french
)

var languageTags = [...]string{english: "en", japanese: "ja", french: "fr"}

// ParseLanguage accepts en, ja or fr. An empty tag means English.
func ParseLanguage(tag string) (Language, error) {
	i := slices.Index(languageTags[:], tag)
	if i < 0 && tag != "" {
		return english, fmt.Errorf("%.80q: use en, ja or fr", tag)
	}
	return Language(max(i, 0)), nil
}

func (l Language) String() string { return languageTags[l] }

// phrases holds the page's text in English, Japanese and French, as format strings.
var phrases = map[string][len(languageTags)]string{
	"report":  {"Event report", "イベントレポート", "Bilan de l’événement"},
	"percent": {"%d%%", "%d%%", "%d\u00a0%%"},
	"pair":    {"%s: %d", "%s：%d", "%s\u00a0: %d"},

	"people":       {"Taking part", "参加状況", "Participation"},
	"peopleJoined": {"People who joined", "参加者", "Participants"},
	"invited":      {"Invited", "招待した人", "Invités"},
	"joined":       {"Joined", "参加した人", "Inscrits"},
	"firstFriend":  {"Made a first friend", "友だちができた人", "Ont trouvé un premier ami"},
	"used":         {"Invitations used: %d (%s)", "招待の利用：%d件（%s）", "Invitations utilisées\u00a0: %d (%s)"},
	"ofJoined":     {"%s of those who joined", "参加者の%s", "%s des inscrits"},

	"friendships": {"Friendships", "友だち関係", "Amitiés"},
	"formed":      {"Friendships formed", "成立した友だち関係", "Amitiés nouées"},
	"ended":       {"Since ended", "その後に解消", "Rompues depuis"},
	"current":     {"Current friendships", "現在の友だち関係", "Amitiés actuelles"},
	"friendship": {
		"A friendship forms when two people tap pins or scan a code, and both agree.",
		"2人がピンをタップするかコードを読み取り、双方が同意すると友だちになります。",
		"Une amitié se noue quand deux personnes rapprochent leurs badges ou scannent un code, d’un commun accord.",
	},
	"noFriendships": {"No friendships have formed.", "成立した友だち関係はありません。", "Aucune amitié n’a été nouée."},
	"byDay":         {"Friendships formed, by day", "成立した友だち関係（日別）", "Amitiés nouées, par jour"},
	"byHour":        {"Friendships formed, by hour", "成立した友だち関係（時間別）", "Amitiés nouées, par heure"},
	"busiest":       {"The busiest hour began at %s on %s.", "最も多かったのは%[2]sの%[1]sからの1時間です。", "L’heure la plus animée a commencé le %[2]s à %[1]s."},
	"someDays":      {"These are the %d busiest days.", "多かった%d日分を表示しています。", "Voici les %d jours les plus animés."},

	"perPerson": {"Friends per person", "1人あたりの友だち", "Amis par personne"},
	"average":   {"Current friends per person, on average", "現在の友だちの平均人数", "Amis actuels par personne, en moyenne"},
	"spread": {
		"Each bar counts people. Median: %s. Highest: %d.", "棒は人数を表します。中央値は%s人、最多は%d人です。",
		"Chaque barre compte des personnes. Médiane\u00a0: %s. Maximum\u00a0: %d.",
	},
	"friendsAxis": {"Current friends", "現在の友だちの数", "Amis actuels"},

	"awards":        {"Medals awarded", "授与されたメダル", "Médailles décernées"},
	"bronze":        {"Bronze", "銅", "Bronze"},
	"silver":        {"Silver", "銀", "Argent"},
	"gold":          {"Gold", "金", "Or"},
	"threshold":     {"%d+ friends", "友だち%d人以上", "%d amis ou plus"},
	"thresholdOne":  {"First friend", "最初の友だち", "Premier ami"},
	"medalsRevoked": {"Medals later revoked: %d.", "うち取り消されたメダル：%d個。", "Médailles retirées depuis\u00a0: %d."},
	"backgrounds":   {"Collectibles unlocked: %d.", "獲得されたコレクション：%d個。", "Objets de collection débloqués\u00a0: %d."},

	"steps":     {"Steps", "歩数", "Pas"},
	"stepsDays": {"Steps, by day", "歩数（日別）", "Pas, par jour"},
	"walkers":   {"People with steps", "歩数を記録した人", "Personnes ayant marché"},
	"goals":     {"Daily goals reached", "1日の目標の達成回数", "Objectifs quotidiens atteints"},

	"named": {"Most connected", "友だちの多い人", "Les plus entourés"},
	"consent": {
		"This list includes only people who chose to appear on the event’s public wall.",
		"イベントのウォールへの表示に同意した人だけを載せています。",
		"Cette liste ne comprend que les personnes qui ont choisi de figurer sur le mur public de l’événement.",
	},
	"footer": {
		"Created with Pinfold on %s at %s, from the first %d records of the event’s log. Times are local to the event (%s).",
		"%s %sにPinfoldで作成。イベントのログの先頭から%d件の記録に基づきます。時刻は開催地の時刻（%s）です。",
		"Créé avec Pinfold le %s à %s, à partir des %d premiers enregistrements du journal. Les heures sont celles de l’événement (%s).",
	},
}

var (
	japaneseWeekdays = [...]string{"日", "月", "火", "水", "木", "金", "土"}
	frenchWeekdays   = [...]string{"dim.", "lun.", "mar.", "mer.", "jeu.", "ven.", "sam."}
	frenchMonths     = [...]string{"janv.", "févr.", "mars", "avr.", "mai", "juin", "juil.", "août", "sept.", "oct.", "nov.", "déc."}
)

// words formats text, numbers and dates in one language. The template calls its exported methods.
type words struct {
	Language Language
	printer  *message.Printer
}

func newWords(l Language) words { return words{l, message.NewPrinter(language.Make(l.String()))} }

// Say formats one of the phrases.
func (w words) Say(key string, args ...any) string {
	return w.printer.Sprintf(phrases[key][w.Language], args...)
}

// Number formats a count with digit grouping.
func (w words) Number(n uint64) string { return w.printer.Sprintf("%d", n) }

// decimal formats a number with one decimal place, unless it is whole.
func (w words) decimal(x float64) string {
	if x == float64(uint64(x)) {
		return w.Number(uint64(x))
	}
	return w.printer.Sprintf("%.1f", x)
}

// percent rounds to the nearest percent, but reserves 0% and 100% for none and all.
func (w words) percent(part, whole uint64) string {
	n := (200*part + whole) / max(2*whole, 1)
	switch {
	case n == 0 && part > 0:
		return "<" + w.Say("percent", 1)
	case n == 100 && part < whole:
		return ">" + w.Say("percent", 99)
	}
	return w.Say("percent", n)
}

// day formats a weekday and a date without its year.
func (w words) day(t time.Time) string {
	switch w.Language {
	case japanese:
		return fmt.Sprintf("%d月%d日（%s）", t.Month(), t.Day(), japaneseWeekdays[t.Weekday()])
	case french:
		return fmt.Sprintf("%s %d %s", frenchWeekdays[t.Weekday()], t.Day(), frenchMonths[t.Month()-1])
	}
	return t.Format("Mon 2 Jan")
}

// date formats a date with its year.
func (w words) date(t time.Time) string {
	switch w.Language {
	case japanese:
		return t.Format("2006年1月2日")
	case french:
		return fmt.Sprintf("%d %s %d", t.Day(), frenchMonths[t.Month()-1], t.Year())
	}
	return t.Format("2 Jan 2006")
}
