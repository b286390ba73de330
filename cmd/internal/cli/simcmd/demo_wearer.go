package simcmd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"pinfold/client"
	"pinfold/client/phone"
	"pinfold/firmware/host"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// restartDelay keeps a pin that crashes repeatedly from filling the terminal.
const restartDelay = time.Second

// wearer is a demo attendee with an emulated pin and a simulated phone.
type wearer struct {
	attendee
	seq          uint64 // of the last starting friendship
	recoveryCode string
	signedIn     atomic.Bool // the phone has had a session
	upToDate     atomic.Bool // the pin has stored the picture of what is worn
	trader       *trader

	config  host.Config
	process atomic.Pointer[host.Pin]
	display host.Mirror
	face    atomic.Pointer[gatewayv1.Face]
}

func (w *wearer) folder() host.Folder { return host.Folder(w.config.Folder) }

// start launches the pin's process, which outlives ctx so that it can be stopped cleanly.
func (w *wearer) start(ctx context.Context) error {
	process, err := host.Start(context.WithoutCancel(ctx), w.config)
	if err == nil {
		w.process.Store(process)
	}
	return err
}

func (w *wearer) running() bool {
	select {
	case <-w.process.Load().Ended():
		return false
	default:
		return true
	}
}

// supervise mirrors the display until ctx ends. If the process exits, supervise restarts it with the same flash.
func (w *wearer) supervise(ctx context.Context, logger *slog.Logger) error {
	for {
		_ = w.display.Follow(ctx, w.folder()) // a running pin also disconnects a viewer that falls behind
		if !retry.Sleep(ctx, restartDelay) {
			return nil
		}
		if w.running() {
			continue
		}
		logger.Warn("restarting an emulated pin", "error", w.process.Load().Stop())
		if err := w.start(ctx); err != nil {
			return fmt.Errorf("restart an emulated pin: %w", err)
		}
	}
}

// setUp creates the wearer's account, with the given friends and the emulated pin.
func (w *wearer) setUp(ctx context.Context, g *client.Gateway, desk *client.Operator, person int, friends []attendee) (err error) {
	if w.attendee, err = join(ctx, g, desk, client.NewPin(), person, ""); err != nil {
		return err
	}
	w.trader = &trader{gateway: g, wearer: w.attendee, friends: friends}
	if len(friends) > 0 {
		now, err := eventTime(ctx, g)
		if err != nil {
			return err
		}
		if w.seq, err = w.tap(ctx, friends, now); err != nil {
			return err
		}
	}
	if w.recoveryCode, err = w.RecoveryCode(ctx); err != nil {
		return err
	}
	return w.pair(ctx, desk)
}

// dress saves the wearer's first design and, if trading is on, gives them pins to trade.
func (w *wearer) dress(ctx context.Context, start wearerStart) error {
	if _, err := w.SetDesign(ctx, sampleDesigns[start.design].Build()); err != nil {
		return err
	}
	pins, err := w.openPacks(ctx, w.seq, 1)
	if len(pins) > 0 && start.tradingPin {
		_, err = w.trader.trade(ctx)
	}
	return err
}

// pair registers the emulated pin and adds it to the wearer's account.
func (w *wearer) pair(ctx context.Context, desk *client.Operator) error {
	link, err := w.folder().Phone(ctx)
	if err != nil {
		return err
	}
	defer link.Close()
	info, err := link.Hello(ctx)
	if err != nil {
		return err
	}
	key := client.PublicKey(info.GetPublicKey())
	if err := desk.Register(ctx, key); err != nil {
		return err
	}
	return w.pairHardware(ctx, key.PinID(), func(challenge client.Challenge) (client.Signed, error) {
		proof, err := link.Prove(ctx, challenge, func(*pinv1.PressButton) error { return w.folder().Do(ctx, host.Press()) })
		if err != nil {
			return client.Signed{}, err
		}
		return client.Signed{Statement: proof.GetStatement(), Signature: client.Signature(proof.GetSignature())}, nil
	})
}

// bridge runs the wearer's phone until ctx ends. It presses the button for the first sign-in, and then calls ready. One press is
// enough, because the pin has no picture yet.
func (w *wearer) bridge(ctx context.Context, g *client.Gateway, ready func()) error {
	ready = sync.OnceFunc(ready)
	return phone.Run(ctx, phone.Config{
		Gateway: g, Memory: filepath.Join(w.config.Folder, "memory"),
		Connect: func(ctx context.Context) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", w.folder().PhoneSocket())
		},
		Press: func(client.PinID, string) {
			if !w.signedIn.Load() {
				_ = w.folder().Do(ctx, host.Press()) // after a failure, the phone asks again
			}
		},
		Entered:  func(client.WearerID) { w.signedIn.Store(true); ready() },
		Pictured: w.upToDate.Store,
	})
}

// followFace records the gateway's face until ctx ends, and puts each newly unlocked background behind the pin's counters.
// The wearer has a saved design, so that choice never replaces what they wear.
func (w *wearer) followFace(ctx context.Context, logger *slog.Logger) {
	var backgrounds uint32
	for face, err := range w.Watch(ctx, 0) {
		if err != nil {
			if client.Passes(err) {
				continue
			}
			return // the visitor has ended this session in the app
		}
		w.face.Store(face)
		if face.GetBackgrounds() > backgrounds {
			backgrounds = face.GetBackgrounds()
			if err := w.chooseBackground(ctx, face.GetSeq(), int(backgrounds)-1); err != nil && ctx.Err() == nil {
				logger.Warn("cannot choose the new background", "wearer", w.name, "error", err)
			}
		}
	}
}
