package simcmd

import (
	"context"
	"fmt"
	"image"
	"slices"
	"strings"
	"time"

	"pinfold/firmware/host"
	"pinfold/internal/platform/retry"
	logv1 "pinfold/proto/pinfold/log/v1"
	"pinfold/web/emulator"
)

// A walk is fed to the pin in parts, so that the visitor sees the count rise.
const (
	walkSteps = 1000
	walkParts = 10
	walkPause = 100 * time.Millisecond
)

// actionTimeout is longer than a pin tries to tap.
const actionTimeout = 30 * time.Second

// State implements [emulator.Pins].
func (p *demoPins) State() emulator.State {
	state := emulator.State{Wall: p.origin + "/wall"}
	for i := range p.wearers {
		w := &p.wearers[i]
		face := w.face.Load()
		state.Pins[i] = emulator.Pin{
			Name: w.name, App: p.origin + "/#pin=" + w.recoveryCode, Running: w.running(), Display: w.display.Version(), Friends: face.GetFriends(),
			UpToDate: w.upToDate.Load(),
		}
		if medal := face.GetMedal(); medal != logv1.Medal_MEDAL_UNSPECIFIED {
			state.Pins[i].Medal = strings.ToLower(strings.TrimPrefix(medal.String(), "MEDAL_"))
		}
	}
	return state
}

// Display implements [emulator.Pins].
func (p *demoPins) Display(pin int) image.Image { return p.wearers[pin].display.Image() }

// Tap implements [emulator.Pins].
func (p *demoPins) Tap(ctx context.Context) (string, error) {
	a, b := &p.wearers[0], &p.wearers[1]
	return p.act(ctx, []*wearer{a, b}, func(ctx context.Context) (string, error) {
		if err := tapPins(ctx, host.AirConfig{}, a.folder(), b.folder()); err != nil {
			return "", err
		}
		if p.tapped {
			return "The pins tapped again. Two people count as friends only once.", nil
		}
		p.tapped = true
		return fmt.Sprintf("%s and %s tapped their pins and are now friends.", a.name, b.name), nil
	})
}

// Press implements [emulator.Pins].
func (p *demoPins) Press(ctx context.Context, pin int) (string, error) {
	w := &p.wearers[pin]
	return p.act(ctx, []*wearer{w}, func(ctx context.Context) (string, error) {
		return w.name + " pressed the button, which shows the counters or dismisses a message.", w.folder().Do(ctx, host.Press())
	})
}

// Walk implements [emulator.Pins].
func (p *demoPins) Walk(ctx context.Context, pin int) (string, error) {
	w := &p.wearers[pin]
	return p.act(ctx, []*wearer{w}, func(ctx context.Context) (string, error) {
		samples := host.Walk(walkSteps)
		for part := range slices.Chunk(samples, len(samples)/walkParts) {
			if err := w.folder().Do(ctx, host.Accelerometer(part)...); err != nil {
				return "", err
			}
			if !retry.Sleep(ctx, walkPause) {
				return "", ctx.Err()
			}
		}
		return fmt.Sprintf("%s walked about %d steps.", w.name, walkSteps), nil
	})
}

// Redesign implements [emulator.Wearers].
func (p *demoPins) Redesign(ctx context.Context, pin int) (string, error) {
	w := &p.wearers[pin]
	return p.act(ctx, nil, func(ctx context.Context) (string, error) {
		motif, err := w.redesign(ctx)
		return fmt.Sprintf("%s saved a new design with the %s.", w.name, motif), err
	})
}

// Trade implements [emulator.Wearers].
func (p *demoPins) Trade(ctx context.Context, pin int) (string, error) {
	w := &p.wearers[pin]
	return p.act(ctx, nil, func(ctx context.Context) (string, error) {
		friend, err := w.trader.trade(ctx)
		return fmt.Sprintf("%s accepted an offer from %s, and wears the new pin.", w.name, friend), err
	})
}

// act runs an action on the wearers' pins after earlier actions have finished.
func (p *demoPins) act(ctx context.Context, wearers []*wearer, action func(context.Context) (string, error)) (string, error) {
	select {
	case p.busy <- struct{}{}:
		defer func() { <-p.busy }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	result, err := action(ctx)
	for _, w := range wearers {
		if err != nil && !w.running() {
			return "", fmt.Errorf("%s's pin is restarting: try again in a moment", w.name)
		}
	}
	return result, err
}
