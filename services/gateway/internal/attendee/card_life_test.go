package attendee_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"pinfold/client"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
	"pinfold/services/gateway/internal/apitest"
)

// guesses are what somebody may put into the fields of requests.
type guesses map[protoreflect.Name][]protoreflect.Value

func asTexts(texts ...string) (values []protoreflect.Value) {
	for _, text := range texts {
		values = append(values, protoreflect.ValueOfString(text))
	}
	return values
}

// told returns all that the reads of a gateway tell a person who asks with nothing, and with all that is guessed.
func (l *lives) told(gateway int, p *eventtest.Person, g guesses) string {
	l.t.Helper()
	var all strings.Builder
	for _, method := range methods() {
		name := string(method.Name())
		if method.Parent().Name() != "GatewayService" || !reads.MatchString(name) {
			continue
		}
		for _, request := range g.requests(method.Input()) {
			answer := dynamicpb.NewMessage(method.Output())
			err := eventtest.Retrying{ClientConnInterface: l.sessions[p][gateway]}.Invoke(l.t.Context(), "/"+string(method.Parent().FullName())+"/"+name, request, answer)
			fmt.Fprintf(&all, "%s: %s%v\n", name, prototext.Format(answer), err)
		}
	}
	return all.String()
}

var reads = regexp.MustCompile("^(Get|List|ExportFriends)")

// requests returns an empty one, and one for each way to fill it.
func (g guesses) requests(of protoreflect.MessageDescriptor) []*dynamicpb.Message {
	list := []*dynamicpb.Message{dynamicpb.NewMessage(of)}
	for i := range of.Fields().Len() {
		field := of.Fields().Get(i)
		for _, request := range list {
			for _, value := range g[field.Name()] {
				with := proto.CloneOf(request)
				with.Set(field, value)
				list = append(list, with)
			}
		}
	}
	return list
}

// TestCardLife: what a card says is seen by friends, while they are friends, and by nobody else, by whatever call.
func TestCardLife(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	friendsOnly := cardv1.Audience_AUDIENCE_FRIENDS
	l.app().EditCard(func(c *cardv1.Card) {
		c.SetName(eventtest.Field("Alice of everyone", cardv1.Audience_AUDIENCE_EVERYONE))
		c.SetOrganisation(eventtest.Field("first words", friendsOnly))
		c.SetNote(eventtest.Field("own words", cardv1.Audience_AUDIENCE_UNSPECIFIED))
	})
	seq := l.app().CarryTap(l.alice, l.bob)
	second := l.app().CarryTap(l.bob, l.carol)
	l.settled(second)
	sees := func(words string) func(int) bool {
		return func(gateway int) bool {
			card, err := l.sessions[l.bob][gateway].Card(t.Context(), l.alice.Wearer, seq)
			return err == nil && card.GetOrganisation() == words && card.GetNote() == "" // not what is for nobody
		}
	}
	l.everywhere("a friend sees it", sees("first words"))
	l.app().EditCard(func(c *cardv1.Card) { c.SetOrganisation(eventtest.Field("second words", friendsOnly)) })
	l.everywhere("a friend sees the change", sees("second words"))

	// A stranger guesses wearers, and brings the page tokens that the friend is given.
	friends, err := gatewayv1.NewGatewayServiceClient(l.bob.Session).ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{PageSize: 1, MinSeq: second}.Build())
	if err != nil || friends.GetNextPageToken() == "" {
		t.Fatalf("got %v, %v, want a page and a token", friends, err)
	}
	guessed := guesses{
		"wearer":     asTexts(l.alice.Wearer.String(), l.bob.Wearer.String(), client.WearerID{1}.String()),
		"page_token": asTexts(friends.GetNextPageToken(), fmt.Sprint(seq), fmt.Sprint(seq+1), l.bob.Wearer.String()),
		"friendship": {protoreflect.ValueOfUint64(seq)},
	}
	hidden := func(p *eventtest.Person, words string) func(int) bool {
		return func(gateway int) bool { return !strings.Contains(l.told(gateway, p, guessed), words) }
	}
	if !hidden(l.carol, " words")(0) || !hidden(l.carol, " words")(1) {
		t.Error("a stranger sees what is for friends")
	}
	if hidden(l.carol, "Alice of everyone")(0) || hidden(l.bob, "second words")(0) || !hidden(l.bob, "own words")(0) {
		t.Error("want that everyone sees the name, a friend what is for friends, and neither the rest")
	}

	l.app().EditCard(func(c *cardv1.Card) { c.SetGhost(true) })
	l.everywhere("a ghost is not seen by a friend", hidden(l.bob, "second words"))
	l.everywhere("nor by a stranger", hidden(l.carol, "Alice of everyone"))
	l.app().EditCard(func(c *cardv1.Card) { c.SetGhost(false) })
	l.everywhere("a friend sees it again", sees("second words"))

	if _, err := l.alice.Session.Unfriend(t.Context(), seq, l.alice.Pin.Counter()); err != nil {
		t.Fatal(err)
	}
	l.everywhere("a former friend sees nothing", hidden(l.bob, " words"))
	seq = l.app().CarryTap(l.alice, l.bob)
	l.everywhere("friends again", sees("second words"))
	if _, err := l.alice.Session.Block(t.Context(), l.bob.Wearer, 0, l.alice.Pin.Counter()); err != nil {
		t.Fatal(err)
	}
	l.everywhere("one who is blocked sees nothing", hidden(l.bob, " words"))

	seq = l.app().CarryTap(l.alice, l.carol)
	if card, err := l.carol.Session.Card(t.Context(), l.alice.Wearer, seq); err != nil || card.GetOrganisation() != "second words" {
		t.Errorf("another friend: got %v, %v", card, err)
	}
	if err := l.alice.Session.EraseMe(t.Context()); err != nil {
		t.Fatal(err)
	}
	l.everywhere("what was erased is seen by nobody", hidden(l.carol, " words"))
	l.everywhere("nor is the name", hidden(l.carol, "Alice of everyone"))
	if p, err := l.carol.Session.Pair(t.Context(), l.alice.Wearer, 0); err != nil || p.GetFriendship() != seq {
		t.Errorf("got %v, %v, want that the friendship counts on", p, err)
	}
	if _, err = l.sessions[l.alice][1].MyCard(t.Context()); client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
		t.Errorf("the erased one: got %v, want SESSION_ENDED", err)
	}
}

