package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/bench/peer"
	"pinfold/internal/platform/retry"
)

const (
	uploaded  = 100 // halves in an upload
	uploaders = 8   // phones that bring uploads at the same time
)

// wholePath measures the whole path: halves one by one, and then in uploads. Only Pinfold has an admin listener.
func (b *bench) wholePath(ctx context.Context, s taker, of system, admin string) (figures, error) {
	return b.profiledPath(ctx, s, of, func(name string, work func() error) error { return b.profiles.ofProcess(ctx, admin, name, work) })
}

// profiledPath is wholePath with a function that profiles each workload.
func (b *bench) profiledPath(ctx context.Context, s taker, of system, profile func(name string, work func() error) error) (figures, error) {
	found, one := figures{}, b.scale.taps
	if err := profile("singly", func() (err error) {
		found[of.singly()], err = halvesPerSecond(ctx, s, b.crew.taps[:one], phones, 1)
		return err
	}); err != nil {
		return nil, err
	}
	if err := profile("uploads", func() (err error) {
		found[of.inUploads()], err = halvesPerSecond(ctx, s, b.crew.taps[one:], uploaders, uploaded)
		return err
	}); err != nil {
		return nil, err
	}
	return found, friendsOf(ctx, s, len(b.crew.pins), b.crew.taps)
}

// halvesPerSecond returns how many halves are taken, so many in a call, until all that follows from the last one can be read. Phones bring
// the next ones as soon as they have an answer. The first fifth of the taps is not counted.
func halvesPerSecond(ctx context.Context, s taker, taps []tap, phones, each int) (float64, error) {
	warm := len(taps) / 5
	if err := bring(ctx, s, taps[:warm], phones, each); err != nil {
		return 0, err
	}
	began := time.Now()
	err := bring(ctx, s, taps[warm:], phones, each)
	return float64(2*(len(taps)-warm)) / time.Since(began).Seconds(), err
}

// bring has phones deliver all halves of the taps, so many in a call, and returns once all that follows can be read.
func bring(ctx context.Context, s taker, taps []tap, phones, each int) error {
	return bringInOrder(ctx, s, delivered(taps), phones, each)
}

// bringInOrder is bring for a given order of halves.
func bringInOrder(ctx context.Context, s taker, halves []half, phones, each int) error {
	calls := slices.Collect(slices.Chunk(halves, each))
	var next atomic.Int64
	group, calling := errgroup.WithContext(ctx)
	for phone := range phones {
		group.Go(func() error {
			for i := next.Add(1) - 1; i < int64(len(calls)); i = next.Add(1) - 1 {
				if err := s.deliver(calling, phone, calls[i]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return s.settle(ctx)
}

// path measures the whole path through `pinfold up`.
func (b *bench) path(ctx context.Context) (figures, error) {
	s, err := b.openWithFriends(ctx, b.crew, 0)
	if err != nil {
		return nil, err
	}
	found, err := b.wholePath(ctx, s, pinfold, s.at.Admin)
	return found, errors.Join(err, s.close())
}

// auditAndIdle uploads all taps. It then measures the audit of that log, and an idle `pinfold up` on it.
func (b *bench) auditAndIdle(ctx context.Context) (figures, error) {
	s, err := b.openWithFriends(ctx, b.crew, len(b.crew.taps))
	if err != nil {
		return nil, err
	}
	if err := s.close(); err != nil {
		return nil, err
	}
	found := figures{}
	if found[audited], err = b.audit(ctx, s.data); err != nil {
		return nil, err
	}
	return found, b.idle(ctx, s.data, found)
}

// audit returns how many signatures a second `pinfold audit verify` verifies, with all else that it does.
func (b *bench) audit(ctx context.Context, data string) (float64, error) {
	archive := filepath.Join(b.dir, "games.pinfold")
	if out, err := exec.CommandContext(ctx, b.pinfold, "audit", "export", "--data", data, "--out", archive).CombinedOutput(); err != nil {
		return 0, fmt.Errorf("audit export: %w: %s", err, out)
	}
	out, err := exec.CommandContext(ctx, b.pinfold, "audit", "verify", "--output", "json", archive).Output()
	if err != nil {
		return 0, fmt.Errorf("audit verify: %w: %s", err, out)
	}
	var report struct {
		Halves  int
		Seconds float64
	}
	if err := json.Unmarshal(out, &report); err != nil {
		return 0, err
	}
	return float64(report.Halves+len(b.crew.pins)) / report.Seconds, nil // each pin has proved once that it was there
}

// idle notes what a `pinfold up` takes of the machine that nobody calls.
func (b *bench) idle(ctx context.Context, data string, found figures) error {
	if err := b.catchUp(ctx, data); err != nil {
		return err
	}
	p, err := b.startUp(ctx, data)
	if err != nil {
		return err
	}
	for range 2 { // what it does at its start is over when the second time begins
		before, err := p.worked()
		if err != nil {
			return err
		}
		if !retry.Sleep(ctx, b.scale.idle/2) {
			return ctx.Err()
		}
		after, err := p.worked()
		if err != nil {
			return err
		}
		found[idleWork] = 100 * (after - before).Seconds() / (b.scale.idle / 2).Seconds()
	}
	if found[idleMemory], err = p.memory(); err != nil {
		return err
	}
	return p.stop()
}

// open opens a database.
type open = func(ctx context.Context, dir string, people []peer.Person) (peer.Store, error)

// peer measures a database, as its own client calls it and as a service.
func (b *bench) peer(ctx context.Context, open open, bare, served system) (figures, error) {
	dir, err := b.folder()
	if err != nil {
		return nil, err
	}
	if err := os.Chmod(dir, 0o755); err != nil { // for PostgreSQL
		return nil, err
	}
	people := b.crew.persons()
	store, err := open(ctx, filepath.Join(dir, "bare"), people)
	if err != nil {
		return nil, err
	}
	found, err := b.wholePath(ctx, database{store, people}, bare, "")
	if err == nil {
		err = store.Check(ctx, len(b.crew.taps))
	}
	if err := errors.Join(err, store.Close()); err != nil {
		return nil, err
	}

	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p, err := start(ctx, program, servePeer, served.by, filepath.Join(dir, "served"), strconv.Itoa(len(people)))
	if err != nil {
		return nil, err
	}
	s := &service{process: p}
	for _, person := range people {
		s.wearers = append(s.wearers, person.Wearer.String())
	}
	if s.phones, err = p.phones(phones); err != nil {
		return nil, err
	}
	more, err := b.wholePath(ctx, s, served, "")
	maps.Copy(found, more)
	return found, errors.Join(err, s.close())
}

// servePeer is the command by which this program is the service on a database, in a process of its own: its arguments are the database,
// a folder and the number of people.
const servePeer = "serve"

func serve(ctx context.Context, args []string, out io.Writer) error {
	n, err := strconv.Atoi(args[3])
	if err != nil {
		return err
	}
	open := peer.OpenPostgres
	if args[1] == redis {
		open = peer.OpenRedis
	}
	people := newCrew(n, 0).persons()
	store, err := open(ctx, args[2], people)
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return errors.Join(err, store.Close())
	}
	server := peer.Serve(store, people)
	context.AfterFunc(ctx, server.GracefulStop)
	if err = json.NewEncoder(out).Encode(map[string]string{"gateway": listener.Addr().String()}); err == nil {
		err = server.Serve(listener)
	}
	return errors.Join(err, store.Close())
}
