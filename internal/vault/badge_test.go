package vault_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/social/badge"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/phonestore"
)

var nobody fact.WearerID

// createBadge stores one badge, and checks the outcome.
func createBadge(t *testing.T, g *gateway, id badge.ID, invitation vault.InvitationID, outcome badgestore.BadgeOutcome) badge.ID {
	t.Helper()
	var got []badgestore.BadgeOutcome
	err := insist(t, func() (err error) {
		got, err = badgestore.Create(t.Context(), g.Vault, []badgestore.NewBadge{{ID: id, Invitation: invitation}}, now)
		return err
	})
	if err != nil || got[0] != outcome {
		t.Fatalf("create a badge: got %v, %v, want outcome %d", got, err, outcome)
	}
	return id
}

func blankBadge(t *testing.T, g *gateway) badge.ID {
	t.Helper()
	return createBadge(t, g, badge.NewID(), vault.InvitationID{}, badgestore.BadgeCreated)
}

// invitedBadge invites an attendee, and creates their badge.
func invitedBadge(t *testing.T, g *gateway, name string) (code string, invitation vault.InvitationID, id badge.ID) {
	t.Helper()
	one := newInvitation(name)
	invitation = invite(t, g, one).ID
	return one.Code, invitation, createBadge(t, g, badge.NewID(), invitation, badgestore.BadgeCreated)
}

func findBadge(t *testing.T, g *gateway, id badge.ID) (b badgestore.Badge, err error) {
	t.Helper()
	err = insist(t, func() (err error) {
		if err = g.CatchUp(t.Context()); err == nil {
			b, err = badgestore.Find(t.Context(), g.Vault, id)
		}
		return err
	})
	return b, err
}

func wantOwner(t *testing.T, g *gateway, id badge.ID, owner fact.WearerID) badgestore.Badge {
	t.Helper()
	b, err := findBadge(t, g, id)
	if err != nil || b.Wearer != owner || owner != nobody && !slices.Contains(badgestore.Of(g.Vault, owner), b) {
		t.Errorf("got %+v, %v, want an enabled badge that is listed for %v", b, err, owner)
	}
	return b
}

// wantDead checks that the badge cannot be resolved, claimed or created again.
func wantDead(t *testing.T, g *gateway, id badge.ID) {
	t.Helper()
	_, err := findBadge(t, g, id)
	want(t, "find", err, vault.ErrEnded)
	want(t, "claim", claim(t, g, id, 99), vault.ErrEnded)
	want(t, "disable", disable(t, g, id, nobody), nil)
	createBadge(t, g, id, vault.InvitationID{}, badgestore.BadgeDead)
}

func claim(t *testing.T, g *gateway, id badge.ID, n byte) error {
	t.Helper()
	return insist(t, func() error { return badgestore.Claim(t.Context(), g.Vault, id, wearer(n), now) })
}

func disable(t *testing.T, g *gateway, id badge.ID, owner fact.WearerID) error {
	t.Helper()
	return insist(t, func() error { return badgestore.Disable(t.Context(), g.Vault, id, owner, now) })
}

func listed(t *testing.T, kind vault.WithdrawalKind, gateways ...*gateway) (list []vault.Withdrawal) {
	t.Helper()
	for _, g := range gateways {
		all, err := vault.ReadWithdrawals(g.list)
		want(t, "read the withdrawals", err, nil)
		list = append(list, slices.DeleteFunc(all, func(w vault.Withdrawal) bool { return w.Kind != kind })...)
	}
	return list
}

