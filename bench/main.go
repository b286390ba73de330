// Command bench benchmarks Pinfold. In the same run, it measures baselines built on conventional databases, and the raw limits of the
// machine. Run it with `make bench` or `make bench-quick`. docs/benchmarks.md describes the measurements. The command runs only on Linux.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"pinfold/bench/peer"
	"pinfold/internal/domain/fact"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	run := measure
	if len(os.Args) > 1 {
		switch os.Args[1] {
		case servePeer:
			run = serve
		case replicatedCommand:
			run = serveReplicated
		case natsCommand:
			run = serveNATS
		}
	}
	if err := run(ctx, os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		os.Exit(1)
	}
}

// bench is what all measurements share.
type bench struct {
	pinfold     string // the program
	dir         string // of files that they may make; on the disk that is measured
	scale       scale
	crew        *crew
	profiles    profiles
	disruptions []disruption // of a Games day
	copies      int          // of each app, at the start of the trading measurement
}

// scale is how much is done in one round.
type scale struct {
	wearers       int           // of a whole path
	taps          int           // of a whole path, one half per call; uploads bring three times as many
	watching      int           // wearers whose faces are watched, and read, under a steady load
	steady        time.Duration // for how long each part of that lasts
	lasts         time.Duration // for how long a limit of the machine is tried
	logged        int           // friendships in the log that the matcher folds
	idle          time.Duration // for how long nobody calls
	grown, grownW int           // friendships and wearers of a large log
	pending       int           // halves that wait in it for their mates
	facts         fact.Seq      // that it has in all
	patience      time.Duration // with each measurement
	games         gamesScale
	hosts         int // in each group of the new-friend measurement
}

var (
	whole = scale{
		wearers: 4000, taps: 30_000, watching: 1000, steady: 10 * time.Second, lasts: 3 * time.Second, logged: 200_000, idle: 20 * time.Second,
		grown: 5_000_000, grownW: 1_000_000, pending: 1_000_000, facts: 50_000_000, patience: 3 * time.Hour,
		games: wholeGames, hosts: 50,
	}
	short = scale{
		wearers: 1000, taps: 5000, watching: 300, steady: 3 * time.Second, lasts: 300 * time.Millisecond, logged: 20_000, idle: 4 * time.Second,
		grown: 50_000, grownW: 10_000, pending: 10_000, facts: 500_000, patience: 5 * time.Minute,
		games: shortGames, hosts: 5,
	}
)

// measurement is what is measured at one go, once in each round.
type measurement struct {
	name string
	long bool // it runs in the first round only, and in a quick run only if it is asked for
	run  func(*bench, context.Context) (figures, error)
}

// The order is that in which they run: peers right behind what they are compared with.
var measurements = []measurement{
	{limits, false, (*bench).limits},
	{path, false, (*bench).path},
	{postgres, false, func(b *bench, ctx context.Context) (figures, error) {
		return b.peer(ctx, peer.OpenPostgres, postgresBare, postgresService)
	}},
	{redis, false, func(b *bench, ctx context.Context) (figures, error) {
		return b.peer(ctx, peer.OpenRedis, redisBare, redisService)
	}},
	{cluster, false, (*bench).cluster},
	{postgresCluster, false, (*bench).postgresCluster},
	{gamesName, false, (*bench).games},
	{gamesUpName, false, (*bench).gamesUp},
	{tradingName, false, (*bench).trading},
	{newFriendName, false, (*bench).newFriend},
	{everyday, false, (*bench).everyday},
	{auditing, false, (*bench).auditAndIdle},
	{steady, false, (*bench).steady},
	{reads, false, (*bench).reads},
	{matcher, false, (*bench).fold},
	{rebuilding, false, (*bench).rebuildTap},
	{large, true, (*bench).large},
}

// measure runs the rounds and writes the tables. What could not be measured is an error; a goal that is missed is none.
func measure(ctx context.Context, args []string, out io.Writer) error {
	flags := flag.NewFlagSet("bench", flag.ExitOnError)
	pinfold := flags.String("pinfold", "build/pinfold", "the program that is measured")
	released := flags.String("released", "", "a released build to measure in the same rounds; \"\" = none")
	dir := flags.String("dir", "/var/tmp", "folder for files, on the disk that is measured; PostgreSQL, which never runs as root, must come there")
	quick := flags.Bool("quick", false, "one short round")
	apps := flags.Int("apps", 0, "open apps in the games measurement, with wearers and taps in proportion; 0 = 10,000")
	copies := flags.Int("copies", lateCopies, "trading pins of each open app in the trading measurement")
	rounds := flags.Int("rounds", 5, "how often each is measured, unless it is quick")
	only := flags.String("only", "", "names of measurements, with commas between; \"\" = all")
	disrupt := flags.String("disruptions", "", "disruptions of a Games day, with commas between: failover, kill, restart, wifi; or none; \"\" = all")
	kept := flags.String("json", "", "file that gets the figures of each round, and the table; \"\" = none")
	profiled := flags.String("profiles", "", "folder that gets CPU profiles of Pinfold, which makes it a little slower; \"\" = none")
	_ = flags.Parse(args) // it has ended the program where it fails
	b := &bench{pinfold: *pinfold, scale: whole, profiles: profiles(*profiled), copies: *copies}
	if *copies < 1 || *copies > maxCopies {
		return fmt.Errorf("-copies %d: want 1 to %d", *copies, maxCopies)
	}
	if *quick {
		b.scale, *rounds = short, 1
	}
	if *apps > 0 {
		b.scale.games = b.scale.games.withApps(*apps)
	}
	chosen, err := choose(*only, *quick)
	if err != nil {
		return err
	}
	if b.disruptions, err = chooseDisruptions(*disrupt); err != nil {
		return err
	}
	if b.dir, err = os.MkdirTemp(*dir, "bench-*"); err != nil {
		return err
	}
	defer os.RemoveAll(b.dir)
	if err := os.Chmod(b.dir, 0o755); err != nil { // for PostgreSQL
		return err
	}
	b.crew = newCrew(b.scale.wearers, 4*b.scale.taps)
	results := newResults(*rounds)
	for round := range *rounds {
		for _, m := range chosen {
			if m.long && round > 0 {
				continue
			}
			for _, build := range b.builds(m, *released, round) {
				if err := build.run(ctx, m, round, results); err != nil {
					return err
				}
				if err := results.save(*kept); err != nil {
					return err
				}
			}
		}
	}
	results.report().write(out)
	return results.failed()
}

// choose returns the measurements with these names. The limits of the machine are always among them: nothing can be compared
// without.
func choose(names string, quick bool) (chosen []measurement, err error) {
	wanted := strings.Split(names, ",")
	for _, name := range wanted {
		if names != "" && !slices.ContainsFunc(measurements, func(m measurement) bool { return m.name == name }) {
			return nil, fmt.Errorf("-only %s: there is no such measurement", name)
		}
	}
	for _, m := range measurements {
		if names == "" && (!m.long || !quick) || slices.Contains(wanted, m.name) || m.name == limits {
			chosen = append(chosen, m)
		}
	}
	return chosen, nil
}

// folder makes a new folder, which is removed behind the measurement.
func (b *bench) folder() (string, error) { return os.MkdirTemp(b.dir, "") }

func (b *bench) clear() error {
	entries, err := os.ReadDir(b.dir)
	for _, e := range entries {
		if err == nil && e.Name() != sharedLog {
			err = os.RemoveAll(filepath.Join(b.dir, e.Name()))
		}
	}
	return err
}
