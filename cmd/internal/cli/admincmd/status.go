package admincmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/serve"
)

// StatusCommand is "pinfold status".
type StatusCommand struct {
	cmdutil.EventFlag
	Admin   string        `help:"The --admin addresses of the services to query, separated by commas. Only services that respond are shown." default:"127.0.0.1:7490,127.0.0.1:7491,127.0.0.1:7492,127.0.0.1:7493" placeholder:"HOST:PORT,..."`
	Ready   string        `help:"Check whether this service is ready: gateway, tap, rewards, steps or nats. Exits with code 0 if the service is ready, or 1 if not. For 'nats', set --admin to the NATS server's monitoring address." enum:"gateway,tap,rewards,steps,nats," default:"" placeholder:"SERVICE"`
	Timeout time.Duration `help:"Maximum time to wait for the services to respond." default:"3s"`
}

// Validate implements kong.Validatable.
func (c *StatusCommand) Validate() error {
	if c.Timeout <= 0 {
		return fmt.Errorf("--timeout=%v: want more than 0", c.Timeout)
	}
	return nil
}

// statusReport is where all processes that answered stand.
type statusReport struct {
	Processes []processStatus `json:"processes"`
	Silent    []string        `json:"silent,omitempty"` // addresses that did not answer
}

// processStatus is what one admin listener answered.
type processStatus struct {
	Admin string `json:"admin"`
	serve.Status
}

// Run fails when no admin listener answers, when writes have stopped, and when no service serves, or not the one that was asked for.
func (c *StatusCommand) Run(s *cmdutil.Env) error {
	ctx, cancel := context.WithTimeout(s.Ctx, c.Timeout)
	defer cancel()
	if c.Ready == "nats" {
		return printReady(s, c.Ready, natsHealth(ctx, c.Admin))
	}
	if err := checkOwnServer(s); err != nil {
		return err
	}
	report, err := askStatus(ctx, strings.Split(c.Admin, ","))
	if err != nil {
		return err
	}
	if c.Ready != "" {
		if !report.serves(c.Ready) {
			err = fmt.Errorf("%s is not serving", c.Ready)
		} else if !report.ready(c.Ready) {
			err = fmt.Errorf("%s is not ready, because its writes have stopped: pinfold status prints the cause", c.Ready)
		}
		return printReady(s, c.Ready, err)
	}
	if s.Output == "json" {
		err = s.PrintJSON(report)
	} else {
		err = printStatus(s, report)
	}
	if err == nil && !report.serves("") {
		return errors.New("no service is serving")
	}
	if err == nil && slices.ContainsFunc(report.Processes, func(p processStatus) bool { return p.WritesStopped }) {
		return errors.New("writes have stopped")
	}
	return err
}

// checkOwnServer keeps the status of an event from showing another server that happens to use the same port.
func checkOwnServer(s *cmdutil.Env) error {
	source := s.Source("admin")
	switch {
	case s.Event == nil || source != "default" && s.Origins["admin"] == "":
		return nil
	case s.Event.Server.Gateway != "" && s.Event.Server.Admin == "":
		return fmt.Errorf("the server of %s is running without an admin listener: restart it with --admin 127.0.0.1:7490", s.Event.Path)
	}
	return s.Event.CheckRunning()
}

// serves reports whether a service of that name serves in one of the processes; "" = any.
func (r statusReport) serves(name string) bool {
	for _, p := range r.Processes {
		for _, at := range p.Services {
			if at.Serving && (name == "" || at.Name == name) {
				return true
			}
		}
	}
	return false
}

// ready is like serves, but ignores processes whose writes have stopped.
func (r statusReport) ready(name string) bool {
	r.Processes = slices.DeleteFunc(slices.Clone(r.Processes), func(p processStatus) bool { return p.WritesStopped })
	return r.serves(name)
}

