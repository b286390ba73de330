package vault_test

import (
	"bytes"
	"context"
	"slices"

	"pinfold/internal/domain/fact"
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
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// sample says how the contract test uses one kind, and what the kind promises. The promises repeat the kind's declaration on purpose, so
// that a mistake in the declaration fails the test.
type sample struct {
	// write stores a record of wearer 1. It is nil if another kind's write, or Clear, creates the record.
	write func(ctx context.Context, v *vault.Vault) error
	// visible reports whether the kind's own functions return that record.
	visible func(v *vault.Vault) bool

	encrypted   bool // the stored value does not contain the plaintext, and rotation re-encrypts it
	impersonal  bool // erasing the wearer leaves it
	shared      bool // erasing wearer 2 also removes it
	derived     bool // until Clear, it is computed from encrypted records
	notBackedUp bool
	outlives    bool // Clear leaves it
	revivable   bool // restoring an older backup undoes its removal by Clear
}

// private starts the plaintext of every encrypted sample.
const private = "private "

var samplePin = fact.PublicKey{1}

// samples has an entry for every kind.
var samples = map[*vault.Kind]sample{
	cardstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := cardstore.Set(ctx, v, wearer(1), 0, []byte(private+"card"))
			return err
		},
		visible: func(v *vault.Vault) bool {
			card, _ := cardstore.Get(v, wearer(1))
			return string(card.Content) == private+"card"
		},
		encrypted: true,
	},
	notestore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return notestore.Set(ctx, v, wearer(1), wearer(2), private+"note")
		},
		visible: func(v *vault.Vault) bool {
			text, _ := notestore.Get(v, wearer(1), wearer(2))
			return text == private+"note"
		},
		encrypted: true,
	},
	scanstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return scanstore.Update(ctx, v, wearer(1), "pin", func(s *gatewayv1.Scan) {
				s.SetPin("pin")
				s.SetNote(private + "scan")
			})
		},
		visible: func(v *vault.Vault) bool {
			scans, _ := scanstore.Of(v, wearer(1))
			return len(scans) == 1 && scans[0].GetNote() == private+"scan"
		},
		encrypted: true,
	},
	designstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return designstore.Set(ctx, v, wearer(1), []byte(private+"design"))
		},
		visible: func(v *vault.Vault) bool {
			design, _ := designstore.Get(v, wearer(1))
			return string(design) == private+"design"
		},
		encrypted: true,
	},
	choicestore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return choicestore.Update(ctx, v, wearer(1), func(c *vaultv1.CopyChoices) (bool, error) {
				c.SetSeq(17)
				return true, nil
			})
		},
		visible: func(v *vault.Vault) bool {
			choices, _ := choicestore.Get(v, wearer(1))
			return choices.GetSeq() == 17
		},
		encrypted: true, notBackedUp: true,
	},
	emailstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return emailstore.Update(ctx, v, wearer(1), now, func(e *vaultv1.Email) error {
				e.SetConfirmed(vaultv1.Mailbox_builder{Address: private + "address", Id: make([]byte, 16)}.Build())
				return nil
			})
		},
		visible: func(v *vault.Vault) bool {
			e, _ := emailstore.Get(v, wearer(1))
			return e.GetConfirmed().GetAddress() == private+"address"
		},
		encrypted: true,
	},
	emailstore.RecipientKind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return emailstore.RecordAnnounced(ctx, v, emailstore.RecipientID{1}, "a", 7, false)
		},
		visible:    func(v *vault.Vault) bool { return emailstore.Recipient(v, emailstore.RecipientID{1}).GetMailing() == 7 },
		impersonal: true,
	},
	emailstore.MailedKind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return emailstore.UpdateMailed(ctx, v, wearer(1), func(m *vaultv1.Mailed) { m.SetRejected([]byte(private + "mailbox")) })
		},
		visible: func(v *vault.Vault) bool {
			m, _ := emailstore.Mailed(v, wearer(1))
			return string(m.GetRejected()) == private+"mailbox"
		},
		encrypted: true,
	},
	complaintstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			if err := v.CatchUp(ctx); err != nil { // so that a retry replaces the complaint
				return err
			}
			return complaintstore.File(ctx, v, wearer(1), wearer(2), func([]byte) []byte { return []byte(private + "complaint") })
		},
		visible: func(v *vault.Vault) bool {
			all, _ := complaintstore.All(v)
			all = slices.DeleteFunc(all, func(c complaintstore.Complaint) bool { return c.Subject != wearer(2) })
			return len(all) == 1 && string(all[0].Content) == private+"complaint"
		},
		encrypted: true, shared: true,
	},
	complaintstore.TextKind: {
		write: func(ctx context.Context, v *vault.Vault) error { return fileComplaint(ctx, v, 1, 3, private+"text") },
		visible: func(v *vault.Vault) bool {
			return slices.ContainsFunc(v.SortedKeys(complaintstore.TextPrefix), func(key string) bool {
				text, _ := v.Decrypt(key)
				return decodeComplaint(text.Content).GetComment() == private+"text"
			})
		},
		encrypted: true,
	},
	invitationstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			one := invitationstore.NewInvitation{Identity: private + "invitation", Details: []byte(private + "invitation"), Code: "abcdefghijklmnop"}
			_, err := invitationstore.Invite(ctx, v, []invitationstore.NewInvitation{one}, invitationstore.InviteOptions{Operator: "desk", At: now})
			if err == nil {
				by := codestore.Spender{Use: codestore.Use{1}, Pin: samplePin.PinID(), Wearer: wearer(1)}
				_, err = codestore.Spend(ctx, v, one.Code, codestore.CodeGuest, by, now)
			}
			return err
		},
		visible: func(v *vault.Vault) bool {
			i, _ := invitationstore.Of(v, wearer(1))
			return string(i.Details) == private+"invitation"
		},
		encrypted: true,
	},
	invitationstore.SecretKind: {
		visible: func(v *vault.Vault) bool {
			r, err := invitationstore.NewRecogniser(bg, v)
			if err != nil {
				return false
			}
			_, found := r.ByIdentity(private + "invitation")
			return found
		},
		encrypted: true, impersonal: true,
	},
	invitationstore.CountsKind: {
		visible: func(v *vault.Vault) bool {
			invited, joined, _ := invitationstore.Counts(v)
			return invited == 1 && joined == 1
		},
		derived: true, outlives: true,
	},
	gueststore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			i, err := invitationstore.Of(v, wearer(1))
			if err != nil {
				return err
			}
			return gueststore.Update(ctx, v, []vault.InvitationID{i.ID}, func(_ int, g gueststore.Guest) { g.AddMembership(private + "list") })
		},
		visible: func(v *vault.Vault) bool {
			for key := range v.All(gueststore.Prefix) { // also if the invitation is gone
				stored, _ := v.Decrypt(key)
				return bytes.Contains(stored.Content, []byte(private+"list"))
			}
			return false
		},
		encrypted: true,
	},
	gueststore.ListKind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := gueststore.SaveList(ctx, v, gatewayv1.GuestList_builder{Name: private + "list"}.Build(), "")
			return err
		},
		visible: func(v *vault.Vault) bool {
			list, _ := gueststore.List(v, " PRIVATE  list")
			return list.GetName() == private+"list"
		},
		encrypted: true, impersonal: true,
	},
	announcementstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error { return announce(ctx, v, 1) },
		visible: func(v *vault.Vault) bool {
			a, _ := announcementstore.Get(v, announcementID(1))
			return a.Text == private+"announcement"
		},
		encrypted: true, impersonal: true,
	},
	smtpstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return smtpstore.Update(ctx, v, func(s *vaultv1.SMTPSettings) error {
				s.SetPassword(private + "password")
				return nil
			})
		},
		visible: func(v *vault.Vault) bool {
			s, _ := smtpstore.Get(v)
			return s.GetPassword() == private+"password"
		},
		encrypted: true, impersonal: true,
	},
	gueststore.MailingKind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return gueststore.UpdateMailing(ctx, v, func(m *vaultv1.Mailing) error {
				m.SetProblem(gatewayv1.Notice_builder{Text: private + "mailing"}.Build())
				return nil
			})
		},
		visible: func(v *vault.Vault) bool {
			m, _ := gueststore.Mailing(v)
			return m.GetProblem().GetText() == private+"mailing"
		},
		encrypted: true, impersonal: true,
	},
	settingstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := settingstore.Put(ctx, v, settingstore.Setting{Name: "logo", Saved: true, Value: bytes.Repeat([]byte("logo"), 15_000), At: now})
			return err
		},
		visible: func(v *vault.Vault) bool {
			s, _ := settingstore.Get(v, "logo")
			return s.Saved && bytes.HasPrefix(s.Value, []byte("logologo"))
		},
		impersonal: true, outlives: true,
	},
	settingstore.ChunkKind: {
		visible:    func(v *vault.Vault) bool { return len(v.All(settingstore.ChunkKind.Prefix)) == 2 },
		impersonal: true, outlives: true,
	},
	staffstore.Kind: staffSample,
	codestore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := codestore.Create(ctx, v, code())
			return err
		},
		visible:  func(v *vault.Vault) bool { return len(codestore.Of(v, wearer(1))) > 0 },
		outlives: true,
	},
	badgestore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := badgestore.CreateOwn(ctx, v, wearer(1), now)
			return err
		},
		visible: func(v *vault.Vault) bool { return len(badgestore.Of(v, wearer(1))) > 0 },
	},
	phonestore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return phonestore.Use(ctx, v, wearer(1), samplePin.PinID())
		},
		visible: func(v *vault.Vault) bool {
			_, ok := phonestore.Get(v, wearer(1))
			return ok
		},
		revivable: true,
	},
	sessionstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			s := session(1)
			s.Pin = samplePin.PinID()
			_, err := sessionstore.Open(ctx, v, s)
			return err
		},
		visible: func(v *vault.Vault) bool { return len(sessionstore.Of(v, wearer(1))) == 1 },
	},
	actstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			_, err := actstore.Ask(ctx, v, act(1))
			return err
		},
		visible:     func(v *vault.Vault) bool { return len(actstore.Of(v, wearer(1))) == 1 },
		notBackedUp: true, outlives: true,
	},
	restrictionstore.Kind: {
		write: func(ctx context.Context, v *vault.Vault) error {
			return restrictionstore.Set(ctx, v, wearer(1), restrictionstore.Change{Restriction: vault.Hidden, Operator: "desk", At: now})
		},
		visible:   func(v *vault.Vault) bool { return restrictionstore.Get(v, wearer(1)) == vault.Hidden },
		revivable: true,
	},
}
