package mailing

import (
	"cmp"
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"pinfold/internal/organiser/mailer"
	"pinfold/internal/platform/retry"
)

// Priority orders the messages that wait in an [Outbox]. Gateways share the numbers through the vault, so they must not change.
type Priority int

// The priorities, most urgent first. Mailing and Background are bulk mail, and take turns.
const (
	Test         Priority = iota + 1 // an organiser's test, which ignores the rate and any backoff
	SignIn                           // a link that an attendee asked for
	Confirmation                     // the digits for a new address
	Mailing                          // invitations and reminders
	Background                       // notices of requests, and contacts
)

func (p Priority) isBulk() bool { return p >= Mailing }

const (
	// idleTime is how long an unused connection stays open.
	idleTime = 30 * time.Second
	// urgentTimeout limits one attempt at an urgent message, because others wait behind it.
	urgentTimeout = 45 * time.Second
)

// Prepare returns a message when its turn has come, or nil if it must no longer be sent. It runs before each attempt.
type Prepare func() (Settings, *mailer.Message, error)

// Outbox submits all the mail of one process. It sends one message at a time on one connection, the most urgent first, and applies the
// rate and the retry policy. It opens a second connection only while a stalled bulk message would delay an urgent one.
//
// Messages are not stored: each caller waits for its turn. The zero value is ready to use, and is safe for concurrent use.
type Outbox struct {
	// Second, if not zero, replaces one second in the retry policy. Dial is passed to each [mailer.Client]. Only tests set them.
	Second time.Duration
	Dial   func(context.Context) (net.Conn, error)

	mu sync.Mutex
	queue
	health

	server  mailer.Server  // of the latest attempt
	reached bool           // that server has replied
	idle    *mailer.Client // the open connection, unless it is in use
	closer  *time.Timer
	closed  bool
}

// Send delivers an urgent message. It retries transient failures until the context ends, and then returns the last one. If the server
// does not accept the message, the error is a [*mailer.Failure].
func (o *Outbox) Send(ctx context.Context, p Priority, prepare Prepare) error {
	var last error
	for t, failures, unconfirmed := o.newTurn(p), 0, false; ; failures++ {
		err := o.attempt(ctx, t, prepare, (*mailer.Client).Send)
		failure, failed := errors.AsType[*mailer.Failure](err)
		switch {
		case err != nil && !failed && ctx.Err() != nil:
			return cmp.Or(last, err)
		case !failed, !failure.IsTransient():
			return err
		case failure.Kind == mailer.Unconfirmed && unconfirmed: // each further attempt might deliver another copy
			return nil
		}
		last, unconfirmed = err, unconfirmed || failure.Kind == mailer.Unconfirmed
		if failure.Kind != mailer.Unavailable || failures >= keepsPlaceFor {
			retry.Sleep(ctx, o.urgentDelay(p, failures))
		}
	}
}

// Try waits for a turn and makes one attempt. It is for callers that have their own list of who is due.
func (o *Outbox) Try(ctx context.Context, p Priority, prepare Prepare) error {
	return o.attempt(ctx, o.newTurn(p), prepare, (*mailer.Client).Send)
}

// Check is like [Outbox.Try], but only checks the login, the sender and the recipient. See [mailer.Client.Check].
func (o *Outbox) Check(ctx context.Context, p Priority, prepare Prepare) error {
	return o.attempt(ctx, o.newTurn(p), prepare, (*mailer.Client).Check)
}

func (o *Outbox) attempt(ctx context.Context, t *turn, prepare Prepare, submit func(*mailer.Client, context.Context, *mailer.Message) *mailer.Failure) error {
	if err := o.await(ctx, t); err != nil {
		return err
	}
	defer o.release(t)
	settings, message, err := prepare()
	if err != nil || message == nil {
		return err
	}
	limited := ctx
	if !t.priority.isBulk() {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, urgentTimeout)
		defer cancel()
	}
	client := o.takeClient(settings.Server)
	defer o.returnClient(client)
	failure := submit(client, limited, message)
	if failure == nil || ctx.Err() == nil { // an interruption says nothing about the server
		o.record(t, settings, message, failure)
	}
	if failure != nil {
		return failure
	}
	return nil
}

func (o *Outbox) takeClient(server mailer.Server) *mailer.Client {
	o.mu.Lock()
	client := o.idle
	if o.idle = nil; !o.server.Equal(server) {
		o.server, o.reached = server, false
	}
	fresh := &mailer.Client{Server: server, Reached: o.reached, Dial: o.Dial}
	o.mu.Unlock()
	if client == nil {
		return fresh
	} else if !client.Server.Equal(server) {
		client.Close()
		return fresh
	}
	return client
}

// returnClient keeps at most one connection open for later messages.
func (o *Outbox) returnClient(client *mailer.Client) {
	o.mu.Lock()
	current := o.server.Equal(client.Server)
	o.reached = o.reached || current && client.Reached
	keep := current && client.IsConnected() && o.idle == nil && !o.closed
	if keep {
		o.idle = client
		restart(&o.closer, idleTime, o.closeIdle)
	}
	o.mu.Unlock()
	if !keep {
		client.Close()
	}
}

func (o *Outbox) closeIdle() {
	o.mu.Lock()
	client := o.idle
	o.idle = nil
	o.mu.Unlock()
	if client != nil {
		client.Close()
	}
}

// Close closes the connection. A message in flight closes its own when it ends.
func (o *Outbox) Close() {
	o.mu.Lock()
	o.closed = true
	o.mu.Unlock()
	o.closeIdle()
}

// restart starts a timer, which is created on first use.
func restart(timer **time.Timer, after time.Duration, f func()) {
	if *timer == nil {
		*timer = time.AfterFunc(after, f)
	} else {
		(*timer).Reset(after)
	}
}
