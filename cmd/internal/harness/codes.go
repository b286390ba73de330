package harness

import (
	"path/filepath"
	"testing"

	"pinfold/audit"
	"pinfold/audit/backup"
	"pinfold/client"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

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
	e.desk = e.OperatorWith(e.T, "register", "support")
}

// Event returns the part of e that works with any gateway. It is valid until the next Start.
func (e *CodeEvent) Event() eventtest.Event {
	return eventtest.Event{Apps: e.Apps, T: e.T, Issuer: e.desk}
}

// Must fails the test on an error.
func (e *CodeEvent) Must(err error) { e.T.Helper(); eventtest.NoError(e.T, err) }

func (e *CodeEvent) issued(code string) string {
	e.Codes = append(e.Codes, code)
	return code
}

// JoinCode calls [eventtest.Event.JoinCode].
func (e *CodeEvent) JoinCode() string {
	e.T.Helper()
	return e.issued(e.Event().JoinCode())
}

// DeskCode calls [eventtest.Event.DeskCode].
func (e *CodeEvent) DeskCode(h *CodeHolder) string {
	e.T.Helper()
	return e.issued(e.Event().DeskCode(h))
}

// DeviceCode calls [eventtest.Event.DeviceCode].
func (e *CodeEvent) DeviceCode(h *CodeHolder) string {
	e.T.Helper()
	return e.issued(e.Event().DeviceCode(h))
}

// RecoveryCode calls [eventtest.Event.RecoveryCode].
func (e *CodeEvent) RecoveryCode(h *CodeHolder) string {
	e.T.Helper()
	return e.issued(e.Event().RecoveryCode(h))
}

// RedeemOnNewPhone calls [eventtest.Event.RedeemOnNewPhone].
func (e *CodeEvent) RedeemOnNewPhone(code string) *CodeHolder {
	e.T.Helper()
	return e.Event().RedeemOnNewPhone(code)
}

// Returns calls [eventtest.Event.Returns].
func (e *CodeEvent) Returns(name string, h *CodeHolder) {
	e.T.Helper()
	e.Event().Returns(name, h)
}

// Refuses calls [eventtest.Event.Refuses].
func (e *CodeEvent) Refuses(name string, pin *client.Pin, code string, reason gatewayv1.Reason) {
	e.T.Helper()
	e.Event().Refuses(name, pin, code, reason)
}

// WantSessionEnded calls [eventtest.Event.WantSessionEnded].
func (e *CodeEvent) WantSessionEnded(name string, s *client.Session, want string) {
	e.T.Helper()
	e.Event().WantSessionEnded(name, s, want)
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
