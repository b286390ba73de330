package servecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/eventdir"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// announce records the server's addresses in the data directory until the result is closed. It returns nil if that fails.
func (c *UpCommand) announce(ctx context.Context, at Addresses, logger *slog.Logger) io.Closer {
	url := at.URL
	if url == "" && at.HTTP != "" {
		url = c.scheme() + eventdir.Reachable(at.HTTP)
	}
	var branding string
	if c.Branding != "" {
		branding, _ = filepath.Abs(c.Branding) // without a working directory, the gateway cannot read it either
	}
	record, err := eventdir.Announce(ctx, c.Data, eventdir.Server{
		Gateway: eventdir.Reachable(at.Gateway), Admin: at.Admin, URL: url, TLSCert: c.TLSCert, Rules: string(c.Rules), Branding: branding,
	})
	if err != nil {
		logger.Warn("could not record the server's addresses: other commands need --gateway and --token", "error", err)
		return nil
	}
	return record
}

func (c *UpCommand) scheme() string {
	if c.TLSCert != "" {
		return "https://"
	}
	return "http://"
}

// localURL returns the URL of an event that is being tried on this machine, so that its invitations and codes have links.
func (c *UpCommand) localURL(listener string) serve.Origin {
	_, port, err := net.SplitHostPort(listener)
	var url serve.Origin
	if err != nil || serve.BeyondLoopback(listener) || url.UnmarshalText([]byte(c.scheme()+"localhost:"+port)) != nil {
		return ""
	}
	return url
}

// hasBegun reports whether the log already contains its first rules.
func (c *UpCommand) hasBegun(ctx context.Context, embedded *natsd.Embedded) (bool, error) {
	nc, err := embedded.Connect()
	if err != nil {
		return false, err
	}
	defer nc.Close()
	log, err := eventlog.Open(ctx, nc, c.Games)
	if errors.Is(err, eventlog.ErrNoLog) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	head, err := log.Head(ctx)
	return head.Last > 0, err
}

// checkFirstBranding validates the branding before the first start stores the rules, after which an edit of the rules file has no effect.
// On later starts the gateway validates it, against the rules in force.
func (c *UpCommand) checkFirstBranding() error {
	if c.Branding == "" || len(eventlog.StoredGames(filepath.Join(c.Data, "log"))) > 0 {
		return nil
	}
	firstRules := func() (fact.Rules, error) {
		if c.Rules == "" {
			return rules.Tokyo2020(), nil
		}
		return cmdutil.ReadRules(string(c.Rules))
	}
	return brand.NewSource(c.Branding, firstRules, slog.New(slog.DiscardHandler)).Refresh() // the gateway logs the warnings
}

// warnOfOtherRules reports an edit of the event's rules file that was never applied. The server still runs, because a valid edit must
// not keep it from restarting. The warning is plain text, so that it stands out from the log.
func (c *UpCommand) warnOfOtherRules(ctx context.Context, s *cmdutil.Env) {
	inFile, err := cmdutil.ReadRules(string(c.Rules))
	var inForce fact.Rules
	if err == nil {
		inForce, err = cmdutil.RulesInForce(ctx, c.Data)
	}
	if err != nil {
		s.Logger.Debug("could not compare the rules file with the rules in force", "error", err)
	} else if differences := rules.Differences(inForce, inFile, fact.UnixMilli(time.Now().UnixMilli())); len(differences) > 0 {
		fmt.Fprintf(s.Stderr, otherRulesWarning, filepath.Base(string(c.Rules)), strings.Join(differences, "\n  "), c.Rules, c.Data)
	}
}

const otherRulesWarning = `
WARNING: %s differs from the rules in force, and is NOT in use (rule: in force, in the file):
  %s
If you have edited the file, leave the server running and apply it with:
  pinfold admin rules %q --data %q
That replaces every rule above, including changes that organisers have made on the board.

`
