//go:build firmware

package e2e

import (
	"fmt"
	"image"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"pinfold/art/enamel"
	"pinfold/art/picture"
	"pinfold/art/wearable"
	"pinfold/client/link"
	"pinfold/firmware/host"
	"pinfold/internal/testkit/eventtest"
)

// TestPictureTraffic counts the bytes that a picture takes on the link, in both directions and with framing.
func TestPictureTraffic(t *testing.T) {
	eachBoard(t, func(t *testing.T, board host.Board) {
		conn, err := net.Dial("unix", newPerson(t, board).PhoneSocket())
		eventtest.NoError(t, err)
		counted := &countingConn{Conn: conn}
		phone := link.NewPhone(counted)
		defer phone.Close()
		send := func(drawn *image.RGBA) int64 {
			eventtest.NoError(t, phone.SendPicture(t.Context(), picture.Encode(drawn)))
			return counted.bytes.Swap(0)
		}

		var pins []int64
		rng := rand.New(rand.NewPCG(1, 0))
		pick := func(ids []string) string { return ids[rng.IntN(len(ids))] }
		for range 21 {
			pins = append(pins, send(wearable.Pin(enamel.Design{
				Shape: pick(enamel.Shapes()), Metal: pick(enamel.Metals()), Palette: pick(enamel.Palettes()),
				Pattern: pick(enamel.Patterns()), Motif: pick(enamel.Motifs()),
			}, nil, "")))
		}
		slices.Sort(pins)
		noise := noiseImage()
		for _, c := range []struct {
			what       string
			got, limit int64
		}{
			{fmt.Sprintf("median of %d catalogue pins", len(pins)), pins[len(pins)/2], 24_000},
			{"largest of them", slices.Max(pins), 64_000},
			{"noise", send(noise), 64_000},
			{"unchanged picture", send(noise), 100},
		} {
			t.Logf("%s: %d bytes", c.what, c.got)
			if c.got > c.limit {
				t.Errorf("%s: want at most %d bytes", c.what, c.limit)
			}
		}
	})
}

func noiseImage() *image.RGBA {
	noise := image.NewRGBA(image.Rect(0, 0, picture.Size, picture.Size))
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise.Pix) // never fails
	for alpha := 3; alpha < len(noise.Pix); alpha += 4 {
		noise.Pix[alpha] = 255
	}
	return noise
}

type countingConn struct {
	net.Conn
	bytes atomic.Int64
}

func (c *countingConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.bytes.Add(int64(n))
	return n, err
}

func (c *countingConn) Write(b []byte) (int, error) {
	n, err := c.Conn.Write(b)
	c.bytes.Add(int64(n))
	return n, err
}
