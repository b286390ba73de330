package vault

import "time"

// moment is a time by two clocks, since moments of their own. The monotonic one does not go on while the machine sleeps,
// the wall's may be set.
type moment struct{ monotonic, wall time.Duration }

var began = time.Now()

func now() moment {
	t := time.Now()
	return moment{monotonic: t.Sub(began), wall: time.Duration(t.UnixNano())}
}

// since returns how much time has passed, at most.
func (m moment) since(then moment) time.Duration {
	return max(m.monotonic-then.monotonic, m.wall-then.wall)
}

func (m moment) add(d time.Duration) moment { return moment{m.monotonic + d, m.wall + d} }

// Unexpired reports whether a stored short-lived deadline, in Unix milliseconds, is still ahead. A deadline that is over a day ahead came
// from a wrong clock, and counts as expired.
func Unexpired(deadline int64) bool {
	left := time.Until(time.UnixMilli(deadline))
	return left > 0 && left <= 24*time.Hour
}

// Stopwatch starts a timer, and returns a function that reports the elapsed time. Unlike [time.Since], that function also counts the time
// during which the machine was suspended.
func (v *Vault) Stopwatch() (elapsed func() time.Duration) {
	start := v.now()
	return func() time.Duration { return v.now().since(start) }
}
