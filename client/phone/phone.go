// Package phone implements everything that a phone does for a hardware pin. It pairs a new pin, opens a session for the wearer and delivers
// the pin's statements to a gateway. It also sends the pin the time, the time zone, the face and the picture of what its wearer wears.
//
// Fill in a [Config] and call [Run]. The command `pinfold bridge` is a wrapper around this package. To write another implementation, follow
// the steps in docs/reference/phone-link.md.
//
// The phone only relays statements. Each statement stays on the pin until a gateway has stored it or permanently refused it. The phone
// stores its own state, such as the session, in one file per pin.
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

// Config holds the settings for [Run]. Gateway, Connect and Memory are required.
type Config struct {
	// Gateway receives the pin's statements. The phone trusts the gateway's responses: once the gateway reports a statement as stored, the
	// pin deletes that statement. Without TLS, an impostor could therefore destroy statements. Warn the user about a plain-text connection,
	// as `pinfold bridge` does.
	Gateway *client.Gateway
	// Connect opens a connection to the pin. [Run] calls it again whenever the connection ends.
	Connect func(context.Context) (net.Conn, error)
	// Memory is the directory in which the phone stores one state file per pin. The phone creates the directory if necessary. Other users
	// must not have write access to the directory.
	Memory string
	// Operator, if not nil, is used to register the pin before pairing. Event staff normally register pins, so set this field only in tests
	// and demonstrations.
	Operator *client.Operator
	// Entered, if not nil, is called with the wearer's id each time the phone has opened or resumed a session for the pin.
	Entered func(client.WearerID)
	// Press, if not nil, is called when the pin is waiting for a button press. The digits argument is the sign-in's six-digit confirmation
	// code. The callback should display the code, and tell the wearer to press the button only if the pin shows the same code.
	Press func(pin client.PinID, digits string)
	// PressTwice, if not nil, is called instead of Press if the wearer must press the button, wait two seconds and press it again.
	// Only a pin with a picture asks for that, and its display also shows the instruction.
	PressTwice func(pin client.PinID, digits string)
	// Pictured, if not nil, is called with true when the pin has stored the picture of what its wearer wears. It is called with false when
	// that picture has changed, and when the connection ends. It is never called if the pin or the gateway does not support pictures.
	Pictured func(upToDate bool)
	// Logger receives the phone's log messages. If it is nil, they are discarded.
	Logger *slog.Logger

	// Poll is the interval at which the phone checks the pin for statements, in case a notification from the pin was lost. Zero means 30 s.
	Poll time.Duration
	// TimeEvery is the interval at which the phone sets the pin's clock, which can drift by a few seconds a day. Zero means 10 minutes.
	TimeEvery time.Duration
	// Now returns the time by the phone's clock. If it is nil, [time.Now] is used.
	Now func() time.Time

	up func() time.Duration // how long it runs, from any beginning, whatever its clock is set to; nil = as Now says
}

const (
	defaultPoll      = 30 * time.Second
	defaultTimeEvery = 10 * time.Minute
	// FirstPause is the initial backoff between attempts to connect to the pin, pair it or deliver a refused statement. The backoff doubles
	// with each failure, up to 5 s. Jitter shortens each delay by up to half.
	//
	// If the gateway reports how long a refused statement can be retried, the retry is not urgent. The backoff for that statement can then
	// grow to [Config.Poll] instead.
	FirstPause = 50 * time.Millisecond
	lastPause  = 5 * time.Second
)

// linkBackoff spaces the attempts to connect to a pin and to pair it.
var linkBackoff = retry.Backoff{First: FirstPause, Max: lastPause}

// ErrNoUse means that retrying is of no use, because the failure is permanent. After such a failure, [Run] stops and returns an error that
// wraps ErrNoUse.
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

// Run acts as the phone for a pin, and reconnects with backoff whenever the connection to the pin ends. It returns nil when ctx is done. It
// returns early only after a permanent failure, with an error that wraps [ErrNoUse].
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
	clock, failures, cache := newClock(c.up), newFailures(), &displayCache{}
	for retries := 0; ; retries++ {
		began := time.Now()
		err := c.connect(ctx, clock, failures, cache)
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