// TestUnfriended: what ended a friendship holds against taps from before that come late, and ends none that was made since.
func TestUnfriended(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	ctx, own := t.Context(), l.alice.Session
	wantFriends := func(what string, minSeq, want uint64) {
		t.Helper()
		for _, sides := range [][2]*eventtest.Person{{l.alice, l.bob}, {l.bob, l.alice}} {
			if p, err := sides[0].Session.Pair(ctx, sides[1].Wearer, minSeq); err != nil || p.GetFriendship() != want {
				t.Errorf("%s: got %v, %v, want the friendship %d", what, p, err, want)
			}
		}
	}
	first := l.app().CarryTap(l.alice, l.bob)
	wantFriends("at first", first, first)
	late, lateToo := eventtest.TapPins(t, l.alice, l.bob)
	for range 2 { // again is no error
		if _, err := own.Unfriend(ctx, first, l.alice.Pin.Counter()); err != nil {
			t.Fatal(err)
		}
	}
	wantFriends("a tap from before", l.app().Carry(late, lateToo), 0)
	second := l.app().CarryTap(l.alice, l.bob)
	wantFriends("a tap from after", second, second)
	_, err := own.Unfriend(ctx, first, 0)
	eventtest.WantRefused(t, "to end the first one again", err, codes.FailedPrecondition, "STALE")
	wantFriends("after that", 0, second)
	_, err = l.carol.Session.Unfriend(ctx, second, 0)
	eventtest.WantRefused(t, "to end that of others", err, codes.NotFound, "NOT_FRIENDS")
}

