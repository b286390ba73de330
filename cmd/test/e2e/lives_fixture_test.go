package e2e

import (
	"testing"

	"pinfold/cmd/internal/harness"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/testkit/eventtest"
)

// lives are people with cards, before two gateways of one log.
type lives struct {
	t                 *testing.T
	server            *natsd.Embedded
	nats              string
	at                []*harness.LocalGateway
	alice, bob, carol *harness.Person
}

func startLives(t *testing.T) *lives {
	t.Helper()
	nats := harness.StartNATS(t, t.TempDir())
	behind := harness.StartServices(t, nats.URL())
	l := &lives{t: t, server: nats, nats: nats.URL(), alice: harness.NewPerson(1), bob: harness.NewPerson(2), carol: harness.NewPerson(3)}
	for _, first := range []string{"--begin", "--join"} {
		l.at = append(l.at, harness.StartGateway(t, nats.URL(), t.TempDir(), append(behind, first)...))
	}
	l.at[0].Enrol(t, l.alice, l.bob, l.carol)
	return l
}

// app returns Alice's app, at the first gateway.
func (l *lives) app() eventtest.App { return eventtest.AppOf(l.t, l.alice) }
