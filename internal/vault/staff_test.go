package vault_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
	"pinfold/internal/vault/staffstore"
)

const staffLabel = "Dana Desk"

var staffID = access.TokenID{0x3f, 0x2a}

func staffAt(v *vault.Vault, at fact.UnixMilli) staffstore.List {
	return staffstore.Read(v, access.OperatorKeys{}, at)
}

// staffSample is the entry of samples for the staff.
var staffSample = sample{
	write: func(ctx context.Context, v *vault.Vault) error {
		link := staffAt(v, now).SignedLink(staffID, access.StaffGrant{Issued: time.UnixMilli(int64(now))})
		_, err := staffstore.Enrol(ctx, v, link, access.Thumbprint{1}, staffLabel, now)
		return err
	},
	visible: func(v *vault.Vault) bool {
		staff := staffAt(v, now)
		m, found := staff.Get(staffID)
		return found && m.GetLabel() == staffLabel && m.GetName() == "organiser-3f2a" && m.HasKey(access.Thumbprint{1}) && staff.State(m) == staffstore.Active
	},
	impersonal: true, outlives: true,
}

func TestStaffExpiry(t *testing.T) {
	t.Parallel()
	g := start(t, embedded(t))
	want(t, "enrol", insist(t, func() error { return staffSample.write(t.Context(), g.Vault) }), nil)
	staff := staffAt(g.Vault, now)
	owner, _ := staff.Get(staffID)
	const month = 30 * 24 * time.Hour
	link := staff.NewLink(access.TokenID{2}, staffstore.Grant{Roles: access.Roles(), Organiser: true, Ends: now.Add(month)}, owner.Operator(time.Time{}))
	var member staffstore.Member
	want(t, "enrol", insist(t, func() (err error) {
		member, err = staffstore.Enrol(t.Context(), g.Vault, link, access.Thumbprint{2}, "", now)
		return err
	}), nil)
	for _, c := range []struct {
		member staffstore.Member
		after  time.Duration
		state  staffstore.State
	}{
		{link, access.StaffLinkLife - time.Second, staffstore.Invited},
		{link, access.StaffLinkLife, staffstore.Expired},
		{member, month - time.Second, staffstore.Active},
		{member, month, staffstore.Expired},
		{owner, 100 * month, staffstore.Active},
	} {
		if got := staffAt(g.Vault, now.Add(c.after)).State(c.member); got != c.state {
			t.Errorf("%s after %v: got state %d, want %d", c.member.GetName(), c.after, got, c.state)
		}
	}
	if next := staffAt(g.Vault, now).NewLink(access.TokenID{3}, staffstore.Grant{}, member.Operator(time.Time{})); next.GetEnds() != member.GetEnds() {
		t.Errorf("a link expires at %d, want with its creator at %d", next.GetEnds(), member.GetEnds())
	}

	list, err := vault.ReadWithdrawals(g.list)
	if err != nil || len(list) != 2 || strings.Contains(string(list[0].Staff), staffLabel) {
		t.Errorf("got %v, %v; want two enrolments without a label", list, err)
	}
}
