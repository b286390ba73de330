package server

import (
	"cmp"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/witness"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/auth"
	"pinfold/services/gateway/internal/bootstrap"
	"pinfold/services/gateway/internal/clock"
	"pinfold/services/gateway/internal/deliveryapi"
)

// Config is what a gateway is started with.
type Config struct {
	serve.Config
	// Storage, if not nil, returns why the process's disk accepts no writes.
	Storage  func() []string
	Replicas int                                 // of the stream, if this gateway makes it
	MaxBytes int64                               // of the stream at each server, if this gateway makes it; 0 = no bound of its own
	Rules    *fact.Rules                         // of a new log; an existing log must have adopted them at some time; nil = any, or the default
	Tap      string                              // addresses of the tap service, host:port, separated by commas
	Rewards  string                              // addresses of the rewards service
	Steps    string                              // addresses of the steps service
	Reach    []grpc.DialOption                   // how they are reached, beside what every connection to them has
	Within   map[string]grpc.ClientConnInterface // those of this process, by what stands for their addresses
	Limits   Limits
	Venues   limits.Venues // networks behind one address of which many phones are
	Proxies  limits.Venues // networks of proxies, which say in X-Forwarded-For for whom they call
	Notary   Notary
	Sessions Sessions
	Now      func() fact.UnixMilli // the clock; nil = this machine's

	// Branding is the directory with the event's logo, colour and pictures; "" = none.
	Branding string
	// DefaultQRTaps enables QR taps if this gateway creates the log with the default rules. It never changes an existing log.
	DefaultQRTaps bool
	// AnyQRTaps lets Rules match an existing log whether or not it enables QR taps.
	AnyQRTaps bool
	// Witnesses cosign the checkpoints.
	Witnesses witness.List
	// Restart, if not nil, is shared by successive calls of Run.
	Restart *Restart
	// LogFormat is the format of the log if this gateway creates it: 2 or 3. The default, 0, is 3 on an embedded server and otherwise 2.
	LogFormat eventlog.Format
}

// Sessions says where the gateway has what it lets callers in by.
type Sessions struct {
	Vault       *nats.Conn // of the vault's account; nil = that of the log
	Secrets     string     // folder that all gateways of the Games share: see access.OpenFolder
	Withdrawals string     // file of the list of withdrawals
	GuestPins   int        // software pins that may be registered; 0 = none
	// TurnKeys is how old a key of the vault may become before this gateway turns them; 0 = somebody else does.
	TurnKeys time.Duration
}

// Limits are what admission goes by beside the roster.
type Limits struct {
	Tolerance time.Duration // how far ahead of the gateway's a pin's clock may be
	Rate      float64       // statements a second of one pin, in the long run
	Burst     int           // statements of one pin at once
}

// DefaultLimits allow for the clocks of cheap watches, and for a pin that was offline through the whole Games.
func DefaultLimits() Limits {
	return Limits{Tolerance: 10 * time.Minute, Rate: 20, Burst: 2000}
}

// Notary says where the gateway keeps the Merkle tree of the log and the checkpoints that it signs of it.
type Notary struct {
	Tree  string   // path of the view's file
	Keys  string   // folder of the key, and of the file of what was signed
	Every fact.Seq // facts from one checkpoint that is signed unasked to the next
	Begin bool     // make the log, and before it a key, where nothing was signed
	Join  bool     // make a key for a log that has begun
}

// DefaultEvery is how many facts lie between two checkpoints that are signed unasked. An auditor who keeps them can
// locate a change of the log to within so many facts; each takes some 200 bytes.
const DefaultEvery = 1000

// TimeInterval is how often a gateway says that time has passed (docs/reference/formats/log.md: about once a minute).
const TimeInterval = clock.Interval

// MaxUpload is the largest number of statements in one Deliver.
const MaxUpload = deliveryapi.MaxUpload

func (c Config) bootstrapOptions() bootstrap.Options {
	return bootstrap.Options{
		Games: c.Games, Now: c.Now, Logger: c.Logger, NATS: c.NATS, Replicas: c.Replicas, MaxBytes: c.MaxBytes, Format: c.LogFormat,
		Rules: c.Rules, DefaultQRTaps: c.DefaultQRTaps, AnyQRTaps: c.AnyQRTaps,
		Begin: c.Notary.Begin, Join: c.Notary.Join, Tree: c.Notary.Tree, Every: c.Notary.Every,
		UniqueOrigin: len(c.Witnesses) > 0,
	}
}

func (c Config) openCosigner(n witness.Notary) (*witness.Cosigner, error) {
	return witness.NewCosigner(c.Witnesses, n, c.Logger)
}

func (c Config) authOptions(epoch uint32) auth.Options {
	return auth.Options{
		Games: c.Games, Epoch: epoch, Now: c.Now, Logger: c.Logger, NATS: cmp.Or(c.Sessions.Vault, c.NATS), Replicas: c.Replicas,
		Secrets: c.Sessions.Secrets, Withdrawals: c.Sessions.Withdrawals, RotateKeys: c.Sessions.TurnKeys,
	}
}
