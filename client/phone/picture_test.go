package phone

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client/link/linktest"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// wantPicture checks the pin's picture, and how many bytes of pictures were sent since the last check.
func (f *displayFixture) wantPicture(want []byte, sent int) {
	f.Helper()
	elapse(10 * time.Second)
	f.pin.Change(func() {
		if !bytes.Equal(f.pin.Picture, want) || f.pin.PictureBytes != sent {
			f.Errorf("the pin has picture %.1x after %d bytes, want %.1x after %d", f.pin.Picture, f.pin.PictureBytes, want, sent)
		}
		f.pin.PictureBytes = 0
	})
}

func (f *displayFixture) wantPictureCalls(want int) {
	f.Helper()
	f.gateway.Look(func() {
		if got := f.gateway.Calls["GetWornPicture"]; got != want {
			f.Errorf("got %d calls of GetWornPicture, want %d", got, want)
		}
	})
}

func (f *displayFixture) wantDelivery() {
	f.Helper()
	half, _ := tap(f.T, newKey(1), newKey(2))
	f.pin.Take(half)
	elapse(0)
	f.gateway.checkStored(f.T, half)
}

func (f *displayFixture) bend(b linktest.Bend) { f.pin.Change(func() { f.pin.Bend = b }) }

func TestPictureFollowsItsInputs(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		g := f.gateway
		f.start()
		f.wantPicture(pictureOf(1), pictureSize)
		wear := func(edition, number uint32) func(*gatewayv1.Update) {
			return func(u *gatewayv1.Update) {
				u.GetHoldings().SetWorn(logv1.Copy_builder{Edition: edition, Number: number}.Build())
			}
		}
		touch := func(topic string) func(*gatewayv1.Update) {
			return func(u *gatewayv1.Update) { u.GetVersions()[topic] = "new" }
		}
		for i, change := range []func(*gatewayv1.Update){touch("design"), touch("brand"), touch("editions"), wear(1, 0), wear(1, 2)} {
			g.Change(func() { g.picture = pictureOf(byte(i + 2)) })
			g.publish(change)
			f.wantPicture(pictureOf(byte(i+2)), pictureSize)
		}
		g.Change(func() { g.picture = pictureOf(1) })
		g.show(gatewayv1.Face_builder{Background: "judo"}.Build())
		f.wantPicture(pictureOf(1), pictureSize)
		f.wantPictureCalls(7)
	})
}

func TestUnchangedPictureIsNotSent(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		r := f.start()
		f.wantPicture(pictureOf(1), pictureSize)
		f.gateway.redesign(1)
		f.wantPicture(pictureOf(1), 0)
		f.pin.Change(f.pin.Restart)
		f.wantPicture(pictureOf(1), 0)
		r.stop(f.T)
		f.start()
		f.wantPicture(pictureOf(1), 0)
		if want := []bool{true, false, true, false, true}; !slices.Equal(f.pictured, want) || f.gateway.downloads != 2 {
			f.Errorf("Pictured got %v with %d downloads, want %v with 2", f.pictured, f.gateway.downloads, want)
		}
	})
}

func TestInterruptedTransfer(t *testing.T) {
	const chunk, received = 448, 10 * 448
	for name, c := range map[string]struct {
		interrupt func(*displayFixture, *running)
		picture   byte
		kept      int
	}{
		"lost request":    {func(*displayFixture, *running) {}, 1, received},
		"tap":             {func(f *displayFixture, _ *running) { f.wantDelivery() }, 1, received},
		"broken link":     {func(f *displayFixture, _ *running) { f.pin.HangUp() }, 1, received},
		"restarted phone": {func(f *displayFixture, r *running) { r.stopImmediately(f.T); f.start() }, 1, received},
		"restarted pin":   {func(f *displayFixture, _ *running) { f.pin.Change(f.pin.Restart) }, 1, 0},
		"newer picture":   {func(f *displayFixture, _ *running) { f.gateway.redesign(2) }, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			withDisplay(t, func(f *displayFixture) {
				f.bend(func(_ *linktest.Pin, m *pinv1.ToPin) bool { return m.GetPutPicture().GetOffset() == received })
				r := f.start()
				elapse(time.Second)
				f.bend(nil)
				c.interrupt(f, r)
				f.wantPicture(pictureOf(c.picture), received+chunk+pictureSize-c.kept)
			})
		})
	}
}

