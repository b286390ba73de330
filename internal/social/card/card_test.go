package card_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/social/card"
	cardv1 "pinfold/proto/pinfold/card/v1"
)

const (
	nobody   = cardv1.Audience_AUDIENCE_UNSPECIFIED
	friends  = cardv1.Audience_AUDIENCE_FRIENDS
	everyone = cardv1.Audience_AUDIENCE_EVERYONE
)

func field(text string, a cardv1.Audience) *cardv1.Field {
	return cardv1.Field_builder{Text: text, Audience: a}.Build()
}

func handle(label, text string, a cardv1.Audience) *cardv1.Handle {
	return cardv1.Handle_builder{Label: label, Text: text, Audience: a}.Build()
}

// places are all that hold text.
var places = map[string]func(text string) *cardv1.Card{
	"card.name.text": func(text string) *cardv1.Card { return cardv1.Card_builder{Name: field(text, friends)}.Build() },
	"card.organisation.text": func(text string) *cardv1.Card {
		return cardv1.Card_builder{Organisation: field(text, friends)}.Build()
	},
	"card.note.text":        func(text string) *cardv1.Card { return cardv1.Card_builder{Note: field(text, friends)}.Build() },
	"card.handles[0].label": func(text string) *cardv1.Card { return withHandle(handle(text, "ana", friends)) },
	"card.handles[0].text":  func(text string) *cardv1.Card { return withHandle(handle("", text, friends)) },
}

func withHandle(all ...*cardv1.Handle) *cardv1.Card {
	return cardv1.Card_builder{Handles: all}.Build()
}

// full is a card with all there is.
func full() *cardv1.Card {
	return cardv1.Card_builder{
		Name:         field("Ana Souza", everyone),
		Organisation: field("Clube; Remo, Lda", friends),
		Note:         field("Rowing.\nSee you at the finals!", friends),
		Handles: []*cardv1.Handle{
			handle("Mastodon", "@ana@example.social", friends),
			handle("Photos", "https://example.com/ana,souza;x", friends),
			handle("", "+81 3 1234 5678", friends),
			handle("Work", "ana@example.com", friends),
			handle("Diary", "https://example.com/secret", nobody),
		},
		OnWall:   true,
		Unlisted: true,
	}.Build()
}

func TestCleanKeepsWhatIsClean(t *testing.T) {
	want := full()
	got, err := card.Clean(want)
	if err != nil || !proto.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	want = cardv1.Card_builder{Ghost: true}.Build()
	if got, err := card.Clean(want); err != nil || !proto.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if got, err := card.Clean(nil); err != nil || !proto.Equal(got, &cardv1.Card{}) {
		t.Errorf("got %v, %v; want an empty card", got, err)
	}
}

func TestCleanTidies(t *testing.T) {
	given := cardv1.Card_builder{
		Name:         field(" \u3000Ame\u0301lie\t\n", friends),
		Organisation: field(" \u00a0 ", everyone),
		Note:         field("one\r\ntwo\r\n", friends),
		Handles:      []*cardv1.Handle{handle("Mastodon", " ", friends), handle(" ICQ ", " 12345678 ", friends), nil},
	}.Build()
	before := proto.Clone(given)
	got, err := card.Clean(given)
	want := cardv1.Card_builder{
		Name:    field("Am\u00e9lie", friends),
		Note:    field("one\ntwo", friends),
		Handles: []*cardv1.Handle{handle("ICQ", "12345678", friends)},
	}.Build()
	if err != nil || !proto.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if !proto.Equal(given, before) {
		t.Errorf("the card that was given has become %v", given)
	}
}

func TestCleanRefuses(t *testing.T) {
	many := make([]*cardv1.Handle, 11)
	for i := range many {
		many[i] = handle("", "ana", friends)
	}
	for _, test := range []struct {
		name string
		card *cardv1.Card
		want string
	}{
		{
			"a note for everyone", cardv1.Card_builder{Note: field("hello", everyone)}.Build(),
			"card.note.audience AUDIENCE_EVERYONE: must be friends or narrower: only the name and organisation can be shown to everyone",
		},
		{
			"a handle for everyone", withHandle(handle("", "ana", friends), handle("", "ana", everyone)),
			"card.handles[1].audience AUDIENCE_EVERYONE: must be friends or narrower: only the name and organisation can be shown to everyone",
		},
		{
			"an audience that is none", cardv1.Card_builder{Name: field("Ana", 3)}.Build(),
			"card.name.audience 3: must be a known audience",
		},
		{
			"an audience below all", cardv1.Card_builder{Organisation: field("Ana", -1)}.Build(),
			"card.organisation.audience -1: must be a known audience",
		},
		{"11 handles", withHandle(many...), "card.handles: has 11 entries: must have at most 10"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got, err := card.Clean(test.card); got != nil || err == nil || err.Error() != test.want {
				t.Errorf("got %v, %v\nwant %s", got, err, test.want)
			}
		})
	}
}

