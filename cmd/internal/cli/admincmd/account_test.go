package admincmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/cmd/internal/cli/admincmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestAccountRecovery takes one account through every kind of code, with a friendship that must survive, and audits the log.
func TestAccountRecovery(t *testing.T) {
	data := t.TempDir()
	w := harness.StartUp(t, data, func(c *servecmd.UpCommand) { c.GuestPins = 1 })
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	token := filepath.Join(t.TempDir(), "desk.token")
	must(os.WriteFile(token, []byte(w.OperatorToken(t, "register", "support")), 0o600))
	admin := func(args ...string) string {
		t.Helper()
		return harness.MustRun(t, append(append([]string{"admin"}, args...), "--gateway", w.At.Gateway, "--token", token)...)
	}
	redeem := func(code string) *harness.Person {
		t.Helper()
		p := &harness.Person{Pin: client.NewPin()}
		var err error
		p.Session, err = w.Redeem(ctx, client.NewApp(), client.Redemption{
			Code: code, Key: p.Pin.Key(), Prove: func(c client.Challenge) client.Signed { return p.Pin.Prove(c, client.Now()) },
		})
		must(err)
		return p
	}
	supportID := func(p *harness.Person, separator string) string {
		id := strings.ToUpper(p.Pin.ID().String())
		return strings.Join([]string{id[:4], id[4:8], id[8:12], id[12:]}, separator)
	}

	ana, ben := redeem(admin("code")), harness.NewPerson(1)
	w.Register(t, ben, harness.NewPerson(2)) // so that Ben's registration is not next to his pairing
	w.Enrol(t, ben)
	if account, err := ben.Session.Account(ctx); err != nil || len(account.GetPins()) != 1 || !account.GetPins()[0].GetHardware() {
		t.Errorf("got %v, %v; want one hardware pin", account, err)
	}
	code, _, err := ana.Session.DeviceCode(ctx)
	must(err)
	laptop := redeem(code)
	code, err = ana.Session.RecoveryCode(ctx)
	must(err)
	recovered := redeem(code)
	halfA, halfB := harness.TapPins(t, laptop, ben)
	delivered, err := ben.Session.Deliver(ctx, halfA, halfB)
	must(err)
	_, err = ben.Session.Face(ctx, delivered.GetSeq())
	must(err)

	wearer := ana.Session.Wearer().String()
	var found admincmd.FoundReport
	must(json.Unmarshal([]byte(admin("find", supportID(recovered, "-"), "--output", "json")), &found))
	if found.Wearer != wearer || len(found.Pins) != 3 || found.Friends != 1 {
		t.Errorf("admin find: got %+v, want wearer %s with three pins and a friend", found, wearer)
	}
	byRPC, err := gatewayv1.NewOperatorServiceClient(w.Operator(client.TokenFile(token))).FindWearer(ctx, gatewayv1.FindWearerRequest_builder{Pin: supportID(ana, " ")}.Build())
	if err != nil || byRPC.GetWearer() != wearer {
		t.Errorf("FindWearer: got %v, %v", byRPC, err)
	}
	admin("timeline", supportID(ana, ":"))

	phone := redeem(admin("replace", supportID(ana, " "), "--reason", "lost", "--yes"))
	account, err := phone.Session.Account(ctx)
	must(err)
	for _, pin := range account.GetPins() {
		if pin.GetRetired() == (pin.GetPin() == phone.Pin.ID().String()) || len(account.GetPins()) != 4 {
			t.Fatalf("got %v, want four pins, of which only the new one is active", account)
		}
	}
	must(json.Unmarshal([]byte(admin("find", supportID(phone, "-"), "--output", "json")), &found))
	if found.Wearer != wearer || found.Friends != 1 || len(found.Sessions) != 1 {
		t.Errorf("after desk recovery: got %+v, want the same wearer with a friend and one session", found)
	}
	_, err = phone.Session.RecoveryCode(ctx) // no older session is left to wait for
	must(err)

	w.Stop()
	if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); len(v.Findings) > 0 {
		t.Errorf("audit: %v", v.Findings)
	}
}
