package evidence

import "pinfold/internal/storage/eventlog"

// WithMessages returns the evidence with other facts.
func WithMessages(ev *Evidence, messages []eventlog.Message) *Evidence {
	other := *ev
	other.messages = messages
	return &other
}

// Text returns the certificate as it is written.
func (c *Certificate) Text() ([]byte, error) { return c.encode() }
