package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// currentOnly lists the measurements that are not repeated with the released build. They measure a baseline, code that is linked
// into this program, or a feature that the release lacks.
var currentOnly = []string{limits, postgres, postgresCluster, redis, matcher, large}

// build is the bench set up for one Pinfold binary.
type build struct {
	*bench
	released bool
}

// builds returns the builds to measure in a round. They take turns to go first.
func (b *bench) builds(m measurement, released string, round int) []build {
	list := []build{{bench: b}}
	if released != "" && !slices.Contains(currentOnly, m.name) {
		old := *b
		old.pinfold = released
		old.disruptions = slices.DeleteFunc(slices.Clone(b.disruptions), func(d disruption) bool { // the table compares these with the kill
			return d.name == serverStopped.name || d.name == wifiReturns.name
		})
		if b.profiles != "" {
			old.profiles = profiles(filepath.Join(string(b.profiles), "released"))
		}
		list = append(list, build{bench: &old, released: true})
	}
	if round%2 == 1 {
		slices.Reverse(list)
	}
	return list
}

// run runs a measurement once, and adds its figures or its failure to the results. It returns an error only if the bench must stop.
func (b build) run(ctx context.Context, m measurement, round int, to *results) error {
	began := time.Now()
	running, cancel := context.WithTimeout(ctx, b.scale.patience)
	found, err := m.run(b.bench, running)
	cancel() // kills the processes that a failed measurement left behind
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if b.released {
		m.name += " of the released build"
		found = found.renamed(figure.released)
	}
	to.add(round, m, found, err)
	fmt.Fprintf(os.Stderr, "round %d of %d: %s, %.0f s\n", round+1, len(to.rounds), m.name, time.Since(began).Seconds())
	if err != nil {
		fmt.Fprintln(os.Stderr, "  failed:", err)
	}
	return b.clear()
}
