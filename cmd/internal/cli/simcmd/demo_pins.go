package simcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/firmware/host"
	"pinfold/internal/serve"
	"pinfold/web/emulator"
)

const pinsLink = `
Two emulated pins are ready. Open this page and press Redesign, Trade or Tap:
  %s
`

// wearerStart describes a wearer's account when the page opens.
type wearerStart struct {
	friends    int
	design     int  // index in sampleDesigns
	tradingPin bool // worn instead of the design
}

// wearerStarts leaves each wearer one friend short of a background under the Tokyo 2020 rules, and the first also of the bronze medal.
var wearerStarts = [2]wearerStart{{friends: 49, design: 0, tradingPin: true}, {friends: 4, design: 3}}

// firstWearerName follows the showcase's range of [crowd.Name].
const firstWearerName = 3 + showcaseFriends

// demoPins are the two emulated pins of "pinfold demo --pins". They implement [emulator.Pins] and [emulator.Wearers].
type demoPins struct {
	dir      string
	listener net.Listener
	origin   string // of the demo's pages
	wearers  [2]wearer

	busy   chan struct{} // holds a token during an action, because a pin's sockets serve one connection at a time
	tapped bool          // guarded by busy
}

// startPins opens the page's port, and launches both pins in a temporary directory. The caller must call stop.
func startPins(ctx context.Context, firmware, address string) (*demoPins, error) {
	listener, err := serve.Listen(address)
	if err != nil {
		return nil, fmt.Errorf("--pins-listen: %w", err)
	}
	dir, err := os.MkdirTemp("", "pinfold-pins-")
	if err != nil {
		return nil, errors.Join(err, listener.Close())
	}
	p := &demoPins{dir: dir, listener: listener, busy: make(chan struct{}, 1)}
	for i := range p.wearers {
		w := &p.wearers[i]
		w.config = host.Config{Board: host.Native, Firmware: firmware, Folder: filepath.Join(dir, strconv.Itoa(i))}
		if err := w.start(ctx); err != nil {
			return nil, errors.Join(err, p.stop())
		}
	}
	return p, nil
}

// stop ends the pins' processes and removes their files.
func (p *demoPins) stop() (err error) {
	_ = p.listener.Close() // already closed if the page was served
	for i := range p.wearers {
		if w := &p.wearers[i]; w.process.Load() != nil && w.running() {
			err = errors.Join(err, w.process.Load().Stop())
		}
	}
	return errors.Join(err, os.RemoveAll(p.dir))
}

// serve gives each pin a wearer and a phone, and then serves the page until ctx ends. The wearers start as friends of the showcase's
// attendees, if there is a showcase.
func (p *demoPins) serve(ctx context.Context, s *cmdutil.Env, g *client.Gateway, desk *client.Operator, sample *showcase) error {
	var friends []attendee
	if sample != nil {
		friends = sample.friends
	}
	logger := cmdutil.WarningLogger(s.Stderr)
	group, running := errgroup.WithContext(ctx)
	ready := make(chan struct{}, len(p.wearers))
	for i := range p.wearers {
		w, n := &p.wearers[i], min(wearerStarts[i].friends, len(friends))
		own := friends[:n] // not shared, because both wearers sign with their friends' pins concurrently
		friends = friends[n:]
		group.Go(func() error { return w.supervise(running, logger) })
		group.Go(func() error {
			if err := w.setUp(running, g, desk, firstWearerName+i, own); err != nil {
				return fmt.Errorf("set up an emulated pin: %w", err)
			}
			if err := w.dress(running, wearerStarts[i]); err != nil && running.Err() == nil {
				logger.Warn("cannot choose the pin to wear", "wearer", w.name, "error", err)
			}
			group.Go(func() error { w.trader.run(running, logger); return nil })
			group.Go(func() error { w.followFace(running, logger); return nil })
			err := w.bridge(running, g, func() { ready <- struct{}{} })
			if err == nil || !w.signedIn.Load() {
				return err
			}
			w.upToDate.Store(false)
			// The visitor may have reported the pin as lost. The rest of the demo still works.
			logger.Warn("the phone of an emulated pin has stopped", "wearer", w.name, "error", err)
			return nil
		})
	}
	group.Go(func() error {
		for range p.wearers {
			select {
			case <-ready:
			case <-running.Done():
				return nil
			}
		}
		url := "http://" + p.listener.Addr().String() + "/"
		fmt.Fprintf(s.Stderr, pinsLink, url)
		if s.IsTerminal() {
			openBrowser(url)
		}
		return serve.RunLocal(running, p.listener, emulator.Handler(p), logger)
	})
	return serve.IgnoreEnd(ctx, group.Wait())
}

// openBrowser opens the URL on a Linux desktop. The browser gets its own session, so that Ctrl-C does not close it.
func openBrowser(url string) {
	if cmp.Or(os.Getenv("DISPLAY"), os.Getenv("WAYLAND_DISPLAY")) != "" {
		_ = exec.Command("setsid", "--fork", "xdg-open", url).Run() // the URL has been printed too
	}
}
