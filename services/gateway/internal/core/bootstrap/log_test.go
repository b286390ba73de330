package bootstrap

import (
	"context"
	"errors"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/gatewaytest"
)

// wantBeginning checks that the log holds one beginning, and returns the rules and the time that it holds.
func wantBeginning(t *testing.T, log eventlog.Log) (fact.Rules, fact.UnixMilli) {
	t.Helper()
	list := gatewaytest.Entries(t, log)
	if len(list) != 2 {
		t.Fatalf("got %d facts, want two", len(list))
	}
	adopted, isRules := list[0].Fact.(fact.RulesAdopted)
	passed, isTime := list[1].Fact.(fact.TimePassed)
	if !isRules || !isTime {
		t.Fatalf("got %+v and %+v, want the rules and the time", list[0].Fact, list[1].Fact)
	}
	return adopted.Rules, passed.Time
}

// TestGenesisFaults makes the first batches go wrong: the log begins once.
func TestGenesisFaults(t *testing.T) {
	for name, faults := range map[string][]eventlog.Fault{
		"none":             nil,
		"lost":             {eventlog.Lost, eventlog.Lost},
		"unanswered":       {eventlog.Unanswered},
		"late":             {eventlog.Late},
		"late, then lost":  {eventlog.Late, eventlog.Lost},
		"late, unanswered": {eventlog.Late, eventlog.Unanswered},
	} {
		t.Run(name, func(t *testing.T) {
			log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Append: gatewaytest.FaultSequence(faults...)})
			c := Options{Logger: gatewaytest.Logger, Now: func() fact.UnixMilli { return 77 }}
			for range 2 { // the second time there is nothing to do
				if err := genesis(t.Context(), c, log); err != nil {
					t.Fatal(err)
				}
			}
			gatewaytest.StoreLate(log)
			r, at := wantBeginning(t, log)
			if !reflect.DeepEqual(r, rules.Tokyo2020()) || at != 77 {
				t.Errorf("got %q at %d, want the default rules at 77", r.Name, at)
			}
		})
	}
}

// TestGenesisErrors: what going on would not cure ends it.
func TestGenesisErrors(t *testing.T) {
	away := errors.New("no route to host")
	for name, tt := range map[string]struct {
		call string
		err  error
	}{
		"full": {"Append", eventlog.ErrFull}, "replaced": {"Append", eventlog.ErrReplaced}, "away": {"Head", away},
	} {
		t.Run(name, func(t *testing.T) {
			log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Enter: gatewaytest.FailFirst(tt.call, tt.err)})
			if err := genesis(t.Context(), Options{Logger: gatewaytest.Logger, Now: gatewaytest.Now}, log); !errors.Is(err, tt.err) {
				t.Errorf("got %v, want %v", err, tt.err)
			}
		})
	}
	// Rules that no fold would understand do not come into the log.
	log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
	if err := genesis(t.Context(), Options{Logger: gatewaytest.Logger, Now: gatewaytest.Now, Rules: &fact.Rules{}}, log); err == nil {
		t.Error("got no error for rules that are none")
	}
	if got := gatewaytest.Entries(t, log); len(got) != 0 {
		t.Errorf("got %+v in the log, want nothing", got)
	}
}

// TestGenesisRace lets gateways with rules of their own begin one log at the same time. One of them is first; who was
// given other rules learns it.
func TestGenesisRace(t *testing.T) {
	rng := gatewaytest.NewLockedRand(t)
	for round := range 10 {
		var log *eventlog.Memory
		log = eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
			if rng.Chance(0.3) {
				log.StoreLate()
			}
			if rng.Chance(0.5) {
				return []eventlog.Fault{eventlog.Lost, eventlog.Unanswered, eventlog.Late}[rng.IntN(3)]
			}
			return eventlog.NoFault
		}})
		given := []*fact.Rules{nil, gatewaytest.OtherRules(), nil, gatewaytest.OtherRules()}
		var wg sync.WaitGroup
		for i, r := range given {
			wg.Go(func() {
				c := Options{Logger: gatewaytest.Logger, Rules: r, Now: func() fact.UnixMilli { return fact.UnixMilli(i + 1) }}
				if err := genesis(t.Context(), c, log); err != nil {
					t.Errorf("gateway %d: %v", i, err)
				}
			})
		}
		wg.Wait()
		gatewaytest.StoreLate(log)
		inForce, at := wantBeginning(t, log)
		if first := given[at-1]; first != nil != reflect.DeepEqual(inForce, *gatewaytest.OtherRules()) {
			t.Errorf("round %d: %q in force, want the rules of gateway %d, whose time it is", round, inForce.Name, at-1)
		}
		checkGiven(t, log, given, inForce)
	}
}