func TestBadgeFollowsInvitation(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	a, b := start(t, nc), start(t, nc)
	code, invitation, id := invitedBadge(t, a, "ana")
	_, unused, unusedBadge := invitedBadge(t, a, "ben")
	createBadge(t, b, id, invitation, badgestore.BadgeUnchanged)
	createBadge(t, b, id, unused, badgestore.BadgeTaken)
	createBadge(t, b, id, vault.InvitationID{}, badgestore.BadgeTaken)
	createBadge(t, b, badge.NewID(), vault.InvitationID{1}, badgestore.BadgeNoInvitation)
	want(t, "claim before the owner joins", claim(t, b, id, 9), vault.ErrOther)
	printed := wantOwner(t, b, id, nobody)

	want(t, "an abandoned join", join(t, a, code, 1), nil)
	code, err := invitationstore.Reissue(t.Context(), a.Vault, readInvitation(t, a, invitation), "desk", codestore.DeskToken{}, now)
	want(t, "reissue", err, nil)
	want(t, "join", join(t, a, code, 2), nil)
	wantOwner(t, b, id, wearer(2))
	if _, err := invitationstore.Of(b.Vault, wearer(1)); !errors.Is(err, vault.ErrNone) || len(badgestore.Of(b.Vault, wearer(1))) > 0 {
		t.Errorf("the abandoned join still has the invitation or its badge: %v", err)
	}
	want(t, "claim by the owner", claim(t, b, id, 2), nil)

	for _, revoked := range []vault.InvitationID{invitation, unused} {
		_, err := invitationstore.Revoke(t.Context(), a.Vault, revoked, now, badgestore.HandOver)
		want(t, "revoke", err, nil)
	}
	wantDead(t, b, unusedBadge)
	wantDead(t, b, createBadge(t, b, badge.NewID(), unused, badgestore.BadgeDead))
	until(t, "the stranded badge is removed", func() bool { return a.Get(badgestore.Key(unusedBadge)).Gone })
	rotate(t, a)
	kept := wantOwner(t, a, id, wearer(2))
	if n := kept.Nonce(wearer(5)); n != printed.Nonce(wearer(5)) || n == kept.Nonce(wearer(6)) || n == (badgestore.Badge{ID: id}).Nonce(wearer(5)) {
		t.Error("want a nonce that is stable, differs between scanners and does not follow from the public id")
	}
}

func TestConcurrentClaims(t *testing.T) {
	t.Parallel()
	nc := embedded(t)
	both := []*gateway{start(t, nc), start(t, nc)}
	want(t, "an unknown badge", claim(t, both[0], badge.NewID(), 1), vault.ErrNone)
	for round := range byte(5) {
		id := blankBadge(t, both[0])
		var results [2]error
		var group sync.WaitGroup
		for n, g := range both {
			group.Go(func() { results[n] = claim(t, g, id, 1+2*round+byte(n)) })
		}
		group.Wait()
		n := slices.Index(results[:], nil)
		if n < 0 || !errors.Is(results[1-n], vault.ErrOther) {
			t.Fatalf("got %v, want one winner", results)
		}
		winner := 1 + 2*round + byte(n)
		want(t, "the same claim again", claim(t, both[n], id, winner), nil)
		wantOwner(t, both[1-n], id, wearer(winner))
		claims := slices.DeleteFunc(listed(t, vault.BadgeAssigned, both...), func(w vault.Withdrawal) bool { return badge.ID(w.Badge) != id })
		if len(claims) != 1 || claims[0].Wearer != wearer(winner) {
			t.Errorf("listed %+v, want only the winner's claim, once", claims)
		}
	}
}