// Each field holds as much as card.proto promises, in characters of several code points, and no more.
func TestLengths(t *testing.T) {
	for path, most := range map[string]int{
		"card.name.text": 80, "card.organisation.text": 80, "card.note.text": 500, "card.handles[0].label": 30, "card.handles[0].text": 200,
	} {
		if _, err := card.Clean(places[path](strings.Repeat("🇯🇵", most))); err != nil {
			t.Errorf("%s: %d characters: %v", path, most, err)
		}
		_, err := card.Clean(places[path](strings.Repeat("語", most+1)))
		if err == nil || !strings.HasPrefix(err.Error(), path+` "\u8a9e`) || !strings.Contains(err.Error(), "must have at most") {
			t.Errorf("%s: %d characters: got %v", path, most+1, err)
		}
	}
	if _, err := card.Clean(places["card.note.text"]("a" + strings.Repeat("\n", 18) + "b")); err != nil {
		t.Error(err)
	}
	_, err := card.Clean(places["card.note.text"]("a" + strings.Repeat("\n", 20) + "b"))
	if err == nil || !strings.HasSuffix(err.Error(), "has 21 lines: must have at most 20") {
		t.Errorf("21 lines: got %v", err)
	}
}

// A full card of kanji fits, since the bound in bytes is for what is no card.
func TestSize(t *testing.T) {
	kanji := func(n int) string { return strings.Repeat("語", n) }
	large := cardv1.Card_builder{Name: field(kanji(80), friends), Organisation: field(kanji(80), friends), Note: field(kanji(500), friends)}.Build()
	for range 10 {
		large.SetHandles(append(large.GetHandles(), handle(kanji(30), kanji(200), friends)))
	}
	if _, err := card.Clean(large); err != nil {
		t.Error(err)
	}
	for path, place := range places {
		for _, text := range []string{strings.Repeat("a", 4<<20), strings.Repeat("a\u0301", 10_000), strings.Repeat("\U0001d160", 4000)} {
			_, err := card.Clean(place(text))
			if err == nil || len(err.Error()) > 500 {
				t.Errorf("%s: %d bytes: got %.1000v", path, len(text), err)
			}
		}
	}
}

func TestWhoIsShownWhat(t *testing.T) {
	c := full()
	want := cardv1.Shown_builder{
		Name: "Ana Souza", Organisation: "Clube; Remo, Lda", Note: "Rowing.\nSee you at the finals!",
		Handles: []*cardv1.ShownHandle{
			cardv1.ShownHandle_builder{Label: "Mastodon", Text: "@ana@example.social", Kind: cardv1.Kind_KIND_MASTODON, Link: "https://example.social/@ana"}.Build(),
			cardv1.ShownHandle_builder{Label: "Photos", Text: "https://example.com/ana,souza;x", Kind: cardv1.Kind_KIND_WEBSITE, Link: "https://example.com/ana,souza;x"}.Build(),
			cardv1.ShownHandle_builder{Text: "+81 3 1234 5678", Kind: cardv1.Kind_KIND_PHONE, Link: "tel:+81312345678"}.Build(),
			cardv1.ShownHandle_builder{Label: "Work", Text: "ana@example.com", Kind: cardv1.Kind_KIND_EMAIL, Link: "mailto:ana@example.com"}.Build(),
		},
	}.Build()
	if got := card.ForFriends(c); !proto.Equal(got, want) {
		t.Errorf("friends are shown %v, want %v", got, want)
	}
	if got, want := card.ForEveryone(c), (cardv1.Shown_builder{Name: "Ana Souza"}).Build(); !proto.Equal(got, want) {
		t.Errorf("everyone is shown %v, want %v", got, want)
	}
	c.SetGhost(true)
	hidden := cardv1.Card_builder{Name: field("Ana", nobody), Handles: []*cardv1.Handle{handle("", "ana", nobody)}}.Build()
	newer := cardv1.Card_builder{Name: field("Ana", 3), Handles: []*cardv1.Handle{handle("", "ana", 3)}}.Build()
	for name, c := range map[string]*cardv1.Card{"no card": nil, "ghost mode": c, "all for nobody": hidden, "an unknown audience": newer} {
		if f, e := card.ForFriends(c), card.ForEveryone(c); f != nil || e != nil {
			t.Errorf("%s: friends are shown %v, everyone %v: want nothing", name, f, e)
		}
	}
}

func BenchmarkForFriends(b *testing.B) {
	c := full()
	b.ReportAllocs()
	for b.Loop() {
		card.ForFriends(c)
	}
}

func BenchmarkClean(b *testing.B) {
	c := full()
	b.ReportAllocs()
	for b.Loop() {
		if _, err := card.Clean(c); err != nil {
			b.Fatal(err)
		}
	}
}
