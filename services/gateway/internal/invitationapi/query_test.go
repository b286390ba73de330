package invitationapi

import (
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

func TestRank(t *testing.T) {
	jose := gatewayv1.Attendee_builder{Name: "José Díaz", Organisation: "Ørsted A/S", Email: "j.diaz+conf@example.org", Ticket: "K7Q2M-1"}.Build()
	taro := gatewayv1.Attendee_builder{Name: "山田 太郎", Organisation: "サクラ"}.Build()
	for _, tt := range []struct {
		attendee *gatewayv1.Attendee
		query    string
		want     rank
	}{
		{jose, "jose diaz", wholeField},
		{jose, "Díaz, José", wholeField},
		{jose, "J.Diaz+conf@Example.org", wholeField},
		{jose, "mailto:j.diaz+conf@example.org", wholeField},
		{jose, "#k7q2m-1", wholeField},
		{jose, "José Díaz <j.diaz+conf@example.org>", partial},
		{jose, "K7Q2M", partial},
		{jose, "dia orsted", partial},
		{jose, "jose silva", noMatch},
		{jose, "...", noMatch},
		{taro, "山田太郎", wholeField},
		{taro, "太郎　山田", wholeField},
		{taro, "さくら", wholeField},
		{taro, "ｻｸ", partial},
		{nil, "jose", noMatch},
	} {
		if got := parseQuery(tt.query).rank(tt.attendee); got != tt.want {
			t.Errorf("%q in %v: got rank %d, want %d", tt.query, tt.attendee, got, tt.want)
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
		if got := q.rank(gatewayv1.Attendee_builder{Name: name}.Build()); len(q.words) > 0 && got == noMatch {
			t.Errorf("%q does not find itself", name)
		}
	})
}
