package mailing_test

import (
	"context"
	"errors"
	"fmt"
	"net/mail"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/organiser/mailer/smtptest"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/retry"
)

var rateLimit = smtptest.Reply(421, "4.4.2 Message submission rate for this client has exceeded the configured limit")

// provider is an SMTP server in virtual time that allows three connections.
type provider struct {
	*smtptest.Server
	t        *testing.T
	settings mailing.Settings
}

func startProvider(t *testing.T, rate int, latency func(to string) time.Duration) *provider {
	t.Helper()
	s := smtptest.Start(t, smtptest.Options{InMemory: true, Connections: 3, User: "team", Password: "secret", Latency: latency})
	server := mailer.Server{Host: "localhost", Port: 25, Loopback: true, User: "team", Password: "secret"}
	return &provider{s, t, mailing.Settings{Server: server, Rate: rate}}
}

func (p *provider) newOutbox() *mailing.Outbox {
	o := &mailing.Outbox{Dial: p.Dial}
	p.t.Cleanup(o.Close)
	return o
}

func messageTo(name string) *mailer.Message {
	return &mailer.Message{From: &mail.Address{Address: "team@example.org"}, To: &mail.Address{Address: name + "@example.net"}, ID: "1"}
}

// send gives up after 30 minutes, as a gateway does.
func (p *provider) send(o *mailing.Outbox, priority mailing.Priority, name string) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), 30*time.Minute)
	defer cancel()
	began := time.Now()
	err := o.Send(ctx, priority, func() (mailing.Settings, *mailer.Message, error) { return p.settings, messageTo(name), nil })
	return time.Since(began), err
}

func (p *provider) mailGuests(o *mailing.Outbox, n int) error {
	guests := make([]int, n)
	for i := range guests {
		guests[i] = i
	}
	return (&mailing.Delivery[int]{
		Outbox: o, Settings: p.settings, Rate: p.settings.Rate, RetryFor: 15 * time.Minute,
		Prepare: func(queue []int) (*mailer.Message, error) { return messageTo(fmt.Sprint("guest", queue[0])), nil },
		Record:  func(int, mailing.Result, string) error { return nil },
		Waiting: func(string, time.Duration) error { return nil },
	}).Run(p.t.Context(), guests)
}

func (p *provider) received() (names []string) {
	for _, m := range p.Take(p.t) {
		names = append(names, strings.TrimSuffix(m.Recipient, "@example.net"))
	}
	return names
}

// coordinate does what gateways do through the vault. It also checks that the server's limits do not count as a problem. With two
// gateways they may, while one of them uses up the limit for two minutes.
func coordinate(ctx context.Context, t *testing.T, outboxes []*mailing.Outbox) {
	for retry.Sleep(ctx, time.Second) {
		for i, o := range outboxes {
			if backlog := outboxes[len(outboxes)-1-i].Backlog(); backlog != 0 && len(outboxes) > 1 {
				o.YieldTo(backlog, time.Now().Add(2*time.Second))
			}
			if problem := o.Outcome().Problem; problem != nil && len(outboxes) == 1 {
				t.Errorf("got the problem %v", problem)
				return
			}
		}
	}
}

