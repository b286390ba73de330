// Package kinds lists every kind of record in the vault. To add a kind, declare its [vault.Kind] in a package of its own and add that to
// [All]. The vault then includes the new records in key rotation, backup, restore, erasure and the removal of data when the Games end.
package kinds

import (
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/announcementstore"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/cardstore"
	"pinfold/internal/vault/choicestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/complaintstore"
	"pinfold/internal/vault/designstore"
	"pinfold/internal/vault/emailstore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	"pinfold/internal/vault/notestore"
	"pinfold/internal/vault/phonestore"
	"pinfold/internal/vault/restrictionstore"
	"pinfold/internal/vault/scanstore"
	"pinfold/internal/vault/sessionstore"
	"pinfold/internal/vault/settingstore"
	"pinfold/internal/vault/smtpstore"
	"pinfold/internal/vault/staffstore"
)

// All lists every kind of vault record. Pass it as the kinds argument of [vault.Open] and similar functions. A restore handles the kinds in
// this order, and [vault.Vault.Clear] handles them in reverse order. Do not modify the list.
var All = []*vault.Kind{
	restrictionstore.Kind, // Clear must remove a card before the restriction that hides it
	cardstore.Kind,
	notestore.Kind,
	scanstore.Kind,
	invitationstore.Kind,
	invitationstore.SecretKind,
	invitationstore.CountsKind,
	codestore.Kind,
	badgestore.Kind,
	gueststore.Kind,
	gueststore.ListKind,
	gueststore.MailingKind,
	smtpstore.Kind,
	announcementstore.Kind,
	phonestore.Kind,
	designstore.Kind,
	choicestore.Kind,
	emailstore.RecipientKind,
	emailstore.MailedKind,
	emailstore.Kind,
	sessionstore.Kind,
	actstore.Kind,
	complaintstore.Kind,
	complaintstore.TextKind,
	settingstore.ChunkKind,
	settingstore.Kind,
	staffstore.Kind,
}
