package guestlist

import (
	"cmp"
	"errors"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/vault"
	"pinfold/internal/vault/badgestore"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/invitationstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/invitation"
)

// The states of a guest.
const (
	Ready       = gatewayv1.GuestState_GUEST_STATE_READY
	Joined      = gatewayv1.GuestState_GUEST_STATE_JOINED
	Cancelled   = gatewayv1.GuestState_GUEST_STATE_CANCELLED
	Withheld    = gatewayv1.GuestState_GUEST_STATE_WITHHELD
	Doubtful    = gatewayv1.GuestState_GUEST_STATE_DOUBTFUL
	Unconfirmed = gatewayv1.GuestState_GUEST_STATE_UNCONFIRMED
	NoLink      = gatewayv1.GuestState_GUEST_STATE_NO_LINK
)

// Row describes a guest. It never contains the link.
type Row struct {
	ID vault.InvitationID
	attendees.Details
	State     gatewayv1.GuestState
	MailState gatewayv1.MailState
	Lists     []string
	// Mail is the record for the current link and address, or nil. Mailed is its time. Mailing is set if it is that
	// mailing's final result.
	Mail    *gatewayv1.MailRecord
	Mailing uint64
	Mailed  fact.UnixMilli
	// Stored and Epoch say when the link was stored.
	Stored fact.UnixMilli
	Epoch  uint32
	// HandedOut is true if the state is [NoLink] only because the help desk gave the guest their link.
	HandedOut bool
	// Origin is set for a wearer without an invitation. PublicName can be set if there is no Name. Only [List.SelectEveryone] and
	// [List.SelectPage] set them.
	Origin     gatewayv1.GuestOrigin
	PublicName string
	// Announceable is [gueststore.Guest.IsAnnounceable].
	Announceable bool

	newAddress bool
	wearer     fact.WearerID
}

// IsInvited reports whether the row has an invitation.
func (r *Row) IsInvited() bool { return r.Origin == gatewayv1.GuestOrigin_GUEST_ORIGIN_UNSPECIFIED }

// DetailsOf returns a guest's details.
func DetailsOf(g gueststore.Guest) attendees.Details {
	return attendees.DetailsOf(invitation.AttendeeOf(g.Invitation))
}

// ListedDetails returns a guest's details with the organiser's edits undone, as an attendee list probably still has them.
func ListedDetails(g gueststore.Guest) attendees.Details {
	return DetailsOf(g).Replace(attendees.DetailsOf(g.Record.GetEdited()), attendees.DetailsOf(g.Record.GetListed()))
}

func rowOf(v *vault.Vault, g gueststore.Guest, url string) Row {
	link := g.Link()
	r := Row{
		ID: g.ID, Details: DetailsOf(g), Lists: g.Lists(), Stored: fact.UnixMilli(link.GetStored()), Epoch: link.GetEpoch(),
		newAddress: link.GetNewAddress(), wearer: g.Wearer,
	}
	switch {
	case g.Joined:
		r.State = Joined
	case g.Cancelled:
		r.State = Cancelled
	case g.IsWithheld():
		r.State = Withheld
	case g.Code() == "":
		code, _, _ := codestore.Decode(v.Get(g.CodeKey).Value) // an unreadable code is void
		r.State, r.HandedOut = NoLink, code.Single && !g.Void
	case link.GetDoubtful():
		r.State = Doubtful
	case !g.IsConfirmed(r.Email):
		r.State = Unconfirmed
	default:
		r.State = Ready
	}
	r.Announceable = g.IsAnnounceable(r.Email)
	if link.HasMail() && (g.Joined || link.GetMail().GetKey() == mailing.Key(mailing.Link(url, link.GetCode()), r.Email)) {
		r.Mail, r.Mailing, r.Mailed = link.GetMail(), link.GetMailing(), fact.UnixMilli(link.GetMailed())
	}
	switch _, invalid := mailer.NewAddress("", r.Email); {
	case invalid != nil:
		r.MailState = gatewayv1.MailState_MAIL_STATE_NO_ADDRESS
	case r.Mail.GetRejected():
		r.MailState = gatewayv1.MailState_MAIL_STATE_REJECTED
	case r.Mail.GetFailure() != "":
		r.MailState = gatewayv1.MailState_MAIL_STATE_FAILED
	case r.Mail.GetNextRound() > 0:
		r.MailState = gatewayv1.MailState_MAIL_STATE_SENT
	default:
		r.MailState = gatewayv1.MailState_MAIL_STATE_NOT_SENT
	}
	return r
}

// Get reads a guest from the vault, bypassing the cache. The invitation has a code and a link only if the guest is [Ready]. The row has
// no state if the guest is unknown, removed or corrupt. Get may fail with [vault.ErrRetry].
func (l *List) Get(id vault.InvitationID) (Row, attendees.Invitation, error) {
	g, err := gueststore.Get(l.Vault, id)
	if errors.Is(err, vault.ErrRetry) {
		return Row{}, attendees.Invitation{}, err
	} else if err != nil {
		return Row{}, attendees.Invitation{}, nil //nolint:nilerr // the zero row says so
	}
	r := rowOf(l.Vault, g, l.URL)
	i := attendees.Invitation{Details: r.Details, ID: id.String(), Movable: g.Movable}
	if r.State == Ready && l.URL != "" {
		i.Code, i.Link = g.Code(), mailing.Link(l.URL, g.Code())
	}
	return r, i, nil
}

// Proto returns the API's form of a row, without the link.
func (r *Row) Proto(v *vault.Vault) *gatewayv1.Guest {
	b := gatewayv1.Guest_builder{
		Id: r.ID.String(), Attendee: r.Details.Proto(), Lists: r.Lists, State: r.State, NewAddress: r.newAddress,
		Mail: r.MailState, Reminded: cmp.Or(r.Mail.GetNextRound(), 1) - 1, MailedMs: int64(r.Mailed), MailFailure: r.Mail.GetFailure(),
		HandedOut: r.HandedOut, Origin: r.Origin, PublicName: r.PublicName,
	}
	if badges, _ := badgestore.OfInvitation(v, r.ID); len(badges) > 0 {
		b.Badge = badges[0].ID.String()
	}
	if r.wearer != (fact.WearerID{}) {
		b.Wearer = r.wearer.String()
	}
	return b.Build()
}

// Own returns what the guest list has about a wearer, for the export of their data.
func Own(v *vault.Vault, w fact.WearerID) (*gatewayv1.Guest, error) {
	i, err := invitationstore.Of(v, w)
	var g gueststore.Guest
	if err == nil {
		g, err = gueststore.Get(v, i.ID)
	}
	switch {
	case errors.Is(err, vault.ErrRetry):
		return nil, Error(err)
	case err != nil:
		return &gatewayv1.Guest{}, nil //nolint:nilerr // the wearer has no invitation
	}
	r := rowOf(v, g, "")
	return r.Proto(v), nil
}

// RecordMail stores a mail record with a link, unless the link has a newer one. mailingID is set if the record is a
// mailing's final result for the guest.
func RecordMail(link *vaultv1.Link, mailingID uint64, record *gatewayv1.MailRecord) {
	if link.GetMail().GetKey() != record.GetKey() || mailing.IsNewer(record, link.GetMail()) {
		link.SetMail(record)
		link.SetMailing(mailingID)
		link.SetMailed(time.Now().UnixMilli())
	}
}
