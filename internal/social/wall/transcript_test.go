package wall_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/wall"
	"pinfold/internal/testkit/transcript"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestTranscript replays testdata/wall.txt. After a change to the wall's rules, review every line that -rewrite changes.
//
//	pair WEARER...                 gives each a pin
//	allow WEARER [ORGANISATION]    and withdraw WEARER, erase WEARER
//	friends A B, end A B           medal WEARER bronze|silver|gold, background WEARER SPORT, choose WEARER SPORT
//	revoke                         the last award
//	wait SECONDS
//	look                           prints the updates that a viewer receives since the previous look
func TestTranscript(t *testing.T) {
	transcript.Run(t, "testdata/wall.txt", func(t *testing.T) transcript.Interpreter {
		p := newPlayer()
		return func(command string) string {
			if command == "look" {
				return p.look()
			}
			if err := p.play(strings.Fields(command)); err != nil {
				t.Fatalf("%s: %v", command, err)
			}
			return ""
		}
	})
}

// player carries out the commands.
type player struct {
	wall    *wall.Wall
	viewing wall.Viewing
	now     fact.UnixMilli
	last    fact.Seq
	awarded fact.Seq
}

func newPlayer() *player {
	p := &player{wall: wall.New(rand.New(rand.NewPCG(1, 1)))}
	for range p.viewing.Messages(p.wall.Whole()) { // nobody yet: numbers are given as people come
	}
	return p
}

func id(name string) (w fact.WearerID) {
	copy(w[:], name)
	return w
}

func pair(a, b string) (lo, hi fact.WearerID) { return id(min(a, b)), id(max(a, b)) }

func (p *player) step(f fact.Fact) {
	p.last++
	if f.Family() == fact.Award {
		p.awarded = p.last
	}
	p.wall.Step(fact.Entry{Seq: p.last, Stored: p.now, Record: fact.Record{Fact: f, Derivation: fact.Derivation{Cause: p.last}}})
}

func (p *player) play(words []string) error {
	a, b := words[min(1, len(words)-1)], words[len(words)-1]
	lo, hi := pair(a, b)
	switch words[0] {
	case "pair":
		for _, name := range words[1:] {
			p.step(fact.PinPaired{Wearer: id(name)})
		}
	case "allow":
		p.wall.Allow(id(a), wall.Card{Name: a, Organisation: strings.Join(words[2:], " ")})
	case "withdraw":
		p.wall.Withdraw(id(a))
	case "erase":
		p.step(fact.WearerErased{Wearer: id(a)})
	case "friends":
		p.step(fact.FriendshipFormed{Lo: lo, Hi: hi})
	case "end":
		p.step(fact.FriendshipEnded{Lo: lo, Hi: hi})
	case "medal":
		p.step(fact.MedalAwarded{Wearer: id(a), Medal: map[string]fact.Medal{"bronze": fact.Bronze, "silver": fact.Silver, "gold": fact.Gold}[b]})
	case "background":
		p.step(fact.BackgroundUnlocked{Wearer: id(a), Background: b})
	case "choose":
		p.step(fact.BackgroundChosen{Wearer: id(a), Background: b})
	case "revoke":
		p.step(fact.AwardRevoked{Cause: p.awarded})
	case "wait":
		seconds, err := strconv.Atoi(a)
		p.now = p.now.Add(time.Duration(seconds) * time.Second)
		p.wall.Pass(p.now)
		return err
	default:
		return fmt.Errorf("no such command")
	}
	return nil
}

// look returns what is told since the last look.
func (p *player) look() string {
	change, news := p.wall.Next()
	if !news {
		return "nothing"
	}
	var lines []string
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	for m := range p.viewing.Messages(change) {
		for _, number := range m.GetGone() {
			add("%d is gone", number)
		}
		for _, one := range m.GetPeople() {
			add("%d is %q of %q, friends %d, medal %q, background %q",
				one.GetNumber(), one.GetName(), one.GetOrganisation(), one.GetFriends(), one.GetMedal(), one.GetBackground())
		}
		for _, f := range m.GetFriendships() {
			add("%d and %d are friends, since %d s", f.GetA(), f.GetB(), f.GetTime()/1000)
		}
		for _, f := range m.GetEnded() {
			add("%d and %d are friends no more", f.GetA(), f.GetB())
		}
		if n := m.GetSparks(); n > 0 {
			add("sparks: %d", n)
		}
		if t := m.GetTotals(); t != nil {
			add("friendships %d, bronze %d, silver %d, gold %d", t.GetFriendships(), t.GetBronze(), t.GetSilver(), t.GetGold())
		}
		for _, l := range m.GetLeaders() {
			add("%s", place(l))
		}
	}
	return strings.Join(lines, "\n")
}

func place(l *gatewayv1.WallPlace) string {
	if l.GetRank() == 0 {
		return "nobody leads"
	}
	if l.GetNumber() == 0 {
		return fmt.Sprintf("rank %d: somebody", l.GetRank())
	}
	return fmt.Sprintf("rank %d: %d with %d", l.GetRank(), l.GetNumber(), l.GetFriends())
}
