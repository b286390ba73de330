// Package servecmd implements the commands that run services. "pinfold up" runs all services in one process. The commands gateway, tap,
// rewards and steps each run one service of a cluster.
package servecmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/trace"
	"pinfold/internal/security/access"
	"pinfold/internal/security/certs"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// UpCommand is "pinfold up".
type UpCommand struct {
	StoreFlags
	GatewayFlags
	joinFlag
	domainFlags
	certFlags
	metricsFlag
	BackupFlags
	TapListen     string `help:"Serve the tap service's gRPC API on this loopback address. Callers must present the secret from the file 'keys/services.secret' in the data directory. Disabled by default." placeholder:"HOST:PORT"`
	RewardsListen string `help:"Serve the rewards service's gRPC API on this loopback address. Callers need the same secret as for --tap-listen. Disabled by default." placeholder:"HOST:PORT"`
	StepsListen   string `help:"Serve the steps service's gRPC API on this loopback address. Callers need the same secret as for --tap-listen. Disabled by default." placeholder:"HOST:PORT"`
	Admin         string `help:"Serve metrics, status, readiness checks and Go profiles over HTTP on this loopback address. An empty value disables these endpoints." default:"127.0.0.1:7490"`

	initialised bool // the data directory has settings from "pinfold init"
	ownRules    bool // --rules comes from those settings

	otherRules *atomic.Bool // the log has never had the rules in that file
}

func (c *UpCommand) Run(s *cmdutil.Env) error {
	spareProcessors()
	stopTraces, err := trace.Start(s.Ctx, "up", s.Logger)
	if err != nil {
		return err
	}
	defer stopTraces()
	c.initialised = s.Event != nil && s.Event.Settings != nil
	c.ownRules, c.otherRules = s.Origins["rules"] != "", new(atomic.Bool)
	return c.Serve(s.Ctx, s.Logger, func(ctx context.Context, at Addresses) error {
		if c.initialised && at.URL != "" && at.HTTP != "" {
			var err error
			if at.Board, err = c.firstLink(ctx, at); err != nil && ctx.Err() == nil {
				s.Logger.Warn("could not create the organiser's first link: if you need one, run pinfold admin staff-link", "error", err)
			}
		}
		if at.Board != "" && s.IsTerminal() {
			defer fmt.Fprint(s.Stderr, firstLinkAdvice)
		}
		if err := printAddresses(s, at); err != nil {
			return err
		}
		if c.otherRules.Load() {
			c.warnOfOtherRules(ctx, s)
		}
		return nil
	})
}

// Addresses are the listen addresses of a running "pinfold up".
type Addresses struct {
	Gateway string `json:"gateway"`
	HTTP    string `json:"http,omitempty"`
	URL     string `json:"url,omitempty"` // --public-url
	Tap     string `json:"tap,omitempty"` // "" = none, as of those below
	Rewards string `json:"rewards,omitempty"`
	Steps   string `json:"steps,omitempty"`
	Admin   string `json:"admin,omitempty"`
	Metrics string `json:"metrics,omitempty"`
	Board   string `json:"board,omitempty"` // the first organiser's link, while no organiser is enrolled
	Token   string `json:"token"`           // file of an operator's token that registers pins
}

func printAddresses(s *cmdutil.Env, at Addresses) error {
	if s.Output == "json" {
		return s.PrintJSON(at)
	}
	for _, line := range [][2]string{
		{"gateway", at.Gateway},
		{"http", at.HTTP},
		{"url", at.URL},
		{"tap", at.Tap},
		{"rewards", at.Rewards},
		{"steps", at.Steps},
		{"admin", at.Admin},
		{"metrics", at.Metrics},
		{"board", at.Board},
		{"token", at.Token},
	} {
		if line[1] != "" {
			fmt.Fprintf(s.Stdout, "%-8s %s\n", line[0], line[1])
		}
	}
	return nil
}

// spareProcessors lets calls be answered while services write to their disks: such a write holds one of the places in which Go runs code for
// up to 10 ms, and there are five writers. Who has set GOMAXPROCS knows better. `make cards` shows what it is good for.
var spareProcessors = sync.OnceFunc(func() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(2 * runtime.GOMAXPROCS(0))
	}
})

// Serve runs all services on an embedded log until the context is cancelled or a service fails. After a full disk, it restarts them.
// It calls ready once, when all are first serving, with a context that is cancelled if one fails.
func (c *UpCommand) Serve(ctx context.Context, logger *slog.Logger, ready func(context.Context, Addresses) error) (err error) {
	at := Addresses{Gateway: c.Listen, URL: string(c.PublicURL), Tap: c.TapListen, Rewards: c.RewardsListen, Steps: c.StepsListen, Token: filepath.Join(c.keys(), access.OperatorTokenFile)}
	if err := c.checkSecrets(); err != nil {
		return err
	}
	if err := c.checkFirstBranding(); err != nil {
		return err
	}
	identity, err := c.identity(certs.Files{}, logger)
	if err != nil {
		return err
	}
	web, err := c.openWebsite(identity, logger)
	if err != nil {
		return err
	}
	defer web.close()
	at.HTTP = web.address()
	if c.initialised && c.PublicURL == "" {
		c.PublicURL = c.localURL(at.HTTP)
		at.URL = string(c.PublicURL)
	}
	u := &upServer{UpCommand: c, at: at, web: web, backups: c.backups(c.StoreFlags, logger), disk: newStorage(c.Data, logger), logger: logger}
	closeListeners, err := u.listen(identity)
	defer closeListeners()
	if err != nil {
		return err
	}
	if u.admin, err = serve.OpenAdminAndMetrics(c.Admin, c.Metrics, logger, "gateway", "tap", "rewards", "steps"); err != nil {
		return err
	}
	defer u.admin.Close()
	u.admin.ShowStorage(u.disk.Problems)
	u.at.Admin, u.at.Metrics = u.admin.Address(), u.admin.MetricsAddress()
	if err := web.report(u.admin, identity); err != nil {
		return err
	}
	if err := u.backups.check(); err != nil {
		return err
	}
	if u.store, err = natsd.LockStore(filepath.Join(c.Data, "log")); err != nil {
		return err
	}
	defer u.store.Unlock()
	defer u.withdraw()

	group, ctx := errgroup.WithContext(ctx)
	// Apps that reconnect during the shutdown must be refused, or they would wait in the sockets' backlogs for nothing.
	defer context.AfterFunc(ctx, func() { closeListeners(); web.refuse() })()
	u.serving = sync.OnceFunc(func() {
		group.Go(func() error { return web.run(ctx) })
		group.Go(func() error { return ready(ctx, u.at) })
	})
	group.Go(func() error { return u.admin.Run(ctx) })
	group.Go(func() error {
		err := u.disk.keepRunning(ctx, u.run, u.standIn)
		if errors.Is(err, net.ErrClosed) { // the shutdown began before a service had its listener
			return serve.IgnoreEnd(ctx, err)
		}
		return err
	})
	return group.Wait()
}

// rightGames refuses to begin a second Games in a folder: an id that was mistyped would.
func (c *UpCommand) rightGames(ctx context.Context, embedded *natsd.Embedded) error {
	nc, err := embedded.Connect()
	if err != nil {
		return err
	}
	defer nc.Close()
	there, err := eventlog.Games(ctx, nc)
	if err != nil {
		return err
	}
	if len(there) > 0 && !slices.Contains(there, c.Games) {
		return fmt.Errorf("--games %s: the directory %s contains the log of %s: use that ID, or another --data", c.Games, c.Data, strings.Join(there, ", "))
	}
	return nil
}
