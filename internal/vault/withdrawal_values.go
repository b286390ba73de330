package vault

import (
	"errors"
	"fmt"
	"strings"

	"pinfold/internal/social/badge"
)

// ListedBadge is a badge's id in the withdrawals list.
type ListedBadge badge.ID

// MarshalText writes the id in hex.
func (id ListedBadge) MarshalText() ([]byte, error) { return []byte(badge.ID(id).String()), nil }

// UnmarshalText reads what MarshalText writes.
func (id *ListedBadge) UnmarshalText(text []byte) error {
	if ParseKey(id[:], string(text), "") != nil {
		return errors.New("want a badge id of 24 lower-case hex digits")
	}
	return nil
}

// ComplaintID identifies a complaint.
type ComplaintID [16]byte

func (id ComplaintID) String() string { return Hex(id) }

// MarshalText writes the id in hex.
func (id ComplaintID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText reads an id in hex.
func (id *ComplaintID) UnmarshalText(text []byte) error {
	if ParseKey(id[:], strings.ToLower(string(text)), "") != nil {
		return errors.New("want a complaint id of 32 hex digits")
	}
	return nil
}

// InvitationID identifies an invitation. It is a keyed hash of the attendee's identity, so a tombstone stops a later import from
// inviting the same person again without revealing who they were.
type InvitationID [16]byte

func (id InvitationID) String() string { return Hex(id) }

// MarshalText writes the id in hex.
func (id InvitationID) MarshalText() ([]byte, error) { return []byte(id.String()), nil }

// UnmarshalText reads an id in hex.
func (id *InvitationID) UnmarshalText(text []byte) error {
	if ParseKey(id[:], strings.ToLower(string(text)), "") != nil {
		return errors.New("want an invitation id of 32 hex digits")
	}
	return nil
}

// Restriction is what the help desk has imposed on an account.
type Restriction string

// The restrictions, as records and the withdrawals list spell them.
const (
	Unrestricted Restriction = "none"
	Hidden       Restriction = "hidden"
	Suspended    Restriction = "suspended"
)

// UnmarshalText accepts only known restrictions.
func (r *Restriction) UnmarshalText(text []byte) error {
	if *r = Restriction(text); *r != Unrestricted && *r != Hidden && *r != Suspended {
		return fmt.Errorf("restriction %.80q: want none, hidden or suspended", text)
	}
	return nil
}

// ListedRestriction is a request to set a restriction, in the withdrawals list.
type ListedRestriction struct {
	To     Restriction `json:"to"`
	By     string      `json:"by"`     // the operator
	Number uint64      `json:"number"` // counts the requests about one wearer
}
