package simcmd

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/health/grpc_health_v1"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/crowd"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
)

// crowdFlags say who meets whom.
type crowdFlags struct {
	Contacts string  `help:"File of recorded encounters to replay, in SocioPatterns format. Each line has a time and two person IDs. The file may be compressed with gzip. By default, a small synthetic crowd is generated." type:"existingfile" placeholder:"FILE"`
	People   int     `help:"Number of people in the synthetic crowd." default:"400"`
	Days     int     `help:"Number of days to simulate for the synthetic crowd." default:"2"`
	Phones   string  `help:"How the simulated phones behave: ${enum}. A 'perfect' phone uploads each of its pin's records once. A 'real' phone goes offline, and its uploads can be late, out of order or repeated. A 'real' phone also uploads the other pin's half of each tap." enum:"perfect,real" default:"perfect"`
	Seed     uint64  `help:"Random seed for keys, nonces and behaviour. A run is reproducible if --seed, --contacts and --phones are the same." default:"1"`
	Times    int     `help:"Number of times to send each upload." default:"1"`
	Nameless bool    `help:"Do not create contact cards, so that everyone is anonymous on the wall. By default, the wall shows a synthetic name for each person."`
	Speed    float64 `help:"Simulation speed as a multiple of real time. 0 means as fast as possible." default:"0"`

	PackShare  float64 `help:"If the event has trading on, the share of taps after which someone opens a pack. The daily limit on packs counts real days, not simulated ones." default:"0.2"`
	TradeShare float64 `help:"If the event has trading on, the share of taps after which the two people trade." default:"0.1"`

	// These are as in crowd.Config.
	start     fact.UnixMilli
	firstName int
	invited   bool
}

// Validate implements kong.Validatable.
func (f crowdFlags) Validate() error {
	if f.People < 2 || f.People > 100_000 {
		return fmt.Errorf("--people=%d: want 2 to 100,000", f.People)
	}
	if f.Days < 1 || f.Days > 31 {
		return fmt.Errorf("--days=%d: want 1 to 31", f.Days)
	}
	if f.Times < 1 || f.Times > 100 {
		return fmt.Errorf("--times=%d: want 1 to 100", f.Times)
	}
	if !(f.Speed >= 0 && f.Speed <= 1_000_000) { // NaN is neither
		return fmt.Errorf("--speed=%v: want 0 to 1000000", f.Speed)
	}
	if !(f.PackShare >= 0 && f.PackShare <= 1) {
		return fmt.Errorf("--pack-share=%v: want 0 to 1", f.PackShare)
	}
	if !(f.TradeShare >= 0 && f.TradeShare <= 1) {
		return fmt.Errorf("--trade-share=%v: want 0 to 1", f.TradeShare)
	}
	return nil
}

func (f crowdFlags) contacts() (crowd.Contacts, error) {
	if f.Contacts == "" {
		return crowd.Synthetic(f.People, f.Days, f.Seed), nil
	}
	return crowd.ReadContacts(f.Contacts)
}

