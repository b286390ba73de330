package limits

import "time"

// allowance is a number of things at once that comes back at a rate. What a caller has left of it is one instant: when it will
// be whole again. So a caller whose instant has passed is like one who never came.
type allowance struct {
	every time.Duration // one comes back each time this has passed
	burst int
}

// depth is for how long it takes until the whole of it has come back.
func (a allowance) depth() time.Duration { return a.every * time.Duration(a.burst) }

// wait returns how long it takes until one can be taken; 0 = now.
func (a allowance) wait(whole, now time.Duration) time.Duration {
	return max(0, max(whole, now)+a.every-a.depth()-now)
}

// take returns when it will be whole again, if one is taken now.
func (a allowance) take(whole, now time.Duration) time.Duration { return max(whole, now) + a.every }
