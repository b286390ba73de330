package phone

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// marksTimeout limits how long the first face of a connection waits for the marks. Sending it without them would make them flicker.
const marksTimeout = 2 * time.Second

var displayTopics = []client.Topic{
	client.TopicDesign, client.TopicBrand, client.TopicEditions, client.TopicHoldings, client.TopicGames, client.TopicAccount,
}

// displayCache outlives a connection to the pin. It is not stored.
type displayCache struct {
	wearer  client.WearerID
	pin     client.PinID
	face    *pinv1.SetFace // as last sent to that pin
	marks   marks
	picture *gatewayv1.GetWornPictureResponse
}

// display keeps the face, the marks and the picture up to date on a pin that supports pictures.
type display struct {
	*contact
	faces   chan *gatewayv1.Face
	states  chan client.State
	support chan bool     // whether the gateway draws pictures
	stale   chan struct{} // holds a token if the picture may have changed
	seq     atomic.Uint64 // the log sequence that the picture must reflect

	// Only combine uses these fields.
	face       *gatewayv1.Face
	state      client.State
	noPictures bool
	inputs     *pictureInputs // nil before the first face is sent
}

// keepDisplay updates what the pin shows until the connection or the session ends.
func (p *contact) keepDisplay(ctx context.Context) error {
	if !p.hasPictures {
		return p.watchFaces(ctx, func(face *gatewayv1.Face) error {
			set := faceOf(face)
			set.SetKeepPicture(true)
			return p.setFace(ctx, set)
		})
	}
	if wearer := p.session.Wearer(); p.cache.wearer != wearer {
		*p.cache = displayCache{wearer: wearer}
	}
	d := &display{
		contact: p, faces: make(chan *gatewayv1.Face), states: make(chan client.State),
		support: make(chan bool), stale: make(chan struct{}, 1),
	}
	group, ctx := errgroup.WithContext(ctx)
	// A full gateway allows a session only one stream, so the face stream opens first.
	startUpdates := sync.OnceFunc(func() { group.Go(func() error { return d.watchState(ctx) }) })
	group.Go(func() error {
		return p.watchFaces(ctx, func(face *gatewayv1.Face) error {
			startUpdates()
			return send(ctx, d.faces, face)
		})
	})
	group.Go(func() error { return d.combine(ctx) })
	group.Go(func() error { return (&pictureSender{display: d}).run(ctx) })
	return group.Wait()
}

// watchState follows the update stream. It leaves outages and the end of the session to watchFaces, which sees them too.
func (d *display) watchState(ctx context.Context) error {
	for failures := 0; ; failures++ {
		for state, err := range d.session.Updates(ctx, client.State{}, displayTopics...) {
			if client.ReasonOf(err) == gatewayv1.Reason_REASON_RATE_LIMITED {
				// Poll instead, and slowly: quick retries would use up the rate limit of the face stream.
				d.checkPicture()
				break
			}
			switch {
			case err == nil:
				failures = 0
				d.failures.over(failedUpdates)
				_ = send(ctx, d.states, state) // the stream ends with ctx
			case status.Code(err) == codes.Unimplemented, client.ReasonOf(err) == gatewayv1.Reason_REASON_MALFORMED: // an older gateway
			case client.Passes(err), client.ReasonOf(err) == gatewayv1.Reason_REASON_SESSION_ENDED:
			case d.failures.again(failedUpdates, err.Error()):
				d.Logger.Warn("the update stream ended, reconnecting", "error", err)
			}
		}
		if !slowBackoff.Wait(ctx, failures) {
			return ctx.Err()
		}
	}
}

// combine collects the inputs of SetFace, and passes each change on to the pin.
func (d *display) combine(ctx context.Context) error {
	var timeout, closing <-chan time.Time
	for ready := false; ; {
		select {
		case d.face = <-d.faces:
			if timeout == nil {
				timeout = time.After(marksTimeout)
			}
		case d.state = <-d.states:
			if s := d.state; s.Holdings != nil && s.Editions != nil && s.Games != nil {
				d.cache.marks, ready = marksOf(s, d.cache.wearer), true
			}
		case supported := <-d.support:
			d.noPictures = !supported
		case <-timeout:
			ready = true
		case <-closing:
		case <-ctx.Done():
			return ctx.Err()
		}
		if !ready {
			continue
		}
		now := d.now()
		marks := d.cache.marks.at(now)
		if !marks.closes.IsZero() {
			closing = time.After(min(marks.closes.Sub(now), d.TimeEvery)) // the clock may be corrected meanwhile
		}
		if err := d.show(ctx, marks); err != nil {
			return err
		}
	}
}

// show sends the face if it has changed, and requests a new picture if that may have changed.
func (d *display) show(ctx context.Context, m marks) error {
	set := faceOf(d.face)
	set.SetKeepPicture(!d.noPictures)
	set.SetPackWaiting(m.pack)
	set.SetOfferWaiting(m.offer)
	if d.inputs == nil || !proto.Equal(set, d.cache.face) {
		if err := d.setFace(ctx, set); err != nil {
			return err
		}
	}
	d.seq.Store(max(d.face.GetSeq(), d.state.Seq))
	if inputs := pictureInputsOf(d.face, d.state); d.inputs == nil || inputs != *d.inputs {
		d.inputs = &inputs
		d.checkPicture()
	}
	return nil
}

func (d *display) checkPicture() {
	select {
	case d.stale <- struct{}{}:
	default:
	}
}

// clearMarks removes the marks after the session has ended, because nothing would update them.
func (p *contact) clearMarks(ctx context.Context) {
	p.cache.marks = marks{}
	if set := p.cache.face; p.cache.pin == p.pin && (set.GetPackWaiting() || set.GetOfferWaiting()) {
		set.SetPackWaiting(false)
		set.SetOfferWaiting(false)
		_ = p.setFace(ctx, set) // the connection is about to be closed
	}
}

func send[T any](ctx context.Context, to chan<- T, value T) error {
	select {
	case to <- value:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
