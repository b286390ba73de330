package host

import (
	"context"
	"fmt"
	"image"
	"sync"

	"pinfold/client/link"
)

// Mirror is a live copy of a pin's display. Its zero value is a black display. It is safe for concurrent use.
type Mirror struct {
	mu      sync.Mutex
	display Display
	version uint64
}

// Follow copies the pin's display until ctx is done or the connection fails, and returns the reason. The pin serves one viewer at a time,
// so [Folder.Screenshot] blocks meanwhile.
func (m *Mirror) Follow(ctx context.Context, pin Folder) error {
	conn, err := pin.dial(ctx, displaySocket)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := pin.Do(ctx, Redraw()); err != nil {
		return err
	}
	for in := link.NewReader(conn, link.MaxDatagram); ; {
		frame, err := in.Next()
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			return fmt.Errorf("mirror: %w", err)
		}
		if err := m.draw(frame); err != nil {
			return err
		}
	}
}

func (m *Mirror) draw(frame []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.version++
	return m.display.draw(frame)
}

// Version returns a number that grows whenever the pin draws.
func (m *Mirror) Version() uint64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.version
}

// Image returns a copy of the current display.
func (m *Mirror) Image() *image.NRGBA {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.display.Image()
}
