package servecmd

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"time"

	"pinfold/internal/cli/cmdutil"
	"pinfold/internal/cli/eventdir"
	"pinfold/internal/eventlog"
	"pinfold/internal/fact"
	"pinfold/internal/rules"
	"pinfold/internal/serve"
)

// announce records the server's addresses in the data directory until the returned function is called.
func (c *UpCommand) announce(ctx context.Context, at Addresses, logger *slog.Logger) (withdraw func()) {
	url := at.URL
	if url == "" && at.HTTP != "" {
		url = c.scheme() + eventdir.Reachable(at.HTTP)
	}
	record, err := eventdir.Announce(ctx, c.Data, eventdir.Server{
		Gateway: eventdir.Reachable(at.Gateway), Admin: at.Admin, URL: url, TLSCert: c.TLSCert, Rules: string(c.Rules),
	})
	if err != nil {
		logger.Warn("could not record the server's addresses: other commands need --gateway and --token", "error", err)
		return func() {}
	}
	return func() { _ = record.Close() } // it was only locked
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
func (c *UpCommand) hasBegun(ctx context.Context, embedded *eventlog.Embedded) (bool, error) {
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

// warnOfOtherRules tells the organiser if the event's rules file is not what is in force. The server runs either way, because a valid
// edit must not keep it from restarting.
func (c *UpCommand) warnOfOtherRules(ctx context.Context, logger *slog.Logger) {
	inFile, err := cmdutil.ReadRules(string(c.Rules))
	var inForce fact.Rules
	if err == nil {
		inForce, err = cmdutil.RulesInForce(ctx, c.Data)
	}
	if err != nil {
		logger.Debug("could not compare the rules file with the rules in force", "error", err)
	} else if differences := rules.Differences(inForce, inFile, fact.UnixMilli(time.Now().UnixMilli())); len(differences) > 0 {
		logger.Warn("the rules file differs from the rules in force, which stay; if you have edited the file, apply it with: pinfold admin rules "+string(c.Rules),
			"in_force_and_in_file", strings.Join(differences, "; "))
	}
}
