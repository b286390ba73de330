package server

import (
	"crypto/sha256"
	"runtime"
	"sync"
	"sync/atomic"

	"pinfold/internal/fact"
	"pinfold/internal/view"
)

// worthACore is how many statements are checked on another core rather than waited for: to wake one takes as long as a signature or two.
const worthACore = 8

// admitAhead checks the statements of a large upload on all cores, and notes those that it lets in. It refuses nothing, and ends at the
// first bad signature: the rest is judged in its order, so that answers and allowances are what they are without it.
func (a *api) admitAhead(d *delivery) {
	cores := min(runtime.GOMAXPROCS(0), len(d.statements)/worthACore)
	if cores < 2 || !d.admission.Caller.Allowed() {
		return
	}
	admission := d.admission
	admission.Caller = new(untilForged)
	var next atomic.Int64
	check := func(r view.Reader) {
		for i := next.Add(1) - 1; i < int64(len(d.statements)) && admission.Caller.Allowed(); i = next.Add(1) - 1 {
			if s := d.statements[i]; a.committer.repeat(sha256.Sum256(s.GetStatement())) == nil {
				d.ahead[i], _ = admission.Admit(r, d.carrier, s.GetStatement(), s.GetSignature())
			}
		}
	}
	var all sync.WaitGroup
	for range cores {
		all.Go(func() {
			// What fails here, by a panic too, does so again in the call's own goroutine, where it is answered and logged.
			defer func() { _ = recover() }()
			_ = a.runner.Query(func(_ fact.Seq, r view.Reader) error { check(r); return nil })
		})
	}
	all.Wait()
}

// untilForged is a gateway.Caller who is allowed no bad signature.
type untilForged struct{ forged atomic.Bool }

func (c *untilForged) Allowed() bool { return !c.forged.Load() }
func (c *untilForged) Failed()       { c.forged.Store(true) }
