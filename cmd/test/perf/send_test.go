//go:build long

package perf

import (
	"encoding/json"
	"syscall"
	"testing"
	"time"

	"pinfold/internal/organiser/mailer/smtptest"
)

// TestSend prints the time and peak memory of "pinfold admin send" without pacing, for the invitations, a second run and the reminders.
func TestSend(t *testing.T) {
	const maxMemory, maxRows = 200 << 20, 20_000
	e, dir := startWithAttendees(t), t.TempDir()
	defer e.server.Stop(t)
	if out, err := e.admin(t, "invite", e.list, "--out", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %.1000s", err, out)
	}
	smtp := smtptest.Start(t, smtptest.Options{Security: smtptest.StartTLS, Discard: true})
	for _, run := range []struct {
		name, remind string
		want         int
	}{{"invitations", "false", *inviteRows}, {"second run", "false", 0}, {"reminders", "true", *inviteRows}} {
		received := map[string]bool{}
		smtp.Follow(func(step smtptest.Step, to string) error {
			if step == smtptest.Stored {
				received[to] = true
			}
			return nil
		})
		command := e.admin(t, "send", dir, "--remind="+run.remind, "--from", "team@example.org", "--smtp", smtp.Address, "--smtp-ca", smtp.CAFile, "--rate", "10000000")
		began := time.Now()
		out, err := command.Output()
		took := time.Since(began)
		smtp.Follow(nil)
		var report struct{ Sent int }
		if err != nil || json.Unmarshal(out, &report) != nil || report.Sent != run.want || len(received) != run.want {
			t.Fatalf("%s: %d recipients, %v: %.1000s", run.name, len(received), err, out)
		}
		usage, ok := command.ProcessState.SysUsage().(*syscall.Rusage)
		if !ok {
			t.Fatal("the system reports no resource usage")
		}
		t.Logf("%d rows, %s: %.1f s, %.1f s of CPU, peak memory %d MiB", *inviteRows, run.name, took.Seconds(),
			(command.ProcessState.UserTime() + command.ProcessState.SystemTime()).Seconds(), usage.Maxrss>>10)
		if usage.Maxrss<<10 >= maxMemory && *inviteRows <= maxRows {
			t.Errorf("%s: want less than %d MiB", run.name, maxMemory>>20)
		}
	}
}
