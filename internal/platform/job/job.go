// Package job tracks which background jobs keep failing, so that the board can tell the organiser.
package job

import (
	"context"
	"slices"
	"sync"
	"time"
)

// A Problem is the code under which the Overview page reports a failing job. Jobs with the same remedy share one.
type Problem string

// The problems.
const (
	Storage     Problem = "storage_failed"
	Service     Problem = "service_failed"
	Certificate Problem = "certificate_failed"
	Clock       Problem = "clock_failed"
	Rotation    Problem = "rotation_failed"
	Secrets     Problem = "secrets_failed"
	CleanUp     Problem = "clean_up_failed"
	Sending     Problem = "sending_failed"
	Checkpoints Problem = "checkpoints_failed"
	Witness     Problem = "witness_failed"
	Branding    Problem = "branding_failed"
)

// Problems lists every Problem, most urgent first.
var Problems = []Problem{Storage, Service, Certificate, Clock, Rotation, Secrets, CleanUp, Sending, Checkpoints, Witness, Branding}

// Grace is how long a job must fail without a success before it is reported. A failover or a restart takes less time.
const Grace = time.Minute

// HangLimit is how long an attempt may run before its job counts as failing.
const HangLimit = 5 * time.Minute

// A Monitor tracks the jobs of one process. The zero value is ready to use.
type Monitor struct {
	mu   sync.Mutex
	jobs []*tracked
}

// tracked is a running job. Its monitor's mutex guards it.
type tracked struct {
	monitor *Monitor
	problem Problem
	began   time.Time // of the attempt in progress; zero if there is none
	since   time.Time // of the first failure after the last success
	failing bool
}

type key struct{}

// Track returns a function that runs a job, which calls [Report] after each attempt. A job that has ended is no longer failing.
func (m *Monitor) Track(p Problem, run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		ctx = context.WithValue(ctx, key{}, &tracked{monitor: m, problem: p})
		update(ctx, func(t *tracked) { m.jobs = append(m.jobs, t) })
		defer update(ctx, func(t *tracked) {
			m.jobs = slices.DeleteFunc(m.jobs, func(other *tracked) bool { return other == t })
		})
		return run(ctx)
	}
}

// update calls change under the monitor's lock, if the context's job is tracked.
func update(ctx context.Context, change func(*tracked)) {
	if t, ok := ctx.Value(key{}).(*tracked); ok {
		t.monitor.mu.Lock()
		defer t.monitor.mu.Unlock()
		change(t)
	}
}

// Begin marks the start of an attempt that has no timeout, such as one that uses files. [Report] must follow within [HangLimit].
func Begin(ctx context.Context) { update(ctx, func(t *tracked) { t.began = time.Now() }) }

// Report records the result of an attempt by the context's job. It does nothing if the job is not tracked.
func Report(ctx context.Context, failure error) {
	update(ctx, func(t *tracked) {
		if failure == nil {
			t.since = time.Time{}
		} else if t.since.IsZero() {
			t.since = time.Now()
		}
		t.began, t.failing = time.Time{}, elapsed(t.since, Grace)
	})
}

func elapsed(since time.Time, d time.Duration) bool { return !since.IsZero() && time.Since(since) >= d }

// Failing returns the problems of the jobs that hang, or whose attempts have all failed for [Grace], most urgent first.
func (m *Monitor) Failing() []Problem {
	m.mu.Lock()
	defer m.mu.Unlock()
	failing := map[Problem]bool{}
	for _, t := range m.jobs {
		if t.failing || elapsed(t.began, HangLimit) {
			failing[t.problem] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(Problems), func(p Problem) bool { return !failing[p] })
}
