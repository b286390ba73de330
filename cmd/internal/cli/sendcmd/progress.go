package sendcmd

import (
	"fmt"
	"time"

	"pinfold/cmd/internal/cli/cmdutil"
)

// progress shows a bar on a terminal. Otherwise it prints a line now and then, because a mailing can take hours.
type progress struct {
	env         *cmdutil.Env
	bar         func(done, total int) // nil without a terminal
	done, total int
	printed     time.Time
}

const progressInterval = 30 * time.Second

func newProgress(s *cmdutil.Env, total, perMinute int) *progress {
	if total == 0 {
		return &progress{}
	}
	fmt.Fprintf(s.Stderr, "Messages to send: %d, %s. You can stop with Ctrl-C and continue later.\n", total, estimate(total, perMinute))
	return &progress{env: s, bar: s.ProgressBar("messages"), total: total, printed: time.Now()}
}

// estimate says how long the messages take at least.
func estimate(messages, perMinute int) string {
	duration := "under a minute"
	if minutes := messages / perMinute; minutes >= 60 {
		duration = fmt.Sprintf("about %d h %d min", minutes/60, minutes%60)
	} else if minutes > 0 {
		duration = fmt.Sprintf("about %d min", minutes)
	}
	return fmt.Sprintf("which takes %s at --rate %d", duration, perMinute)
}

func (p *progress) advance() {
	p.done++
	if p.bar != nil {
		p.bar(p.done, p.total)
	} else if time.Since(p.printed) >= progressInterval {
		p.printed = time.Now()
		p.note(fmt.Sprintf("Done: %d of %d.", p.done, p.total))
	}
}

func (p *progress) note(text string) {
	p.close()
	fmt.Fprintln(p.env.Stderr, text)
}

// close erases the bar. The next advance draws it again.
func (p *progress) close() {
	if p.bar != nil {
		fmt.Fprint(p.env.Screen, "\r\x1b[K")
	}
}
