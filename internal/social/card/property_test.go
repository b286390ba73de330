package card_test

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"pinfold/internal/social/card"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

// drawText returns text of pieces that are honest, hostile, or anything.
func drawText(t *rapid.T, name string) string {
	pieces := append([]string{"", " ", "\n", "\r\n", "https://", "e\u0301", "\u0301", "/"}, honest...)
	for _, test := range hostile {
		pieces = append(pieces, test.text)
	}
	piece := rapid.OneOf(rapid.SampledFrom(pieces), rapid.SampledFrom(honest), rapid.StringN(0, 5, -1))
	return strings.Join(rapid.SliceOfN(piece, 0, 3).Draw(t, name), "")
}

func drawCard(t *rapid.T) *cardv1.Card {
	audience := rapid.SampledFrom([]cardv1.Audience{nobody, friends, friends, friends, everyone})
	c := cardv1.Card_builder{
		Name:         field(drawText(t, "name"), audience.Draw(t, "audience of the name")),
		Organisation: field(drawText(t, "organisation"), everyone),
		Note:         field(drawText(t, "note"), friends),
		Ghost:        rapid.Bool().Draw(t, "ghost"),
		Unlisted:     rapid.Bool().Draw(t, "unlisted"),
		OnWall:       rapid.Bool().Draw(t, "on the wall"),
		PinOnWall:    rapid.Bool().Draw(t, "pin on the wall"),
	}
	for range rapid.IntRange(0, 2).Draw(t, "handles") {
		c.Handles = append(c.Handles, handle(drawText(t, "label"), drawText(t, "handle"), audience.Draw(t, "audience of the handle")))
	}
	return c.Build()
}

func TestCleanIsClean(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) { checkClean(t, drawCard(t)) })
}

func FuzzClean(f *testing.F) {
	for _, text := range honest {
		f.Add(text, text, int32(friends))
	}
	for _, test := range hostile {
		f.Add(test.text, test.text, int32(everyone))
	}
	f.Add("https://例え.jp:443/東京", "a\r\nb", int32(-1))
	f.Fuzz(func(t *testing.T, text, note string, audience int32) {
		checkClean(t, cardv1.Card_builder{
			Name: field(text, cardv1.Audience(audience)), Note: field(note, friends), Handles: []*cardv1.Handle{handle(text, text, friends)},
		}.Build())
	})
}

type failer interface {
	Fatalf(format string, args ...any)
}

// checkClean checks that the card is refused, or that what is kept of it is clean and stays so.
func checkClean(t failer, c *cardv1.Card) {
	clean, err := card.Clean(c)
	if err != nil {
		if clean != nil || len(err.Error()) > 1000 || strings.ContainsFunc(err.Error(), unicode.IsControl) {
			t.Fatalf("got %v, %q", clean, err)
		}
		return
	}
	if again, err := card.Clean(clean); err != nil || !proto.Equal(again, clean) {
		t.Fatalf("%v has become %v, %v", clean, again, err)
	}
	if clean.GetGhost() != c.GetGhost() || clean.GetUnlisted() != c.GetUnlisted() || clean.GetOnWall() != c.GetOnWall() ||
		clean.GetPinOnWall() != (c.GetPinOnWall() && c.GetOnWall()) {
		t.Fatalf("%v has become %v", c, clean)
	}
	checkKept(t, clean.GetName().GetText(), 80)
	checkKept(t, clean.GetOrganisation().GetText(), 80)
	checkKept(t, strings.ReplaceAll(clean.GetNote().GetText(), "\n", " "), 500)
	for _, h := range clean.GetHandles() {
		checkKept(t, h.GetLabel(), 30)
		checkKept(t, h.GetText(), 200)
	}
}

func checkKept(t failer, text string, characters int) {
	hidden := strings.ContainsFunc(text, func(c rune) bool {
		return unicode.IsControl(c) || unicode.Is(unicode.Bidi_Control, c) || c == '\u200b' || c == '\ufeff'
	})
	if hidden || !utf8.ValidString(text) || !norm.NFC.IsNormalString(text) || strings.TrimSpace(text) != text ||
		utf8.RuneCountInString(text) > 12*characters {
		t.Fatalf("%+q is kept", text)
	}
}