func TestPictureFailuresDoNotStopDelivery(t *testing.T) {
	for name, c := range map[string]struct {
		respond     func(p *linktest.Pin, request uint32)
		maxAttempts int // in an hour
	}{
		"rejected": {func(p *linktest.Pin, request uint32) { p.Fault(request, pinv1.Fault_FAULT_MALFORMED) }, 1},
		"flash":    {func(p *linktest.Pin, request uint32) { p.Fault(request, pinv1.Fault_FAULT_FLASH) }, 25},
		"nonsense": {func(p *linktest.Pin, request uint32) {
			p.Say(pinv1.FromPin_builder{Request: request, PictureProgress: pinv1.PictureProgress_builder{Offset: request | 1<<31}.Build()})
		}, 25},
	} {
		t.Run(name, func(t *testing.T) {
			withDisplay(t, func(f *displayFixture) {
				attempts := 0
				f.bend(func(p *linktest.Pin, m *pinv1.ToPin) bool {
					if m.HasPutPicture() {
						attempts++
						c.respond(p, m.GetRequest())
					}
					return m.HasPutPicture()
				})
				r := f.start()
				elapse(time.Hour)
				f.gateway.redesign(1)
				f.wantDelivery()
				f.bend(nil)
				if warnings := r.said.Count("WARN"); attempts > c.maxAttempts || warnings < 1 || warnings > 5 || len(f.pictured) > 0 {
					f.Errorf("got %d attempts and %d warnings, and Pictured got %v", attempts, warnings, f.pictured)
				}
				f.gateway.redesign(2)
				f.wantPicture(pictureOf(2), pictureSize)
				f.pin.Check(f, 1, 1)
			})
		})
	}
}

func TestFailedDownloadKeepsThePicture(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.pin.Picture = pictureOf(9)
		for _, err := range []error{errAway, status.Error(codes.Internal, "broken")} {
			f.gateway.Change(func() { f.gateway.pictureErr = err })
			r := f.start()
			f.wantPicture(pictureOf(9), 0)
			f.wantDelivery()
			r.stop(f.T)
		}
	})
}

func TestPictureAfterLostBond(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.bend(func(p *linktest.Pin, m *pinv1.ToPin) bool {
			refused := m.HasPutPicture() && p.Asked < 2
			if refused {
				p.Fault(m.GetRequest(), pinv1.Fault_FAULT_NOT_PRESSED)
			}
			return refused
		})
		f.start()
		f.wantPicture(pictureOf(1), pictureSize)
		f.pin.Check(f, 2, 1)
	})
}

func TestGatewayWithoutPictures(t *testing.T) {
	unimplemented := status.Error(codes.Unimplemented, "unknown method")
	for name, c := range map[string]struct {
		updatesErr error
		marks      marks
	}{
		"with trading":       {nil, bothMarks},
		"without the topics": {serve.Malformed("topics", errors.New("unknown topic")), marks{}},
		"without updates":    {unimplemented, marks{}},
	} {
		t.Run(name, func(t *testing.T) {
			withDisplay(t, func(f *displayFixture) {
				g := f.gateway
				f.pin.Picture, g.pictureErr, g.updatesErr = pictureOf(9), unimplemented, c.updatesErr
				r := f.start()
				elapse(time.Hour)
				f.wantPicture(nil, 0)
				f.wantMarks(c.marks, c.marks) // the second face deletes the picture
				f.wantPictureCalls(7)
				f.wantDelivery()

				g.Change(func() { g.pictureErr, g.updatesErr = nil, nil })
				elapse(slowBackoff.Max)
				g.show(gatewayv1.Face_builder{Friends: 1}.Build())
				f.wantPicture(pictureOf(1), pictureSize)
				if r.said.Count("WARN") > 0 {
					f.Error("the phone logged a warning")
				}
			})
		})
	}
}

func TestPinWithoutPictures(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.pin = linktest.NewPin(f, newKey(1), linktest.InMemory)
		f.config.Connect = f.pin.Dial
		f.start()
		f.wantMarks(marks{})
		f.wantPictureCalls(0)
	})
}

func TestPictureStaysAfterTheFinish(t *testing.T) {
	withDisplay(t, func(f *displayFixture) {
		f.pin.Picture = pictureOf(9)
		f.gateway.pictureErr = serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_CLOSED, "finished")
		f.start()
		f.wantPicture(pictureOf(9), 0)
		f.wantPictureCalls(1)
	})
}
