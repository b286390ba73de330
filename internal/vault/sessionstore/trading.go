package sessionstore

import (
	"bytes"
	"context"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// maxOfferRequests is how many requests a session remembers. It covers all offers that a wearer can have open.
const maxOfferRequests = 32

// AllowTrading sets [Session.TradingAllowed], and returns once this gateway sees it. It fails like [vault.Vault.Update].
func AllowTrading(ctx context.Context, v *vault.Vault, id fact.SessionID) error {
	return edit(ctx, v, id, func(r *vaultv1.Session) { r.SetTradingAllowed(true) })
}

// RememberOffer records that a request's offer cannot be in the log before the sequence from. If the session has made the request before,
// it returns the sequence of that call, and otherwise 0. It fails like [vault.Vault.Update].
func RememberOffer(ctx context.Context, v *vault.Vault, id fact.SessionID, request []byte, from fact.Seq) (earlier fact.Seq, err error) {
	err = edit(ctx, v, id, func(r *vaultv1.Session) {
		list := r.GetOfferRequests()
		for _, known := range list {
			if bytes.Equal(known.GetHash(), request) {
				earlier = fact.Seq(known.GetFromSeq())
				return
			}
		}
		list = append(list, vaultv1.OfferRequest_builder{Hash: request, FromSeq: uint64(from)}.Build())
		r.SetOfferRequests(list[max(0, len(list)-maxOfferRequests):])
	})
	return earlier, err
}

func edit(ctx context.Context, v *vault.Vault, id fact.SessionID, change func(*vaultv1.Session)) error {
	revision, err := v.Update(ctx, Key(id), func(value []byte) ([]byte, error) {
		_, r, err := Decode(Key(id), value)
		if err != nil {
			return nil, err
		}
		change(r)
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}