// TestBadgeWriteInterrupted loses the request or the response of a claim and of a disabling.
func TestBadgeWriteInterrupted(t *testing.T) {
	t.Parallel()
	hook := &at{}
	g := start(t, embedded(t), hook.in)
	lose := func(error) error { return nats.ErrTimeout }
	for n, fault := range [][2]func(error) error{{lose, nil}, {nil, lose}} {
		id := blankBadge(t, g)
		hook.set(1, fault[0], fault[1])
		want(t, "the first claim", badgestore.Claim(t.Context(), g.Vault, id, wearer(1), now), vault.ErrRetry)
		want(t, "its retry", claim(t, g, id, 1), nil)
		want(t, "disabling by someone else", disable(t, g, id, wearer(2)), vault.ErrOther)
		hook.set(1, fault[0], fault[1])
		want(t, "the first disabling", badgestore.Disable(t.Context(), g.Vault, id, wearer(1), now), vault.ErrRetry)
		if claims, disablings := len(listed(t, vault.BadgeAssigned, g)), len(listed(t, vault.BadgeDisabled, g)); claims != n+1 || disablings != n+1 {
			t.Errorf("listed %d claims and %d disablings, want %d of each", claims, disablings, n+1)
		}
		want(t, "its retry", disable(t, g, id, wearer(1)), nil)
		wantDead(t, g, id)
	}
}

func TestBadgeLimits(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	code, invitation, printed := invitedBadge(t, g, "ana")
	want(t, "join", join(t, g, code, 1), nil)
	own := func() error {
		return insist(t, func() error { _, err := badgestore.CreateOwn(t.Context(), g.Vault, wearer(1), now); return err })
	}
	issue := func() error {
		return insist(t, func() error { _, err := badgestore.Issue(t.Context(), g.Vault, invitation, nobody, now); return err })
	}
	for range badgestore.MaxBadges - 1 {
		want(t, "create", own(), nil)
	}
	blank := blankBadge(t, g)
	want(t, "one more", own(), badgestore.ErrTooManyBadges)
	want(t, "one more from the desk", issue(), badgestore.ErrTooManyBadges)
	want(t, "one more claim", claim(t, g, blank, 1), badgestore.ErrTooManyBadges)
	wantOwner(t, g, blank, nobody)

	want(t, "disable", disable(t, g, printed, wearer(1)), nil)
	if enabled, disabled := badgestore.OfInvitation(g.Vault, invitation); len(enabled) > 0 || !disabled {
		t.Errorf("got %v, %t, want only disabled badges", enabled, disabled)
	}
	for range badgestore.MaxBadgesEver - badgestore.MaxBadges {
		want(t, "create", own(), nil)
		want(t, "disable", disable(t, g, badgestore.Of(g.Vault, wearer(1))[0].ID, wearer(1)), nil)
	}
	want(t, "beyond the total", own(), badgestore.ErrTooManyBadges)
	want(t, "beyond the total, from the desk", issue(), nil)
}

func TestBadgeErasureAndClear(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	keys, ids := map[byte][]string{}, map[byte][]badge.ID{}
	for n := byte(1); n <= 2; n++ {
		code, _, printed := invitedBadge(t, g, fmt.Sprint(n))
		claimed, disabled := blankBadge(t, g), blankBadge(t, g)
		want(t, "set up", errors.Join(
			join(t, g, code, n), claim(t, g, claimed, n), claim(t, g, disabled, n), disable(t, g, disabled, wearer(n)), usePhone(t, g, n, n),
		), nil)
		ids[n] = []badge.ID{printed, claimed, disabled}
		keys[n] = []string{badgestore.Key(printed), badgestore.Key(claimed), badgestore.Key(disabled), phonestore.Key(wearer(n))}
	}
	wantRemoved := func(n byte) {
		t.Helper()
		for _, key := range keys[n] {
			until(t, key+" is removed", func() bool { return g.Get(key).Gone })
		}
		for _, id := range ids[n] {
			wantDead(t, g, id)
		}
		want(t, "use a phone", usePhone(t, g, n, n), vault.ErrEnded)
	}
	g.roster.fold(func(r *roster) { r.erased[wearer(1)] = true })
	wantDead(t, g, ids[1][0])
	want(t, "sweep", insist(t, func() error { return g.Sweep(t.Context(), wearer(1)) }), nil)
	wantRemoved(1)
	want(t, "a claim by an erased wearer", claim(t, g, blankBadge(t, g), 1), vault.ErrEnded)
	wantOwner(t, g, ids[2][0], wearer(2))

	for range 2 { // finishing can be repeated
		_, err := g.Clear(t.Context(), now)
		want(t, "clear", err, nil)
	}
	wantRemoved(2)
	if got := listed(t, vault.BadgeRemoved, g); len(got) != 4 {
		t.Errorf("listed %d removals, want the second wearer's 3 badges and the blank one", len(got))
	}
}

