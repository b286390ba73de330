package emailstore

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"hash"
	"slices"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	"pinfold/internal/vault/invitationstore"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	recipientPrefix = "recipient."
	// recipientTag starts every RecipientID, so that a restore can tell it from the random grants in the withdrawals list.
	recipientTag = "rcpt"
	macSize      = 16
	// maxAnnounced is far above the number of announcements that can exist at once.
	maxAnnounced = 200
)

// RecipientKind describes the records of the mailboxes that receive announcements. They belong to no guest, so that unsubscribing
// outlasts deleting and importing the guest again. The kind must come after [invitationstore.SecretKind].
var RecipientKind = &vault.Kind{Name: "recipients of announcements", Prefix: recipientPrefix, Restore: vault.RestoreRules{All: restoreRecipients}}

// RecipientID is the keyed hash of an address. It is also the grant that unsubscribing ends.
type RecipientID vault.Grant

func (id RecipientID) key() string { return recipientPrefix + vault.Hex(id) }

// RecipientKeys creates the ids of mailboxes and their unsubscribe tokens. It is not safe for concurrent use.
type RecipientKeys struct {
	mac   hash.Hash
	keyed bool
}

// NewRecipientKeys does no I/O. It fails with [vault.ErrEnded] once the event is finished, and may fail with [vault.ErrRetry].
func NewRecipientKeys(v *vault.Vault) (RecipientKeys, error) {
	key, err := invitationstore.DeriveKey(v, "recipients")
	return RecipientKeys{hmac.New(sha256.New, key), key != nil}, err
}

func (k RecipientKeys) sum(text string) []byte {
	k.mac.Reset()
	k.mac.Write([]byte(text))
	return k.mac.Sum(nil)
}

// ID returns the id of a mailbox. The caller must normalise the address.
func (k RecipientKeys) ID(address string) (id RecipientID) {
	copy(id[copy(id[:], recipientTag):], k.sum("address "+address))
	return id
}

// Token returns the token of an unsubscribe link. It needs no record, so it still works after the restore of an earlier backup.
func (k RecipientKeys) Token(id RecipientID) string {
	return hex.EncodeToString(slices.Concat(id[:], k.sum("token " + string(id[:]))[:macSize]))
}

// Verify returns the mailbox of a token from [RecipientKeys.Token].
func (k RecipientKeys) Verify(token string) (id RecipientID, ok bool) {
	raw, err := hex.DecodeString(token)
	copy(id[:], raw)
	return id, err == nil && k.keyed && hmac.Equal([]byte(hex.EncodeToString(raw)), []byte(k.Token(id)))
}

func decodeRecipient(value []byte) *vaultv1.Recipient {
	r := &vaultv1.Recipient{}
	if proto.Unmarshal(value, r) != nil { // it may have been unsubscribed
		return vaultv1.Recipient_builder{Unsubscribed: true}.Build()
	}
	return r
}

// Recipient returns a mailbox's record from this gateway's copy of the vault. It is empty if nothing was mailed.
func Recipient(v *vault.Vault, id RecipientID) *vaultv1.Recipient {
	return decodeRecipient(v.Get(id.key()).Value)
}

// CountAnnounced counts the mailboxes whose latest result is from a mailing.
func CountAnnounced(v *vault.Vault, mailing uint64) (sent, rejected uint32) {
	for _, e := range v.All(recipientPrefix) {
		switch r := decodeRecipient(e.Value); {
		case r.GetMailing() != mailing:
		case r.GetRejected():
			rejected++
		default:
			sent++
		}
	}
	return sent, rejected
}

// RecordAnnounced stores a mailing's final result for a mailbox. It is idempotent, and may fail with [vault.ErrRetry].
func RecordAnnounced(ctx context.Context, v *vault.Vault, id RecipientID, announcement string, mailing uint64, rejected bool) error {
	return updateRecipient(ctx, v, id, func(r *vaultv1.Recipient) {
		r.SetMailing(mailing)
		r.SetRejected(rejected)
		if all := r.GetAnnouncements(); !rejected && !slices.Contains(all, announcement) {
			r.SetAnnouncements(append(all[max(0, len(all)+1-maxAnnounced):], announcement))
		}
	})
}

// Unsubscribe ends all announcements to a mailbox. It is idempotent, and may fail with [vault.ErrRetry].
func Unsubscribe(ctx context.Context, v *vault.Vault, id RecipientID, at fact.UnixMilli) error {
	if Recipient(v, id).GetUnsubscribed() {
		return nil
	}
	if err := v.WithdrawOnce(ctx, id, vault.Withdrawal{At: at, Epoch: v.Epoch, Kind: vault.GrantEnded, Grant: vault.Grant(id)}); err != nil {
		return err
	}
	return updateRecipient(ctx, v, id, func(r *vaultv1.Recipient) { r.SetUnsubscribed(true) })
}

func updateRecipient(ctx context.Context, v *vault.Vault, id RecipientID, change func(*vaultv1.Recipient)) error {
	revision, err := v.Modify(ctx, vault.AtOnce, id.key(), func(e vault.Entry) ([]byte, error) {
		if e.Gone { // by the finish
			return nil, nil
		}
		r := decodeRecipient(e.Value)
		change(r)
		return proto.Marshal(r)
	})
	if err != nil {
		return err
	}
	return v.Await(ctx, revision)
}

// restoreRecipients also unsubscribes the mailboxes that did so after the backup.
func restoreRecipients(r *vault.Restoring) error {
	if !r.Has(invitationstore.SecretKind.Prefix) { // it is lost or the finish has destroyed it, so no id matches an address
		return nil
	}
	values := map[string][]byte{}
	for _, one := range r.Records(recipientPrefix) {
		values[one.Key] = one.Value
		r.Put(one.Key, one.Value)
	}
	for _, w := range r.Since.Withdrawals {
		if w.Kind != vault.GrantEnded || string(w.Grant[:len(recipientTag)]) != recipientTag {
			continue
		}
		key := RecipientID(w.Grant).key()
		record := decodeRecipient(values[key])
		record.SetUnsubscribed(true)
		value, err := proto.Marshal(record)
		if err != nil {
			return err
		}
		r.Put(key, value)
	}
	return nil
}
