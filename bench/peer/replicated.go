package peer

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"pinfold/internal/platform/retry"
)

// Endpoint configures TLS for the primary of [OpenReplicatedPostgres]. Host is the loopback address that the primary listens on. Cert, Key
// and CA are the paths of the PEM files with its certificate, its private key and the CA's certificate.
type Endpoint struct{ Host, Cert, Key, CA string }

var standbyNames = []string{"standby1", "standby2"}

// replicated is a primary with streaming standbys.
type replicated struct {
	*postgres
	standbys []*server
}

// OpenReplicatedPostgres is like [OpenPostgres], but adds two streaming standbys with quorum commit. A commit returns once the primary and
// one standby have synced it. The store and the standbys connect to the primary over TLS. OpenReplicatedPostgres verifies that commits
// really wait for a standby, and returns an error if they do not.
func OpenReplicatedPostgres(ctx context.Context, dir string, people []Person, at Endpoint) (Store, error) {
	primary, err := startPostgres(ctx, dir, "listen_addresses="+at.Host, "port=5432", "ssl=on", "ssl_cert_file="+at.Cert, "ssl_key_file="+at.Key,
		"synchronous_commit=on", fmt.Sprintf("synchronous_standby_names=ANY 1 (%s, %s)", standbyNames[0], standbyNames[1]))
	if err != nil {
		return nil, err
	}
	r := &replicated{postgres: &postgres{numbers: numbersOf(people), server: primary}}
	if err := r.replicate(ctx, dir, fmt.Sprintf("host=%s port=5432 sslmode=verify-full sslrootcert='%s'", at.Host, at.CA)); err != nil {
		return nil, errors.Join(err, r.Close())
	}
	return r, nil
}

// replicate creates the schema and starts the standbys. The schema's commit must block until then.
func (r *replicated) replicate(ctx context.Context, dir, primary string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for _, name := range standbyNames {
		if err := runPostgresTool(ctx, "pg_basebackup", "--pgdata", filepath.Join(dir, name, "data"), "--write-recovery-conf", "--checkpoint=fast",
			"--create-slot", "--slot", name, "--dbname", primary+" user=pinfold application_name="+name); err != nil {
			return err
		}
	}
	if err := r.connect(ctx, primary); err != nil {
		return err
	}
	committed := make(chan error, 1)
	go func() {
		_, err := r.pool.Exec(ctx, schema)
		committed <- err
	}()
	if err := r.await(ctx, "SELECT count(*) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND backend_type = 'client backend'"); err != nil {
		return fmt.Errorf("check that a commit waits for a standby: %w", err)
	}
	for _, name := range standbyNames {
		standby, err := runPostgres(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		r.standbys = append(r.standbys, standby)
	}
	if err := <-committed; err != nil {
		return err
	}
	const quorum = "SELECT count(*) = 2 FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE state = 'streaming' AND sync_state = 'quorum' AND ssl"
	if err := r.await(ctx, quorum); err != nil {
		return fmt.Errorf("check that both standbys are in the quorum: %w", err)
	}
	return nil
}

// await repeats a query until it returns true.
func (r *replicated) await(ctx context.Context, query string) error {
	for {
		var done bool
		if err := r.pool.QueryRow(ctx, query).Scan(&done); err != nil || done {
			return err
		}
		retry.Sleep(ctx, 20*time.Millisecond)
	}
}

// Close implements Store.
func (r *replicated) Close() error {
	err := r.postgres.Close()
	for _, standby := range r.standbys {
		err = errors.Join(err, standby.stop())
	}
	return err
}
