package servecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/input/typed"
	"pinfold/internal/proof/witness"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	gateway "pinfold/services/gateway/server"
)

// GatewayFlags configure a gateway, with an embedded or an external log.
type GatewayFlags struct {
	Listen    string            `help:"Address of the public gRPC API. A non-loopback address requires --tls-cert." default:"127.0.0.1:7400"`
	HTTP      string            `name:"http" help:"Address of the web pages and the JSON-over-HTTP API. A non-loopback address requires --tls-cert. An empty value turns off the pages and this API." default:"127.0.0.1:7480"`
	PublicURL serve.Origin      `name:"public-url" help:"URL at which attendees reach this server, such as https://pins.example.org. The gateway uses this URL to build links and to check the origin of requests. For reverse proxies, see docs/operations/proxy.md." placeholder:"URL"`
	WebOrigin []serve.Origin    `help:"Additional web origins that may call the HTTP API (CORS)." placeholder:"ORIGIN"`
	Rules     cmdutil.RulesFile `help:"Rules file to use when creating a new log. The default is the Tokyo 2020 rules. This flag never changes an existing log. See docs/reference/rules.md." type:"existingfile" placeholder:"FILE"`
	Tolerance Tolerance         `help:"Maximum time that a pin's clock may be ahead of the gateway's clock." default:"${tolerance}"`
	PinRate   Rate              `help:"Number of signed statements per second that each pin may send on average." default:"${pin_rate}"`
	PinBurst  Burst             `help:"Number of signed statements that each pin may send in one burst." default:"${pin_burst}"`

	LogFormat cmdutil.LogFormat `help:"Storage format of a new event log: 2 or 3. Format 3 is faster, but older versions of Pinfold cannot read it. The default is 3, or 2 for 'pinfold gateway'. This flag never changes an existing log. See docs/reference/formats/log.md." placeholder:"2|3"`

	Trading Trading `help:"Turn on trading pins in a new log, for this expected number of attendees. Each rare pin gets one copy per ten attendees. Older versions of Pinfold cannot read such a log. The default is off. This flag never changes an existing log: use the board instead." placeholder:"ATTENDEES|off"`

	Branding string `help:"Directory with the event's logo, accent colour and a picture for each background. Changes take effect without a restart. See docs/guides/branding.md." placeholder:"DIR"`

	Venue venues `help:"Raise the rate limits for addresses that many phones share, such as a venue's Wi-Fi. Each address gets 100 times the normal limits. Separate addresses or networks with commas, as in 192.0.2.7,198.51.100.0/24." placeholder:"CIDR,..."`

	TrustedProxy venues `help:"Trust the X-Forwarded-For header from proxies at these addresses or networks, separated by commas. A proxy on this machine is trusted automatically if --public-url is set and --http is a loopback address." placeholder:"CIDR"`

	GuestPins pinCount `help:"Maximum number of software pins that attendees can create by joining with a phone. 0 allows joining only with an invitation. See docs/reference/accounts.md for which pins count towards the limit." default:"0"`

	CheckpointEvery FactCount `help:"Sign a checkpoint automatically each time the log has grown by this many facts." default:"${checkpoint_every}"`

	Witness witness.List `help:"Have checkpoints cosigned by this independent witness. Give the witness's URL and its verifier key. Repeat the flag, or separate several witnesses with commas. This changes the first line of checkpoints, so auditors need a version of Pinfold that supports witnesses. See docs/guides/witnesses.md." placeholder:"URL=KEY"`

	MailFlags

	// Now lets tests replace the system clock.
	Now func() fact.UnixMilli `kong:"-"`
}

// FactCount is a positive number of facts.
type FactCount uint64

// Validate implements kong.Validatable.
func (f FactCount) Validate() error {
	if f == 0 {
		return errors.New("0: want 1 or more")
	}
	return nil
}

// Tolerance is how far ahead of the gateway's clock a pin's clock may be.
type Tolerance time.Duration

// Validate implements kong.Validatable. A day and more would let a pin count the steps of tomorrow.
func (d Tolerance) Validate() error {
	if d < 0 || time.Duration(d) > 24*time.Hour {
		return fmt.Errorf("%v: want 0s to 24h", time.Duration(d))
	}
	return nil
}

// UnmarshalText reads a duration, which may be in days.
func (d *Tolerance) UnmarshalText(text []byte) error {
	value, err := typed.Duration(string(text))
	if err != nil {
		return fmt.Errorf("%.80q: want a duration such as 10m", text)
	}
	*d = Tolerance(value)
	return nil
}

// String implements fmt.Stringer.
func (d Tolerance) String() string { return time.Duration(d).String() }

// The most that an allowance may be: above it there is none.
const maxAllowance = 1_000_000

// Rate is a rate limit in statements per second.
type Rate float64

