package e2e

import (
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/client"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/testkit/eventtest"
)

// TestUpdatesDuringOutages starts without the rewards and steps services, and makes the vault unreadable for a while.
func TestUpdatesDuringOutages(t *testing.T) {
	t.Parallel()
	url, branding := harness.StartNATS(t, t.TempDir()).URL(), t.TempDir()
	at := map[string]string{"tap": harness.FreeAddress(t), "rewards": harness.FreeAddress(t), "steps": harness.FreeAddress(t)}
	start := func(service string) {
		c := harness.StartCommand(t, service, "--nats", url, "--data", t.TempDir(), "--listen", at[service], "--admin", "", "--secrets", harness.SecretsOf(t))
		t.Cleanup(func() { c.Stop() })
	}
	g := harness.StartGateway(t, url, t.TempDir(), "--begin", "--branding", branding, "--tap", at["tap"], "--rewards", at["rewards"], "--steps", at["steps"])
	start("tap")
	people := harness.People(1, 3)
	g.Enrol(t, people...)
	eventtest.SetQRTaps(t, g.OperatorWith(t, "direct"), true, 0)
	ana, ben, carol := eventtest.AppOf(t, people[0]), eventtest.AppOf(t, people[1]), eventtest.AppOf(t, people[2])
	ben.Rename("Ben")
	carol.Rename("Carol")
	a := eventtest.FollowUpdates(t, g.GRPC, ana.Session, client.State{})
	meet := func(other eventtest.App) {
		other.Scan(ana.Device.Offer(client.Now()))
		a.Await("a request", func() bool { return a.Requests[other.ID()] != nil })
		ana.Accept(a.Requests[other.ID()])
		a.Await("a friend", func() bool { return a.Friends[other.ID()] != nil })
	}
	meet(ben)
	a.Await("his card", func() bool { return a.Friends[ben.ID()].HasCard() && a.Versions["brand"] != "" })
	start("rewards")
	start("steps")
	brand := a.Versions["brand"]
	harness.WriteFile(t, filepath.Join(branding, "accent.txt"), "#005a9c")

	nc, err := nats.Connect(url)
	eventtest.NoError(t, err)
	defer nc.Close()
	repair := eventtest.BreakVault(t, nc)
	harness.Await(t, "the vault to be unavailable", func() bool {
		for _, err := range ana.FriendsWithDetails(t.Context(), 0) {
			return err != nil
		}
		return false
	})
	before := a.State
	meet(carol)
	for state, err := range ana.Updates(t.Context(), before, client.TopicFriends) {
		eventtest.NoError(t, err)
		if len(state.Friends) == 2 {
			if !state.Friends[ben.ID()].HasCard() || state.Friends[carol.ID()].HasCard() || a.Friends[carol.ID()].HasCard() {
				t.Errorf("got %v and %v, want only the stored card", state.Friends, a.Friends)
			}
			break
		}
	}
	repair()
	a.Await("her card", func() bool { return a.Friends[carol.ID()].GetCard().GetName() == "Carol" })
	a.Await("the other topics", func() bool {
		return len(a.Versions) == eventtest.TopicCount && a.Face.GetFriends() == 2 && a.Games.HasZone()
	})
	a.Await("the branding", func() bool { return a.Versions["brand"] != brand })
}

// TestUpdatesAfterRestore continues from a state that the restored log does not reach.
func TestUpdatesAfterRestore(t *testing.T) {
	t.Parallel()
	e, lost, backups := &harness.CodeEvent{T: t}, t.TempDir(), filepath.Join(t.TempDir(), "backups")
	e.Start(lost)
	ana := e.RedeemOnNewPhone(e.JoinCode())
	e.Stop()
	harness.MustRun(t, "backup", "--data", lost, "--out", backups)
	e.Start(lost)
	others := harness.People(1, 5)
	e.Enrol(t, others...)
	for _, p := range others {
		one, other := harness.TapPins(t, &ana.Person, p)
		_, err := p.Session.Deliver(t.Context(), one, other)
		eventtest.NoError(t, err)
	}
	a := eventtest.FollowAll(t, e.GRPC, ana.Session)
	a.Await("the friends", func() bool { return len(a.Friends) == len(others) })
	e.Stop()

	data, _ := e.Restore(backups, lost, "--withdrawals", filepath.Join(lost, "withdrawals"))
	e.Start(data)
	b := eventtest.FollowUpdates(t, e.GRPC, ana.Session, a.State)
	b.Await("the restored state", func() bool { return len(b.Friends) == 0 && b.Games.GetEpoch() == a.Epoch+1 })
	if b.Epoch != a.Epoch+1 || b.Seq >= a.Seq {
		t.Errorf("got sequence %d of epoch %d, want one before %d in the next epoch", b.Seq, b.Epoch, a.Seq)
	}
}
