package attendees_test

import (
	"fmt"
	"testing"

	"pinfold/internal/organiser/notice"
)

// statusList has a column with a header, Ana's and Ben's value, and Cy's.
func statusList(column [3]string) string {
	return fmt.Sprintf("Name,Email,%s\nAna Silva,ana@example.org,%s\nBen Okafor,ben@example.org,%[2]s\nCy Gone,cy@example.org,%s\n", column[0], column[1], column[2])
}

func TestStatusWordsMixedWithYesAndNo(t *testing.T) {
	for _, column := range [][3]string{
		{"Valid", "Yes", "Cancelled"},
		{"Valid", "", "CANCELED 3 May"},
		{"Ticket valid?", "Valid", "Not valid"},
		{"is_active", "TRUE", "Refunded"},
		{"Confirmed", "x", "Waitlist"},
		{"Approved", "1", "Rejected"},
		{"Paid", "45.00", "Refunded"},
		{"Registered", "Yes", "Withdrawn"},
		{"Checked in", "Yes", "Cancelled"},
		{"Coming", "Day 1", "Cancelled"},
		{"Gültig", "Ja", "Storniert"},
		{"Bezahlt", "Ja", "Erstattet"},
		{"Valide", "Oui", "Annulé"},
		{"Válido", "Sí", "Cancelado"},
		{"有効", "はい", "キャンセル"},
		{"有效", "是", "已取消"},
		{"유효", "예", "취소됨"},
		{"صالح", "نعم", "ملغاة"},
		{"Cancelled", "Valid", "Refunded"},
		{"Status", "Yes", "No"},
		{"Status", "WAHR", "FALSCH"},
		{"Status", "Gültig", "Ungültig"},
	} {
		if list := parse(t, statusList(column)); people(list) != anaAndBen || len(list.Notices) > 0 {
			t.Errorf("%q: got %s with the warnings %q", column, people(list), notice.Strings(list.Notices))
		}
	}
}

func TestAmbiguousStatusSkipsNobody(t *testing.T) {
	for _, column := range [][3]string{
		{"Confirmed", "Yes", "No"},
		{"Paid", "Yes", "No"},
		{"Paid", "Cash", "Transferred"},
		{"Paid", "Yes", "Partially refunded"},
		{"Hotel confirmed", "Yes", "Cancelled"},
		{"Visa valid", "Yes", "Expired"},
		{"Newsletter status", "Active", "Cancelled"},
	} {
		if list := parse(t, statusList(column)); len(list.Attendees) != 3 {
			t.Errorf("%q: got %s", column, people(list))
		}
	}
}