// TestBlockSides: who blocks sees it, and can take it back. Who is blocked is told, by every read, what another one is told whose
// friendship has merely ended.
func TestBlockSides(t *testing.T) {
	t.Parallel()
	l := startLives(t)
	ctx, own := t.Context(), l.alice.Session
	withBob, withCarol := l.app().CarryTap(l.alice, l.bob), l.app().CarryTap(l.alice, l.carol)
	if _, err := own.Unfriend(ctx, withCarol, 0); err != nil {
		t.Fatal(err)
	}
	block, err := own.Block(ctx, l.bob.Wearer, 0, 0)
	if err != nil || !block.GetBlocked() || block.GetFriendship() != 0 {
		t.Fatalf("got %v, %v, want that he is blocked", block, err)
	}
	l.settled(l.app().CarryTap(l.alice, l.bob)) // which makes them no friends

	blocked := 0
	for p, err := range own.Blocked(ctx, 0) {
		if blocked++; err != nil || p.GetWearer() != l.bob.Wearer.String() || p.GetLastBlock() != block.GetLastBlock() {
			t.Errorf("she has blocked %v, %v, want him", p, err)
		}
	}
	if blocked != 1 {
		t.Errorf("she has blocked %d, want 1", blocked)
	}
	for gateway := range l.at {
		told := func(p *eventtest.Person, friendship uint64) string {
			return anybody.ReplaceAllString(l.told(gateway, p, guesses{
				"wearer": asTexts(l.alice.Wearer.String()), "friendship": {protoreflect.ValueOfUint64(friendship)},
			}), "N")
		}
		bob, carol := told(l.bob, withBob), told(l.carol, withCarol)
		if bob != carol || strings.Contains(strings.ToUpper(bob), "BLOCKED: TRUE") || strings.Contains(bob, "REFUSAL_BLOCKED") {
			t.Errorf("gateway %d: who is blocked is told:\n%s\nand who is not:\n%s", gateway, bob, carol)
		}
	}

	_, err = own.Block(ctx, l.bob.Wearer, 0, 1)
	eventtest.WantRefused(t, "a block by who has not seen the first", err, codes.FailedPrecondition, "STALE")
	if p, err := own.Unblock(ctx, l.bob.Wearer, block.GetLastBlock()); err != nil || p.GetBlocked() {
		t.Errorf("got %v, %v, want that he is blocked no more", p, err)
	}
	seq := l.app().CarryTap(l.alice, l.bob)
	if p, err := l.bob.Session.Pair(ctx, l.alice.Wearer, seq); err != nil || p.GetFriendship() != seq {
		t.Errorf("got %v, %v, want that they are friends again", p, err)
	}
}

// anybody finds what differs between two people of whom the same is told: ids, sequences and times.
var anybody = regexp.MustCompile(`"[a-z2-7]{26}"|"[0-9a-f]{16,32}"|\b[0-9]+\b`)

// TestYoungActs: who opens a session with a found pin can neither export nor erase its wearer, whose older session is told, and refuses.
func TestYoungActs(t *testing.T) {
	t.Parallel()
	w := apitest.Start(t)
	alice, bob := eventtest.NewPerson(1), eventtest.NewPerson(2)
	w.Enrol(t, alice, bob)
	if _, err := bob.Session.SetCard(t.Context(), cardv1.Card_builder{Name: eventtest.Field("Bob's own", cardv1.Audience_AUDIENCE_FRIENDS)}.Build(), 0); err != nil {
		t.Fatal(err)
	}
	one, other := eventtest.TapPins(t, alice, bob)
	delivered, err := alice.Session.Deliver(t.Context(), one, other)
	if err != nil {
		t.Fatal(err)
	}
	if card, err := alice.Session.Card(t.Context(), bob.Wearer, delivered.GetSeq()); err != nil || card.GetName() != "Bob's own" {
		t.Fatalf("got %v, %v, want her friend's card", card, err)
	}
	finder, err := w.Enter(t.Context(), client.NewApp(), alice.Pin.ID(), func(c client.Challenge) client.Signed { return alice.Pin.Prove(c, client.Now()) }, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, exported := finder.ExportMe(t.Context())
	asked := map[string]error{"export": exported, "erase": finder.EraseMe(t.Context())}
	eventtest.Await(t, "both acts, which the vault's watch brings", func() bool {
		acts, err := alice.Session.Acts(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return len(acts) == len(asked)
	})
	for what, err := range asked {
		wait, waits := client.WaitOf(err)
		if in := time.Until(time.UnixMilli(int64(wait.Due))); !waits || in < 23*time.Hour || in > 24*time.Hour {
			t.Errorf("%s: got %v, want a wait of a day", what, err)
		}
		eventtest.WantRefused(t, "refused by itself", finder.RefuseAct(t.Context(), wait.Act), codes.PermissionDenied, "NOT_ALLOWED")
		if err := alice.Session.RefuseAct(t.Context(), wait.Act); err != nil {
			t.Error(err)
		}
	}
	eventtest.WantRefused(t, "to erase, again", finder.EraseMe(t.Context()), codes.FailedPrecondition, "ACT_REFUSED")

	file, err := alice.Session.ExportMe(t.Context())
	if err != nil || !strings.Contains(string(file), bob.Wearer.String()) || strings.Contains(string(file), "Bob's own") {
		t.Errorf("got %s, %v, want her friend's number, and not what stands on his card", file, err)
	}
}
