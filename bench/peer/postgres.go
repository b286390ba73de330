package peer

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sys/unix"

	"pinfold/internal/domain/fact"
)

//go:embed postgres.sql
var schema string

// postgresSettings are those of a server that has its machine for itself and a service, and is tuned for many small writes. Each
// answer waits for the disk (synchronous_commit is on, as always).
var postgresSettings = []string{
	"listen_addresses=", // who calls it is on this machine
	"shared_buffers=2GB",
	"max_wal_size=16GB", // so that pages are rarely written whole
	"wal_compression=lz4",
	"checkpoint_timeout=15min",
	"random_page_cost=1.1", // no disk turns
	"jit=off",
}

// connections are how many calls PostgreSQL works on at once.
const connections = 32

type postgres struct {
	numbers
	server *server
	pool   *pgxpool.Pool
}

// OpenPostgres starts a PostgreSQL server and returns a [Store] for the given people. The server stores its files in dir, which must be
// empty or not exist. PostgreSQL must be installed under /usr/lib/postgresql.
func OpenPostgres(ctx context.Context, dir string, people []Person) (Store, error) {
	server, err := startPostgres(ctx, dir)
	if err != nil {
		return nil, err
	}
	p := &postgres{numbers: numbersOf(people), server: server}
	if err := p.prepare(ctx, dir); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

// startPostgres creates a database in dir and starts it. The settings override postgresSettings.
func startPostgres(ctx context.Context, dir string, settings ...string) (*server, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	if err := runPostgresTool(ctx, "initdb",
		"--pgdata", filepath.Join(dir, "data"), "--username=pinfold", "--auth=trust", "--locale=C", "--encoding=UTF8"); err != nil {
		return nil, err
	}
	return runPostgres(dir, settings...)
}

// runPostgres starts the existing database in dir.
func runPostgres(dir string, settings ...string) (*server, error) {
	cmd, err := postgresCommand(context.Background(), "postgres", "-D", filepath.Join(dir, "data"), "-c", "unix_socket_directories="+dir)
	if err != nil {
		return nil, err
	}
	for _, setting := range slices.Concat(postgresSettings, settings) {
		cmd.Args = append(cmd.Args, "-c", setting)
	}
	return start(cmd)
}

// runPostgresTool runs one of PostgreSQL's programs to completion.
func runPostgresTool(ctx context.Context, name string, args ...string) error {
	cmd, err := postgresCommand(ctx, name, args...)
	if err != nil {
		return err
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", name, err, out)
	}
	return nil
}

func postgresCommand(ctx context.Context, name string, args ...string) (*exec.Cmd, error) {
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin")
	if err != nil || len(found) == 0 {
		return nil, errors.New("PostgreSQL is not installed: apt-get install postgresql")
	}
	cmd := exec.CommandContext(ctx, filepath.Join(found[len(found)-1], name), args...)
	cmd.SysProcAttr, err = notRoot()
	return cmd, err
}

// notRoot makes root run a process as Debian's user postgres, since PostgreSQL does not run as root. It may still go into folders
// that are root's alone.
func notRoot() (*syscall.SysProcAttr, error) {
	if os.Getuid() != 0 {
		return &syscall.SysProcAttr{}, nil
	}
	u, err := user.Lookup("postgres")
	if err != nil {
		return nil, err
	}
	uid, err := strconv.ParseUint(u.Uid, 10, 32)
	if err != nil {
		return nil, err
	}
	gid, err := strconv.ParseUint(u.Gid, 10, 32)
	if err != nil {
		return nil, err
	}
	return &syscall.SysProcAttr{
		Credential:  &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)},
		AmbientCaps: []uintptr{unix.CAP_DAC_OVERRIDE},
	}, nil
}

func (p *postgres) prepare(ctx context.Context, dir string) error {
	if err := p.connect(ctx, "host="+dir); err != nil {
		return err
	}
	_, err := p.pool.Exec(ctx, schema)
	return err
}

// connect creates the pool for the server in a connection string.
func (p *postgres) connect(ctx context.Context, server string) (err error) {
	p.pool, err = pgxpool.New(ctx, fmt.Sprintf("%s user=pinfold dbname=postgres pool_max_conns=%d", server, connections))
	return err
}

// Add implements Store.
func (p *postgres) Add(ctx context.Context, halves []fact.Half) error {
	taps, err := p.taps(halves)
	if err != nil {
		return err
	}
	ids, los, his, sides := make([][16]byte, len(taps)), make([]int32, len(taps)), make([]int32, len(taps)), make([]int16, len(taps))
	for i, t := range taps {
		ids[i], los[i], his[i], sides[i] = t.id, t.lo, t.hi, int16(t.sides)
	}
	_, err = p.pool.Exec(ctx, "SELECT add_taps($1, $2, $3, $4)", ids, los, his, sides)
	return err
}

// Face implements Store.
func (p *postgres) Face(ctx context.Context, wearer fact.WearerID) (Face, error) {
	const query = `SELECT coalesce((SELECT friends FROM standing WHERE person = $1), 0), ARRAY(SELECT award::int FROM award WHERE person = $1)`
	var friends uint32
	var awards []int32
	err := p.pool.QueryRow(ctx, query, p.wearers[wearer]).Scan(&friends, &awards)
	return faceOf(friends, awards), err
}

// Check implements Store.
func (p *postgres) Check(ctx context.Context, friendships int) error {
	b, err := p.books(ctx)
	if err != nil {
		return err
	}
	return b.check(friendships)
}

func (p *postgres) books(ctx context.Context) (*books, error) {
	b := &books{friends: map[int32][]int32{}, awards: map[int32][]int32{}}
	read := func(query string, each func(x, y int32)) error {
		rows, err := p.pool.Query(ctx, query)
		if err != nil {
			return err
		}
		var x, y int32
		_, err = pgx.ForEachRow(rows, []any{&x, &y}, func() error {
			each(x, y)
			return nil
		})
		return err
	}
	return b, errors.Join(
		read("SELECT lo, hi FROM friendship", func(lo, hi int32) {
			b.friends[lo], b.friends[hi] = append(b.friends[lo], hi), append(b.friends[hi], lo)
		}),
		read("SELECT person, award::int FROM award", func(person, award int32) { b.awards[person] = append(b.awards[person], award) }),
		read("SELECT person, friends FROM standing ORDER BY friends DESC, person", func(person, friends int32) {
			b.board = append(b.board, place{person, friends})
		}),
	)
}

// Close implements Store.
func (p *postgres) Close() error {
	if p.pool != nil {
		p.pool.Close()
	}
	return p.server.stop()
}
