package link

import (
	"bytes"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	pinv1 "pinfold/proto/pinfold/pin/v1"
)

type progress = pinv1.PictureProgress_builder

func progressPart(p progress) pinv1.FromPin_builder {
	return pinv1.FromPin_builder{PictureProgress: p.Build()}
}

func TestSendPictureFollowsThePin(t *testing.T) {
	t.Parallel()
	picture := make([]byte, 1001)
	_, _ = rand.NewChaCha8([32]byte{}).Read(picture)
	linked(t, func(f *fakePin) {
		for i, step := range []struct {
			after    time.Duration
			from, to uint32
			response progress
		}{
			{0, 0, 0, progress{Offset: 400}},
			{0, 400, 848, progress{Offset: 400, WaitMs: 90}},
			{90 * time.Millisecond, 0, 0, progress{Offset: 0}}, // the pin has restarted
			{0, 0, 448, progress{Offset: 896}},
			{0, 896, 1001, progress{Offset: 1001, WaitMs: math.MaxUint32}},
			{maxPictureWait, 0, 0, progress{Stored: true}},
		} {
			began := time.Now()
			m := f.request()
			put, after := m.GetPutPicture(), time.Since(began)
			if after != step.after || put.GetSize() != 1001 || put.GetOffset() != step.from || !bytes.Equal(put.GetData(), picture[step.from:step.to]) {
				f.fail("request %d has %d bytes at %d after %v, want %+v", i, len(put.GetData()), put.GetOffset(), after, step)
			}
			f.answer(m.GetRequest(), progressPart(step.response))
		}
	}, func(t *testing.T, p *Phone) {
		if err := p.SendPicture(t.Context(), picture); err != nil {
			t.Error(err)
		}
	})
}

func TestSendPictureToAFaultyPin(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		response pinv1.FromPin_builder
		want     string
	}{
		{progressPart(progress{Offset: 1004}), "invalid offset"},
		{progressPart(progress{Offset: math.MaxUint32, WaitMs: 1}), "invalid offset"},
		{progressPart(progress{Offset: 3}), "invalid offset"},
		{progressPart(progress{Offset: 0}), "no progress"},
		{progressPart(progress{Offset: 1001}), "no progress"},
		{infoPart(1), "want PictureProgress"},
	} {
		linked(t, func(f *fakePin) {
			for {
				m := &pinv1.ToPin{}
				if payload, err := f.in.Next(); err != nil || proto.Unmarshal(payload, m) != nil {
					return
				}
				f.answer(m.GetRequest(), c.response)
			}
		}, func(t *testing.T, p *Phone) {
			if err := p.SendPicture(t.Context(), make([]byte, 1001)); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v: got the error %v, want %q", c.response.Build(), err, c.want)
			}
		})
	}
}

func TestSendPictureYieldsToDelivery(t *testing.T) {
	t.Parallel()
	for _, deliver := range []func(*testing.T, *Phone){
		func(t *testing.T, p *Phone) { _, _ = p.Fetch(t.Context(), 1, 0) },
		func(t *testing.T, p *Phone) { _, _ = p.Acknowledge(t.Context(), 1) },
	} {
		linked(t, func(f *fakePin) {
			f.request() // it stays in flight until it times out
			began := time.Now()
			m := f.request()
			if after := time.Since(began); after != answerTimeout {
				f.fail("the picture started after %v, want %v", after, answerTimeout)
			}
			f.answer(m.GetRequest(), progressPart(progress{Stored: true}))
		}, func(t *testing.T, p *Phone) {
			go deliver(t, p)
			synctest.Wait()
			if err := p.SendPicture(t.Context(), []byte{1}); err != nil {
				t.Error(err)
			}
		})
	}
}
