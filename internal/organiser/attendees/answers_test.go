package attendees_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
)

func questions(list *attendees.List) []notice.Notice {
	return slices.DeleteFunc(slices.Clone(list.Notices), func(n notice.Notice) bool { return len(n.Answers) == 0 })
}

// TestEveryAnswerSettlesItsQuestion also checks that the first answer changes nothing, that the others do, and that each is remembered.
func TestEveryAnswerSettlesItsQuestion(t *testing.T) {
	texts := []string{
		easyChair, "Name,Вы придёте?\nAna,Да\nBen,Нет\n", "Name,Firmen-Kürzel\nAna,Acme\n", "Name,Notes\nAna,vegan\nBen,has cancelled\n",
		"Name,RSVP,Confirmed\nAna,Yes,No\nBen,No,No\nCy,Yes,Yes\n", "RecipientLastName,RecipientFirstName,Email\nSilva,Ana,x1@example.org\n",
	}
	for _, tt := range doubtfulLists {
		texts = append(texts, tt.text)
	}
	asked := map[string]bool{}
	for _, text := range texts {
		before := parse(t, text)
		for _, q := range questions(before) {
			asked[q.Code] = true
			for i, answer := range q.Answers {
				after := choose(t, text, choicesOf(answer), choices{})
				again := choose(t, text, choices{}, attendees.ChoicesOf(after.Choices.Proto()))
				open := slices.ContainsFunc(questions(again), func(n notice.Notice) bool { return fmt.Sprint(n.Answers) == fmt.Sprint(q.Answers) })
				if open || slices.Equal(before.Attendees, after.Attendees) != (i == 0) || !slices.Equal(after.Attendees, again.Attendees) {
					t.Errorf("%q, answered with %v: got %q, and then %q with %v", text, answer, describe(after), describe(again), again.Notices)
				}
			}
		}
	}
	want := []string{
		"also_cancelled", "buyers_address", "cancellation_word", "guessed_addresses", "no_addresses", "other_address", "partial_names",
		"possible_names", "possible_organisation", "possible_status", "repeated_person", "unclear_status",
	}
	if got := slices.Sorted(maps.Keys(asked)); !slices.Equal(got, want) {
		t.Errorf("got the questions %q", got)
	}
}

func TestOnePressInvitesEachPersonOnce(t *testing.T) {
	before := parse(t, easyChair)
	if codes(before) != "repeated_person" {
		t.Fatalf("got %v", before.Notices)
	}
	after := choose(t, easyChair, choicesOf(before.Notices[0].Answers[1]), choices{})
	if !slices.Equal(after.Attendees, before.Attendees[:2]) || after.Skipped[0].Earlier != 2 || codes(after) != "" {
		t.Errorf("got %+v", after)
	}
}

func TestEachUnclearStatusIsAnotherQuestion(t *testing.T) {
	const text = "Name,Status\nAna,paid\nBen,On hold\nCy,Frozen\n"
	list := choose(t, text, choicesOf(parse(t, text).Notices[0].Answers[0]), choices{})
	if open := questions(list); len(open) != 1 || !maps.Equal(open[0].Values, map[string]string{"column": "Status", "value": "Frozen"}) {
		t.Errorf("got %+v", open)
	}
	if open := questions(parse(t, "Name,Status\nAna,Frozen\nBen,Frozen\n")); len(open) > 0 {
		t.Errorf("a value that every row has: got %+v", open)
	}
	if _, err := (choices{Answer: []string{"repeated_person=maybe"}}).Options(); err == nil {
		t.Error("a malformed answer is accepted")
	}
}

// hiding returns a workbook in which the rows that end in ",hide" are hidden.
func hiding(t *testing.T, text string) string {
	t.Helper()
	book, err := excelize.OpenReader(strings.NewReader(workbook(t, strings.ReplaceAll(text, ",hide", ""))))
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(text, "\n") {
		if err := book.SetRowVisible("Sheet1", i+1, !strings.HasSuffix(line, ",hide")); err != nil {
			t.Fatal(err)
		}
	}
	saved, err := book.WriteToBuffer()
	if err != nil {
		t.Fatal(err)
	}
	return saved.String()
}

