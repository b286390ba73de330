package phone

import "sync"

// What can fail again and again. A call of the gateway has its own name.
const (
	failedLink     = "link"
	failedFace     = "face"
	failedDelivery = "delivery"
	failedPress    = "press"
	failedUpdates  = "updates"
	failedPicture  = "picture"
)

// failures counts what goes wrong again and again, so that it is said at once, and then each time that it has come twice as often: a
// gateway that is away for a day is a few lines.
type failures struct {
	mu    sync.Mutex
	known map[string]failure
}

type failure struct {
	why   string // the last time
	times int    // for this reason
}

func newFailures() *failures { return &failures{known: map[string]failure{}} }

// again counts it once more, and reports whether it is to be said. For another reason than before it is new.
func (t *failures) again(what, why string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	k := t.known[what]
	if k.why != why {
		k = failure{why: why}
	}
	k.times++
	t.known[what] = k
	return k.times&(k.times-1) == 0
}

// over forgets it, and reports whether there was any.
func (t *failures) over(what string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	_, was := t.known[what]
	delete(t.known, what)
	return was
}

// lasts reports whether it has come so often that what happens in between is no news.
func (t *failures) lasts(what string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.known[what].times >= 8
}