// printReady says whether a service serves. The error is why it does not, and is returned.
func printReady(s *cmdutil.Env, name string, why error) error {
	if s.Output == "json" {
		if err := s.PrintJSON(map[string]any{"service": name, "ready": why == nil}); err != nil {
			return err
		}
	}
	return why
}

// natsHealth returns what a NATS server says against itself.
func natsHealth(ctx context.Context, address string) error {
	var said struct {
		Error string `json:"error"`
	}
	err := cmdutil.GetJSON(ctx, address, "/healthz", &said)
	if said.Error != "" {
		return fmt.Errorf("%w: %.300s", err, said.Error)
	}
	return err
}

// askStatus asks all addresses at once. The error is the first address's, when none answers.
func askStatus(ctx context.Context, addresses []string) (statusReport, error) {
	answers := make([]serve.Status, len(addresses))
	errs := make([]error, len(addresses))
	var group errgroup.Group
	for i, address := range addresses {
		addresses[i] = strings.TrimSpace(address)
		group.Go(func() error {
			answers[i], errs[i] = getStatus(ctx, addresses[i])
			return nil
		})
	}
	_ = group.Wait() // the errors are in errs
	var r statusReport
	for i, address := range addresses {
		if errs[i] != nil {
			r.Silent = append(r.Silent, address)
			continue
		}
		r.Processes = append(r.Processes, processStatus{Admin: address, Status: answers[i]})
	}
	if len(r.Processes) == 0 {
		return r, fmt.Errorf("no admin listener responds at %s (%w): check that pinfold is running and that --admin is its admin address",
			strings.Join(r.Silent, ", "), errs[0])
	}
	return r, nil
}

func getStatus(ctx context.Context, address string) (status serve.Status, err error) {
	return status, cmdutil.GetJSON(ctx, address, "/status", &status)
}

func printStatus(s *cmdutil.Env, r statusReport) error {
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "service\tserving\tseq\tsettled\thead\tlag\tepoch\tadmin")
	for _, p := range r.Processes {
		for _, at := range p.Services {
			head, lag := fmt.Sprint(at.Head), fmt.Sprint(at.Lag)
			if p.LogError != "" {
				head, lag = "?", "?"
			}
			fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%s\t%s\t%d\t%s\n", at.Name, cmdutil.YesNo(at.Serving), at.Seq, at.Settled, head, lag, at.Epoch, p.Admin)
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	for _, p := range r.Processes {
		for _, at := range p.Services {
			printNumbers(s, at)
		}
		printReasons(s, p)
	}
	if i := slices.IndexFunc(r.Processes, func(p processStatus) bool { return p.LogFormat != 0 }); i >= 0 {
		fmt.Fprintf(s.Stdout, "log: format %d\n", r.Processes[i].LogFormat)
	}
	if len(r.Silent) > 0 {
		fmt.Fprintf(s.Stderr, "No response from %s.\n", strings.Join(r.Silent, ", "))
	}
	return nil
}

// printNumbers prints a service's own numbers in a line.
func printNumbers(s *cmdutil.Env, at serve.ServiceStatus) {
	if len(at.Numbers) == 0 {
		return
	}
	fmt.Fprintf(s.Stdout, "%s:", at.Name)
	for _, name := range slices.Sorted(maps.Keys(at.Numbers)) {
		fmt.Fprintf(s.Stdout, " %s %d", strings.ReplaceAll(name, "_", " "), at.Numbers[name])
	}
	fmt.Fprintln(s.Stdout)
}

// printReasons prints what is said against a process and its services, each in a line.
func printReasons(s *cmdutil.Env, p processStatus) {
	for _, reason := range p.Reasons {
		fmt.Fprintf(s.Stdout, "%s: %s\n", p.Admin, reason)
	}
	for _, at := range p.Services {
		for _, reason := range at.Reasons {
			fmt.Fprintf(s.Stdout, "%s: %s\n", at.Name, reason)
		}
	}
}
