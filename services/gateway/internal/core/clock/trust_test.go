package clock

import (
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/testkit/eventtest"
	"pinfold/internal/vault"
	"pinfold/services/gateway/internal/gatewaytest"
)

// machine is a log, a vault and a gateway that share a clock. The test makes each tick.
type machine struct {
	*node
	t     *testing.T
	now   fact.UnixMilli
	facts *eventlog.Memory
	vault *vault.Vault
}

func startMachine(t *testing.T) *machine {
	m := &machine{t: t, now: somewhen, vault: gatewaytest.OpenVault(t)}
	eventtest.Await(t, "the vault", func() bool { return m.vault.ReadyNow() == nil })
	m.facts = eventlog.NewMemory(m.clock, eventlog.Faults{})
	gatewaytest.Begin(t, m.facts, rules.Tokyo2020(), m.now)
	m.restart()
	return m
}

func (m *machine) clock() fact.UnixMilli { return m.now }

func (m *machine) restart() {
	m.node = startNode(m.t, m.facts, func(o *Options) { o.Now, o.Vault = m.clock, m.vault })
	eventtest.NoError(m.t, m.Runner.Wait(m.t.Context(), m.Start))
}

// run lets time pass on the system clock and the monotonic one, with a tick every ten minutes.
func (m *machine) run(d time.Duration) {
	m.t.Helper()
	const step = 10 * time.Minute
	for range d / step {
		m.now, m.began = m.now.Add(step), m.began.Add(-step)
		eventtest.NoError(m.t, m.claimTime(m.t.Context()))
	}
}

func (m *machine) confirm() {
	_, err := m.facts.Append(m.t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.TimeCorrected{Time: m.now}}}})
	eventtest.NoError(m.t, err)
	m.restart()
}

func (m *machine) wantTrusted(when string) {
	m.t.Helper()
	if got := m.Check(); got != (Trust{Reached: m.now}) || len(m.Reasons()) > 0 {
		m.t.Fatalf("%s: got %+v and %q, want the clock trusted", when, got, m.Reasons())
	}
}

func (m *machine) wantJumped(when string) {
	m.t.Helper()
	if got := m.Check(); !got.Jumped || got.Reached > somewhen.Add(2*doubtFor) || len(m.Reasons()) != 1 {
		m.t.Fatalf("%s: got %+v and %q, want a jump from %v", when, got, m.Reasons(), somewhen)
	}
}

func TestJumpWaitsForConfirmation(t *testing.T) {
	m := startMachine(t)
	for range 2 { // a second jump must not replace the first
		m.now = m.now.Add(3 * day)
		m.wantJumped("before the next tick")
		m.run(2 * doubtFor)
		if got := gatewaytest.FoldTime(t, m.Runner); got != m.now {
			t.Fatalf("the log's time is %v, want %v", got, m.now)
		}
		m.wantJumped("after the log has followed")
		m.restart()
		m.run(2 * day)
		m.wantJumped("days after a restart")
	}
	m.confirm()
	m.wantTrusted("after the confirmation")

	m.now = m.now.Add(3 * day)
	if m.run(2 * doubtFor); !m.Check().Jumped {
		t.Error("an earlier confirmation covers a new jump")
	}
}

func TestFixedClockNeedsNoConfirmation(t *testing.T) {
	for _, jump := range []time.Duration{365 * day, -365 * day} {
		m := startMachine(t)
		m.now = m.now.Add(jump)
		m.run(doubtFor / 2)
		m.wantJumped("while the clock is wrong")
		m.now = m.now.Add(-jump)
		m.wantTrusted("once it is fixed")
		m.run(3 * day)
		m.wantTrusted("after idle days")
	}
}
