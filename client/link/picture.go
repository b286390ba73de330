package link

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	pinv1 "pinfold/proto/pinfold/pin/v1"
)

const (
	pictureChunk   = 448 // bytes in one PutPicture
	maxPictureWait = 5 * time.Second
)

// SendPicture transfers an encoded picture (docs/reference/formats/picture.md), and returns when the pin has stored it. It sends only the
// bytes that the pin lacks, so calling it again resumes an interrupted transfer. Only one SendPicture may run at a time.
//
// The transfer pauses during [Phone.Fetch] and [Phone.Acknowledge], and for as long as the pin is busy. If the picture is invalid or the
// pin does not support pictures, the error is a [*FaultError] with FAULT_MALFORMED.
func (p *Phone) SendPicture(ctx context.Context, picture []byte) error {
	sum, size := sha256.Sum256(picture), uint32(len(picture))
	query := pinv1.PutPicture_builder{Id: sum[:8], Size: size}
	request := query
	// A pin may restart and need earlier bytes again, but a faulty one must not keep the link busy forever.
	for chunksLeft := 3*size/pictureChunk + 32; chunksLeft > 0; {
		progress, err := p.putPicture(ctx, request.Build())
		if err != nil || progress.GetStored() {
			return err
		}
		request = query
		switch offset := progress.GetOffset(); {
		case offset > size, offset < size && offset%4 != 0:
			return fmt.Errorf("pin: invalid offset %d in a picture of %d bytes", offset, size)
		case progress.GetWaitMs() > 0:
			select {
			case <-time.After(min(time.Duration(progress.GetWaitMs())*time.Millisecond, maxPictureWait)):
			case <-p.ended:
				return ErrClosed
			case <-ctx.Done():
				return ctx.Err()
			}
		default:
			request.Offset, request.Data = offset, picture[offset:min(offset+pictureChunk, size)]
			chunksLeft--
		}
	}
	return fmt.Errorf("pin: the transfer of a picture of %d bytes makes no progress", size)
}

func (p *Phone) putPicture(ctx context.Context, request *pinv1.PutPicture) (*pinv1.PictureProgress, error) {
	if err := p.awaitDelivery(ctx); err != nil {
		return nil, err
	}
	c, err := p.ask(ctx, pinv1.ToPin_builder{PutPicture: request})
	if err != nil {
		return nil, err
	}
	defer c.end()
	m, err := c.next(ctx, answerTimeout)
	if err != nil {
		return nil, err
	}
	if !m.HasPictureProgress() {
		return nil, unexpected(m, "PictureProgress")
	}
	return m.GetPictureProgress(), nil
}

// pausePicture holds back PutPicture requests until the returned function is called.
func (p *Phone) pausePicture() (resume func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.deliveries++; p.deliveries == 1 {
		p.delivered = make(chan struct{})
	}
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.deliveries--; p.deliveries == 0 {
			close(p.delivered)
		}
	}
}

// awaitDelivery waits until no Fetch or Acknowledge is in flight.
func (p *Phone) awaitDelivery(ctx context.Context) error {
	for ctx.Err() == nil {
		p.mu.Lock()
		deliveries, delivered := p.deliveries, p.delivered
		p.mu.Unlock()
		if deliveries == 0 {
			return nil
		}
		select {
		case <-delivered:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}