func usePhone(t *testing.T, g *gateway, w, p byte) error {
	t.Helper()
	return insist(t, func() error { return phonestore.Use(t.Context(), g.Vault, wearer(w), pin(p)) })
}

func TestBadgePhone(t *testing.T) {
	t.Parallel()
	var writes atomic.Int32
	count := func(v *vault.Vault) {
		vault.Intercept(v, func(next func() (*jetstream.PubAck, error), m *nats.Msg) (*jetstream.PubAck, error) {
			if strings.HasSuffix(m.Subject, phonestore.Key(wearer(1))) {
				writes.Add(1)
			}
			return next()
		})
	}
	nc := embedded(t)
	a, b := start(t, nc, count), start(t, nc)
	want(t, "use", errors.Join(usePhone(t, a, 1, 1), usePhone(t, b, 1, 2), usePhone(t, a, 1, 3), usePhone(t, a, 1, 1)), nil)
	before := writes.Load()
	if want(t, "reconnect", usePhone(t, a, 1, 1), nil); writes.Load() != before {
		t.Error("reconnecting with the same pin wrote the record")
	}
	for _, p := range []byte{1, 3, 2} {
		if got, ok := phonestore.Get(a.Vault, wearer(1)); !ok || got != pin(p) {
			t.Errorf("got %v, %t, want %v", got, ok, pin(p))
		}
		a.roster.fold(func(r *roster) { r.retired[pin(p)] = fact.SessionID{} })
	}
	if got, ok := phonestore.Get(a.Vault, wearer(1)); ok {
		t.Errorf("got %v, but every pin is retired", got)
	}
}

func TestBadgeAndDesignChanges(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	var changes []vault.Change
	g := start(t, embedded(t), func(v *vault.Vault) {
		v.OnChange(func(c vault.Change) { mu.Lock(); defer mu.Unlock(); changes = append(changes, c) })
	})
	reports := func(what string, err error, kinds ...vault.ChangeKind) {
		t.Helper()
		want(t, what, errors.Join(err, insist(t, func() error { return g.CatchUp(t.Context()) })), nil)
		mu.Lock()
		defer mu.Unlock()
		if !slices.EqualFunc(changes, kinds, func(c vault.Change, k vault.ChangeKind) bool { return c == vault.Change{Kind: k, Wearer: wearer(1)} }) {
			t.Errorf("%s: got %+v, want the kinds %v", what, changes, kinds)
		}
		changes = nil
	}
	code, invitation, printed := invitedBadge(t, g, "ana")
	reports("join", join(t, g, code, 1), vault.AccountChanged, invitationstore.Changed)
	reports("design", setDesign(t, g, 1, "design"), designstore.Changed)
	reports("claim", claim(t, g, blankBadge(t, g), 1), badgestore.Changed)
	reports("disable", disable(t, g, printed, nobody), badgestore.Changed)
	rotate(t, g)
	reports("rotation and phone", usePhone(t, g, 1, 1))
	_, err := invitationstore.Revoke(t.Context(), g.Vault, invitation, now, badgestore.HandOver)
	reports("revoke", err, vault.AccountChanged, invitationstore.Changed)
}

