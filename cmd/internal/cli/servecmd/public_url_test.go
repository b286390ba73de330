package servecmd_test

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/metadata"

	"pinfold/client"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestPublicURL: the flag alone sets the links of the demo and the admin commands, and separates the limits of clients behind a local proxy.
func TestPublicURL(t *testing.T) {
	const public = "https://pins.example"
	ctx, stop := context.WithCancel(t.Context())
	gateway, data, exited := harness.FreeAddress(t), t.TempDir(), make(chan struct{})
	var output harness.Buffer
	go func() {
		defer close(exited)
		cli.Run(ctx, []string{
			"demo", "--people", "2", "--days", "1", "--data", data, "--listen", gateway, "--http", "127.0.0.1:0", "--public-url", " HTTPS://Pins.Example:443/ ",
		}, &output, &output)
	}()
	defer func() { stop(); <-exited }()
	harness.Await(t, "the demo's last message", func() bool {
		select {
		case <-exited:
			t.Fatalf("the demo exited: %s", output.String())
		default:
		}
		return strings.Contains(output.String(), "Ctrl-C")
	})
	links := regexp.MustCompile(`https?://\S+`).FindAllString(output.String(), -1)
	if len(links) != 7 || strings.Count(output.String(), public+"/") != 7 {
		t.Fatalf("got links %q, want seven at %s", links, public)
	}

	g, err := cmdutil.CAFlag{}.Dial(gateway)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	pin := client.NewPin()
	if _, err := g.Redeem(ctx, client.NewApp(), client.Redemption{
		Code: links[0], Key: pin.Key(), Prove: func(c client.Challenge) client.Signed { return pin.Prove(c, client.Now()) },
	}); err != nil {
		t.Fatal(err)
	}
	token := harness.EnrolStaff(t, g.Conn(), links[3]).Token
	tokenFile := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(tokenFile, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{{"code"}, {"replace", pin.ID().String(), "--yes"}} {
		_, stdout, stderr := harness.Run(t, slices.Concat([]string{"admin"}, command, []string{"--gateway", gateway, "--token", tokenFile})...)
		if code := strings.TrimSpace(stdout); len(code) != 16 || !strings.Contains(stderr, public+"/#pin="+code) {
			t.Errorf("admin %s: got stdout %q and stderr %q, want the code and its link", command[0], stdout, stderr)
		}
	}

	watchAs := func(address string) error {
		stream, err := gatewayv1.NewWallServiceClient(g.Conn()).WatchWall(metadata.AppendToOutgoingContext(ctx, "x-forwarded-for", address), &gatewayv1.WatchWallRequest{})
		if err == nil {
			_, err = stream.Recv()
		}
		return err
	}
	const wallsPerAddress = 8
	for range wallsPerAddress {
		if err := watchAs("203.0.113.1:4711"); err != nil {
			t.Fatal(err)
		}
	}
	if over, other := watchAs("203.0.113.1"), watchAs("203.0.113.2"); serve.Reason(over) != "RATE_LIMITED" || other != nil {
		t.Errorf("got %v for the client over its limit, and %v for another", over, other)
	}
}
