package server

import (
	"cmp"
	"context"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/grpc"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/job"
	"pinfold/internal/proof/witness"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/bootstrap"
	"pinfold/services/gateway/internal/core/clock"
	"pinfold/services/gateway/internal/ingest"
)

// Config configures a gateway. The embedded [serve.Config] holds the settings that all services share.
type Config struct {
	serve.Config
	// Storage, if not nil, returns a message for each current problem with writing to the disk. The gateway shows these messages to
	// operators.
	Storage func() []string
	// StorageRefusal, if not nil, returns the error for callers while there is such a problem, and otherwise nil.
	StorageRefusal func() error
	// Replicas is the replica count of the log's NATS stream if this gateway creates it. Startup fails if an existing stream has fewer
	// replicas.
	Replicas int
	// MaxBytes limits the size of the log's stream on each NATS server if this gateway creates the stream. Zero sets no limit.
	MaxBytes int64
	// Rules are the initial rules if this gateway creates the log. If the log already exists, startup fails unless these are its current
	// rules or were its rules earlier. If Rules is nil, a new log gets the default rules, and an existing log may have any rules.
	Rules *fact.Rules
	// OtherRules, if not nil, is called before the gateway serves if an existing log has never had Rules. Startup then continues.
	OtherRules func()
	// ZoneName is the IANA name of the time zone of Rules. The board shows it if it matches the UTC offsets in force, unless an organiser has
	// saved another.
	ZoneName string
	// Tap lists the replicas of the tap service as comma-separated host:port addresses.
	Tap string
	// Rewards lists the replicas of the rewards service as comma-separated host:port addresses.
	Rewards string
	// Steps lists the replicas of the steps service as comma-separated host:port addresses.
	Steps string
	// Reach holds additional gRPC dial options for the connections to the tap, rewards and steps services.
	Reach []grpc.DialOption
	// Within holds the connections to services that run in the gateway's own process, keyed by address. If an address in Tap, Rewards or
	// Steps is in this map, the gateway uses that connection instead of dialling.
	Within map[string]grpc.ClientConnInterface
	// Limits sets the clock tolerance and the per-pin rate limit for admission.
	Limits Limits
	// Venues lists the networks in which many phones share one IP address, such as a venue's Wi-Fi. Addresses in these networks get higher
	// rate limits.
	Venues limits.Venues
	// Proxies lists the networks of trusted reverse proxies. If a request comes from one of them, the gateway reads the client's address
	// from the X-Forwarded-For header.
	Proxies limits.Venues
	// Notary configures the Merkle tree and the signing of checkpoints.
	Notary Notary
	// Sessions configures authentication and the vault.
	Sessions Sessions
	// Now returns the current time. If it is nil, [Run] uses the system clock.
	Now func() fact.UnixMilli

	// Branding is the directory that contains the event's logo, colour and pictures. If it is empty, the event has no custom branding.
	Branding string
	// DefaultQRTaps enables taps by QR code in the default rules, which a new log gets if Rules is nil. It never changes an existing log.
	DefaultQRTaps bool
	// AnyQRTaps relaxes the startup check that an existing log has adopted Rules. If it is true, the log's rules may differ from Rules in
	// whether they enable taps by QR code.
	AnyQRTaps bool
	// Witnesses lists the witnesses that the gateway asks to cosign its checkpoints.
	Witnesses witness.List
	// Restart, if not nil, carries state from one call of [Run] to the next in the same process.
	Restart *Restart
	// LogFormat is the storage format of the log if this gateway creates it: 2 or 3. Zero selects format 3 on an embedded NATS server, and
	// format 2 otherwise.
	LogFormat eventlog.Format
	// LowSpace, if not nil, reports whether a disk is nearly full, and its free bytes. The gateway warns organisers.
	LowSpace func() (free uint64, low bool)
	// Audit verifies the log when an operator asks for an audit, and reports its progress. If it is nil, this gateway runs no audits.
	Audit func(ctx context.Context, log eventlog.Log, progress func(checked, total uint64)) (*gatewayv1.AuditResult, error)
	// Mail has the operator's SMTP server, and the rules for one that an organiser saves.
	Mail mailing.Flags
	// Jobs, if not nil, tracks other background jobs of the process. The gateway adds its own, and tells organisers which keep failing.
	Jobs *job.Monitor
	// Trading, if not 0, is the expected number of attendees. A log that this gateway creates then starts with the default series of trading
	// pins for so many. It never changes an existing log.
	Trading uint32
}

