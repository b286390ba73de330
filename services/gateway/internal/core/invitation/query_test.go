package invitation

import (
	"os"
	"strings"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestRank(t *testing.T) {
	jose := gatewayv1.Attendee_builder{Name: "José Díaz", Organisation: "Ørsted A/S", Email: "j.diaz+conf@example.org", Ticket: "K7Q2M-1"}.Build()
	taro := gatewayv1.Attendee_builder{Name: "山田 太郎", Organisation: "サクラ"}.Build()
	named := func(name string) *gatewayv1.Attendee { return gatewayv1.Attendee_builder{Name: name}.Build() }
	for _, tt := range []struct {
		attendee *gatewayv1.Attendee
		query    string
		want     Rank
	}{
		{jose, "jose diaz", wholeField},
		{jose, "Díaz, José", wholeField},
		{jose, "J.Diaz+conf@Example.org", wholeField},
		{jose, "mailto:j.diaz+conf@example.org", wholeField},
		{jose, "#k7q2m-1", wholeField},
		{jose, "José Díaz <j.diaz+conf@example.org>", partial},
		{jose, "K7Q2M", partial},
		{jose, "dia orsted", partial},
		{jose, "jose silva", NoMatch},
		{jose, "...", NoMatch},
		{taro, "山田太郎", wholeField},
		{taro, "太郎　山田", wholeField},
		{taro, "さくら", wholeField},
		{taro, "ｻｸ", partial},
		{nil, "jose", NoMatch},
		{named("Rud\u0435 W\u043erd"), "rude word", wholeField},
		{named("Rude Word"), "rud\u0435", partial},
		{named("\u0412\u0410D \u039d\u0391\u041c\u0395"), "bad name", wholeField},
		{named("r\u03c5de \u03b7i\u03f2k"), "rude nick", wholeField},
		{named("𝐑𝐮𝐝𝐞 Ｗｏｒｄ"), "rude word", wholeField},
		{named("ʀᴜᴅᴇ 🅦🅾🇷ⓓ"), "rude word", wholeField},
		{named("Ru\u200bd\u3164e Wo\u2800r\u00add"), "rude word", wholeField},
		{gatewayv1.Attendee_builder{Organisation: "\u0410\u0441me"}.Build(), "acme", wholeField},
		{named("Наталья Вершинина"), "наталья ВЕРШИНИНА", wholeField},
		{named("НАТАЛЬЯ"), "тал", partial},
		{named("Ив\u0061н"), "иван", wholeField},
		{named("Иван"), "инна", NoMatch},
		{named("Νίκος Γεωργίου"), "ΝΙΚΟΣ γεωργιου", wholeField},
		{named("ΝΙΚΟΣ"), "νίκος", wholeField},
	} {
		if got := parseQuery(tt.query).rank(tt.attendee); got != tt.want {
			t.Errorf("%q in %v: got rank %d, want %d", tt.query, tt.attendee, got, tt.want)
		}
	}
}

func TestCompanionHasSameLookalikes(t *testing.T) {
	script, err := os.ReadFile("../../../../../web/lib/search.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, pairs := range append([]string{secondPairs}, lookalikePairs...) {
		if !strings.Contains(string(script), `"`+pairs+`"`) {
			t.Errorf("search.js lacks %q", pairs)
		}
	}
}

// FuzzQuery checks that any name with a word in it finds its own invitation.
func FuzzQuery(f *testing.F) {
	for _, name := range []string{"José Díaz", "علی\u200cرضا", "O'Brien-Smith", "\xff"} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		q := parseQuery(name)
		if got := q.rank(gatewayv1.Attendee_builder{Name: name}.Build()); len(q.words) > 0 && got > partial {
			t.Errorf("%q does not find itself", name)
		}
	})
}
