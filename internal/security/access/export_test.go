package access

import accessv1 "pinfold/proto/pinfold/access/v1"

// SealWith is Seal with a nonce that is not random, and the first key.
func (k TicketKeys) SealWith(t Ticket, nonce [24]byte) []byte { return k.seal(t, 0, nonce) }

// Fields are the bytes that are sealed.
func (t Ticket) Fields() []byte { return t.fields() }

// TicketOf reads the bytes that are sealed.
func TicketOf(fields []byte) (Ticket, error) { return ticketOf(fields) }

// CheckRules tells whether an RPC may state these rules.
func CheckRules(rules ...accessv1.Rule) error { return checkRules(rules) }

// RewriteKeys reads a file of keys and writes what was read.
func RewriteKeys(text string) (string, error) {
	ks, err := parseKeys(text)
	return ks.text(), err
}

// Verifier is what go-jose verifies with.
func (k AppKey) Verifier() any { return k.key }
