package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/rules"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestFinish: Games that have closed are finished by two commands of a person, and then nothing is left that names anybody. A wearer who
// has no app is erased before.
func TestFinish(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file, token := filepath.Join(dir, "rules.json"), filepath.Join(dir, "token")
	closed := strings.Replace(string(rules.Default()), "{", `{ "opens": "2021-07-23T00:00:00+09:00", "closes": "2021-08-08T00:00:00+09:00",`, 1)
	if err := os.WriteFile(file, []byte(closed), 0o600); err != nil {
		t.Fatal(err)
	}
	w := harness.StartUp(t, t.TempDir(), func(up *servecmd.UpCommand) { up.Rules = cmdutil.RulesFile(file) })
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	for _, p := range []*harness.Person{alice, bob} {
		w.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Somebody", Audience: cardv1.Audience_AUDIENCE_EVERYONE}.Build()})
	}
	if err := os.WriteFile(token, []byte(w.OperatorToken(t, "direct", "support")), 0o600); err != nil {
		t.Fatal(err)
	}
	admin := func(args ...string) string {
		return harness.MustRun(t, append(append([]string{"admin"}, args...), "--yes", "--gateway", w.At.Gateway, "--token", token)...)
	}
	admin("erase", bob.Wearer.String())
	_, err := bob.Session.Face(t.Context(), 0)
	harness.WantRefused(t, "who was erased", err, codes.Unauthenticated, "SESSION_ENDED")
	if said := admin("wind-down", "--finish"); !strings.Contains(said, "1 sessions") || !strings.Contains(said, "1 cards") {
		t.Errorf("got %q, want one session ended and one card destroyed", said)
	}
	_, err = gatewayv1.NewGatewayServiceClient(alice.Session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	harness.WantRefused(t, "the card", err, codes.FailedPrecondition, "SESSION_ENDED")
	if !strings.Contains(err.Error(), "the organiser has finished") {
		t.Errorf("got %v, want the finish as the cause", err)
	}
	if games, err := w.API.GetGames(t.Context(), nil); !games.GetFinished() {
		t.Errorf("got %v, %v, want finished Games", games, err)
	}
	if _, err := os.Stat(filepath.Join(w.Data, "keys", "vault-000001.key")); err == nil {
		t.Error("the key of the cards is still there")
	}
}
