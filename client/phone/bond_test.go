package phone

import (
	"errors"
	"testing"
	"testing/synctest"

	"pinfold/client"
	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// onRadio prepares a pin that accepts only Hello and Prove while *bonded is false.
func onRadio(bonded *bool) func(*linktest.Pin) {
	return linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		refused := !*bonded && !m.HasHello() && !m.HasProve()
		if refused {
			p.Fault(m.GetRequest(), pinv1.Fault_FAULT_NOT_PRESSED)
		}
		return refused
	})
}

// TestBondAgainOffline checks that a phone bonds again and sets the clock without a gateway, also after a missed prompt, and
// then delivers with the session that it had.
func TestBondAgainOffline(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		bonded := true
		g, pin := newGateway(t), linktest.NewPin(t, newKey(1), linktest.InMemory, onRadio(&bonded))
		c := configure(t, pin, g)
		r := start(t, c)
		pin.Await(t, "the phone is ready", func() bool { return len(pin.Faces) > 0 })
		r.stop(t)

		g.leave()
		half, _ := tap(t, newKey(1), newKey(2))
		pin.Change(func() { bonded, pin.Clock, pin.Presses, pin.Faces = false, false, 0, nil })
		pin.Take(half)
		start(t, c)
		waiting(t, pin, 2)
		pin.Change(pin.NotPressed)
		waiting(t, pin, 3)
		pin.Change(func() {
			bonded = true
			pin.Press()
		})
		synctest.Wait() // no timer has fired
		pin.Look(func() {
			if !pin.Clock {
				t.Error("the clock was not set right after the press")
			}
		})

		g.come()
		pin.AwaitEmpty(t)
		g.checkStored(t, half)
		pin.Await(t, "the pin has a face", func() bool { return len(pin.Faces) > 0 })
		pin.Check(t, 3, 2)
	})
}

// TestRetiredWithoutBond checks that a phone stops if the pin is retired and refuses to be told so.
func TestRetiredWithoutBond(t *testing.T) {
	t.Parallel()
	g, pin := newGateway(t), linktest.NewPin(t, newKey(1), onRadio(new(bool)))
	g.retire()
	err := start(t, configure(t, pin, g)).end(t)
	if !errors.Is(err, ErrNoUse) || client.ReasonOf(err) != gatewayv1.Reason_REASON_RETIRED_PIN {
		t.Errorf("the phone ended with the error %v, want RETIRED_PIN", err)
	}
	pin.Check(t, 0, 1)
}
