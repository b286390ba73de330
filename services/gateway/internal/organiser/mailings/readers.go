package mailings

import (
	"slices"
	"strings"
	"unicode"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/vault"
	"pinfold/internal/vault/emailstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// verdict says whether a guest is due an announcement, or why not.
type verdict int

const (
	isDue verdict = iota
	needsNothing
	hasNoAddress
	isHeld
	wasRejected
	hasUnsubscribed
)

// readers decides who is due an announcement. It uses only the address on a guest's invitation, because attendees give their own address
// for other purposes.
type readers struct {
	vault   *vault.Vault
	mailing *vaultv1.Mailing
	keys    emailstore.RecipientKeys
}

func (h *Handler) readersOf(m *vaultv1.Mailing) (readers, error) {
	keys, err := emailstore.NewRecipientKeys(h.Vault)
	return readers{h.Vault, m, keys}, err
}

// mailbox returns the same id for all spellings of a valid address.
func (x readers) mailbox(address string) emailstore.RecipientID {
	if strings.HasSuffix(address, ".") || strings.ContainsFunc(address, func(r rune) bool { return r > unicode.MaxASCII }) { // others need no slow conversion
		if a, err := mailer.NewAddress("", address); err == nil {
			address = a.Address
		}
	}
	return x.keys.ID(strings.ToLower(address))
}

func (x readers) judge(r *guestlist.Row) (verdict, emailstore.RecipientID) {
	var id emailstore.RecipientID
	options := x.mailing.GetOptions()
	switch states := options.GetSelection().GetStates(); {
	case r.State == 0, r.State == guestlist.Cancelled, len(states) > 0 && !slices.Contains(states, r.State), r.Name == "" && r.Email == "":
		return needsNothing, id
	case r.MailState == gatewayv1.MailState_MAIL_STATE_NO_ADDRESS:
		return hasNoAddress, id
	case !r.Announceable:
		return isHeld, id
	}
	id = x.mailbox(r.Email)
	record := emailstore.Recipient(x.vault, id)
	rejected := record.GetRejected() || record.GetMailing() == 0 && r.Mail.GetRejected()
	switch tried := record.GetMailing() == x.mailing.GetId(); {
	case slices.Contains(record.GetAnnouncements(), x.mailing.GetAnnouncement()):
		return needsNothing, id
	case record.GetUnsubscribed():
		return hasUnsubscribed, id
	case tried, rejected && !options.GetRetryRejected():
		return wasRejected, id
	}
	return isDue, id
}

// census divides the selected guests of an announcement's mailing.
type census struct {
	due     []*guestlist.Row // one guest for each mailbox
	leftOut [hasUnsubscribed + 1]int
}

func (h *Handler) census(m *vaultv1.Mailing) (c census, err error) {
	x, err := h.readersOf(m)
	if err != nil {
		return c, guestlist.Error(err)
	}
	rows, err := h.Select(optionsOf(m, mailing.Settings{}).GetSelection())
	seen := map[emailstore.RecipientID]bool{}
	for _, r := range rows {
		if v, id := x.judge(r); v != isDue {
			c.leftOut[v]++
		} else if !seen[id] {
			c.due, seen[id] = append(c.due, r), true
		}
	}
	return c, err
}

func (c census) notices() []notice.Notice {
	return slices.Concat(
		counted("announcement_no_address", c.leftOut[hasNoAddress], "Guests without a valid email address: %d."),
		counted("announcement_held", c.leftOut[isHeld], "Guests whose ticket or address is in doubt: %d."),
		counted("announcement_rejected", c.leftOut[wasRejected], "Guests whose address was rejected earlier: %d."),
		counted("announcement_unsubscribed", c.leftOut[hasUnsubscribed], "Guests who have unsubscribed: %d."),
	)
}
