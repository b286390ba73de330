package vault

import (
	"context"
	"errors"
	"io/fs"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/access"
)

// A code is void while the deny list covers the operator token that issued it. Gateways check that whenever they read a code, and also
// revoke such codes, so that the codes stay void for earlier releases and after a restore that loses the list. Imported invitations are the
// exception: they are void only if the denial says so, and are never revoked, so that the operator can change that choice.

// walkInPrefix begins the identity of an invitation that the board creates for one person at the desk.
const walkInPrefix = "walk-in "

// DeskToken identifies the operator token that issued a code. It is zero if an earlier release stored the code.
type DeskToken struct {
	ID     access.TokenID
	Issued fact.UnixMilli
}

// TokenOf returns the operator's DeskToken.
func TokenOf(o *access.Operator) DeskToken {
	return DeskToken{ID: o.ID, Issued: fact.UnixMilli(o.Issued.UnixMilli())}
}

// IssuedBy returns the code's issuer as the deny list sees it. It is zero if a wearer issued the code.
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
func (m *memory) imported(c Code) bool {
	if c.Single || !c.Invited && !c.IsMove() {
		return false
	}
	if c.Token.ID != (access.TokenID{}) || c.Invitation == (InvitationID{}) {
		return true
	}
	// Earlier releases did not set Single, but a reissued code is younger than its invitation.
	key := c.Invitation.key()
	i, _, err := decodeInvitation(key, m.entries[key].value)
	return err != nil || c.Made <= i.Made
}

// DenyList returns the current deny list.
type DenyList interface {
	Denials() access.Denials
}

func (v *Vault) denials() access.Denials {
	if v.DenyList == nil {
		return nil
	}
	return v.DenyList.Denials()
}

// Denied reports whether the code is void because its issuer is on the deny list.
func (v *Vault) Denied(c Code) bool {
	denied, imports := v.denials().Check(c.IssuedBy())
	if !denied || imports {
		return denied
	}
	v.mu.RLock()
	defer v.mu.RUnlock()
	return !v.mem.imported(c)
}

// revocable reports whether a denial permanently revokes the code. A spent recovery code counts, because its holder can finish or
// repeat the recovery at any time. A spent join code does not: a restore needs it to bring back the account.
func (m *memory) revocable(c Code, list access.Denials) bool {
	if denied, _ := list.Check(c.IssuedBy()); !denied || c.Revoked || m.imported(c) {
		return false
	}
	return c.Use == Use{} || c.Kind == CodePair && !c.IsMove()
}

// RevokeDenied revokes the codes that the deny list permanently voids. It is idempotent, and may fail with ErrRetry.
func (v *Vault) RevokeDenied(ctx context.Context, at fact.UnixMilli) (revoked int, err error) {
	list := v.denials()
	if len(list) == 0 {
		return 0, nil
	}
	if err := v.Ready(); err != nil {
		return 0, err
	}
	var listed []Withdrawal
	v.eachCode(func(key string, value []byte, c Code) {
		if denied, _ := list.Check(c.IssuedBy()); !denied || c.Use == (Use{}) && c.Ends <= at {
			return
		}
		v.mu.RLock()
		defer v.mu.RUnlock()
		if v.mem.revocable(c, list) {
			listed = append(listed, Withdrawal{At: at, Epoch: v.Epoch, Kind: CodeRevoked, Code: ListedCode{key: key, record: string(value)}})
		}
	})
	return len(listed), v.revokeListed(ctx, listed)
}

// revokeDeniedIn does to a backup's records what RevokeDenied does, because no gateway may have run since the denial. The caller holds v.mu.
func (v *Vault) revokeDeniedIn(records []Record) {
	list, err := access.ReadDenials(v.Keys)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		v.Logger.Warn("reading the deny list failed; the backup has only the revocations that gateways have applied", "error", err)
	}
	for n, one := range records {
		if len(list) == 0 || !one.IsCode() {
			continue
		}
		if c, r, err := decodeCode(one.Value); err == nil && v.mem.revocable(c, list) {
			r.SetRevoked(true)
			if value, err := proto.Marshal(r); err == nil {
				records[n].Value = value
			}
		}
	}
}

// DeskCode is a code that an operator issued.
type DeskCode struct {
	Code
	Imported bool
	Obsolete bool // its invitation was removed, or has another code now
}

// EachDeskCode passes every code that an operator issued to visit, in no particular order. Call CatchUp first.
func (v *Vault) EachDeskCode(visit func(DeskCode)) {
	v.eachCode(func(key string, _ []byte, c Code) {
		if c.Kind.ByWearer() || c.IsMove() {
			return
		}
		one := DeskCode{Code: c}
		v.mu.RLock()
		one.Imported = v.mem.imported(c)
		if invitation := c.Invitation.key(); c.Invitation != (InvitationID{}) {
			i, _, err := decodeInvitation(invitation, v.mem.entries[invitation].value)
			one.Obsolete = err != nil || i.code != key
		}
		v.mu.RUnlock()
		visit(one)
	})
}

// eachCode visits the readable codes without holding the lock.
func (v *Vault) eachCode(visit func(key string, value []byte, c Code)) {
	var records []Record
	v.mu.RLock()
	for key, e := range v.mem.entries {
		if strings.HasPrefix(key, codePrefix) && e.exists() {
			records = append(records, Record{Key: key, Value: e.value})
		}
	}
	v.mu.RUnlock()
	for _, one := range records {
		if c, _, err := decodeCode(one.Value); err == nil {
			visit(one.Key, one.Value, c)
		}
	}
}