// CrowdCommand is "pinfold crowd".
type CrowdCommand struct {
	cmdutil.EventFlag
	cmdutil.TokenFlag
	crowdFlags
	Gateway string `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	cmdutil.CAFlag
}

func (c *CrowdCommand) Run(s *cmdutil.Env) error {
	contacts, err := c.contacts()
	if err != nil {
		return err
	}
	if event := s.Event; c.Contacts == "" && event != nil && event.Settings != nil && c.Gateway == event.Server.Gateway {
		// A rehearsal in a directory of "pinfold init" gets recent dates, because they appear in the event's report.
		r, err := cmdutil.RulesInForce(s.Ctx, event.Path)
		if err != nil {
			return fmt.Errorf("read the event's time zone: %w", err)
		}
		c.start = crowd.RecentStart(rules.LocalTime(r.Zone, fact.UnixMilli(time.Now().UnixMilli())), c.Days)
	}
	summary, err := play(s.Ctx, s, c.Gateway, c.CAFlag, c.Token, contacts, c.crowdFlags, nil, s.ProgressBar("statements"))
	if err != nil {
		return err
	}
	return printSummary(s, summary)
}

// play lets a crowd meet through a gateway. It waits for one that does not answer, and says so.
func play(
	ctx context.Context, s *cmdutil.Env, gateway string, ca cmdutil.CAFlag, token string, contacts crowd.Contacts, f crowdFlags, picture *show, progress func(n, total int),
) (crowd.Summary, error) {
	g, err := ca.Dial(gateway)
	if err != nil {
		return crowd.Summary{}, err
	}
	defer g.Close()
	conn := g.Conn()
	waits := &cmdutil.RetryNotice{Out: s.Stderr, Gateway: gateway}
	if err := serves(ctx, conn); err != nil && ctx.Err() == nil {
		waits.Report(err)
	}
	config := crowd.Config{
		Gateway: conn, Operator: cmdutil.TokenSource(token), Contacts: contacts, Phones: crowd.Phones(f.Phones), Seed: f.Seed, Times: f.Times,
		Cards: !f.Nameless, Speed: f.Speed, Start: f.start, FirstName: f.firstName, Invited: f.invited,
		Progress: progress, Failed: waits.Report, Shares: &crowd.Shares{Packs: f.PackShare, Trades: f.TradeShare},
	}
	if picture != nil {
		config.Enrolled = picture.enrol
	}
	people := crowd.New(config)
	if picture != nil {
		picture.crowd.Store(people)
	}
	summary, err := people.Play(ctx)
	if ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	return summary, err
}

// servesTimeout is how long a gateway may be silent before that is said.
const servesTimeout = 2 * time.Second

// serves returns an error unless a gateway answers that it serves.
func serves(ctx context.Context, conn grpc.ClientConnInterface) error {
	ctx, cancel := context.WithTimeout(ctx, servesTimeout)
	defer cancel()
	answer, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{})
	if err == nil && answer.GetStatus() != grpc_health_v1.HealthCheckResponse_SERVING {
		err = fmt.Errorf("its health status is %v", answer.GetStatus())
	}
	return err
}

func printSummary(s *cmdutil.Env, sum crowd.Summary) error {
	if s.Output == "json" {
		return s.PrintJSON(sum)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "people\t%d\n", sum.People)
	fmt.Fprintf(w, "taps\t%d\n", sum.Taps)
	fmt.Fprintf(w, "friendships\t%d\n", sum.Friendships)
	fmt.Fprintf(w, "medals\t%d bronze, %d silver, %d gold\n", sum.Medals.Bronze, sum.Medals.Silver, sum.Medals.Gold)
	fmt.Fprintf(w, "backgrounds\t%d\n", sum.Backgrounds)
	fmt.Fprintf(w, "complete collections\t%d\n", sum.CompleteCollections)
	if t := sum.Trading; t != (crowd.Trading{}) {
		fmt.Fprintf(w, "trading\t%d packs with %d copies, %d trades\n", t.Packs, t.Copies, t.Trades)
	}
	fmt.Fprintf(w, "halves\t%d, of which %d duplicates and %d refused\n", sum.Halves, sum.Duplicates, sum.Refused)
	fmt.Fprintf(w, "not admitted\t%d\n", sum.NotAdmitted)
	if sum.SelfContacts > 0 {
		fmt.Fprintf(w, "skipped\t%d lines of contacts in which a badge met itself\n", sum.SelfContacts)
	}
	fmt.Fprintf(w, "seconds\t%.2f\n", sum.Seconds)
	fmt.Fprintf(w, "halves per second\t%.0f\n", sum.HalvesPerSecond)
	fmt.Fprintf(w, "answer to an upload\tmedian %.1f ms, p99 %.1f ms\n", sum.Answer.Median, sum.Answer.P99)
	return w.Flush()
}
