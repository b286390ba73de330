package sendcmd_test

import (
	"strings"
	"testing"

	"pinfold/internal/testkit/eventtest"
)

func TestMailHasTheOrganisersLinks(t *testing.T) {
	t.Parallel()
	e := start(t)
	eventtest.MustSaveBranding(t, e.Organiser(t), eventtest.BrandingRequest{Item: "links"}, []byte(`[{"kind": "privacy", "url": "example.org/p"}]`))
	e.invite(guests(1), "--language", "es")
	_, received := e.send(ok)
	if len(received) != 1 || !strings.Contains(received[0].Text, "Aviso de privacidad\nhttps://example.org/p") ||
		!strings.Contains(received[0].HTML, `href="https://example.org/p"`) {
		t.Errorf("got %+v", received)
	}
}
