package client

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	// firstContactTimeout limits the wait for a server that has never responded, because the link may be wrong.
	firstContactTimeout = 5 * time.Second
	// warnAfterFailures is the number of consecutive transient errors after which an outage is logged. They take a few seconds.
	warnAfterFailures = 10
)

// Attendee acts for one person at an event, as the companion web app does. It owns a phone pin and its session, and stores both in
// a directory. Create one with [Join]. Its methods are safe for concurrent use.
//
// Methods retry transient errors until their context ends, and log a warning with [slog] if an outage lasts. Signed taps are stored
// before they are sent. Until [Attendee.Close], a background goroutine sends the taps that an earlier run left undelivered, and
// those that the server lost in a restore from a backup.
type Attendee struct {
	store   accountStore
	invite  invitationLink
	gateway *Gateway
	app     *App
	pin     *Pin // read-only, and without the counter: halves are signed inside a store update
	session atomic.Pointer[Session]

	epoch   atomic.Uint32 // the log's epoch in the latest response
	resend  chan struct{} // wakes resendLoop
	stop    context.CancelFunc
	stopped chan struct{}
}

// Join returns the attendee whose keys are in dir. On first use, it creates the directory and the keys, and redeems the invitation.
//
// The invitation is a link such as "https://pins.example.org/#pin=CODE", which also names the server. Text around the link is
// ignored. A link from "Add a device", a recovery link and a help desk link work too. On later runs, pass the same link or "". Join
// then normally needs no network. If Join is interrupted, call it again with the same directory.
//
// Several processes may use one directory at once. Never use a copy of it: a pin that repeats a counter is reported as cloned.
//
// The context applies only to this call. The options are passed to [Dial].
func Join(ctx context.Context, dir, invitation string, options ...grpc.DialOption) (*Attendee, error) {
	a := &Attendee{store: accountStore{dir}, resend: make(chan struct{}, 1), stopped: make(chan struct{})}
	if err := a.open(ctx, invitation, options); err != nil {
		if a.gateway != nil {
			_ = a.gateway.Close()
		}
		return nil, explain("join", err)
	}
	ctx, a.stop = context.WithCancel(context.WithoutCancel(ctx))
	go a.resendLoop(ctx)
	return a, nil
}

func (a *Attendee) open(ctx context.Context, invitation string, options []grpc.DialOption) error {
	account, err := a.store.read()
	if err != nil {
		return err
	}
	if invitation == "" {
		invitation = account.Invitation
	}
	if a.invite, err = parseInvitation(invitation); err != nil {
		return err
	}
	if a.gateway, err = a.invite.dial(options); err != nil {
		return err
	}
	if account.Invitation != a.invite.String() {
		if account, err = a.storeInvitation(ctx); err != nil {
			return err
		}
	}
	a.app, a.pin = RestoreApp([32]byte(account.AppSecret)), account.pin()
	if account.Session != nil {
		a.session.Store(a.gateway.Resume(a.app, *account.Session))
		return nil
	}
	return persistLogged(ctx, a.signIn)
}

// storeInvitation checks that the invitation's server responds, and stores the invitation together with the keys that will redeem it.
func (a *Attendee) storeInvitation(ctx context.Context) (storedAccount, error) {
	limited, cancel := context.WithTimeout(ctx, firstContactTimeout)
	defer cancel()
	if err := persistLogged(limited, func(ctx context.Context) error {
		_, err := a.gateway.Games(ctx)
		return err
	}); err != nil {
		const remedy = "check the link, and that the server is running and accepts gRPC"
		return storedAccount{}, fmt.Errorf("reach %s: %w; %s", a.invite.origin(), err, remedy)
	}
	return a.store.update(ctx, func(account *storedAccount) error {
		if earlier, err := parseInvitation(account.Invitation); err == nil && earlier.code != a.invite.code {
			return fmt.Errorf("directory %s belongs to another invitation: use that link, or a new directory", a.store.dir)
		}
		account.Invitation = a.invite.String()
		return nil
	})
}

// signIn opens and stores a session. It redeems the invitation if the server does not know the pin.
func (a *Attendee) signIn(ctx context.Context) error {
	session, err := a.gateway.Redeem(ctx, a.app, Redemption{
		Code: a.invite.code, Key: a.pin.Key(), Prove: func(c Challenge) Signed { return a.pin.Prove(c, Now()) },
	})
	if reason := ReasonOf(err); reason == gatewayv1.Reason_REASON_CODE_SPENT || reason == gatewayv1.Reason_REASON_INVITATION_CANCELLED {
		_, storeErr := a.store.update(ctx, func(account *storedAccount) error {
			if !account.Joined && account.Invitation == a.invite.String() {
				account.Invitation = "" // the keys are unused, so the directory is free for another invitation
			}
			return nil
		})
		return errors.Join(err, storeErr)
	}
	if err != nil {
		return err
	}
	if _, err := a.store.update(ctx, func(account *storedAccount) error {
		account.Joined, account.Session = true, new(session.Kept())
		return nil
	}); err != nil {
		return err
	}
	a.session.Store(session)
	return nil
}

// Close stops the background work and closes the connection. Nothing is lost if a program exits without calling it.
func (a *Attendee) Close() error {
	a.stop()
	<-a.stopped
	return a.gateway.Close()
}

// Do calls f with the attendee's session, for the calls that have no method here. It calls f again after a transient error, and with
// a new session if a restore lost the old one, so f must be safe to repeat. Each attempt has 20 seconds.
func (a *Attendee) Do(ctx context.Context, f func(context.Context, *Session) error) error {
	return persistLogged(ctx, func(ctx context.Context) error {
		session := a.session.Load()
		err := f(ctx, session)
		if ReasonOf(err) != gatewayv1.Reason_REASON_SESSION_ENDED {
			return err
		}
		if err := a.replaceSession(ctx, session, err); err != nil {
			return err
		}
		return f(ctx, a.session.Load())
	})
}

// replaceSession handles a SESSION_ENDED error. If a restore lost the session, it opens another one. If someone ended the session, it
// returns the error, and only the next Join signs in again.
func (a *Attendee) replaceSession(ctx context.Context, ended *Session, cause error) error {
	if a.session.Load() != ended {
		return nil // another goroutine has replaced it
	}
	if asError(cause).telling["session"] == "unknown" {
		return a.signIn(ctx)
	}
	_, err := a.store.update(ctx, func(account *storedAccount) error {
		if account.Session != nil && account.Session.Session == ended.Kept().Session {
			account.Session = nil
		}
		return nil
	})
	return errors.Join(cause, err)
}

// persistLogged is like [Persist], and logs a lasting outage. If the context ends, the error also describes the last failure.
func persistLogged(ctx context.Context, call func(context.Context) error) error {
	var last error
	failures := 0
	err := Persist(ctx, call, func(err error) {
		last = err
		failures++
		logOutage(ctx, failures, err)
	})
	if last != nil && ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		return fmt.Errorf("%w (last failure: %w)", err, last)
	}
	return err
}

func logOutage(ctx context.Context, failures int, err error) {
	if failures == warnAfterFailures {
		slog.WarnContext(ctx, "calls to the Pinfold server keep failing; still retrying", "error", err)
	}
}
