package guestlist

import (
	"net/mail"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
)

// HasAddress reports whether the guest has an address from [mailer.NewAddress]. See [mailer.SameAddress].
func (r *Row) HasAddress(a *mail.Address) bool {
	local, _, _ := strings.Cut(r.Email, "@")
	if wanted, _, _ := strings.Cut(a.Address, "@"); !strings.EqualFold(local, wanted) { // cheaper than normalising the domain
		return false
	}
	own, err := mailer.NewAddress("", r.Email)
	return err == nil && mailer.SameAddress(own.Address, a.Address)
}

// At returns the guests who have an address. It may fail with [vault.ErrRetry].
func (l *List) At(a *mail.Address) (guests []*Row, err error) {
	rows, err := l.rows()
	for _, r := range rows {
		if r.HasAddress(a) {
			guests = append(guests, &r.Row)
		}
	}
	return guests, err
}

// MailedOnlyTo reports whether the wearer joined with the code, its link was mailed to the address, and no other guest has that address.
// It may fail with [vault.ErrRetry].
func (l *List) MailedOnlyTo(a *mail.Address, wearer fact.WearerID, code string) (bool, error) {
	guests, err := l.At(a)
	if err != nil || len(guests) != 1 {
		return false, err
	}
	r := guests[0]
	return r.wearer == wearer && r.Mail.GetNextRound() > 0 && r.Mail.GetKey() == mailing.Key(mailing.Link(l.URL, code), r.Email), nil
}
