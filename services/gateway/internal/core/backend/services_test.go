package backend

import (
	"strings"
	"testing"
)

// TestPlainTextStaysHere: a gateway without certificates calls services of this machine only.
func TestPlainTextStaysHere(t *testing.T) {
	for _, address := range []string{"192.0.2.1:7402", "rewards:7402", "127.0.0.1:7402, 192.0.2.1:7402"} {
		if s, err := Dial(nil, nil, "127.0.0.1:7401", address, "127.0.0.1:7403"); err == nil || !strings.Contains(err.Error(), "--tls-ca") {
			t.Errorf("%s: got %v, %v, want that it needs certificates", address, s, err)
		}
	}
}
