package host

import (
	"math/rand/v2"
	"net"
	"sync"
	"time"

	"pinfold/client/link"
)

// AirConfig sets the faults that an [Air] applies to each datagram. The zero value delivers every datagram once, in order and without
// delay.
type AirConfig struct {
	Loss      float64       // probability that a datagram is lost, from 0 to 1
	Duplicate float64       // probability that a datagram is delivered twice, from 0 to 1
	MaxDelay  time.Duration // upper bound of each datagram's random delay, which can reorder datagrams
	Seed      uint64        // seed for the faults; each sender gets its own random sequence
}

// Air simulates the radio between emulated pins. It forwards each datagram that a pin sends to all pins that are near it. Air is safe for
// concurrent use.
type Air struct {
	config AirConfig

	mu       sync.Mutex
	stations []*Station
	near     map[[2]*Station]bool
	closed   bool
	pending  sync.WaitGroup
}

// Station is one pin's connection to an [Air]. [Air.Join] creates it.
type Station struct {
	air  *Air
	conn net.Conn
	rng  *rand.Rand // of what it sends

	writing sync.Mutex
	mu      sync.Mutex
	heard   []func(datagram []byte)
}

// airPatience is how long the air waits for a pin that does not listen before it drops a datagram.
const airPatience = time.Second

// NewAir returns a simulated radio that loses, duplicates and delays datagrams as c specifies. Add pins to it with [Air.Join].
func NewAir(c AirConfig) *Air {
	return &Air{config: c, near: map[[2]*Station]bool{}}
}

// Join adds a pin to the simulated radio and takes ownership of conn, a connection from [Folder.Peer]. The pin is out of range of all other
// pins until [Air.Near] is called.
func (a *Air) Join(conn net.Conn) *Station {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := &Station{air: a, conn: conn, rng: rand.New(rand.NewPCG(a.config.Seed, uint64(len(a.stations))))}
	a.stations = append(a.stations, s)
	a.pending.Add(1)
	go s.read()
	return s
}

// Near sets whether the pins s and t are in radio range, so that they receive each other's datagrams. It does not trigger the pins'
// proximity sensors. To trigger a sensor, pass the command from the package-level function [Near] to [Folder.Do].
func (a *Air) Near(s, t *Station, near bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.near[[2]*Station{s, t}], a.near[[2]*Station{t, s}] = near, near
}

// Close disconnects all pins from the simulated radio. It first gives each pin up to a second to read the datagrams already sent to that
// pin. Close returns once no datagram is in flight.
func (a *Air) Close() {
	a.mu.Lock()
	a.closed = true
	for _, s := range a.stations {
		s.hangUp()
	}
	a.mu.Unlock()
	a.pending.Wait()
}

// hangUp lets the pin read up to the end, and then close its own. A connection closed at both ends at once loses what
// QEMU has not read yet.
func (s *Station) hangUp() {
	_ = s.conn.SetReadDeadline(time.Now().Add(airPatience)) // a closed connection has ended
	if c, ok := s.conn.(interface{ CloseWrite() error }); !ok || c.CloseWrite() != nil {
		_ = s.conn.Close() // it may have ended already
	}
}

// Heard registers f as an observer of the datagrams that this station's pin receives from other pins. The station calls f after it has
// written each datagram to the pin.
func (s *Station) Heard(f func(datagram []byte)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.heard = append(s.heard, f)
}

// Send writes raw bytes directly to the pin's radio link, without framing or simulated faults. Tests use it to inject malformed input. Send
// fails if the write blocks for more than a second.
func (s *Station) Send(raw []byte) error {
	s.writing.Lock()
	defer s.writing.Unlock()
	_ = s.conn.SetWriteDeadline(time.Now().Add(airPatience)) // a closed connection says so when it is written to
	_, err := s.conn.Write(raw)
	return err
}

func (s *Station) read() {
	defer s.air.pending.Done()
	defer s.conn.Close()
	in := link.NewReader(s.conn, link.MaxDatagram)
	for {
		datagram, err := in.Next()
		if err != nil {
			return
		}
		s.air.carry(s, append([]byte(nil), datagram...))
	}
}

// carry sends a datagram of a station to those near it. In air without delay, what a station sends arrives in its order.
func (a *Air) carry(from *Station, datagram []byte) {
	for _, at := range a.draw(from) {
		if a.config.MaxDelay == 0 {
			at.to.hear(datagram)
			a.pending.Done()
			continue
		}
		time.AfterFunc(at.delay, func() {
			defer a.pending.Done()
			at.to.hear(datagram)
		})
	}
}

// arrival is one of a datagram. It is counted as pending.
type arrival struct {
	to    *Station
	delay time.Duration
}

// draw draws what becomes of a datagram.
func (a *Air) draw(from *Station) (all []arrival) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, to := range a.stations {
		if a.closed || !a.near[[2]*Station{from, to}] {
			continue
		}
		if from.rng.Float64() < a.config.Loss {
			continue
		}
		times := 1
		if from.rng.Float64() < a.config.Duplicate {
			times = 2
		}
		for range times {
			a.pending.Add(1)
			all = append(all, arrival{to, time.Duration(from.rng.Float64() * float64(a.config.MaxDelay))})
		}
	}
	return all
}

func (s *Station) hear(datagram []byte) {
	if s.Send(link.AppendFrame(nil, datagram)) != nil {
		return // it does not listen: the datagram is lost, as in any air
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.heard {
		f(datagram)
	}
}
