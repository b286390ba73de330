package invitationstore

import (
	"context"
	"errors"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/codestore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// Counts returns the number of invitations that are neither removed nor cancelled, and the number that wearers have claimed. Once
// [vault.Vault.Clear] has removed the invitations, Counts returns the final counts, which Clear saved. Counts may fail with
// [vault.ErrRetry].
func Counts(v *vault.Vault) (invited, joined int, err error) {
	if err := v.Ready(); err != nil {
		return 0, 0, err
	}
	counts, err := readCounts(v)
	return int(counts.GetInvited()), int(counts.GetJoined()), err
}

// Invited returns the number of invitations that are neither removed nor cancelled. Unlike [Counts], it does not decode them all.
func Invited(v *vault.Vault) (n int) {
	v.Read(func(view vault.View) { n = invited(view) })
	return n
}

func readCounts(v *vault.Vault) (counts *vaultv1.InvitationCounts, err error) {
	counts = &vaultv1.InvitationCounts{}
	v.Read(func(view vault.View) {
		if e := view.Get(countsKey); e.Revision != 0 {
			err = proto.Unmarshal(e.Value, counts)
			return
		}
		counts.SetInvited(uint32(invited(view)))
		for key, e := range view.All(Prefix) {
			if wearerIn(key, e.Value) != (fact.WearerID{}) {
				counts.SetJoined(counts.GetJoined() + 1)
			}
		}
	})
	return counts, err
}

// invited returns the number of invitations that are neither removed nor cancelled.
func invited(view vault.View) int {
	n := view.Len(Prefix)
	for code, id := range codestore.Cancelled(view) {
		if i, err := codestore.ClaimOf(view, id); err == nil && i.CodeKey == code {
			n--
		}
	}
	return n
}

// saveCounts stores the counts before the invitations are removed. If that is repeated, the first counts stay.
func saveCounts(ctx context.Context, v *vault.Vault) error {
	counts, err := readCounts(v)
	if err != nil || counts.GetInvited() == 0 {
		return err
	}
	value, err := proto.Marshal(counts)
	if err != nil {
		return err
	}
	if _, err := v.Put(ctx, countsKey, value, 0); !errors.Is(err, vault.ErrConflict) {
		return err
	}
	return nil
}
