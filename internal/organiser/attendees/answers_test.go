package attendees_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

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
