package wall_test

import (
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/social/wall"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestPinKeepsDelay: Ann meets Ben, who is not on the wall, and immediately puts her new awards on her pin. The wall must not reveal the
// meeting through her pin, or through the friend count that her team's standing adds up.
func TestPinKeepsDelay(t *testing.T) {
	p := newPlayer()
	var ann *gatewayv1.WallPerson
	play := func(commands ...string) {
		t.Helper()
		for _, command := range commands {
			if err := p.play(strings.Fields(command)); err != nil {
				t.Fatal(err)
			}
		}
		change, _ := p.wall.Next()
		for m := range p.viewing.Messages(change) {
			for _, ann = range m.GetPeople() {
				if ann.GetName() != "ann" {
					t.Fatalf("the wall shows %v", ann)
				}
			}
		}
	}
	design := enamel.Default("ann")
	p.wall.Allow(id("ann"), wall.Card{Name: "ann", Design: design, Team: "oz"})
	play("pair ann ben", "friends ann ben", "background ann judo", "medal ann bronze")
	design.Background, design.Ribbon = "judo", "bronze"
	p.wall.Allow(id("ann"), wall.Card{Name: "ann", Design: design, Team: "oz"})

	play("wait 89")
	if d := ann.GetDesign(); d.GetMotif() != design.Motif || d.GetBackground()+d.GetRibbon()+ann.GetMedal() != "" || ann.GetFriends() != 0 {
		t.Errorf("after 89 s: got %v, want the pin without its awards, and no friend", ann)
	}
	play("wait 1")
	if ann.GetDesign().GetBackground() != "judo" || ann.GetMedal() != "bronze" || ann.GetFriends() != 1 || ann.GetTeam() != "oz" {
		t.Errorf("after 90 s: got %v, want the awards and the friend", ann)
	}

	play("pair cho", "friends ann cho", "background ann golf")
	design.Background = "golf"
	p.wall.Allow(id("ann"), wall.Card{Name: "ann", Design: design, Team: "oz"})
	for _, step := range [][2]string{{"wait 89", "judo"}, {"wait 1", "golf"}} {
		if play(step[0]); ann.GetDesign().GetBackground() != step[1] {
			t.Errorf("a second unlock, %s: got %v, want %s", step[0], ann, step[1])
		}
	}
}
