package job_test

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/i18n"
	"pinfold/internal/platform/job"
)

func TestOnlyLastingFailuresAreReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m job.Monitor
		var broken atomic.Bool
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		go func() { _ = m.Track(job.Witness, job.Poll(func() []string { return nil }))(ctx) }() // must not hide the other's failure
		go func() {
			_ = m.Track(job.Witness, job.Poll(func() []string { return map[bool][]string{true: {"down"}}[broken.Load()] }))(ctx)
		}()
		after := func(d time.Duration, failing bool, want ...job.Problem) {
			t.Helper()
			broken.Store(failing)
			<-time.After(d)
			synctest.Wait()
			if got := m.Failing(); !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		after(job.Grace, true)
		after(job.PollInterval, false)
		after(job.Grace, true)
		after(job.PollInterval, true, job.Witness)
		after(job.PollInterval, false)
		after(2*job.Grace, true, job.Witness)
		stop()
		after(0, true)
	})
}

func TestEveryProblemHasARemedy(t *testing.T) {
	for _, p := range job.Problems {
		if text, _ := i18n.Lookup("en", "board/overview/attention/"+string(p)).([]any); len(text) != 2 {
			t.Errorf("%s: got %v, want the problem and its remedy in the catalogue", p, text)
		}
	}
}

func TestAJobThatHangsIsFailing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m job.Monitor
		resume := make(chan []string)
		go func() { _ = m.Track(job.Secrets, job.Poll(func() []string { return <-resume }))(t.Context()) }()
		after := func(d time.Duration, want ...job.Problem) {
			t.Helper()
			<-time.After(d)
			if got := m.Failing(); !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		after(job.HangLimit)
		after(job.PollInterval, job.Secrets)
		close(resume)
		after(time.Second)
	})
}
