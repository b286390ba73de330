package limits

import (
	"fmt"
	"time"
)

// Over says that a caller is over a bound. serve.OverLimit makes an answer of it.
type Over struct {
	Bound string        // what there is too much of
	Most  int           // how much of it is let in
	Wait  time.Duration // after which trying again can help
}

// Error implements error.
func (o *Over) Error() string {
	return fmt.Sprintf("more than %d %s: try again in %v", o.Most, o.Bound, o.Wait.Round(time.Millisecond))
}
