//go:build firmware

package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/firmware/host"
)

var killedRuns = flag.Int("runs", 100, "runs on each board in which a bridge is killed")

// atOnce is how many runs go on side by side. Most of the time they wait for the second in which a prompt is shown; but a pin
// under QEMU is a whole machine.
var atOnce = map[host.Board]int{host.Native: 8, host.QEMU: 4}

// TestKilledBridge: at each step of opening a session with a pin and of delivering what it holds, the bridge is killed, or the link
// is cut, or the gateway goes away. In the end one press of the button has let the phone in, and paired the pin if it was new, and
// all that it held has had its effect, once.
func TestKilledBridge(t *testing.T) {
	seed := *seedFlag
	eachBoard(t, func(t *testing.T, board host.Board) {
		t.Logf("-seed %d, -runs %d", seed, *killedRuns)
		g, hits := startGames(t), &hits{at: map[way]int{}}
		var group errgroup.Group
		group.SetLimit(atOnce[board])
		for run := range *killedRuns {
			group.Go(func() error {
				t.Run(fmt.Sprint(run), func(t *testing.T) {
					newTrial(t, board, g, run, rand.New(rand.NewPCG(seed, uint64(run))), hits).play(t)
				})
				return nil
			})
		}
		_ = group.Wait() // each run fails by itself
		t.Logf("%v", hits)
		if hits.runs < *killedRuns || t.Failed() { // -test.run may have chosen some
			return
		}
		for run := 1; run < hits.runs; run++ {
			for _, w := range planned(run) {
				if hits.at[w] == 0 {
					t.Errorf("never %v", w)
				}
			}
		}
		if hits.runs > len(firsts) && hits.inDark == 0 {
			t.Error("the button was never pressed while no phone was there")
		}
	})
}

// way is one in which something goes wrong.
type way struct {
	step  string
	kill  bool // the bridge; else the link is cut, or the gateway goes away
	where place
}

// place is where in a step.
type place int

const (
	before place = iota // nothing of the step is done
	within              // a part of the frame is passed on; the call is made, and not answered
	behind
)

// Steps of a bridge from its start to a pin that it has a session with and that holds nothing, in their order as far as there is
// one.
var (
	frames = []string{
		"phone: hello", "pin: info", "phone: set_time", "phone: prove", "pin: press_button", "pin: proof",
		"phone: fetch", "pin: statement", "phone: acknowledge", "phone: set_face",
	}
	calls = []string{
		"gateway: GetGames", "gateway: RegisterPins", "gateway: BeginPairing", "gateway: PairPin", "gateway: Deliver",
	}
	// Of a pin that is paired already, and of a phone that comes back.
	furtherCalls = []string{beginSession, openSession, renewSession}
	events       = []string{asksForButton, buttonPressed, saysPaired} // behind which something goes wrong, or not at all
)

const (
	asksForButton = "phone: asks for the button"
	buttonPressed = "the button is pressed"
	saysPaired    = "phone: paired"

	beginSession = "gateway: BeginSession"
	openSession  = "gateway: OpenSession"
	renewSession = "gateway: RenewSession"
)

// firsts are the ways that come first in runs of their own, seconds those at calls that not every phone makes.
var (
	firsts  = ways(slices.Concat(frames, calls), events)
	seconds = ways(furtherCalls, nil)
)

// secondAt says at which call something goes wrong too in the runs in which it first does at that step.
var secondAt = map[string]string{"phone: hello": beginSession, "pin: info": openSession, "phone: set_face": renewSession}

// ways returns all those at steps and events.
func ways(steps, events []string) (all []way) {
	for _, kill := range []bool{true, false} {
		for _, where := range []place{before, within, behind} {
			at := steps
			if where == behind {
				at = slices.Concat(steps, events)
			}
			for _, step := range at {
				all = append(all, way{step, kill, where})
			}
		}
	}
	return all
}

// planned returns the ways in which something goes wrong in a run whatever is drawn, in their order. Run 0 has none.
func planned(run int) []way {
	first := firsts[(run-1)%len(firsts)]
	if call, ok := secondAt[first.step]; ok {
		return []way{first, {call, first.kill, first.where}}
	}
	return []way{first}
}

func (w way) String() string {
	what := "cut off"
	if w.kill {
		what = "killed"
	}
	return fmt.Sprintf("%s %s %q", what, [...]string{"before", "within", "behind"}[w.where], w.step)
}

// fault goes wrong in one way.
type fault struct {
	way
	any  bool          // at any step, whichever it says
	nth  int           // so many of such steps after the fault before it was over
	part float64       // of the frame that is passed on
	late time.Duration // behind the step
	gone time.Duration // until the bridge is started again, the link mended, or the gateway back
}

// drawFaults draws what goes wrong in a run: in the planned ways, and then in others at any steps. Run 0 is undisturbed.
func drawFaults(run int, rng *rand.Rand) (list []fault) {
	if run == 0 {
		return nil
	}
	for _, w := range planned(run) {
		list = append(list, drawFault(rng, w, 1))
	}
	for range rng.IntN(4) {
		f := drawFault(rng, way{kill: rng.IntN(3) > 0, where: place(rng.IntN(3))}, 1+rng.IntN(12))
		f.any = true
		list = append(list, f)
	}
	return list
}

func drawFault(rng *rand.Rand, w way, nth int) fault {
	return fault{
		way: w, nth: nth, part: rng.Float64(), late: time.Duration(rng.IntN(3)) * 10 * time.Millisecond,
		gone: time.Duration(rng.IntN(100)) * time.Millisecond,
	}
}

// nature is the person of a run.
type nature struct {
	inDark     bool          // presses the button as the pin asks for it, though the phone has just gone
	hesitation time.Duration // before the button is pressed
	late       bool          // meets a friend once the pin is paired; else before
}

func drawNature(rng *rand.Rand) nature {
	return nature{
		inDark: rng.IntN(4) > 0, hesitation: time.Duration(rng.IntN(4)) * 50 * time.Millisecond, late: rng.IntN(3) == 0,
	}
}

// hits counts what went wrong in the runs of a board.
type hits struct {
	mu     sync.Mutex
	at     map[way]int
	runs   int
	inDark int // presses
}

func (h *hits) addRun() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.runs++
}

func (h *hits) add(w way) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.at[w]++
}

func (h *hits) addInDark() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.inDark++
}

// String is a table.
func (h *hits) String() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	all, lines := 0, map[string]string{}
	for _, w := range slices.Concat(firsts, seconds) {
		all += h.at[w]
		lines[w.step] += fmt.Sprintf("%7d", h.at[w])
	}
	for _, step := range events { // which have two ways, under those of the others
		n := strings.Fields(lines[step])
		lines[step] = fmt.Sprintf("%21s%21s", n[0], n[1])
	}
	text := fmt.Sprintf("%d runs, %d times something went wrong, %d presses while no phone was there:\n%-28s%21s%21s\n%-28s%7s%7s%7s%7s%7s%7s",
		h.runs, all, h.inDark, "", "bridge killed", "cut off", "", "before", "within", "behind", "before", "within", "behind")
	for _, list := range [][]string{frames, calls, furtherCalls, events} {
		for _, step := range list {
			text += fmt.Sprintf("\n%-28s%s", step, lines[step])
		}
	}
	return text
}
