package gueststore

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/vault"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// ListKind describes the records of named lists to the vault.
var ListKind = &vault.Kind{Name: "guest lists", Prefix: "guestlist.", Bind: vault.BindKey}

// FoldName returns the form in which the names of lists are compared.
func FoldName(name string) string { return strings.ToLower(strings.Join(strings.Fields(name), " ")) }

func listKey(name string) string {
	sum := sha256.Sum256([]byte(FoldName(name)))
	return ListKind.Prefix + vault.Hex([16]byte(sum[:16]))
}

// List returns the list with a name, or nil.
func List(v *vault.Vault, name string) (*gatewayv1.GuestList, error) {
	r, err := get[vaultv1.GuestList](v, listKey(name))
	return r.GetList(), err
}

// Lists returns all lists, ordered by name.
func Lists(v *vault.Vault) (lists []*gatewayv1.GuestList, err error) {
	for key := range v.All(ListKind.Prefix) {
		r, err := get[vaultv1.GuestList](v, key)
		if err != nil {
			return nil, err
		}
		if r.HasList() {
			lists = append(lists, r.GetList())
		}
	}
	slices.SortFunc(lists, func(a, b *gatewayv1.GuestList) int {
		return strings.Compare(FoldName(a.GetName()), FoldName(b.GetName()))
	})
	return lists, nil
}

// SaveList creates or replaces a list. If creator is set and the list was created with another, it stores nothing and returns true.
func SaveList(ctx context.Context, v *vault.Vault, list *gatewayv1.GuestList, creator string) (taken bool, err error) {
	err = update(ctx, v, listKey(list.GetName()), func(r *vaultv1.GuestList) error {
		if !r.HasList() {
			r.SetCreator(creator)
		}
		if taken = creator != "" && creator != r.GetCreator(); !taken {
			r.SetList(list)
		}
		return nil
	})
	return taken, err
}

// DeleteList takes everyone off a list, and deletes it. It empties the record instead of removing it, so that the name can be used again.
func DeleteList(ctx context.Context, v *vault.Vault, name string) error {
	if err := Update(ctx, v, AllIDs(v), func(_ int, g Guest) { g.DropMembership(name) }); err != nil {
		return err
	}
	return update(ctx, v, listKey(name), func(r *vaultv1.GuestList) error { r.Reset(); return nil })
}

// Membership returns the guest's place on a list, or nil if the list never had them.
func (g Guest) Membership(list string) *gatewayv1.Membership {
	for _, m := range g.Record.GetLists() {
		if m.GetList() == list || FoldName(m.GetList()) == FoldName(list) {
			return m
		}
	}
	return nil
}

// AddMembership returns the guest's place on a list, and adds it to the record if necessary. The record keeps only the newest lists.
func (g Guest) AddMembership(list string) *gatewayv1.Membership {
	const maxLists = 50
	m := g.Membership(list)
	if m == nil {
		m = gatewayv1.Membership_builder{List: list}.Build()
		all := append(g.Record.GetLists(), m)
		g.Record.SetLists(all[max(0, len(all)-maxLists):])
	}
	return m
}

// DropMembership deletes the guest's place on a list from the record.
func (g Guest) DropMembership(list string) {
	m := g.Membership(list)
	g.Record.SetLists(slices.DeleteFunc(g.Record.GetLists(), func(other *gatewayv1.Membership) bool { return other == m }))
}

// Lists returns the names of the lists that have the guest.
func (g Guest) Lists() (names []string) {
	for _, m := range g.Record.GetLists() {
		if !m.GetLeft() {
			names = append(names, m.GetList())
		}
	}
	return names
}

// message is a pointer to a protobuf message.
type message[T any] interface {
	*T
	proto.Message
}

// get decrypts a record. The result is empty if the record was never written.
func get[T any, M message[T]](v *vault.Vault, key string) (M, error) {
	m := M(new(T))
	stored, err := v.Decrypt(key)
	if err != nil {
		return m, err
	}
	return m, proto.Unmarshal(stored.Content, m)
}

func update[T any, M message[T]](ctx context.Context, v *vault.Vault, key string, change func(M) error) error {
	return v.UpdateEncrypted(ctx, []string{key}, func(_ int, content []byte) ([]byte, error) {
		m := M(new(T))
		if err := proto.Unmarshal(content, m); err != nil {
			return nil, vault.Unreadable(err)
		}
		if err := change(m); err != nil {
			return nil, err
		}
		return proto.Marshal(m)
	})
}
