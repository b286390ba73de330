package client

import (
	"crypto/rand"
	"strings"
)

// NewCode generates a one-time code: 80 random bits as 16 base32 characters. Use it for the newCode argument of [Gateway.MoveAccount], and
// for each invitation in a call to the gRPC method InvitationService.CreateInvitations.
func NewCode() string { return strings.ToLower(rand.Text()[:16]) }