func TestAnswersApplyOnlyToTheSameRows(t *testing.T) {
	for code, tt := range map[string]struct{ header, plain, doubtful string }{
		"cancellation_word": {"Name,Notes", "WHO,", "WHO,cancelled hotel"},
		"buyers_address":    {"Attendee name,Attendee email,Buyer name,Buyer email", "WHO,WHO@example.org,,", "WHO,,Olga Host,host.WHO.olga@example.org"},
		"also_cancelled":    {"Name,Status", "WHO,paid", "WHO,paid\nWHO,cancelled"},
		"repeated_person":   {"Name,Email", "WHO,WHO@example.org", "WHO,WHO@example.org\nWHO,WHO@example.org"},
		"hidden_rows":       {"Name,Email", "WHO,WHO@example.org", "WHO,WHO@example.org,hide"},
	} {
		// A name that ends in "?" gets a doubtful row.
		file := func(names ...string) string {
			text := tt.header + "\n"
			for _, name := range names {
				row := tt.plain
				if strings.HasSuffix(name, "?") {
					row = tt.doubtful
				}
				text += strings.ReplaceAll(row, "WHO", strings.TrimSuffix(name, "?")) + "\n"
			}
			if code == "hidden_rows" {
				return hiding(t, text)
			}
			return text
		}
		first := file("Ana?", "Ben?", "Cy")
		for _, answer := range questions(parse(t, first))[0].Answers {
			if answer.Setting != "answer" {
				continue
			}
			answered := choose(t, first, choicesOf(answer), choices{})
			same := choose(t, file("Di", "Ben?", "Cy", "Ana?"), choices{}, answered.Choices)
			if codes(same) != "" || len(same.Attendees) != len(answered.Attendees)+1 {
				t.Errorf("%v, the same rows: got %q with %q", answer.Values, describe(same), codes(same))
			}
			for _, text := range []string{file("Ana?", "Ben?", "Cy?"), file("Ana?", "Ben", "Cy?")} {
				got := choose(t, text, choices{}, answered.Choices)
				if codes(got) != code || !slices.Equal(got.Attendees, parse(t, text).Attendees) || len(got.Choices.Answer) > 0 {
					t.Errorf("%v, other rows: got %q with %q and %q", answer.Values, describe(got), codes(got), got.Choices.Answer)
				}
			}
		}
	}
}

func TestSeveralAnswersSkipRowsInAnyOrder(t *testing.T) {
	text := hiding(t, "Name,Email,Status\nAna,a@example.org,paid\nAna,a@example.org,paid\nBen,b@example.org,paid\nBen,b@example.org,paid,hide\n"+
		"Cy,c@example.org,paid\nCy,c@example.org,paid\nCy,c@example.org,cancelled\nDi,d@example.org,cancelled,hide\n")
	for _, order := range [][]int{{0, 0, 0}, {2, 1, 0}, {1, 1, 0}} {
		list := parse(t, text)
		for _, i := range order {
			list = choose(t, text, choicesOf(questions(list)[i].Answers[1]), list.Choices)
		}
		if codes(list) != "" || len(list.Attendees) != 2 || len(list.Cancelled) != 2 {
			t.Errorf("%v: got %q with %q", order, describe(list), codes(list))
		}
	}
}

func TestQuestionAboutEmptyCellsCountsThem(t *testing.T) {
	open := questions(parse(t, "Name,Вы придёте?\nAna,Да\nBen,\nCy,Да\nDi,Да\n"))
	if len(open) != 1 || open[0].Values["empty"] != "1" || open[0].Answers[1].Values[0] != "Вы придёте?=" {
		t.Errorf("got %+v", open)
	}
}
