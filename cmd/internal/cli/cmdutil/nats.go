package cmdutil

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"
	"golang.org/x/sync/errgroup"

	"pinfold/internal/storage/eventlog"
)

// NATSFlags select a NATS cluster and the login to it.
type NATSFlags struct {
	NATS string `name:"nats" help:"NATS server URLs, separated by commas." required:"" placeholder:"URL,..."`
	LoginFlags
}

// ReplicaCount is the number of replicas of a stream. JetStream allows at most five.
type ReplicaCount int

// Validate implements kong.Validatable.
func (n ReplicaCount) Validate() error {
	if n < 1 || n > 5 {
		return fmt.Errorf("%d: want 1 to 5", n)
	}
	return nil
}

// ByteCount is a number of bytes.
type ByteCount int64

// Validate implements kong.Validatable.
func (n ByteCount) Validate() error {
	if n < 0 {
		return fmt.Errorf("%d: want 0 or more", n)
	}
	return nil
}

// VaultFlag is the login to the vault, if the vault has its own NATS account.
type VaultFlag struct {
	VaultKey string `help:"File containing the private key (nkey seed) for the vault's NATS account. By default, the vault uses the same NATS account as the log." type:"path" placeholder:"FILE"`
}

// LoginFlags configure the login to NATS.
type LoginFlags struct {
	NATSKey string `name:"nats-key" help:"File containing the private key (nkey seed) that this process uses to log in to NATS." type:"path" placeholder:"FILE"`
	NATSCA  string `name:"nats-ca" help:"CA certificate file for verifying the NATS servers. With this flag, connections to NATS must use TLS." type:"path" placeholder:"FILE"`
}

// Login returns the NATS login for a key file.
func (f LoginFlags) Login(key string) eventlog.Login { return eventlog.Login{Key: key, CA: f.NATSCA} }

// WithVault calls run with a connection to the vault's NATS account, or with nil if the vault has no separate login.
func (c VaultFlag) WithVault(ctx context.Context, at NATSFlags, logger *slog.Logger, run func(context.Context, *nats.Conn) error) error {
	if c.VaultKey == "" {
		return run(ctx, nil)
	}
	vault, err := at.Login(c.VaultKey).Connect(at.NATS, "pinfold vault", true, logger.With("account", "vault"))
	if err != nil {
		return fmt.Errorf("the vault at %s: %w", RedactURLs(at.NATS), err)
	}
	defer vault.Close()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return eventlog.UntilClosed(ctx, vault) })
	group.Go(func() error { return eventlog.LeaveCutOff(ctx, vault, logger) })
	group.Go(func() error { defer stop(); return run(ctx, vault) })
	return group.Wait()
}
