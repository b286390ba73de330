package invitation

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func searchText(name string) string {
	return SearchText(gatewayv1.Attendee_builder{Name: name, Organisation: "Acme", Email: "info@example.org", Ticket: "T-1234"}.Build())
}

func TestNearMatcher(t *testing.T) {
	for _, tt := range []struct {
		name, query string
		want        bool
	}{
		{"Ana Brandt", "Ana Brant", true},
		{"Ana Brandt", "brant, ÁNA", true},
		{"Ana Brandt", "Anna Brant", true},
		{"Ana Brandt", "anabrant", true},
		{"Ana Brandt", "brant acme", true},
		{"Ana Brandt", "Ana Maria Brandt", true},
		{"Ana Silva", "Ana Sliva", true},
		{"Jürgen Müller", "Juergen Mueller", true},
		{"John Smith", "Jon Smyth", true},
		{"Наталья Вершинина", "Наталия Вершинина", true},
		{"山田 太郎", "山田 太朗", true},
		{"山田太郎", "山田 太朗", true},
		{"Ana Brandt", "Ben Brandt", false},
		{"Ana Brandt", "Ana Silva", false},
		{"Ana Brandt", "brant globex", false},
		{"Ana Brandt", "acem", false},
		{"Ana Brandt", "T-1235", false},
		{"Ana", "Ana Silva", false},
		{"Li Wu", "Lu Xu", false},
		{"Guest 120", "Guest 121", false},
		{"Ana Brandt", "...", false},
		{"", "ana", false},
		{strings.Repeat("a", 200), strings.Repeat("a", 199) + "b", false},
	} {
		if distance, near := NearMatcher(tt.query)(searchText(tt.name)); near != tt.want {
			t.Errorf("%q in %q: got %v at distance %d, want %v", tt.query, tt.name, near, distance, tt.want)
		}
	}
}

func TestNearMatchesFollowMatches(t *testing.T) {
	compare, previous := NameMatcher("Ana Brant"), Rank(-1)
	for _, name := range []string{"Ana Brant", "Ana Brantley", "Ana Brandt", "Diana Brandt", "Anne Ada Brandt", "Ben Okafor"} {
		rank := compare(name, "")
		if rank <= previous {
			t.Errorf("%s: got rank %d, want more than %d", name, rank, previous)
		}
		previous = rank
	}
}

func TestSplitNear(t *testing.T) {
	for _, tt := range []struct{ matches, near, want int }{{0, 0, 0}, {3, 0, 0}, {0, 30, MaxNear}, {MaxNear - 1, 2, 2}, {MaxNear, 2, 0}} {
		ranks := slices.Concat(slices.Repeat([]Rank{partial}, tt.matches), slices.Repeat([]Rank{nearest}, tt.near))
		if matches, near := SplitNear(ranks, func(r Rank) Rank { return r }); len(matches) != tt.matches || len(near) != tt.want {
			t.Errorf("%+v: got %d matches and %d near ones", tt, len(matches), len(near))
		}
	}
}

// FuzzTypos checks that the distance is symmetric, and that the limit only cuts it off.
func FuzzTypos(f *testing.F) {
	for _, pair := range [][2]string{{"brant", "brandt"}, {"sliva", "silva"}, {"abcd", "badc"}, {"", "a"}, {"太朗", "\xff"}} {
		f.Add(pair[0], pair[1])
	}
	f.Fuzz(func(t *testing.T, a, b string) {
		whole, short := typos(b, a, maxNearLetters)
		if n, ok := typos(a, b, 2); ok != (short && whole <= 2) || ok && n != whole {
			t.Errorf("%q and %q: got %d, %v with a limit, and %d, %v without", a, b, n, ok, whole, short)
		}
		NearMatcher(a)(searchText(b))
	})
}

// BenchmarkNearMatcher searches 20,000 guests.
func BenchmarkNearMatcher(b *testing.B) {
	first, last := strings.Fields("Ana Ben Cleo Dmitri Émile Fatima Giulia Hiroshi"), strings.Fields("Brand Okafo Silv Yamad Schmid Kowalsk Mart")
	texts := make([]string, 20_000)
	for i := range texts {
		texts[i] = searchText(fmt.Sprintf("%s %s%c", first[i%len(first)], last[i%len(last)], 'a'+i%25))
	}
	near := NearMatcher("Ana Brantt")
	for b.Loop() {
		found := 0
		for _, text := range texts {
			if _, ok := near(text); ok {
				found++
			}
		}
		if found == 0 {
			b.Fatal("nobody nearly matches")
		}
	}
}
