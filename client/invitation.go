package client

import (
	"crypto/rand"
	"strings"
)

// NewCode returns a new one-time code, which consists of 80 random bits encoded as 16 base32 characters. The callers of
// [Gateway.MoveAccount] and of the gRPC method InvitationService.CreateInvitations must supply such codes. Generate a separate code for
// each move or invitation.
func NewCode() string { return strings.ToLower(rand.Text()[:16]) }