// Sessions configures how the gateway authenticates clients and accesses the vault.
type Sessions struct {
	// Vault is the connection to the NATS account that stores the vault. If Vault is nil, the gateway uses the same connection as for the
	// log.
	Vault *nats.Conn
	// Secrets is the directory that contains the authentication secrets. All gateways of one Games share the same secrets. See
	// [access.OpenFolder].
	Secrets string
	// Withdrawals is the path of the file that stores this gateway's withdrawals list.
	Withdrawals string
	// GuestPins is the maximum number of software pins that attendees may register without an invitation. Zero disables such registrations.
	GuestPins int
	// TurnKeys is the rotation interval of the vault key: this gateway replaces the key once the key is that old. If TurnKeys is zero, this
	// gateway leaves rotation to another process.
	TurnKeys time.Duration
}

// Limits holds the clock tolerance and the per-pin rate limit that the gateway applies to delivered statements.
type Limits struct {
	Tolerance time.Duration // how far a pin's clock may be ahead of the gateway's clock
	Rate      float64       // sustained rate limit for each pin, in statements per second
	Burst     int           // number of statements that one pin may deliver in a burst
}

// DefaultLimits returns a clock tolerance of 10 minutes and a rate limit of 20 statements per second, with a burst of 2,000. These values
// allow for the drift of a cheap clock, and for the backlog of a pin that was offline for the whole Games.
func DefaultLimits() Limits {
	return Limits{Tolerance: 10 * time.Minute, Rate: 20, Burst: 2000}
}

// Notary configures where the gateway stores the log's Merkle tree and how it signs checkpoints.
type Notary struct {
	// Tree is the path of the file that stores the Merkle tree.
	Tree string
	// Keys is the directory that stores the gateway's key for signing checkpoints, and the checkpoints that it has signed.
	Keys string
	// Every is the number of facts between automatically signed checkpoints. It must be at least 1.
	Every fact.Seq
	// Begin allows the gateway to start a new log if none exists. The gateway first creates its key for signing checkpoints, and then the
	// log. If the log is missing but checkpoints were already signed for these Games, an earlier log was lost, and startup fails.
	Begin bool
	// Join allows a new gateway to join a log that already exists, by creating its own key for signing checkpoints.
	Join bool
}

// DefaultEvery is the default for [Notary.Every], the number of facts between automatically signed checkpoints. If the log is later
// altered, an auditor who stored these checkpoints can narrow the change down to a range of that many facts. Each checkpoint takes about
// 200 bytes.
const DefaultEvery = 1000

// TimeInterval is how often a gateway advances the log's time by appending a TimePassed fact. See docs/reference/formats/log.md.
const TimeInterval = clock.Interval

// MaxUpload is the maximum number of statements that a phone may upload in one call of the Deliver RPC.
const MaxUpload = ingest.MaxUpload

func (c Config) bootstrapOptions() bootstrap.Options {
	return bootstrap.Options{
		Games: c.Games, Now: c.Now, Logger: c.Logger, NATS: c.NATS, Replicas: c.Replicas, MaxBytes: c.MaxBytes, Format: c.LogFormat,
		Rules: c.Rules, DefaultQRTaps: c.DefaultQRTaps, AnyQRTaps: c.AnyQRTaps, OtherRules: c.OtherRules, Trading: c.Trading,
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
		Secrets: c.Sessions.Secrets, Withdrawals: c.Sessions.Withdrawals, RotateKeys: c.Sessions.TurnKeys, StorageRefusal: c.StorageRefusal,
	}
}