// checkGiven checks that a gateway that was given rules goes on only if these are in force.
func checkGiven(t *testing.T, log eventlog.Log, given []*fact.Rules, inForce fact.Rules) {
	t.Helper()
	runner := gatewaytest.StartFold(t, log, gateway.Core{})
	if err := runner.Wait(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	for i, r := range given {
		err := startsWith(t, r, runner, gatewaytest.Now())
		if ok := r == nil || reflect.DeepEqual(*r, inForce); ok != (err == nil) {
			t.Errorf("gateway %d: got %v, it may go on: %t", i, err, ok)
		}
	}
}

// TestNextStep goes through what a gateway may find, and what it may be told.
func TestNextStep(t *testing.T) {
	const key, signed, begin, join = 1, 2, 4, 8
	for _, tt := range []struct {
		log  logState
		is   int
		want step
		says string // "" = it is no error
	}{
		{noLog, 0, 0, "Start the first gateway of new Games with --begin"},
		{noLog, begin, makeKey, ""},
		{noLog, join, await, ""},
		{noLog, begin | join, makeKey, ""},
		{noLog, key, await, ""},
		{noLog, key | begin, makeLog, ""},
		{noLog, key | join, await, ""},
		{noLog, key | signed, 0, "but the log is missing"},
		{noLog, key | signed | begin | join, 0, "but the log is missing"},
		{noLog, signed | begin | join, 0, "but the key that signed them is missing"},
		{emptyLog, 0, 0, "Start the first gateway of new Games with --begin"},
		{emptyLog, begin, makeKey, ""},
		{emptyLog, join, await, ""},
		{emptyLog, key, await, ""},
		{emptyLog, key | begin, makeLog, ""},
		{emptyLog, key | signed | begin, 0, "but the log is missing"},
		{begunLog, 0, 0, "create a key with --join"},
		{begunLog, begin, 0, "create a key with --join"},
		{begunLog, join, makeKey, ""},
		{begunLog, begin | join, makeKey, ""},
		{begunLog, key, goOn, ""},
		{begunLog, key | begin, goOn, ""},
		{begunLog, key | signed | begin | join, goOn, ""},
		{begunLog, signed | begin | join, 0, "but the key that signed them is missing"},
	} {
		s := situation{keys: "DIR", log: tt.log, key: tt.is&key > 0, signed: tt.is&signed > 0, begin: tt.is&begin > 0, join: tt.is&join > 0}
		got, err := s.next()
		if _, refused := errors.AsType[*notary.KeyError](err); refused != (tt.says != "") || err != nil && !strings.Contains(err.Error(), tt.says) {
			t.Errorf("%+v: got %v, want %q", s, err, tt.says)
		}
		if got != tt.want {
			t.Errorf("%+v: got step %d, want %d", s, got, tt.want)
		}
		// Neither a log is made then, nor a key: with one, the folder would not look lost once the log is back.
		if s.others = "checkpoint key 1 has signed"; err == nil && (got == makeLog || got == makeKey && tt.log != begunLog) {
			if _, err := s.next(); err == nil || !strings.Contains(err.Error(), s.others) {
				t.Errorf("%+v: got %v, want that the log was lost", s, err)
			}
		}
	}
}

// TestBegin lets gateways make and begin one log on JetStream at the same time.
func TestBegin(t *testing.T) {
	embedded, err := natsd.StartEmbedded(t.TempDir(), 0, gatewaytest.Logger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(embedded.Stop)
	given := []*fact.Rules{nil, gatewaytest.OtherRules(), nil, gatewaytest.OtherRules(), gatewaytest.OtherRules(), nil}
	logs := make([]eventlog.Log, len(given))
	dir := t.TempDir()
	group, ctx := errgroup.WithContext(t.Context())
	for i, r := range given {
		nc, err := embedded.Connect()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)
		group.Go(func() (err error) {
			c := Options{
				NATS: nc, Games: gatewaytest.Games, Logger: gatewaytest.Logger, Replicas: 1, Rules: r, Now: func() fact.UnixMilli { return fact.UnixMilli(i + 1) },
				Begin: true, Join: true,
			}
			keys, err := OpenKeys(filepath.Join(dir, strconv.Itoa(i)), c.Games)
			if err != nil {
				return err
			}
			defer keys.Close()
			logs[i], err = OpenLog(ctx, c, keys)
			if keys.key == "" {
				t.Errorf("gateway %d has no key", i)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		t.Fatal(err)
	}
	inForce, at := wantBeginning(t, logs[0])
	if first := given[at-1]; first != nil != reflect.DeepEqual(inForce, *gatewaytest.OtherRules()) {
		t.Errorf("%q in force, want the rules of gateway %d, whose time it is", inForce.Name, at-1)
	}
	for i, log := range logs {
		if head, err := log.Head(t.Context()); err != nil || head != (eventlog.Head{Epoch: 1, Last: 2}) {
			t.Errorf("gateway %d: the log ends at %+v, %v, want at sequence 2 of epoch 1", i, head, err)
		}
	}
	checkGiven(t, logs[0], given, inForce)
}

// TestBeginCut: a gateway that is stopped before its log is there ends.
func TestBeginCut(t *testing.T) {
	embedded, err := natsd.StartEmbedded(t.TempDir(), 0, gatewaytest.Logger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(embedded.Stop)
	nc, err := embedded.Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	c := Options{NATS: nc, Games: gatewaytest.Games, Logger: gatewaytest.Logger, Replicas: 1, Now: gatewaytest.Now, Begin: true}
	keys, err := OpenKeys(t.TempDir(), c.Games)
	if err != nil {
		t.Fatal(err)
	}
	defer keys.Close()
	if log, err := OpenLog(ctx, c, keys); err == nil {
		t.Errorf("got %v, want an error", log)
	}
}

// TestFewerReplicas: a log that fewer servers keep than the operator asks for is refused, with what to do; one that as
// many or more keep is not.
func TestFewerReplicas(t *testing.T) {
	at := gatewaytest.StartNATS(t, t.TempDir(), -1)
	log, err := eventlog.Create(t.Context(), gatewaytest.DialNATS(t, at.URL()), gatewaytest.Games, 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []int{0, 1} {
		if err := enoughReplicas(log, want); err != nil {
			t.Errorf("--replicas %d: got %v", want, err)
		}
	}
	c := Options{NATS: gatewaytest.DialNATS(t, at.URL()), Games: gatewaytest.Games, Logger: gatewaytest.Logger, Replicas: 3, Now: gatewaytest.Now}
	_, _, err = survey(t.Context(), c, &Keys{})
	if errors.Is(err, eventlog.ErrUnreachable) || err == nil {
		t.Fatalf("got %v, want an error that is final", err)
	}
	for _, part := range []string{"--replicas 3 exceeds", "replica count (1) of stream PINFOLD_tokyo2020_1", "--replicas 1"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("got %q, want %q in it", err, part)
		}
	}
}

// TestGenesisTrading starts gateways with different attendances on a log that loses or delays their first appends.
func TestGenesisTrading(t *testing.T) {
	options := func(attendees uint32) Options {
		return Options{Logger: gatewaytest.Logger, Now: func() fact.UnixMilli { return fact.UnixMilli(attendees + 1) }, Trading: attendees}
	}
	log := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{Append: gatewaytest.FaultSequence(eventlog.Lost, eventlog.Late, eventlog.Unanswered)})
	var gateways errgroup.Group
	for _, attendees := range []uint32{100, 200, 300} {
		gateways.Go(func() error { return genesis(t.Context(), options(attendees), log) })
	}
	if err := gateways.Wait(); err != nil {
		t.Fatal(err)
	}
	gatewaytest.StoreLate(log)
	list := gatewaytest.Entries(t, log)
	if len(list) != 3 {
		t.Fatalf("got %+v, want the rules, the time and the editions", list)
	}
	first := uint32(list[1].Fact.(fact.TimePassed).Time) - 1
	if want := (fact.EditionsAdopted{Editions: editions.ForNewEvent(rules.Tokyo2020(), first)}); !reflect.DeepEqual(list[2].Fact, want) {
		t.Errorf("got %+v, want the editions for %d attendees", list[2].Fact, first)
	}

	existing := eventlog.NewMemory(gatewaytest.Now, eventlog.Faults{})
	for _, attendees := range []uint32{0, 100} {
		if err := genesis(t.Context(), options(attendees), existing); err != nil {
			t.Fatal(err)
		}
	}
	wantBeginning(t, existing)
}
