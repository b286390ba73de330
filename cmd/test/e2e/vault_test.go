package e2e

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/cmd/internal/harness"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// TestErasedCard: a friend sees a card; its wearer is erased, the keys turn, all views are deleted. Then the card's text and the key that it
// was under are in no answer and in no file.
func TestErasedCard(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	w := harness.StartUp(t, data)
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	halfA, halfB := harness.TapPins(t, alice, bob)
	met, err := w.Deliver(t.Context(), alice.Pin, halfA, halfB)
	if err != nil {
		t.Fatal(err)
	}
	const text = "Alice of the seven seas"
	set := gatewayv1.SetCardRequest_builder{Card: cardv1.Card_builder{
		Name: cardv1.Field_builder{Text: text, Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build(),
	}.Build()}.Build()
	if _, err := gatewayv1.NewGatewayServiceClient(alice.Session).SetCard(t.Context(), set); err != nil {
		t.Fatal(err)
	}
	friends := func(w *harness.Fixture, minSeq uint64) (list *tapv1.ListFriendsResponse) {
		harness.Await(t, "friends with their cards", func() bool {
			var err error
			list, err = w.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: bob.Wearer.String(), MinSeq: minSeq}.Build())
			if err != nil || len(list.GetFriends()) != 1 {
				t.Fatalf("got %v, %v, want one friend", list, err)
			}
			return !list.GetWithoutCards()
		})
		return list
	}
	if got := friends(w, met.GetSeq()).GetFriends()[0].GetCard().GetName(); got != text {
		t.Fatalf("a friend sees %q, want %q", got, text)
	}
	erase := gatewayv1.EraseWearerRequest_builder{Wearer: alice.Wearer.String()}.Build()
	if _, err := gatewayv1.NewOperatorServiceClient(w.GRPC).EraseWearer(harness.WithToken(t.Context(), w.OperatorToken(t, "direct")), erase); err != nil {
		t.Fatal(err)
	}
	if friends(w, 0).GetFriends()[0].HasCard() {
		t.Error("a friend sees the card of an erased wearer")
	}
	_, err = gatewayv1.NewGatewayServiceClient(alice.Session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	harness.WantRefused(t, "the erased wearer", err, codes.Unauthenticated, "SESSION_ENDED")
	w.Stop()

	path := filepath.Join(data, "keys", "vault-000001.key")
	key := []byte(harness.ReadText(t, path))
	yesterday := time.Now().Add(-25 * time.Hour)
	if err := os.Chtimes(path, yesterday, yesterday); err != nil {
		t.Fatal(err)
	}
	harness.RemoveViews(t, data)
	w = harness.StartUp(t, data)
	harness.Await(t, "the turn of the keys", func() bool { _, err := os.Stat(path); return err != nil })
	if err := w.Pair(t.Context(), bob); err != nil {
		t.Fatal(err)
	}
	if friends(w, 0).GetFriends()[0].HasCard() {
		t.Error("behind the turn, a friend sees the card of an erased wearer")
	}
	w.Stop()
	files := 0
	if err := filepath.WalkDir(data, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		files++
		content, err := os.ReadFile(path)
		for what, hidden := range map[string][]byte{"the card's text": []byte(text), "the key": key} {
			if bytes.Contains(content, hidden) {
				t.Errorf("%s holds %s", path, what)
			}
		}
		return err
	}); err != nil || files < 10 {
		t.Errorf("looked at %d files: %v", files, err)
	}
}
