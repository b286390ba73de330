package limits

import (
	"log/slog"
	"net"
	"strings"
	"testing"
)

func TestClosingWarnsOnce(t *testing.T) {
	var logged strings.Builder
	c := newConnections(nil, connectionsFor(256))
	c.files, c.logger = 256, slog.New(slog.NewTextHandler(&logged, nil))
	for i := range 400 {
		if i == c.each && logged.Len() > 0 {
			t.Fatalf("warned within the limits: %s", &logged)
		}
		server, _ := net.Pipe()
		defer server.Close()
		c.begin(server)
	}
	if text := logged.String(); strings.Count(text, "WARN") != 1 || !strings.Contains(text, "open_file_limit=256") || !strings.Contains(text, "ulimit -n") {
		t.Errorf("got %q, want one warning with the limit and the remedy", text)
	}
}