// TestDoors has 200 people confirm an address within ten minutes, at a server that allows 30 messages a minute, while a mailing runs.
func TestDoors(t *testing.T) {
	const people, guests = 200, 100
	for name, c := range map[string]struct {
		gateways, rate, burst int
		step                  smtptest.Step
		reply                 error
		longest               time.Duration
	}{
		"steady":                    {1, 60, 1, smtptest.Mail, rateLimit, 2 * time.Minute},
		"all at once":               {1, 60, people, smtptest.Mail, rateLimit, 10 * time.Minute},
		"the server's own rate":     {1, 30, people, smtptest.Mail, rateLimit, 8 * time.Minute},
		"a permanent reply":         {1, 60, 50, smtptest.Data, smtptest.Reply(550, "5.7.1 Too many messages per minute"), 4 * time.Minute},
		"an unexplained reply":      {1, 60, 50, smtptest.Rcpt, smtptest.Reply(451, "4.7.1 Try again later"), 6 * time.Minute},
		"two gateways, in bursts":   {2, 60, 50, smtptest.Mail, rateLimit, 4 * time.Minute},
		"two gateways, all at once": {2, 30, people, smtptest.Data, rateLimit, 10 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := startProvider(t, c.rate, func(string) time.Duration { return 500 * time.Millisecond })
				p.Follow(smtptest.PerMinute(30, c.step, c.reply))
				outboxes := []*mailing.Outbox{p.newOutbox(), p.newOutbox()}[:c.gateways]
				go coordinate(t.Context(), t, outboxes)
				var group sync.WaitGroup
				waits := make([]time.Duration, people+1)
				send := func(i int, after time.Duration, priority mailing.Priority) {
					retry.Sleep(t.Context(), after)
					var err error
					if waits[i], err = p.send(outboxes[(i+1)%c.gateways], priority, fmt.Sprint("person", i)); err != nil {
						t.Errorf("person %d: %v", i, err)
					}
				}
				for i := range people {
					group.Go(func() { send(i, time.Minute+time.Duration(i/c.burst*c.burst)*3*time.Second, mailing.Confirmation) })
				}
				group.Go(func() { send(people, 90*time.Second, mailing.SignIn) })
				if err := p.mailGuests(outboxes[0], guests); err != nil {
					t.Error(err)
				}
				group.Wait()
				got, connections, longest, signIn := p.received(), p.Connections(), slices.Max(waits[:people]), waits[people]
				t.Logf("digits waited at most %v, and the sign-in link %v; %+v", longest.Round(time.Second), signIn.Round(time.Second), connections)
				if n := len(got); n != people+guests+1 || len(slices.Compact(slices.Sorted(slices.Values(got)))) != n {
					t.Errorf("got %d messages, want one for each of %d people", n, people+guests+1)
				}
				if longest > c.longest || signIn > 90*time.Second || connections.Peak > c.gateways {
					t.Errorf("want the digits within %v, the link within 90 s, and one connection for each gateway", c.longest)
				}
			})
		})
	}
}

func TestOrderAndRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startProvider(t, 2, func(string) time.Duration { return time.Second })
		o, began := p.newOutbox(), time.Now()
		var group sync.WaitGroup
		for i, priority := range []mailing.Priority{mailing.Mailing, mailing.Background, mailing.Mailing, mailing.Confirmation, mailing.SignIn, mailing.Test} {
			group.Go(func() { _, _ = p.send(o, priority, fmt.Sprint(i)) }) // the inbox shows the result
			synctest.Wait()
		}
		group.Wait()
		if got := strings.Join(p.received(), ""); got != "054312" || time.Since(began).Round(time.Second) != 121*time.Second {
			t.Errorf("got the order %s after %v", got, time.Since(began))
		}
		retry.Sleep(t.Context(), time.Minute)
		if open := p.Connections().Open; open != 0 {
			t.Errorf("%d idle connections are still open", open)
		}
	})
}

func TestOneMessageDelaysNobodyForLong(t *testing.T) {
	for name, c := range map[string]struct {
		priority mailing.Priority
		stall    time.Duration
		reply    error
		longest  time.Duration
	}{
		"a stalled invitation":           {mailing.Mailing, 4 * time.Minute, nil, 4 * time.Second},
		"a greylisted address":           {mailing.SignIn, 0, smtptest.Reply(450, "4.2.0 Greylisted"), time.Millisecond},
		"a reply that blames the server": {mailing.SignIn, 0, smtptest.Reply(454, "4.7.1 Relay access denied"), 3 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := startProvider(t, 60, func(to string) time.Duration { return map[string]time.Duration{"bad@example.net": c.stall}[to] })
				p.Follow(func(_ smtptest.Step, to string) error { return map[string]error{"bad@example.net": c.reply}[to] })
				o := p.newOutbox()
				var group sync.WaitGroup
				group.Go(func() {
					if _, err := p.send(o, c.priority, "bad"); (err == nil) != (c.reply == nil) {
						t.Errorf("got %v", err)
					}
				})
				synctest.Wait()
				if waited, err := p.send(o, mailing.Confirmation, "ana"); err != nil || waited > c.longest {
					t.Errorf("got %v after %v", err, waited)
				}
				group.Wait()
			})
		})
	}
}

