//go:build firmware

package e2e

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/client"
	"pinfold/client/link"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/eventtest"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
)

// TestWornPicture follows a wearer's display from pairing to a wipe.
func TestWornPicture(t *testing.T) {
	eachBoard(t, func(t *testing.T, board host.Board) {
		ctx, branding := t.Context(), t.TempDir()
		g := startGames(t, "--trading", "400", "--rules", writeRowingRules(t), "--branding", branding)
		w, friend := &wearer{person: newPerson(t, board)}, newPerson(t, host.Native)
		blank := w.screenshot(t)
		w.app = w.enter(t, g)
		friendApp := friend.enter(t, g)
		brake := &transferBrake{}
		said, off := w.bridgeAt(t, g, startBetween(t, w.person, g, brake).socket)
		w.bridgeLog = said
		w.openPacks(t)
		w.awaitNew(t, "the default design")

		brake.on.Store(true)
		design := w.redesign(t)
		eventually(t, "the transfer has begun", func() (bool, string) { return brake.held.Load(), said.String() })
		tap(t, newAir(t, host.AirConfig{}, w.person, friend), w.person, friend)
		g.awaitFriendship(t)
		w.do(t, host.Skip(10*time.Second))
		w.await(t, "the old design and the friend's pack", markedPicture)
		brake.on.Store(false)
		own := w.openPacks(t)[0]
		w.awaitNew(t, "the new design")

		eventtest.NoError(t, w.app.WearCopy(ctx, own))
		w.awaitNew(t, "a trading pin")
		gift, err := w.app.MakeOffer(ctx, friendApp.Wearer(), own, 0)
		eventtest.NoError(t, err)
		_, err = friendApp.AcceptOffer(ctx, gift.GetId())
		eventtest.NoError(t, err)
		w.awaitNew(t, "the design after a trade")

		offer, err := friendApp.MakeOffer(ctx, w.app.Wearer(), own, 0)
		eventtest.NoError(t, err)
		w.await(t, "an offer", markedPicture)
		eventtest.NoError(t, friendApp.EndOffer(ctx, offer.GetId()))
		w.await(t, "no offer", plainPicture)

		design.SetBackground("rowing")
		_, err = w.app.SetDesign(ctx, design)
		eventtest.NoError(t, err)
		w.awaitNew(t, "a background")
		writeGradient(t, filepath.Join(branding, "rowing.png"))
		w.awaitNew(t, "the organiser's background")

		eventually(t, "the button shows the counters", func() (bool, string) {
			return compareDisplay(w.counters(t), w.picture) == otherScreen, "the picture stays"
		})
		w.do(t, host.Skip(10*time.Second))
		w.await(t, "the picture after the counters", plainPicture)

		off()
		w.restart(t, board)
		w.await(t, "the picture after a restart", plainPicture)
		w.wipe(t)
		w.restart(t, board)
		if !bytes.Equal(w.screenshot(t).Pix, blank.Pix) {
			t.Error("a wiped pin does not look like a new one")
		}
	})
}

// writeRowingRules writes rules whose only background is unlocked from the start. It is about noon in their zone, so no day ends.
func writeRowingRules(t *testing.T) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "rules.json")
	zone := fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12)
	eventtest.NoError(t, os.WriteFile(path, fmt.Appendf(nil, `{
		"name": "Harbour Games", "sports": [{"id": "rowing", "english": "Rowing"}], "friends_per_background": 3, "starter_backgrounds": 1,
		"medals": {"bronze": 10, "silver": 20, "gold": 40}, "time_zone": %q, "step_goal": 8000, "pending_for": "1h", "upload_grace": "1h"
	}`, zone), 0o600))
	return path
}

func writeGradient(t *testing.T, path string) {
	t.Helper()
	gradient := image.NewRGBA(image.Rect(0, 0, 256, 256))
	for i := range 256 * 256 {
		gradient.SetRGBA(i%256, i/256, color.RGBA{R: uint8(i % 256), G: uint8(i / 256), B: 160, A: 255})
	}
	var file bytes.Buffer
	eventtest.NoError(t, png.Encode(&file, gradient))
	eventtest.NoError(t, os.WriteFile(path, file.Bytes(), 0o600))
}

// wearer is a person who also uses an app.
type wearer struct {
	*person
	app       *client.Session
	bridgeLog *output
	pictureID []byte
	picture   *image.RGBA // decoded from the gateway's response
}

