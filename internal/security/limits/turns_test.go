package limits

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

func someone(n int) Caller { return Session([16]byte{byte(n >> 8), byte(n)}) }

// TestTurnsFair: beside a caller who asks for as much as it can, each of others with one call waits for at most one call of each
// caller. Never do more work than may, of all or of one.
func TestTurnsFair(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		atOnce := rapid.IntRange(1, 5).Draw(rt, "at once")
		ofCaller := rapid.IntRange(1, atOnce).Draw(rt, "of one")
		lasts := rapid.SliceOfN(rapid.IntRange(1, 1000), 8*atOnce, 8*atOnce).Draw(rt, "calls of the greedy one, ms")
		modest := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) visit {
			return visit{rapid.IntRange(0, 2000).Draw(t, "after"), rapid.IntRange(1, 1000).Draw(t, "lasts")}
		}), 1, 12).Draw(rt, "modest")
		var wrong string
		synctest.Test(t, func(t *testing.T) {
			turns := newTurns()
			turns.atOnce, turns.ofCaller, turns.patience = atOnce, ofCaller, time.Hour
			wrong = crowdIn(t.Context(), turns, lasts, modest)
		})
		if wrong != "" {
			rt.Fatal(wrong)
		}
	})
}

// visit is one call: when it comes and how long it works, in milliseconds.
type visit struct{ after, lasts int }

// crowdIn lets one caller make as many calls at once as greedy has, again and again, and others one each. It returns what is wrong.
func crowdIn(ctx context.Context, turns *turns, greedy []int, modest []visit) (wrong string) {
	ctx, end := context.WithCancel(ctx)
	var mu sync.Mutex
	working := map[int]int{}
	count := func(who, more int) {
		mu.Lock()
		defer mu.Unlock()
		working[who] += more
		working[-1] += more // all
		if working[who] > turns.ofCaller || working[-1] > turns.atOnce {
			wrong = fmt.Sprintf("%d work at once, and %d of one", working[-1], working[who])
		}
	}
	call := func(who, lasts int) error {
		leave, err := turns.enter(ctx, someone(who))
		if err != nil {
			return err
		}
		count(who, 1)
		<-time.After(time.Duration(lasts) * time.Millisecond)
		count(who, -1)
		leave()
		return nil
	}
	for _, lasts := range greedy {
		go func() {
			for ctx.Err() == nil && call(0, lasts) == nil {
			}
		}()
	}
	synctest.Wait()
	var visits sync.WaitGroup
	// While one waits all places are taken, and each is free again after a second.
	most := time.Second * time.Duration(len(modest)/turns.atOnce+2)
	for who, v := range modest {
		visits.Go(func() {
			<-time.After(time.Duration(v.after) * time.Millisecond)
			began := time.Now()
			err := call(who+1, v.lasts)
			if waited := time.Since(began) - time.Duration(v.lasts)*time.Millisecond; err != nil || waited > most {
				mu.Lock()
				wrong = fmt.Sprintf("one of %d modest callers: %v after %v, want to be let in within %v", len(modest), err, waited, most)
				mu.Unlock()
			}
		})
	}
	visits.Wait()
	end()
	<-time.After(2 * time.Second) // those that work come to their end
	synctest.Wait()
	if turns.working != 0 || turns.waiting != 0 || len(turns.parties) != 0 {
		wrong = fmt.Sprintf("%d work, %d wait, %d are known after all have left", turns.working, turns.waiting, len(turns.parties))
	}
	return wrong
}

// TestTurnsWait: who waits hears of it in time, gives up when its caller does, and is not held up by calls that never end.
func TestTurnsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := newTurns()
		enter := func(ctx context.Context, who int) (time.Duration, error) {
			began := time.Now()
			_, err := turns.enter(ctx, someone(who))
			return time.Since(began), err
		}
		for i := range dearAtOnce { // they never leave
			if took, err := enter(t.Context(), i); err != nil || took != 0 {
				t.Fatalf("call %d: %v after %v, want to be let in at once", i, err, took)
			}
		}
		if took, err := enter(t.Context(), 9); err != nil || took != dearWork {
			t.Errorf("behind calls that do not end: %v after %v, want to be let in after %v", err, took, dearWork)
		}
		turns.work = time.Hour
		for i := range 2 * dearAtOnce {
			go func() { _, _ = turns.enter(t.Context(), someone(10+i)) }()
		}
		<-time.After(2 * dearWork)
		synctest.Wait()
		var over *Over
		if took, err := enter(t.Context(), 99); !errors.As(err, &over) || took != dearPatience || over.Wait <= 0 {
			t.Errorf("behind calls that last for an hour: %v after %v, want an Over after %v", err, took, dearPatience)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if took, err := enter(ctx, 99); !errors.Is(err, context.DeadlineExceeded) || took != time.Second {
			t.Errorf("a caller who waits for a second: %v after %v", err, took)
		}
		if turns.waiting != 0 {
			t.Errorf("%d still wait", turns.waiting)
		}
		<-time.After(time.Hour) // their turns end
	})
}

// TestTurnsRoom: a waiting room that one caller fills is not full for another one.
func TestTurnsRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := newTurns()
		turns.room, turns.work, turns.patience = 4, time.Hour, time.Hour
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error, 100)
		ask := func(who int) {
			go func() {
				_, err := turns.enter(ctx, someone(who))
				ended <- err
			}()
			synctest.Wait()
		}
		for range dearOfCaller + 5 { // 2 work, 4 wait, one is sent away
			ask(0)
		}
		for who := range 3 { // 2 of them work, the third sends one of the greedy one's away
			ask(1 + who)
		}
		let, away := 0, 0
		for len(ended) > 0 {
			if err := <-ended; err == nil {
				let++
			} else {
				away++
			}
		}
		if let != dearAtOnce || away != 2 || len(turns.parties[someone(0)].waiting) != 3 || len(turns.parties[someone(3)].waiting) != 1 {
			t.Errorf("%d let in, %d sent away, %d of the greedy one wait: want 4, 2, 3", let, away, len(turns.parties[someone(0)].waiting))
		}
		cancel()
		synctest.Wait()
		<-time.After(time.Hour)
	})
}
