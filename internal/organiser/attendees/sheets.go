package attendees

import (
	"fmt"
	"regexp"
	"slices"

	"pinfold/internal/input/table"
	"pinfold/internal/organiser/notice"
)

// These match the headerKey of a sheet's name.
var (
	absentSheet = regexp.MustCompile(`cancel|refund|declin|reject|wait|void|delet|remov|withdr|noshow|not(attending|coming|going)|archiv|^old|` +
		`storn|absage|abgesagt|warte|annul|attente|refus|` + headerKey("キャンセル") + `|欠席|補欠|辞退`)
	attendeeSheet = regexp.MustCompile(`^(all|final|listedes)?(attendees?|participants?|guests?|delegates?|registrations?|registrants?|confirmed|` +
		`teilnehmer(innen)?|teilnehmende|gaste|invites|inscrits|参加者)(liste?|一覧|名簿)?$`)
)

// rateSheet prefers "Attendees" to "Sheet1", and that to "Cancelled".
func rateSheet(name string) int {
	switch key := headerKey(name); {
	case absentSheet.MatchString(key):
		return -1
	case attendeeSheet.MatchString(key):
		return 1
	}
	return 0
}

// otherSheets warns of the sheets that list people and were not read. The sheets of one export, such as its orders and its fees, repeat the
// people or the orders of the list, and need no warning.
func otherSheets(t *table.Table, list *List, orders map[string]bool) (notices []notice.Notice) {
	if len(t.Others) == 0 {
		return nil
	}
	key := func(name, email string) string {
		if email != "" {
			return Fold(email)
		}
		return Fold(name)
	}
	invited := map[string]bool{}
	for _, a := range list.Attendees {
		invited[Fold(a.Email)], invited[Fold(a.Name)] = true, true
	}
	warn := func(code, other, text string, fixes ...notice.Fix) {
		n := notice.Notice{Code: code, Text: text, Fixes: append([]notice.Fix{sheetFix("To confirm", t.Sheet)}, fixes...)}
		if code == "other_sheet" && rateSheet(other) >= 0 {
			n = asking(n, fixes...)
		}
		notices = append(notices, naming(naming(n, "sheet", t.Sheet), "value", other))
	}
	if rateSheet(t.Sheet) < 0 {
		warn("sheet_of_absentees", t.Sheet, fmt.Sprintf("The sheet %.40q was read, but its name suggests that these people are not coming.", t.Sheet),
			sheetFix("To read another sheet", "NAME"))
	}
	for _, other := range t.Others {
		rows := firstRows(other)
		in := inference{newSurvey(other.Header.Cells, rows), detect(other.Header.Cells), map[Field]notice.Notice{}}
		in.infer()
		var inList, notInList bool
		for _, cells := range rows {
			r := row{in.layout, cells}
			who := r.person()
			if i := slices.IndexFunc(cells, isEmail); who.email == "" && i >= 0 {
				who.email = emailIn(cells[i])
			}
			if k := key(who.name, who.email); k != "" && !totalRow.MatchString(who.name) {
				inList = inList || invited[k]
				notInList = notInList || !invited[k] && !orders[r.value(Ticket, attendee)]
			}
		}
		if inList && rateSheet(other.Sheet) < 0 {
			warn("absentees_invited", other.Sheet, fmt.Sprintf("People on the sheet %.40q are invited, because they are also on the sheet %.40q. "+
				"Remove them there if they are not coming.", other.Sheet, t.Sheet))
		} else if notInList {
			warn("other_sheet", other.Sheet, fmt.Sprintf("The sheet %.40q also lists people. Only the sheet %.40q was read.", other.Sheet, t.Sheet),
				sheetFix("To read the other sheet", other.Sheet))
		}
	}
	return notices
}