// redesign changes the shape of the default design.
func (w *wearer) redesign(t *testing.T) *cardv1.Design {
	t.Helper()
	mine, err := w.app.Design(t.Context())
	eventtest.NoError(t, err)
	design, shape := mine.GetDesign(), enamel.Shapes()[0]
	if design.GetShape() == shape {
		shape = enamel.Shapes()[1]
	}
	design.SetShape(shape)
	_, err = w.app.SetDesign(t.Context(), design)
	eventtest.NoError(t, err)
	return design
}

// openPacks waits for a pack, opens all packs and returns their pins.
func (w *wearer) openPacks(t *testing.T) (copies []*logv1.Copy) {
	t.Helper()
	eventually(t, "a pack is opened", func() (bool, string) {
		holdings, err := w.app.Holdings(t.Context(), 0)
		eventtest.NoError(t, err)
		for i := range holdings.GetPacks() {
			pack, err := w.app.OpenPack(t.Context(), holdings.GetNextPack()+i)
			eventtest.NoError(t, err)
			copies = append(copies, pack...)
		}
		return len(copies) > 0, holdings.String()
	})
	return copies
}

// awaitNew waits until the gateway draws another picture, and the pin shows it without a mark.
func (w *wearer) awaitNew(t *testing.T, what string) {
	t.Helper()
	var response *gatewayv1.GetWornPictureResponse
	var err error
	eventually(t, "the gateway draws "+what, func() (bool, string) {
		response, err = w.app.WornPicture(t.Context(), w.pictureID, 0)
		return len(response.GetPicture()) > 0, fmt.Sprint("error: ", err)
	})
	w.pictureID = response.GetId()
	w.picture, err = picture.Decode(response.GetPicture())
	eventtest.NoError(t, err)
	eventually(t, "the bridge has sent "+what, func() (bool, string) { // screenshots would slow the transfer down
		reports := strings.Split(w.bridgeLog.String(), `"the wearable is up to date" picture=`)
		return strings.HasPrefix(reports[len(reports)-1], fmt.Sprintf("%x", w.pictureID)), w.bridgeLog.String()
	})
	w.await(t, what, plainPicture)
}

func (w *wearer) await(t *testing.T, what string, want screen) {
	t.Helper()
	eventually(t, "the pin shows "+what, func() (bool, string) {
		got := compareDisplay(w.screenshot(t), w.picture)
		return got == want, fmt.Sprintf("got %s, want %s", got, want)
	})
}

func (w *wearer) restart(t *testing.T, board host.Board) {
	t.Helper()
	eventtest.NoError(t, w.Stop())
	w.Pin = startPin(t, board, string(w.Folder), w.log)
}

func (w *wearer) wipe(t *testing.T) {
	t.Helper()
	_, err := w.phone(t).Wipe(t.Context(), func() { w.do(t, host.Press()) })
	eventtest.NoError(t, err)
}

type screen string

const (
	plainPicture  screen = "the picture"
	markedPicture screen = "the picture with a mark"
	otherScreen   screen = "another screen"
)

var marksArea = image.Rect(175, 31, 231, 96)

// compareDisplay compares every pixel inside the rim, which the firmware smooths.
func compareDisplay(display *image.NRGBA, want *image.RGBA) screen {
	const centre, radius = picture.Size / 2, picture.Size/2 - 2
	result := plainPicture
	for i := range picture.Size * picture.Size {
		x, y := i%picture.Size, i/picture.Size
		switch {
		case (x-centre)*(x-centre)+(y-centre)*(y-centre) > radius*radius:
		case color.RGBA(display.NRGBAAt(x, y)) == want.RGBAAt(x, y):
		case image.Pt(x, y).In(marksArea):
			result = markedPicture
		default:
			return otherScreen
		}
	}
	return result
}

// transferBrake is a judge that can hold a transfer after its first chunk, by reporting that the pin is busy.
type transferBrake struct{ on, held atomic.Bool }

func (b *transferBrake) frame(_ *pinv1.ToPin, fromPin *pinv1.FromPin, raw []byte, pass func([]byte)) {
	if progress := fromPin.GetPictureProgress(); b.on.Load() && progress.GetOffset() > 0 && !progress.GetStored() {
		progress.SetWaitMs(50)
		payload, _ := proto.Marshal(fromPin) // it was just decoded
		raw = link.AppendFrame(nil, payload)
		b.held.Store(true)
	}
	pass(raw)
}

func (*transferBrake) call(_ string, _ any, do func() (any, error)) (any, error) { return do() }
