package world

import (
	"cmp"
	"flag"
	"fmt"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/fold/foldtest"
	"pinfold/internal/testkit/testseed"
)

var (
	seedFlag  = flag.Uint64("seed", testseed.Default(), "first seed of the worlds")
	seedsFlag = flag.Int("seeds", 20, "number of worlds")
	stepsFlag = flag.Int("steps", 1500, "steps of each world before it is to come to its end")
	storyFlag = flag.Bool("story", false, "tell all that happens")
)

// outcome is what became of one world.
type outcome struct {
	steps  int
	trades int    // in the final log
	trace  uint64 // of all steps, and of the log
	err    error  // what did not hold
}

// simulate runs the world of the seed. In every fourth the log loses its end under processes that run. Each step is told to
// tell, if that is not nil.
func simulate(t *testing.T, seed uint64, broken mutation, tell func(string)) (o outcome) {
	synctest.Test(t, func(*testing.T) {
		w := newWorld(seed, seed%4 == 0, broken, tell)
		o.err = w.run(*stepsFlag)
		for _, m := range messages(w.log) {
			_, _ = w.trace.Write(m.Payload) // never fails
			if e, err := m.Decode(); err == nil {
				if _, traded := e.Fact.(fact.CopiesTraded); traded {
					o.trades++
				}
			}
		}
		o.steps, o.trace = w.steps, w.trace.Sum64()
	})
	return o
}

// lastSteps is how much of the story of a failure is told unasked.
const lastSteps = 60

// report tells how a world came to its failure, by running it again.
func report(t *testing.T, seed uint64, err error) {
	t.Helper()
	var lines []string
	simulate(t, seed, mutation{}, func(line string) { lines = append(lines, line) })
	t.Errorf("seed %d: %v\nThe last steps:\n%s\nAll of them: go test -v -run TestWorlds ./crowd/world -seeds 1 -steps %d -story -seed %d",
		seed, err, strings.Join(lines[max(0, len(lines)-lastSteps):], "\n"), *stepsFlag, seed)
}

// TestSame: the same seed gives the same run.
func TestSame(t *testing.T) {
	first := *seedFlag
	for i := range uint64(max(3, *seedsFlag/10)) {
		var runs [2][]string
		var outcomes [2]outcome
		for j := range runs {
			outcomes[j] = simulate(t, first+i, mutation{}, func(line string) { runs[j] = append(runs[j], line) })
		}
		if outcomes[0].trace == outcomes[1].trace {
			continue
		}
		n := 0
		for n < min(len(runs[0]), len(runs[1])) && runs[0][n] == runs[1][n] {
			n++
		}
		t.Errorf("seed %d: two runs part at step %d:\n%s\n%s", first+i, n, strings.Join(runs[0][n:min(n+1, len(runs[0]))], ""), strings.Join(runs[1][n:min(n+1, len(runs[1]))], ""))
	}
}

// TestMutations shows that TestWorlds can fail: services whose runner breaks one of its rules are caught, and gateways that
// tell a phone that a statement is stored when they do not know.
func TestMutations(t *testing.T) {
	first := cmp.Or(*seedFlag, 1)
	caught := func(name string, m mutation, lossy bool) {
		t.Run(name, func(t *testing.T) {
			for i := range uint64(400) {
				seed := first + i
				if lossy {
					seed *= 4 // see simulate
				}
				if o := simulate(t, seed, m, nil); o.err != nil {
					t.Logf("caught in world %d, of seed %d: %v", i+1, seed, o.err)
					return
				}
			}
			t.Errorf("not caught in 400 worlds from seed %d", first)
		})
	}
	for _, m := range foldtest.Mutations() {
		caught("folds "+m.Name, mutation{folds: m.Log}, m.Lossy)
		if m.Name == foldtest.Hopeful {
			caught("gateways with "+m.Name, mutation{gateways: m.Log}, false)
		}
	}
}

// TestWorlds runs one world after another on each processor.
func TestWorlds(t *testing.T) {
	first, began := *seedFlag, time.Now()
	t.Logf("first seed %d", first)
	var worlds, steps, trades atomic.Int64
	t.Run("on", func(t *testing.T) {
		for n := range runtime.GOMAXPROCS(0) {
			t.Run(fmt.Sprint("processor ", n), func(t *testing.T) {
				t.Parallel()
				var tell func(string)
				if *storyFlag {
					tell = func(line string) { t.Log(line) }
				}
				for i := worlds.Add(1); i <= int64(*seedsFlag) && !t.Failed(); i = worlds.Add(1) {
					seed := first + uint64(i-1)
					o := simulate(t, seed, mutation{}, tell)
					steps.Add(int64(o.steps))
					trades.Add(int64(o.trades))
					if o.err != nil {
						report(t, seed, o.err)
					}
				}
			})
		}
	})
	if *seedsFlag >= 20 && trades.Load() == 0 {
		t.Error("no trade was completed")
	}
	took := time.Since(began).Seconds()
	t.Logf("%d worlds, %d trades, %d steps in %.0f s: %.0f steps a second", *seedsFlag, trades.Load(), steps.Load(), took, float64(steps.Load())/took)
}
