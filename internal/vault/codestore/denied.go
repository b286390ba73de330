package codestore

import (
	"context"
	"errors"
	"io/fs"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
	"pinfold/internal/vault"
)

// A code is void while the deny list covers the operator token that issued it. Gateways check that whenever they read a code, and also
// revoke such codes, so that the codes stay void for earlier releases and after a restore that loses the list. Imported invitations are the
// exception: they are void only if the denial says so, and are never revoked, so that the operator can change that choice.

// DeskToken identifies the operator token that issued a code. It is zero for codes from earlier releases that did not record the token.
type DeskToken struct {
	// ID is the id of the operator token.
	ID access.TokenID
	// Issued is when the operator token was issued.
	Issued fact.UnixMilli
}

// TokenOf returns the id and the issue time of the operator's token, for storing in the codes that the operator issues.
func TokenOf(o *access.Operator) DeskToken {
	return DeskToken{ID: o.ID, Issued: fact.UnixMilli(o.Issued.UnixMilli())}
}

// IssuedBy returns the operator and the token that issued the code. Pass the result to [access.Denials.Check] to find out whether that
// token was revoked. IssuedBy returns zero if a wearer issued the code.
func (c Code) IssuedBy() access.Issuer {
	switch {
	case c.Kind.ByWearer():
		return access.Issuer{}
	case c.Token.ID == access.TokenID{}:
		return access.Issuer{Name: c.Operator, At: time.UnixMilli(int64(c.Made))}
	}
	return access.Issuer{Name: c.Operator, Token: c.Token.ID, At: time.UnixMilli(int64(c.Token.Issued))}
}

// imported reports whether the code is the join code or move code of an invitation that came from a list.
func imported(view vault.View, c Code) bool {
	if c.Single || !c.Invited && !c.IsMove() {
		return false
	}
	if c.Token.ID != (access.TokenID{}) || c.Invitation == (vault.InvitationID{}) {
		return true
	}
	// Earlier releases did not set Single, but a reissued code is younger than its invitation.
	i, err := ClaimOf(view, c.Invitation)
	return err != nil || c.Made <= i.Made
}

// Denials returns the current list of revoked operator tokens. It is empty if the vault was opened without a [vault.DenyList].
func Denials(v *vault.Vault) access.Denials {
	if v.DenyList == nil {
		return nil
	}
	return v.DenyList.Denials()
}

// Denied reports whether the code is invalid because the operator token that issued it was revoked. By default, revoking a token does not
// affect the codes that came from importing an attendee list. Those codes are invalid only if the revocation explicitly includes imports.
func Denied(v *vault.Vault, c Code) bool {
	denied, imports := Denials(v).Check(c.IssuedBy())
	if !denied || imports {
		return denied
	}
	v.Read(func(view vault.View) { denied = !imported(view, c) })
	return denied
}

// revocable reports whether a denial permanently revokes the code. A spent recovery code counts, because its holder can finish or
// repeat the recovery at any time. A spent join code does not: a restore needs it to bring back the account.
func revocable(view vault.View, c Code, list access.Denials) bool {
	if denied, _ := list.Check(c.IssuedBy()); !denied || c.Revoked || imported(view, c) {
		return false
	}
	return c.Use == Use{} || c.Kind == CodePair && !c.IsMove()
}

// RevokeDenied permanently revokes the one-time codes that were issued with operator tokens that are now revoked. It returns the number of
// codes that it revoked. It revokes only spent desk codes and unused codes that have not expired. It skips the codes that came from
// importing an attendee list. It is idempotent, and may fail with [vault.ErrRetry].
func RevokeDenied(ctx context.Context, v *vault.Vault, at fact.UnixMilli) (revoked int, err error) {
	list := Denials(v)
	if len(list) == 0 {
		return 0, nil
	}
	if err := v.Ready(); err != nil {
		return 0, err
	}
	var listed []vault.Withdrawal
	eachCode(v, func(key string, value []byte, c Code) {
		if denied, _ := list.Check(c.IssuedBy()); !denied || c.Use == (Use{}) && c.Ends <= at {
			return
		}
		v.Read(func(view vault.View) {
			if revocable(view, c, list) {
				listed = append(listed, Revocation(v, key, value, at))
			}
		})
	})
	return len(listed), revokeListed(ctx, v, listed)
}

// revokeDeniedIn does to a backup's records what RevokeDenied does, because no gateway may have run since the denial.
func revokeDeniedIn(v *vault.Vault, view vault.View, records []vault.Record) {
	list, err := access.ReadDenials(v.Keys)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		v.Logger.Warn("reading the deny list failed; the backup has only the revocations that gateways have applied", "error", err)
	}
	if len(list) == 0 {
		return
	}
	for n, one := range records {
		if c, r, err := Decode(one.Value); err == nil && revocable(view, c, list) {
			r.SetRevoked(true)
			if value, err := proto.Marshal(r); err == nil {
				records[n].Value = value
			}
		}
	}
}

// DeskCode is a code that [EachDeskCode] reports: either a join code or a desk code. It adds details of the code's invitation, if there is
// one, to [Code].
type DeskCode struct {
	// Code is the stored state of the code.
	Code
	// Imported is true if the code belongs to an invitation that was imported from an attendee list.
	Imported bool
	// Obsolete is true if the code's invitation was removed or has another join code now.
	Obsolete bool
}

// EachDeskCode calls visit for every join code and desk code that an operator issued, in no particular order. Call [vault.Vault.CatchUp]
// first.
func EachDeskCode(v *vault.Vault, visit func(DeskCode)) {
	eachCode(v, func(key string, _ []byte, c Code) {
		if c.Kind.ByWearer() || c.IsMove() {
			return
		}
		one := DeskCode{Code: c}
		v.Read(func(view vault.View) {
			if one.Imported = imported(view, c); c.Invitation != (vault.InvitationID{}) {
				i, err := ClaimOf(view, c.Invitation)
				one.Obsolete = err != nil || i.CodeKey != key
			}
		})
		visit(one)
	})
}

// eachCode visits the readable codes without holding the vault's lock.
func eachCode(v *vault.Vault, visit func(key string, value []byte, c Code)) {
	for key, e := range v.All(Prefix) {
		if c, _, err := Decode(e.Value); err == nil {
			visit(key, e.Value, c)
		}
	}
}
