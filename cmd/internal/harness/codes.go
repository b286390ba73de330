package harness

import (
	"errors"
	"path/filepath"
	"testing"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/status"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// CodeHolder is a phone that has redeemed a code.
type CodeHolder struct {
	Person
	Code string
}

// CodeEvent is a running event for tests of one-time codes. Every error fails the test.
type CodeEvent struct {
	*Fixture
	T     *testing.T
	desk  *client.Operator
	Codes []string // all that were issued
}

// Start starts the server on a data directory.
func (e *CodeEvent) Start(data string, change ...func(*servecmd.UpCommand)) {
	e.T.Helper()
	e.Fixture = StartUp(e.T, data, append(change, func(c *servecmd.UpCommand) { c.GuestPins = 30 })...)
	token := e.OperatorToken(e.T, "register", "support")
	e.desk = e.Operator(func() (string, error) { return token, nil })
}

// Must fails the test on an error.
func (e *CodeEvent) Must(err error) {
	e.T.Helper()
	if err != nil {
		e.T.Fatal(err)
	}
}

func (e *CodeEvent) issued(code string, err error) string {
	e.T.Helper()
	e.Must(err)
	e.Codes = append(e.Codes, code)
	return code
}

// JoinCode issues a join code.
func (e *CodeEvent) JoinCode() string {
	e.T.Helper()
	return e.issued(e.desk.PinCode(e.T.Context(), 0))
}

// DeskCode issues a desk recovery code for the holder's account.
func (e *CodeEvent) DeskCode(h *CodeHolder) string {
	e.T.Helper()
	r, err := gatewayv1.NewOperatorServiceClient(e.desk).MakePairingCode(e.T.Context(), gatewayv1.MakePairingCodeRequest_builder{Wearer: h.Wearer.String()}.Build())
	return e.issued(r.GetCode(), err)
}

// DeviceCode issues a code that adds a device to the holder's account.
func (e *CodeEvent) DeviceCode(h *CodeHolder) string {
	e.T.Helper()
	code, _, err := h.Session.Over(e.Gateway).DeviceCode(e.T.Context())
	return e.issued(code, err)
}

// RecoveryCode issues the holder's recovery code.
func (e *CodeEvent) RecoveryCode(h *CodeHolder) string {
	e.T.Helper()
	return e.issued(h.Session.Over(e.Gateway).RecoveryCode(e.T.Context()))
}

func (e *CodeEvent) try(pin *client.Pin, code string) (*client.Session, error) {
	return e.Redeem(e.T.Context(), client.NewApp(), client.Redemption{
		Code: code, Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	})
}

// RedeemOnNewPhone redeems a code on a new phone.
func (e *CodeEvent) RedeemOnNewPhone(code string) *CodeHolder {
	e.T.Helper()
	pin := client.NewPin()
	session, err := e.try(pin, code)
	e.Must(err)
	return &CodeHolder{Person{Wearer: session.Wearer(), Pin: pin, Session: session}, code}
}

// Returns checks that the holder's code opens the same account as before, and only for the holder's key.
func (e *CodeEvent) Returns(name string, h *CodeHolder) {
	e.T.Helper()
	e.Refuses(name+", for another key", client.NewPin(), h.Code, gatewayv1.Reason_REASON_CODE_SPENT)
	session, err := e.try(h.Pin, h.Code)
	if err != nil || session.Wearer() != h.Wearer {
		e.T.Fatalf("%s: got %v, want a session of the same wearer", name, err)
	}
	h.Session = session
}

// Refuses checks that redeeming the code fails for this reason.
func (e *CodeEvent) Refuses(name string, pin *client.Pin, code string, reason gatewayv1.Reason) {
	e.T.Helper()
	if _, err := e.try(pin, code); client.ReasonOf(err) != reason {
		e.T.Errorf("%s: got %v, want %v", name, err, reason)
	}
}

// WantSessionEnded checks the metadata from which a page learns whether it may sign in again without asking.
func (e *CodeEvent) WantSessionEnded(name string, s *client.Session, want string) {
	e.T.Helper()
	_, err := s.Over(e.Gateway).Account(e.T.Context())
	got := ""
	for _, detail := range status.Convert(errors.Unwrap(err)).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			got = info.GetMetadata()["session"]
		}
	}
	if client.ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED || got != want {
		e.T.Errorf("%s: got %v, want SESSION_ENDED with session=%q", name, err, want)
	}
}

// Restore restores into a new data directory that has the keys of the lost one, unless that is "".
func (e *CodeEvent) Restore(backups, lost string, flags ...string) (data string, r backup.Result) {
	e.T.Helper()
	data = e.T.TempDir()
	if lost != "" {
		CopyAll(e.T, filepath.Join(lost, "keys"), filepath.Join(data, "keys"))
	}
	RunJSON(e.T, &r, append([]string{"restore", backups, "--data", data}, flags...)...)
	if r.Report.Verdict == audit.Broken || r.Vault.CodesNotStored {
		e.T.Fatalf("restore: got %+v", r)
	}
	return data, r
}

// WantCounts checks the numbers of codes that a restore reports.
func (e *CodeEvent) WantCounts(r backup.Result, rejoined, unused, spent, void int) {
	e.T.Helper()
	if v := r.Vault; r.Rejoined != rejoined || v.Codes != unused || v.CodesSpent != spent || v.CodesVoid != void {
		e.T.Errorf("got %d rejoined and %+v, want %d rejoined and codes: %d unused, %d spent, %d void", r.Rejoined, v, rejoined, unused, spent, void)
	}
}

// RestoreResult is the JSON output of "pinfold restore".
type RestoreResult struct {
	Epoch     uint32       `json:"epoch"`
	Kept      uint64       `json:"kept"`
	Lost      uint64       `json:"lost"`
	Withdrawn int          `json:"withdrawn"`
	Report    audit.Report `json:"audit"`
	Vault     vault.Restored
}
