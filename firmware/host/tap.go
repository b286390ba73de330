package host

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"pinfold/client/link"
)

// Seen is a snapshot of a pin's tap status: the progress of the current tap, whether another pin is near, and the number of successful
// taps. [Folder.Look] returns it. Seen corresponds to struct inject_seen in firmware/hal/inject.h.
type Seen struct {
	// Tap is the tap status that the pin's display shows.
	Tap TapState
	// Apart is true if the pin considers all other pins out of range. The next pin to come near then starts a new tap.
	Apart bool
	// Taps is the number of successful taps since the pin was started or wiped. A tap counts once the pin has durably stored both halves.
	Taps uint32
}

// TapState is the progress of a tap as shown on a pin's display. Its values are those of enum tap_state in firmware/core/tap.h.
type TapState uint8

// String returns a short description of the state, such as "searching" or "friends!".
func (s TapState) String() string {
	names := [...]string{"nothing", "searching", "waiting for your friend's pin", "friends!", "failed", "full"}
	if int(s) >= len(names) {
		return fmt.Sprintf("state %d", uint8(s))
	}
	return names[s]
}

// lookSize is that of the answer to a look, in bytes.
const lookSize = 7

// Look returns the pin's current tap status. The pin responds only after it has read all commands that were sent to it earlier.
func (f Folder) Look(ctx context.Context) (Seen, error) {
	conn, err := f.dial(ctx, sensorSocket)
	if err != nil {
		return Seen{}, err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if _, err := conn.Write(link.AppendFrame(nil, Command{'L'})); err != nil {
		return Seen{}, fmt.Errorf("sensors: %w", errors.Join(err, ctx.Err()))
	}
	b, err := link.NewReader(conn, link.MaxDatagram).Next()
	if err != nil {
		return Seen{}, fmt.Errorf("sensors: %w", errors.Join(err, ctx.Err()))
	}
	return parseSeen(b)
}

func parseSeen(b []byte) (Seen, error) {
	if len(b) != lookSize || b[0] != 'L' || b[2] > 1 {
		return Seen{}, fmt.Errorf("sensors: invalid status response %x: want 'L', a state, 0 or 1, and 4 bytes", b)
	}
	return Seen{Tap: TapState(b[1]), Apart: b[2] == 1, Taps: binary.BigEndian.Uint32(b[3:])}, nil
}

// lookPause is that between two looks.
const lookPause = 20 * time.Millisecond

// Await polls the pin's tap status until so(status) is true, and returns that status. If ctx is done first, Await returns the last status
// that it read and an error.
func (f Folder) Await(ctx context.Context, so func(Seen) bool) (Seen, error) {
	seen, err := f.Look(ctx)
	for err == nil && !so(seen) {
		select {
		case <-time.After(lookPause):
		case <-ctx.Done():
		}
		var now Seen
		if now, err = f.Look(ctx); err == nil {
			seen = now
		} else if ctx.Err() != nil {
			err = fmt.Errorf("the pin in %s reports state %v after %d taps: %w", f, seen.Tap, seen.Taps, ctx.Err())
		}
	}
	return seen, err
}

// Guest is one participant in [Air.Tap]. It holds a running pin's directory and that pin's connection to the simulated radio.
type Guest struct {
	Pin     Folder   // directory of the running pin
	Station *Station // the pin's connection, as returned by Air.Join
}

// Tap makes two pins tap. It brings them into radio range and waits until each pin has stored both halves. It then separates the pins, even
// after a failure, so that they are ready for the next tap. Cancelling ctx stops the wait but not the separation, which can take up to 10
// more seconds.
func (a *Air) Tap(ctx context.Context, first, second Guest) error {
	guests := [...]Guest{first, second}
	var before [len(guests)]Seen
	for i, g := range guests {
		var err error
		if before[i], err = g.Pin.Await(ctx, func(s Seen) bool { return s.Apart }); err != nil {
			return err
		}
	}
	err := a.bring(ctx, guests[:], true)
	for i, g := range guests {
		if err == nil {
			_, err = g.Pin.Await(ctx, func(s Seen) bool { return s.Taps != before[i].Taps })
		}
	}
	return errors.Join(err, a.part(context.WithoutCancel(ctx), guests[:]))
}

// bring tells the air and the pins whether these are near each other.
func (a *Air) bring(ctx context.Context, guests []Guest, yes bool) error {
	a.Near(guests[0].Station, guests[1].Station, yes)
	var errs []error
	for _, g := range guests {
		errs = append(errs, g.Pin.Do(ctx, Near(yes)))
	}
	return errors.Join(errs...)
}

// partTimeout is longer than a pin takes another for near that has gone (TAP_AWAY_MS in firmware/core/tap.h).
const partTimeout = 10 * time.Second

func (a *Air) part(ctx context.Context, guests []Guest) error {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	errs := []error{a.bring(ctx, guests, false)}
	for _, g := range guests {
		_, err := g.Pin.Await(ctx, func(s Seen) bool { return s.Apart })
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
