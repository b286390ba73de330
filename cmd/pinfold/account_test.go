package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestAccountRecovery takes one account through every kind of code, with a friendship that must survive, and audits the log.
func TestAccountRecovery(t *testing.T) {
	data := t.TempDir()
	w := startUp(t, data, func(c *upCommand) { c.GuestPins = 1 })
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	token := filepath.Join(t.TempDir(), "desk.token")
	must(os.WriteFile(token, []byte(w.operatorToken(t, "register", "support")), 0o600))
	admin := func(args ...string) string {
		t.Helper()
		return mustRun(t, append(append([]string{"admin"}, args...), "--gateway", w.at.Gateway, "--token", token)...)
	}
	redeem := func(code string) *person {
		t.Helper()
		p := &person{pin: client.NewPin()}
		var err error
		p.session, err = w.Redeem(ctx, client.NewApp(), client.Redemption{
			Code: code, Key: p.pin.Key(), Prove: func(c client.Challenge) client.Signed { return p.pin.Prove(c, client.Now()) },
		})
		must(err)
		return p
	}
	supportID := func(p *person, separator string) string {
		id := strings.ToUpper(p.pin.ID().String())
		return strings.Join([]string{id[:4], id[4:8], id[8:12], id[12:]}, separator)
	}

	ana, ben := redeem(admin("code")), newPerson(1)
	w.register(t, ben, newPerson(2)) // so that Ben's registration is not next to his pairing
	w.enrol(t, ben)
	if account, err := ben.session.Account(ctx); err != nil || len(account.GetPins()) != 1 || !account.GetPins()[0].GetHardware() {
		t.Errorf("got %v, %v; want one hardware pin", account, err)
	}
	code, _, err := ana.session.DeviceCode(ctx)
	must(err)
	laptop := redeem(code)
	code, err = ana.session.RecoveryCode(ctx)
	must(err)
	recovered := redeem(code)
	halfA, halfB := tapPins(t, laptop, ben)
	delivered, err := ben.session.Deliver(ctx, halfA, halfB)
	must(err)
	_, err = ben.session.Face(ctx, delivered.GetSeq())
	must(err)

	wearer := ana.session.Wearer().String()
	var found foundReport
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
	account, err := phone.session.Account(ctx)
	must(err)
	for _, pin := range account.GetPins() {
		if pin.GetRetired() == (pin.GetPin() == phone.pin.ID().String()) || len(account.GetPins()) != 4 {
			t.Fatalf("got %v, want four pins, of which only the new one is active", account)
		}
	}
	must(json.Unmarshal([]byte(admin("find", supportID(phone, "-"), "--output", "json")), &found))
	if found.Wearer != wearer || found.Friends != 1 || len(found.Sessions) != 1 {
		t.Errorf("after desk recovery: got %+v, want the same wearer with a friend and one session", found)
	}
	_, err = phone.session.RecoveryCode(ctx) // no older session is left to wait for
	must(err)

	w.stop()
	if v := verifyJSON(t, exitOK, "--data", data); len(v.Findings) > 0 {
		t.Errorf("audit: %v", v.Findings)
	}
}
