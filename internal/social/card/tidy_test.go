package card_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"pinfold/internal/social/card"
)

func TestPastedText(t *testing.T) {
	for _, test := range []struct{ pasted, want string }{
		{"ᠲᠤᠶ\u180eᠠ", "ᠲᠤᠶ\u180eᠠ"},
		{"ᠲᠤᠶ\u180e", "ᠲᠤᠶ"},
		{"A\u180ena", "Ana"},
		{"علی\u200c\u200cرضا", "علی\u200cرضا"},
		{"\u200fمحمد صلاح\u200f", "محمد صلاح"},
		{"\u2068Ana\u2069 \u202bנטע\u202c", "Ana נטע"},
		{"\ufeffMa\u00adria\u200b\tSilva\ufffc", "Maria Silva"},
		{"Maria\r\nSilva\u2028", "Maria Silva"},
		{"Jose\u200b\u0301", "José"},
		{"\uf8ff Ana\U000e0041", "Ana"},
		{"👩\u200d 😊\ufe0f\U000e0101", "👩 😊\ufe0f"},
		{"\u3164\u2800", ""},
	} {
		given := places["card.name.text"](test.pasted)
		got, err := accept(given)
		if err != nil || got.GetName().GetText() != test.want || given.GetName().GetText() != test.pasted {
			t.Errorf("%+q: got %+q, %v; want %+q and the argument unchanged", test.pasted, got.GetName().GetText(), err, test.want)
		}
	}
	if got, err := accept(places["card.note.text"]("one\rtwo\u2028three\r\n\u200efour")); err != nil || got.GetNote().GetText() != "one\ntwo\nthree\nfour" {
		t.Errorf("got %v, %v; want four lines", got, err)
	}
	if got, err := accept(nil); err != nil || proto.Size(got) != 0 {
		t.Errorf("got %v, %v; want an empty card", got, err)
	}
}

func TestTidyKeepsHonestText(t *testing.T) {
	for _, text := range honest {
		if got := card.TidyText(text); got != text {
			t.Errorf("%+q became %+q", text, got)
		}
		if got := card.TidyName("\x00\x1b\u202e" + text + "\u009b\u200f\n"); got != strings.Join(strings.Fields(text), " ") {
			t.Errorf("the name %+q became %+q", text, got)
		}
	}
}

func TestTidyAdmitsNoSpoofing(t *testing.T) {
	for path, place := range places {
		for _, text := range []string{"Ana \u202egpj.exe", "\x1b[2JAna", "Ana\x00", "Ana\xff", "A" + strings.Repeat("\u0336\u200b", 7)} {
			if got, err := accept(place(text)); card.Metadata(err)["problem"] != "character" {
				t.Errorf("%s: %+q: got %v, %v; want it refused", path, text, got, err)
			}
		}
	}
	rapid.Check(t, func(t *rapid.T) { checkClean(t, card.Tidy(drawCard(t))) })
}
