package mailings

import (
	"context"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault/gueststore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// nest returns the record that replaces the previous one.
//
// An earlier release would send invitations for any running mailing in the record. An announcement's mailing is therefore nested in an
// otherwise empty one, which keeps only the epoch of the last mailing of invitations.
func nest(m, previous *vaultv1.Mailing) *vaultv1.Mailing {
	if m.GetAnnouncement() == "" {
		return m
	}
	return vaultv1.Mailing_builder{Epoch: previous.GetEpoch(), Nested: m}.Build()
}

func unnest(record *vaultv1.Mailing) *vaultv1.Mailing {
	if record.HasNested() {
		return record.GetNested()
	}
	return record
}

// latest is [gueststore.Mailing] for either kind of mailing.
func (h *Handler) latest() (*vaultv1.Mailing, error) {
	record, err := gueststore.Mailing(h.Vault)
	return unnest(record), err
}

// update is [gueststore.UpdateMailing] for either kind of mailing.
func (h *Handler) update(ctx context.Context, change func(*vaultv1.Mailing) error) error {
	return gueststore.UpdateMailing(ctx, h.Vault, func(record *vaultv1.Mailing) error {
		m := proto.CloneOf(unnest(record))
		if err := change(m); err != nil {
			return err
		}
		m = nest(m, record)
		record.Reset()
		proto.Merge(record, m)
		return nil
	})
}
