package attendees

import (
	"slices"
	"strings"

	"pinfold/internal/organiser/notice"
)

// isGuestExport reports whether a header is that of guests.csv, which the Guests page exports. Later releases may add columns.
func isGuestExport(header []string) bool {
	return !slices.ContainsFunc([]string{"name", "email", "lists", "status", "mail"}, func(name string) bool { return findColumn(header, name) < 0 })
}

// exportedStates has the meaning of the statusKey of each state in guests.csv.
var exportedStates = map[string]verdict{
	"ready": coming, "joined": coming, "doubtful": coming, "unconfirmed": coming, "nolink": coming, "cancelled": notComing, "withheld": notComing,
}

// readAsExport reads only the details and the state. The column "mail" says whether the invitation was sent.
func (p *plan) readAsExport() {
	p.layout = layout{}
	for _, field := range []Field{Name, Email, Organisation, Ticket, Status} {
		if i := findColumn(p.labels, string(field)); i >= 0 {
			c := p.survey[i].column(field, unspecified)
			c.exported = true
			p.layout[field] = []Column{c}
		}
	}
	p.lists = &Column{Number: findColumn(p.labels, "lists") + 1}
}

// joinedUnlisted reports whether a row of guests.csv is someone who has joined without a list, for example by a poster.
func (p *plan) joinedUnlisted(r row) bool {
	if p.lists == nil {
		return false
	}
	how, joined := strings.CutPrefix(statusKey(r.value(Status)), "joined")
	return joined && (how != "" || r.cell(*p.lists) == "" && r.value(Email) == "")
}

// editingNotices returns the notices that editing guests.csv can cause. The others are about guests who are already invited as they are.
func editingNotices(notices []notice.Notice) []notice.Notice {
	return slices.DeleteFunc(notices, func(n notice.Notice) bool {
		return !slices.Contains([]string{
			"nobody_invited", "question_marks", "unclear_status", "invalid_address", "undeliverable_address", "several_addresses", "repeated_person",
			"hidden_rows", "other_sheet", "other_table",
		}, n.Code)
	})
}
