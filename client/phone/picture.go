package phone

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/internal/platform/retry"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// slowBackoff is for failures that may last. Each repeated transfer can wear the pin's flash.
var slowBackoff = retry.Backoff{First: time.Second, Max: 10 * time.Minute}

// pictureInputs changes whenever the gateway may draw another picture.
type pictureInputs struct {
	design, editions, brand string // versions of these topics
	background              string
	wornEdition, wornNumber uint32
}

func pictureInputsOf(face *gatewayv1.Face, s client.State) pictureInputs {
	version := func(topic client.Topic) string { return s.Versions[string(topic)] }
	worn := s.Holdings.GetWorn()
	return pictureInputs{
		design: version(client.TopicDesign), editions: version(client.TopicEditions), brand: version(client.TopicBrand),
		background: face.GetBackground(), wornEdition: worn.GetEdition(), wornNumber: worn.GetNumber(),
	}
}

// pictureSender copies the gateway's picture to the pin.
type pictureSender struct {
	*display
	stored   []byte // id of the current picture, if the pin has it
	rejected []byte // id of the last picture that the pin found malformed
}

// run starts an update whenever the picture may have changed, and cancels the previous update.
func (s *pictureSender) run(ctx context.Context) error {
	defer s.setStored(nil)
	for {
		select {
		case <-s.stale:
		case <-ctx.Done():
			return ctx.Err()
		}
		if err := s.updateToLatest(ctx); err != nil {
			return err
		}
	}
}

// updateToLatest restarts an update until it finishes without being overtaken by a change.
func (s *pictureSender) updateToLatest(ctx context.Context) error {
	done := make(chan error)
	for {
		attempt, cancel := context.WithCancel(ctx)
		go func() { done <- s.update(attempt) }()
		select {
		case err := <-done:
			cancel()
			return err
		case <-s.stale:
			cancel()
			<-done //nolint:errcheck // the next attempt meets any lasting error again
		}
	}
}

// update retries until the pin has stored or rejected the current picture. It returns only errors that also affect delivery.
func (s *pictureSender) update(ctx context.Context) error {
	for failures := 0; ; failures++ {
		err := s.download(ctx)
		if err == nil {
			err = s.transfer(ctx)
		}
		if err == nil {
			s.failures.over(failedPicture)
			return nil
		}
		if ctx.Err() != nil || needsBond(err) || errors.Is(err, link.ErrClosed) {
			return err
		}
		s.setStored(nil)
		if client.ReasonOf(err) == gatewayv1.Reason_REASON_CLOSED {
			return nil // the event has finished, and the pin keeps its last picture
		}
		delay := slowBackoff.Delay(failures)
		if status.Code(err) == codes.Unimplemented { // the gateway may be upgraded later
			_ = send(ctx, s.support, false) // Sleep notices the end of ctx
			delay = slowBackoff.Max
		} else if s.failures.again(failedPicture, "") { // a faulty pin can vary its errors
			s.Logger.Warn("cannot update the wearable's picture, retrying", "error", err)
		}
		if !retry.Sleep(ctx, delay) {
			return ctx.Err()
		}
	}
}

// download puts the current picture into the cache.
func (s *pictureSender) download(ctx context.Context) error {
	return s.persist(ctx, "get the picture", func(ctx context.Context) error {
		known := s.cache.picture.GetId()
		response, err := s.session.WornPicture(ctx, known, s.seq.Load())
		switch {
		case client.ReasonOf(err) == gatewayv1.Reason_REASON_RATE_LIMITED:
			return errors.New("the gateway is busy") // not transient for persist, whose quick retries would add to the load
		case err != nil:
			return err
		case len(response.GetId()) == 0:
			return errors.New("the response has no id")
		case len(response.GetPicture()) > 0:
			s.cache.picture = response
		case !bytes.Equal(response.GetId(), known):
			return errors.New("the response has no picture")
		}
		return nil
	})
}

// transfer sends the cached picture, unless the pin has already stored or rejected it.
func (s *pictureSender) transfer(ctx context.Context) error {
	id := s.cache.picture.GetId()
	if bytes.Equal(id, s.stored) {
		return nil
	}
	s.setStored(nil)
	if bytes.Equal(id, s.rejected) {
		return nil
	}
	if err := send(ctx, s.support, true); err != nil { // first, or the next face could delete the picture
		return err
	}
	switch err := s.link.SendPicture(ctx, s.cache.picture.GetPicture()); {
	case link.IsFault(err, pinv1.Fault_FAULT_MALFORMED):
		s.rejected = id
		s.Logger.Warn("the pin rejected the picture", "picture", fmt.Sprintf("%.8x", id))
	case err != nil:
		return err
	default:
		s.setStored(id)
	}
	return nil
}

// setStored records and reports that the pin has the current picture, or with a nil id that it may not.
func (s *pictureSender) setStored(id []byte) {
	if bytes.Equal(id, s.stored) {
		return
	}
	s.stored = id
	if id != nil {
		s.Logger.Info("the wearable is up to date", "picture", fmt.Sprintf("%.8x", id))
	}
	if s.Pictured != nil {
		s.Pictured(id != nil)
	}
}