// inviteMany imports n invitations, and returns a badge to create for each.
func inviteMany(t testing.TB, g *gateway, n int) (badges []badgestore.NewBadge) {
	t.Helper()
	all := make([]invitationstore.NewInvitation, n)
	for i := range all {
		all[i] = newInvitation(badge.NewID().String())
	}
	for batch := range slices.Chunk(all, invitationstore.MaxInvitations) {
		var results []invitationstore.InviteResult
		if err := insist(t, func() (err error) {
			results, err = invitationstore.Invite(t.Context(), g.Vault, batch, invitationstore.InviteOptions{Operator: "desk", At: now})
			return err
		}); err != nil {
			t.Fatal(err)
		}
		for _, r := range results {
			badges = append(badges, badgestore.NewBadge{ID: badge.NewID(), Invitation: r.ID})
		}
	}
	return badges
}

// createAndList creates the badges, and checks that the pages of holders list exactly these, in order.
func createAndList(t testing.TB, g *gateway, badges []badgestore.NewBadge, pageSize int) {
	t.Helper()
	for batch := range slices.Chunk(badges, badgestore.MaxNewBadges) {
		if err := insist(t, func() error { _, err := badgestore.Create(t.Context(), g.Vault, batch, now); return err }); err != nil {
			t.Fatal(err)
		}
	}
	var got []badgestore.NewBadge
	for after, more := (vault.InvitationID{}), true; more; {
		page, next, total, err := badgestore.Holders(g.Vault, after, pageSize)
		if err != nil || total != len(badges) || len(page) == 0 || len(page) > pageSize {
			t.Fatalf("got %d holders of %d, %v, want 1 to %d of %d", len(page), total, err, pageSize, len(badges))
		}
		for _, h := range page {
			got = append(got, badgestore.NewBadge{ID: h.Badges[0].ID, Invitation: h.ID})
		}
		after, more = page[len(page)-1].ID, next
	}
	slices.SortFunc(badges, func(a, b badgestore.NewBadge) int { return slices.Compare(a.Invitation[:], b.Invitation[:]) })
	if !slices.Equal(got, badges) {
		t.Errorf("the pages list %d badges, want the %d created ones in the order of their invitations", len(got), len(badges))
	}
}

func TestHolders(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	badges := inviteMany(t, g, 6)
	createAndList(t, g, badges, 3)
	_, err := invitationstore.Revoke(t.Context(), g.Vault, badges[0].Invitation, now, badgestore.HandOver)
	want(t, "revoke", err, nil)
	createAndList(t, g, badges[1:], 2)
	createAndList(t, g, append(badges[1:], inviteMany(t, g, 2)...), 4)
}

// BenchmarkCreateBadges creates and lists the badges of 20,000 invitations, with the embedded server syncing every write.
func BenchmarkCreateBadges(b *testing.B) {
	for range b.N {
		b.StopTimer()
		g := start(b, embedded(b))
		badges := inviteMany(b, g, 20_000)
		b.StartTimer()
		createAndList(b, g, badges, 500)
	}
}

var goldenBadgeLines = []string{
	`{"at":1,"epoch":1,"kind":"badge-assigned","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","badge":"010000000000000000000000"}`,
	`{"at":2,"epoch":1,"kind":"badge-disabled","invitation":"02000000000000000000000000000000","badge":"010000000000000000000000"}`,
	`{"at":3,"epoch":1,"kind":"badge-removed","badge":"010000000000000000000000"}`,
}

func TestBadgeWithdrawalsGolden(t *testing.T) {
	for n, w := range []vault.Withdrawal{
		{Kind: vault.BadgeAssigned, Wearer: wearer(1)}, {Kind: vault.BadgeDisabled, Invitation: vault.InvitationID{2}}, {Kind: vault.BadgeRemoved},
	} {
		w.At, w.Epoch, w.Badge = fact.UnixMilli(n+1), 1, vault.ListedBadge{1}
		if line, err := vault.Line(w); err != nil || string(line) != goldenBadgeLines[n]+"\n" {
			t.Errorf("got %s, %v, want %s", line, err, goldenBadgeLines[n])
		}
		if got, err := vault.ParseWithdrawal([]byte(goldenBadgeLines[n])); err != nil || got != w {
			t.Errorf("got %+v, %v, want %+v", got, err, w)
		}
	}
}
