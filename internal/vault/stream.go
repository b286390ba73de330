package vault

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/storage/eventlog"
)

// The names on the wire are those of a key-value bucket, so that the usual tools read it.
const (
	bucketPrefix  = "PINFOLD_VAULT_" // PINFOLD_VAULT_<games>_<epoch>
	streamPrefix  = "KV_"
	subjectPrefix = "$KV."
	// headerOperation marks a tombstone.
	headerOperation = "KV-Operation"
	removed         = "DEL"
)

const (
	// maxMessage bounds a record with its headers, and maxRecord one without, in bytes.
	maxMessage = 64 << 10
	maxRecord  = maxMessage - 1<<10
	// codeNoPeers is the server's answer where there are not so many servers as are to keep a stream (nats-server 2.15).
	codeNoPeers = 10005
)

func bucketName(games string, epoch uint32) string {
	return bucketPrefix + games + "_" + strconv.FormatUint(uint64(epoch), 10)
}

// Create creates the vault's bucket for the given Games and epoch, unless it already exists. The argument replicas is the number of NATS
// servers that store the bucket. The argument maxBytes limits the bucket's size on each server, and 0 means no limit. Create fails with
// ErrRetry if too few servers are available or none responds. It also fails if an existing bucket has an unsafe configuration.
//
// Create configures the bucket's JetStream stream itself, because the key-value API of nats.go enables two features that are unsafe here.
// Direct gets can return stale data from a lagging server. Purging deletes tombstones, which would let a removed record be written again.
//
// Syncing every write to disk is a setting of the NATS server, so Create cannot enable it.
func Create(ctx context.Context, nc *nats.Conn, games string, epoch uint32, replicas int, maxBytes int64) error {
	if err := checkName(games, epoch); err != nil {
		return err
	}
	js, err := jetstream.New(nc)
	if err != nil {
		return fmt.Errorf("vault: %w", err)
	}
	if maxBytes <= 0 {
		maxBytes = -1
	}
	bucket := bucketName(games, epoch)
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	_, err = js.CreateStream(ctx, jetstream.StreamConfig{
		Name:              streamPrefix + bucket,
		Description:       "Pinfold: the vault of " + games,
		Subjects:          []string{subjectPrefix + bucket + ".>"},
		Storage:           jetstream.FileStorage,
		Replicas:          replicas,
		Retention:         jetstream.LimitsPolicy,
		Discard:           jetstream.DiscardNew,
		MaxMsgsPerSubject: 1,
		MaxMsgSize:        maxMessage,
		MaxBytes:          maxBytes,
		DenyDelete:        true,
		DenyPurge:         true,
		// A turn of the keys writes thousands of records at once.
		AllowAtomicPublish: true,
	})
	api, answered := errors.AsType[*jetstream.APIError](err)
	switch {
	case err == nil, errors.Is(err, jetstream.ErrStreamNameAlreadyInUse):
	case answered && api.Code != http.StatusServiceUnavailable && api.ErrorCode != codeNoPeers:
		return fmt.Errorf("vault: create %s: %w", bucket, err)
	default:
		return fmt.Errorf("%w: create %s: %w", ErrRetry, bucket, err)
	}
	_, err = openStream(ctx, js, bucket)
	return err
}

// Epochs returns every epoch for which the given Games have a vault bucket, in ascending order.
func Epochs(ctx context.Context, nc *nats.Conn, games string) (epochs []uint32, err error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return nil, fmt.Errorf("vault: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	names := js.StreamNames(ctx)
	for name := range names.Name() {
		text, ours := strings.CutPrefix(name, streamPrefix+bucketPrefix+games+"_")
		if epoch, err := strconv.ParseUint(text, 10, 32); ours && err == nil {
			epochs = append(epochs, uint32(epoch))
		}
	}
	slices.Sort(epochs)
	if err := names.Err(); err != nil {
		return nil, fmt.Errorf("%w: list vaults: %w", ErrRetry, err)
	}
	return epochs, nil
}

// Opened reports whether the vault of the given epoch exists and has an active daily key. A restore activates the daily key last, so the
// result is false for an unfinished restore. Opened may fail with ErrRetry.
func Opened(ctx context.Context, nc *nats.Conn, games string, epoch uint32) (bool, error) {
	js, err := jetstream.New(nc)
	if err != nil {
		return false, fmt.Errorf("vault: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	stream, err := openStream(ctx, js, bucketName(games, epoch))
	if errors.Is(err, ErrNoVault) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	_, err = stream.GetLastMsgForSubject(ctx, subjectPrefix+bucketName(games, epoch)+"."+keysKey)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("%w: read %s: %w", ErrRetry, keysKey, err)
	}
	return true, nil
}

// Remove deletes the vault of the given epoch with all its records. It returns nil if that vault does not exist, and may fail with
// ErrRetry.
func Remove(ctx context.Context, nc *nats.Conn, games string, epoch uint32) error {
	js, err := jetstream.New(nc)
	if err != nil {
		return fmt.Errorf("vault: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	err = js.DeleteStream(ctx, streamPrefix+bucketName(games, epoch))
	if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("%w: remove %s: %w", ErrRetry, bucketName(games, epoch), err)
	}
	return nil
}

func checkName(games string, epoch uint32) error {
	if err := eventlog.CheckGames(games); err != nil {
		return fmt.Errorf("vault: %w", err)
	}
	if epoch == 0 {
		return errors.New("vault: epoch 0: want 1 or later")
	}
	return nil
}

// openStream finds the bucket's stream, and refuses one that does not keep what the vault promises.
func openStream(ctx context.Context, js jetstream.JetStream, bucket string) (jetstream.Stream, error) {
	stream, err := js.Stream(ctx, streamPrefix+bucket)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil, fmt.Errorf("%w: %s", ErrNoVault, bucket)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: open %s: %w", ErrRetry, bucket, err)
	}
	return stream, checkStream(bucket, stream.CachedInfo().Config)
}

func checkStream(bucket string, c jetstream.StreamConfig) error {
	for _, rule := range []struct {
		setting string
		holds   bool
	}{
		{
			"only the vault's own subjects, without transforms, mirrors or sources",
			len(c.Subjects) == 1 && c.Subjects[0] == subjectPrefix+bucket+".>" &&
				c.SubjectTransform == nil && c.Mirror == nil && len(c.Sources) == 0,
		},
		{"storage file and persist_mode default", c.Storage == jetstream.FileStorage && c.PersistMode == jetstream.DefaultPersistMode},
		{"retention limits", c.Retention == jetstream.LimitsPolicy},
		{"discard new", c.Discard == jetstream.DiscardNew},
		{"history 1", c.MaxMsgsPerSubject == 1},
		{"no limit on message count or age", c.MaxMsgs <= 0 && c.MaxAge == 0 && !c.AllowMsgTTL},
		{"no direct gets", !c.AllowDirect && !c.MirrorDirect},
		{"deny_delete", c.DenyDelete},
		{"deny_purge and no rollups", c.DenyPurge && !c.AllowRollup},
		{"allow_atomic, and no_ack off", c.AllowAtomicPublish && !c.NoAck},
	} {
		if !rule.holds {
			return fmt.Errorf(`vault: stream %s: unsafe configuration: want %s; change the setting with "nats stream `+
				`edit", or if NATS refuses, run "pinfold restore" on an empty cluster`, c.Name, rule.setting)
		}
	}
	return nil
}