func TestWrongPassword(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startProvider(t, 60, nil)
		o := p.newOutbox()
		p.settings.Server.Password = "wrong"
		var group sync.WaitGroup
		for range 300 {
			retry.Sleep(t.Context(), 200*time.Millisecond)
			group.Go(func() {
				waited, err := p.send(o, mailing.Confirmation, "ana")
				if failure, _ := errors.AsType[*mailer.Failure](err); failure == nil || failure.Notice().Code != "mail_login" || waited > 30*time.Second {
					t.Errorf("got %v after %v", err, waited)
				}
			})
		}
		group.Wait()
		if logins := p.Connections().Total; logins > 10 || o.Outcome().Problem == nil || o.Backoff(mailing.Background) < time.Minute {
			t.Errorf("got %d logins, the outcome %+v and a backoff of %v", logins, o.Outcome(), o.Backoff(mailing.Background))
		}
		p.settings.Server.Password = "secret"
		if waited, err := p.send(o, mailing.Test, "ana"); err != nil || waited > time.Millisecond || o.Outcome().Problem != nil || o.Backoff(mailing.Background) > 0 {
			t.Errorf("got %v after %v, and the outcome %+v", err, waited, o.Outcome())
		}
	})
}

func TestOutageBecomesProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startProvider(t, 60, nil)
		p.Follow(func(smtptest.Step, string) error { return smtptest.Reply(421, "Maintenance") })
		o := p.newOutbox()
		var group sync.WaitGroup
		group.Go(func() { _, _ = p.send(o, mailing.SignIn, "ana") }) // the inbox shows the result
		if retry.Sleep(t.Context(), time.Minute); o.Outcome().Problem != nil || o.Backlog() != mailing.SignIn {
			t.Errorf("after a minute: got %+v and the backlog %d", o.Outcome(), o.Backlog())
		}
		if retry.Sleep(t.Context(), 2*time.Minute); o.Outcome().Problem == nil || o.Backlog() != 0 {
			t.Errorf("after three minutes: got %+v and the backlog %d", o.Outcome(), o.Backlog())
		}
		p.Follow(nil)
		group.Wait()
		if got := p.received(); len(got) != 1 || o.Outcome().Problem != nil {
			t.Errorf("got %v and %+v", got, o.Outcome())
		}
	})
}

func TestLostReplyIsRetriedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := startProvider(t, 60, nil)
		p.Follow(func(step smtptest.Step, _ string) error {
			return map[smtptest.Step]error{smtptest.Stored: smtptest.ErrHangUp}[step]
		})
		_, err := p.send(p.newOutbox(), mailing.Confirmation, "ana")
		if got := p.received(); err != nil || len(got) != 2 {
			t.Errorf("got %v and %v", err, got)
		}
	})
}

func TestLimitPerConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		smtp := smtptest.Start(t, smtptest.Options{InMemory: true, PerConnection: 100})
		p := &provider{smtp, t, mailing.Settings{Server: mailer.Server{Host: "localhost", Port: 25, Loopback: true}, Rate: 6000}}
		o := p.newOutbox()
		if err := p.mailGuests(o, 200); err != nil {
			t.Fatal(err)
		}
		if took, err := p.send(o, mailing.SignIn, "ana"); err != nil || took > time.Second/2 {
			t.Errorf("a sign-in link on a full connection: got %v after %v", err, took)
		}
		if n, c := len(p.received()), p.Connections(); n != 201 || c.Total != 3 || c.Peak != 1 {
			t.Errorf("got %d messages and %+v", n, c)
		}

		// The same reply on every connection is a rate limit, which needs a backoff.
		p.Follow(smtptest.PerMinute(1, smtptest.Mail, smtptest.Reply(452, "4.5.3 Too many messages sent")))
		err := p.mailGuests(o, 2)
		if n, c := len(p.received()), p.Connections(); err != nil || n != 2 || c.Total > 15 {
			t.Errorf("got %v, %d messages and %+v", err, n, c)
		}
	})
}
