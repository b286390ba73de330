// Package phone is what a phone does for a pin: it opens a session for the pin's wearer, with whom it pairs a new pin, carries
// what the pin signed to a gateway, and tells the pin the time, the zone and the face. `pinfold bridge` is a command over it.
// docs/reference/phone-link.md says step by step what it does on the link, for who writes it anew.
//
// A phone is a courier. All that must not be lost stays in the pin until a gateway has answered for it; what the phone itself
// must not forget it keeps in a file for each pin.
package phone

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/internal/platform/retry"
)

// Config is a phone.
type Config struct {
	// Gateway is believed in what it says it has stored, and the pin then forgets that. TLS shows that it is the gateway which
	// answers: where there is none, tell the person so, as `pinfold bridge` does.
	Gateway *client.Gateway
	// Connect makes the link to the pin, again whenever it has ended.
	Connect func(context.Context) (net.Conn, error)
	// Memory is the folder in which the phone keeps a file for each pin; it makes it if it is not there. Nobody else may be able to
	// write it.
	Memory string
	// Operator, if not nil, also does the operators' part and registers the pin: for tests and demonstrations.
	Operator *client.Operator
	// Entered, if not nil, is told whose pin it is, once there is a session.
	Entered func(client.WearerID)
	// Press asks the wearer to press the pin's button, if the pin shows the same six digits. It may be nil.
	Press  func(pin client.PinID, digits string)
	Logger *slog.Logger // nil = none

	Poll      time.Duration    // how often the pin is looked into that has said nothing; 0 = 30 s
	TimeEvery time.Duration    // how often the pin is told the time; 0 = 10 minutes: its clock may drift by some seconds in a day
	Now       func() time.Time // the phone's clock; nil = that of this machine

	up func() time.Duration // how long it runs, from any beginning, whatever its clock is set to; nil = as Now says
}

const (
	defaultPoll      = 30 * time.Second
	defaultTimeEvery = 10 * time.Minute
	// FirstPause is the longest delay before the first retry. The limit doubles with each failure, up to lastPause.
	FirstPause = 50 * time.Millisecond
	lastPause  = 5 * time.Second
)

// linkBackoff spaces the attempts to connect to a pin and to pair it.
var linkBackoff = retry.Backoff{First: FirstPause, Max: lastPause}

// ErrNoUse marks an error that trying again does not help.
var ErrNoUse = errors.New("permanent failure")

// noUse marks an error so.
func noUse(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w; %w", err, ErrNoUse)
}

// stays marks the gateway's errors that stay.
func stays(err error) error {
	switch status.Code(err) {
	case codes.InvalidArgument, codes.FailedPrecondition, codes.AlreadyExists, codes.Unimplemented, codes.PermissionDenied, codes.Unauthenticated:
		return noUse(err)
	}
	return err
}

// Run serves the pin, connecting again whenever the link ends, until the context ends, which is no error, or an error wraps
// [ErrNoUse].
func Run(ctx context.Context, c Config) error {
	c.Logger = orElse(c.Logger, slog.New(slog.DiscardHandler))
	began := time.Now()
	switch {
	case c.Now == nil:
		c.Now, c.up = time.Now, func() time.Duration { return time.Since(began) }
	case c.up == nil: // that clock is never set
		c.up = func() time.Duration { return c.Now().Sub(began) }
	}
	c.Poll, c.TimeEvery = orElse(c.Poll, defaultPoll), orElse(c.TimeEvery, defaultTimeEvery)
	clock, failures := newClock(c.up), newFailures()
	for retries := 0; ; retries++ {
		began := time.Now()
		err := c.connect(ctx, clock, failures)
		if ctx.Err() != nil {
			return nil //nolint:nilerr // it was asked to end, which is why the link did
		}
		if errors.Is(err, ErrNoUse) {
			return err
		}
		if time.Since(began) > lastPause {
			retries = 0
			failures.over(failedLink)
		}
		if failures.again(failedLink, err.Error()) {
			c.Logger.Warn("not connected to the pin, retrying", "error", err)
		}
		if !linkBackoff.Wait(ctx, retries) {
			return nil
		}
	}
}

// orElse returns v, or other if v is nothing.
func orElse[T comparable](v, other T) T {
	var nothing T
	if v == nothing {
		return other
	}
	return v
}
