package client

import (
	"crypto/rand"
	"strings"
)

// NewCode generates a one-time code: 80 random bits as 16 base32 characters. InvitationService.CreateInvitations needs one for each
// invitation.
func NewCode() string { return strings.ToLower(rand.Text()[:16]) }
