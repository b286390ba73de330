package phone

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"pinfold/client"
	"pinfold/client/link"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// contact is a phone while it is connected to a pin.
type contact struct {
	Config
	link     *link.Phone
	pin      client.PinID
	key      client.PublicKey
	memory   *memory
	app      *client.App
	session  *client.Session
	clock    *clock
	failures *failures
	zone     *stepsv1.Zone // of the Games, under the lock of the clock; nil = not heard yet
	timed    atomic.Bool   // the pin's clock was set when it was last asked or told
	timeOwed atomic.Bool   // the pin refused the time because this phone was not bonded
	more     chan struct{} // holds one token while there is something to carry, or may be
	greet    atomic.Bool   // the gateway is to be asked for its epoch, though there is nothing to deliver

	heardAt time.Time // the gateways' time of the last answer to a delivery

	hasPictures bool // the pin supports PutPicture
	cache       *displayCache
}

// connect serves one connection to the pin, until it ends.
func (c Config) connect(ctx context.Context, clock *clock, failures *failures, cache *displayCache) error {
	conn, err := c.Connect(ctx)
	if err != nil {
		return err
	}
	p := &contact{Config: c, link: link.NewPhone(conn), clock: clock, failures: failures, cache: cache, more: make(chan struct{}, 1)}
	defer p.link.Close()
	p.greet.Store(true)
	info, err := p.link.Hello(ctx)
	if errors.Is(err, context.DeadlineExceeded) { // it takes one phone at a time
		return fmt.Errorf("the pin does not respond: is another phone connected to it? (%w)", err)
	}
	if err != nil {
		return err
	}
	if err := p.meet(info); err != nil {
		return err
	}
	if p.memory, err = openMemory(c.Memory, p.pin, c.Logger); err != nil {
		return err
	}
	defer p.memory.close()
	if err := p.begin(ctx, info); err != nil {
		return err
	}
	if err := p.serve(ctx); !needsBond(err) {
		return err
	}
	if err := p.bond(ctx); err != nil {
		return err
	}
	return p.serve(ctx)
}

// meet takes up which pin it is.
func (p *contact) meet(info *pinv1.Info) error {
	if len(info.GetPin()) != len(p.pin) || len(info.GetPublicKey()) != len(p.key) {
		return fmt.Errorf("the pin reports id %x and key %x: want 8 and 32 bytes", info.GetPin(), info.GetPublicKey())
	}
	p.pin, p.key = client.PinID(info.GetPin()), client.PublicKey(info.GetPublicKey())
	if p.key.PinID() != p.pin {
		return fmt.Errorf("the pin reports id %v, which does not match its key %x", p.pin, p.key)
	}
	p.hasPictures = info.GetPictureFormat() >= 1
	if !p.failures.lasts(failedLink) {
		p.Logger.Info("connected to the pin", "pin", p.pin, "firmware", info.GetFirmware(), "statements", info.GetRecords())
	}
	return nil
}

// begin tells the pin the time before anything else: without it, it counts no steps.
func (p *contact) begin(ctx context.Context, info *pinv1.Info) error {
	p.timed.Store(info.GetClockSet())
	return p.setClock(ctx)
}

// setClock sends the time and discards an unsolicited Info from before that.
func (p *contact) setClock(ctx context.Context) error {
	if err := p.tellTime(ctx, p.compare(ctx)); err != nil {
		return err
	}
	select {
	case <-p.link.Announced(): // of before its answer: it may have had no clock
	default:
	}
	return nil
}

func (p *contact) serve(parent context.Context) error {
	group, ctx := errgroup.WithContext(parent)
	group.Go(func() error { return p.listen(ctx) })
	group.Go(func() error { return p.keepTime(ctx) })
	group.Go(func() error {
		if err := p.sayRefused(ctx); err != nil && !needsBond(err) { // the press that opens a session also bonds
			return err
		}
		if err := p.makeReady(ctx); err != nil {
			return err
		}
		group.Go(func() error { return p.keepDisplay(ctx) })
		return p.carry(ctx)
	})
	err := group.Wait()
	if errors.Is(err, errSessionEnded) {
		p.clearMarks(parent)
	}
	return err
}

// listen takes what the pin says by itself, also while the gateway is away or the button is waited for.
func (p *contact) listen(ctx context.Context) error {
	for {
		select {
		case info := <-p.link.Announced():
			if err := p.same(info, nil); err != nil {
				return err
			}
			if !info.GetClockSet() && p.timed.Load() { // behind a link that stayed: it waits for no button any more, and has forgotten time and face
				return errors.New("the pin restarted")
			}
			p.lookAgain()
		case <-p.link.Ended():
			return link.ErrClosed
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// lookAgain has the pin looked into soon.
func (p *contact) lookAgain() {
	select {
	case p.more <- struct{}{}:
	default:
	}
}

// greetAgain has the gateway asked for its epoch soon: it may have come back with a log that was restored.
func (p *contact) greetAgain() {
	p.greet.Store(true)
	p.lookAgain()
}

// same is the error of a request, or that another pin has answered it.
func (p *contact) same(info *pinv1.Info, err error) error {
	if err == nil && !bytes.Equal(info.GetPin(), p.pin[:]) {
		return errors.New("the pin was wiped and has a new id")
	}
	return err
}

// persist makes a call to the gateway until it succeeds, or its error is not one that passes, or the pin goes away.
func (p *contact) persist(ctx context.Context, what string, call func(context.Context) error) error {
	err := client.Persist(ctx, call, func(err error) {
		if p.failures.again(what, err.Error()) {
			p.Logger.Warn("the gateway is unavailable, retrying", "call", what, "error", err)
		}
	})
	if err == nil && p.failures.over(what) {
		p.Logger.Info("the gateway is available again", "call", what)
	}
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return err
}

// makeReady registers the pin if it is asked to, and sees that there is a session.
func (p *contact) makeReady(ctx context.Context) error {
	if p.Operator != nil {
		if err := p.persist(ctx, "register the pin", func(ctx context.Context) error {
			return p.Operator.Register(ctx, p.key)
		}); err != nil {
			return stays(err)
		}
	}
	if err := p.enter(ctx); err != nil {
		return p.sayRetired(ctx, err)
	}
	if !p.failures.lasts(failedLink) {
		p.Logger.Info("paired", "pin", p.pin, "wearer", p.session.Wearer())
	}
	if p.Entered != nil {
		p.Entered(p.session.Wearer())
	}
	return nil
}
