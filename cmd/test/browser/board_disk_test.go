//go:build browser

package browser

import (
	"context"
	"log/slog"
	"testing"

	"github.com/chromedp/chromedp"
	"google.golang.org/grpc/codes"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestBoardFullDisk replaces the server of an open board with the stand-in that answers while a full disk keeps the services stopped.
func TestBoardFullDisk(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), harness.Timeout)
	defer cancel()
	at := harness.FreeAddress(t)
	w := harness.StartUp(t, t.TempDir(), func(c *servecmd.UpCommand) { c.HTTP = at })
	o := officer{visitor{&window{TB: t, ctx: startBrowser(ctx, t, chromedp.WindowSize(1280, 900))}}}
	if err := chromedp.Do(o.ctx, chromedp.Navigate("http://"+at+"/board?lang=en")); err != nil {
		t.Fatal(err)
	}
	o.fills("#token", w.OperatorToken(t, "support"))
	o.reads("All is well")
	w.Stop()

	web, err := serve.Listen(at)
	if err != nil {
		t.Fatal(err)
	}
	defer web.Close()
	logger, ended := slog.New(slog.DiscardHandler), make(chan error, 1)
	standing, stop := context.WithCancel(ctx)
	defer stop()
	full := serve.Errorf(codes.Unavailable, gatewayv1.Reason_REASON_LOG_FULL, "full")
	go func() {
		ended <- serve.StandIn(standing, &serve.InProcess{}, web, limits.NewConnections(nil, logger), logger, full)
	}()
	o.reads("disk is full. Free some space")
	o.picture("board-full-disk")
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
