package fault

import (
	"context"
	"slices"
	"sync"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The steps of TestGuestModel that delete guests.

// guestsAt returns the guests by address.
func (m *guestModel) guestsAt() map[string]*gatewayv1.Guest {
	all := map[string]*gatewayv1.Guest{}
	m.call(func(ctx context.Context) error {
		clear(all)
		for g, err := range m.organiser.Guests(ctx, nil) {
			if err != nil {
				return err
			}
			all[g.GetAttendee().GetEmail()] = g
		}
		return nil
	})
	return all
}

func (m *guestModel) deleteIDs(ids ...string) {
	request := gatewayv1.DeleteGuestsRequest_builder{Selection: gatewayv1.GuestSelection_builder{Ids: ids}.Build()}.Build()
	m.call(func(ctx context.Context) error { _, err := m.organiser.DeleteGuests(ctx, request); return err })
}

func (m *guestModel) checkDeleted() {
	for _, link := range m.deleted {
		if r, err := m.inspect(link); err == nil {
			m.t.Errorf("a deleted guest's link works: %v", r)
		}
	}
}

// deleteGuest deletes someone whom the lists still have, so the next import invites them again.
func (m *guestModel) deleteGuest() {
	list := m.lists[[]string{"Attendees", "Speakers"}[m.rng.IntN(2)]]
	list = slices.DeleteFunc(slices.Clone(list), func(t *ticket) bool { return t.refunded })
	g := m.guestsAt()[list[m.rng.IntN(len(list))].email]
	m.deleteIDs(g.GetId())
	m.deleted = append(m.deleted, g.GetLink())
	m.importAll()
}

// importWrongFile imports the attendees with some strangers, and returns those.
func (m *guestModel) importWrongFile(n int) (strangers []*gatewayv1.Guest) {
	right := m.lists["Attendees"]
	m.add("Attendees", n)
	m.must(m.importAttendees())
	all := m.guestsAt()
	for _, t := range m.lists["Attendees"][len(right):] {
		strangers = append(strangers, all[t.email])
	}
	m.lists["Attendees"] = right
	return strangers
}

// wantDeleted checks that the guests are gone. From then on they must get no message.
func (m *guestModel) wantDeleted(guests ...*gatewayv1.Guest) {
	all := m.guestsAt()
	for _, g := range guests {
		address := g.GetAttendee().GetEmail()
		if m.dead[address], m.deleted = true, append(m.deleted, g.GetLink()); all[address] != nil {
			m.t.Errorf("%v is left", all[address])
		}
	}
	m.checkDeleted()
}

// dial connects to one gateway. The caller closes the connection.
func (m *guestModel) dial(n int) *client.Gateway {
	conn, err := client.Dial(m.gateways[n].address)
	m.must(err)
	return conn
}

// roundTrips delays its caller by some calls that reach NATS, so that a race has the same odds on any machine.
func (m *guestModel) roundTrips(n int) {
	for range n {
		_, _ = m.organiser.LatestImport(m.t.Context()) // only the delay matters
	}
}

// deleteDuringJoins checks that each guest either joins or is deleted.
func (m *guestModel) deleteDuringJoins() {
	strangers, joined := m.importWrongFile(6), 0
	for n, g := range strangers {
		conn, pin, app, lead := m.dial(n%2), client.NewPin(), client.NewApp(), m.rng.IntN(7)-2
		proving, result := make(chan struct{}), make(chan error, 1)
		begin := sync.OnceFunc(func() { close(proving) })
		prove := func(c client.Challenge) client.Signed {
			begin()
			m.roundTrips(lead)
			return pin.Prove(c, client.Now())
		}
		go func() {
			defer begin()
			result <- client.Persist(m.t.Context(), func(ctx context.Context) error {
				_, err := conn.Redeem(ctx, app, client.Redemption{Code: g.GetLink(), Key: pin.Key(), Prove: prove})
				return err
			}, nil)
		}()
		<-proving
		m.roundTrips(-lead)
		m.deleteIDs(g.GetId())
		if err := <-result; err != nil {
			m.wantDeleted(g)
		} else if now := m.guestsAt()[g.GetAttendee().GetEmail()]; now.GetState() != gatewayv1.GuestState_GUEST_STATE_JOINED {
			m.t.Errorf("%v has joined, but is listed as %v", g, now)
		} else {
			joined++
		}
		m.must(conn.Close())
	}
	m.t.Logf("%d of %d joined before their deletion", joined, len(strangers))
}

func (m *guestModel) latestImport() (latest *gatewayv1.LatestImport) {
	m.call(func(ctx context.Context) (err error) { latest, err = m.organiser.LatestImport(ctx); return err })
	return latest
}

func (m *guestModel) undoImport() { m.undoAfter(func(*gatewayv1.UndoImportRequest) {}) }

// undoDuringCrash kills the gateway that is not sending, while it undoes an import.
func (m *guestModel) undoDuringCrash() {
	n := 1 - m.sender()
	m.undoAfter(func(request *gatewayv1.UndoImportRequest) {
		conn := m.dial(n)
		defer conn.Close()
		ctx, cancel := context.WithCancel(m.t.Context())
		defer cancel()
		result := make(chan error, 1)
		go func() { _, err := conn.Operator(client.TokenFile(m.token)).UndoImport(ctx, request); result <- err }()
		for len(result) == 0 && !m.latestImport().GetUndoing() {
			continue
		}
		m.roundTrips(m.rng.IntN(8))
		m.gateways[n].kill()
		cancel()
		m.t.Logf("the first undo returned %v, and left %d guests", <-result, len(m.guestsAt()))
		m.startGateway(n, "--join")
	})
}

// undoAfter imports a wrong file, which also refunds a ticket, and undoes that after a fault.
func (m *guestModel) undoAfter(fault func(*gatewayv1.UndoImportRequest)) {
	valid := slices.DeleteFunc(slices.Clone(m.lists["Attendees"]), func(t *ticket) bool { return t.refunded })
	t := valid[m.rng.IntN(len(valid))]
	link := m.guestsAt()[t.email].GetLink()
	t.refunded = true
	strangers := m.importWrongFile(20)
	t.refunded = false
	request := gatewayv1.UndoImportRequest_builder{StartedMs: m.latestImport().GetStartedMs()}.Build()
	fault(request)
	m.call(func(ctx context.Context) error { _, err := m.organiser.UndoImport(ctx, request); return err })
	if m.wantDeleted(strangers...); m.guestsAt()[t.email].GetLink() != link {
		m.t.Errorf("%+v did not get their link back", t)
	}
}