// Validate implements kong.Validatable.
func (r Rate) Validate() error {
	if !(r > 0 && r <= maxAllowance) { // NaN is neither
		return fmt.Errorf("%v: want more than 0, and at most %d", float64(r), maxAllowance)
	}
	return nil
}

// Burst is the number of statements that a pin may deliver at once.
type Burst int

// Validate implements kong.Validatable.
func (b Burst) Validate() error {
	if b < 1 || b > maxAllowance {
		return fmt.Errorf("%d: want 1 to %d", int(b), maxAllowance)
	}
	return nil
}

// pinCount is a number of pins.
type pinCount int

// Validate implements kong.Validatable.
func (n pinCount) Validate() error {
	if n < 0 || n > 1_000_000 {
		return fmt.Errorf("%d: want 0 to 1000000", int(n))
	}
	return nil
}

// Trading is the expected number of attendees, "off", or empty for the command's default.
type Trading string

// Validate implements kong.Validatable. It rejects 1, which is probably meant as "on" and would leave one copy of each rare pin.
func (t Trading) Validate() error {
	if n := t.attendees(); (n < 2 || n > 1_000_000) && t != "" && t != "0" && t != "off" {
		return fmt.Errorf("%.80q: want the expected number of attendees, from 2 to 1000000, or off", string(t))
	}
	return nil
}

func (t Trading) attendees() uint32 {
	n, _ := strconv.ParseUint(typed.Integer(string(t)), 10, 32) // 0 if it is no number
	return uint32(n)
}

// venues are networks.
type venues []netip.Prefix

// UnmarshalText reads addresses and networks that are separated by commas.
func (v *venues) UnmarshalText(text []byte) error {
	for one := range strings.SplitSeq(string(text), ",") {
		network, err := parseNetwork(strings.TrimSpace(one))
		if err != nil {
			return fmt.Errorf("%.80q: want an IP address such as 192.0.2.7, or a network such as 192.0.2.0/24", one)
		}
		*v = append(*v, network)
	}
	return nil
}

// parseNetwork reads a network in CIDR notation, or a single address.
func parseNetwork(text string) (netip.Prefix, error) {
	network, err := netip.ParsePrefix(text)
	if address, notAddress := netip.ParseAddr(strings.Trim(text, "[]")); notAddress == nil {
		network, err = address.Prefix(address.BitLen())
	}
	const mappedBits = 96
	if network.Addr().Is4In6() && network.Bits() >= mappedBits { // callers' addresses are compared as IPv4
		network = netip.PrefixFrom(network.Addr().Unmap(), network.Bits()-mappedBits)
	}
	return network.Masked(), err
}

// proxies returns the trusted proxies. A public URL can only lead to a loopback listener through a proxy on this machine. Unless that
// proxy is trusted, all attendees share the limits of its address, and one of them can exhaust those for everyone.
func (f GatewayFlags) proxies() limits.Venues {
	if f.PublicURL == "" || f.HTTP == "" || serve.BeyondLoopback(f.HTTP) {
		return limits.Venues(f.TrustedProxy)
	}
	return append(limits.Venues{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}, f.TrustedProxy...)
}

// connections returns the connection limits of a gateway.
func (f GatewayFlags) connections(logger *slog.Logger) *limits.Connections {
	return limits.NewConnections(slices.Concat(limits.Venues(f.Venue), limits.Venues(f.TrustedProxy)), logger)
}

// config fills in what the flags say. Where the other services are is left to the caller.
func (f GatewayFlags) config(base serve.Config, store StoreFlags, secrets string) (gateway.Config, error) {
	var inForce *fact.Rules
	if f.Rules != "" {
		r, err := cmdutil.ReadRules(string(f.Rules))
		if err != nil {
			return gateway.Config{}, err
		}
		inForce = &r
	}
	base.PublicURL, base.Origins = f.PublicURL, f.WebOrigin
	base.Connections = f.connections(base.Logger)
	return gateway.Config{
		Config: base, Replicas: 1, LogFormat: f.LogFormat.Format(), Trading: f.Trading.attendees(),
		Rules: inForce, AnyQRTaps: inForce != nil && cmdutil.IsDefaultRules(string(f.Rules), *inForce), ZoneName: cmdutil.ZoneName(string(f.Rules)),
		Limits: gateway.Limits{
			Tolerance: time.Duration(f.Tolerance), Rate: float64(f.PinRate), Burst: int(f.PinBurst),
		},
		Venues: limits.Venues(f.Venue), Proxies: f.proxies(), Branding: f.Branding,
		Sessions:  gateway.Sessions{Secrets: secrets, Withdrawals: filepath.Join(store.Data, "withdrawals"), GuestPins: int(f.GuestPins)},
		Notary:    gateway.Notary{Tree: store.view("tree"), Keys: store.keys(), Every: fact.Seq(f.CheckpointEvery)},
		Witnesses: f.Witness, Mail: f.mailSettings(base.Logger),
		LowSpace: store.lowSpace, Audit: store.audit, Now: f.Now,
	}, nil
}
