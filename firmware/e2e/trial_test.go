//go:build firmware

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/client/link"
	"pinfold/firmware/host"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

const (
	// settle is longer than a prompt must have been shown for a press to count (PHONE_SETTLE_MS in firmware/core/phone.h).
	// A board that is emulated on a busy machine has a slower clock.
	settle = 3 * time.Second
	// glance is how long a person looks at a pin to see whether it asks for the button.
	glance = time.Second
)

// tokyo is the zone of the Games.
var tokyo = time.FixedZone("JST", 9*60*60)

// trial is a person with a pin and a phone, while things go wrong between these and the gateway.
type trial struct {
	*person
	nature
	*watch
	games   *games
	friend  *client.Pin
	theirs  *client.Session // the friend's
	between *between
	day     string        // on which the pin counted
	steps   uint32        // that it reported
	idle    []byte        // the picture while nobody asks for the button
	running *process      // the phone
	ended   chan *process // phones that did
}

// newTrial makes a pin that has counted steps, and perhaps tapped a friend's. Only then its phone comes.
func newTrial(t *testing.T, board host.Board, g *games, run int, rng *rand.Rand, hits *hits) *trial {
	t.Helper()
	r := &trial{
		watch: newWatch(t, drawFaults(run, rng), hits), nature: drawNature(rng), person: newPerson(t, board), games: g,
		ended: make(chan *process, 10),
	}
	r.befriend(t)
	if r.calls(beginSession) || r.calls(openSession) { // which is for a pin that is paired: it had another phone
		r.wearer = r.enter(t, g).Wearer().String()
	}
	r.walkYesterday(t)
	if !r.late {
		r.meet(t)
	}
	if r.inDark {
		if _, err := r.Await(t.Context(), func(s host.Seen) bool { return s.Tap == 0 }); err != nil { // it says "friends!" for a while
			t.Fatal(err)
		}
		r.idle = r.picture(t)
	}
	r.between = startBetween(t, r.person, g, r.watch)
	r.kill, r.hangUp = r.killPhone, r.between.hangUp
	return r
}

// befriend makes a pin in software that the gateway knows.
func (r *trial) befriend(t *testing.T) {
	t.Helper()
	r.friend = client.NewPin()
	r.games.register(t, r.friend.Key())
	press := func(c client.Challenge) client.Signed { return r.friend.Prove(c, client.Now()) }
	var err error
	if r.theirs, err = r.games.Enter(t.Context(), client.NewApp(), r.friend.ID(), press, nil); err != nil {
		t.Fatal(err)
	}
}

// walkYesterday lets the pin report the steps of two quarter hours.
func (r *trial) walkYesterday(t *testing.T) {
	t.Helper()
	phone := r.phone(t)
	defer phone.Close()
	now := time.Now().In(tokyo)
	noon := time.Date(now.Year(), now.Month(), now.Day()-1, 12, 1, 0, 0, tokyo)
	r.day = noon.Format(time.DateOnly)
	samples := host.Walk(60)
	for slot, part := range [][]host.Sample{samples[:len(samples)/2], samples[len(samples)/2:]} {
		r.setTime(t, phone, noon.Add(time.Duration(slot)*fact.SlotLength))
		r.do(t, host.Accelerometer(part)...)
		r.look(t) // it has taken all of them
	}
	r.setTime(t, phone, now)
	var reports []*pinv1.Statement
	eventually(t, "the pin holds both reports", func() (bool, string) {
		var err error
		reports, err = phone.Fetch(t.Context(), link.MaxFetch, 0)
		return err == nil && len(reports) == 2, fmt.Sprint(len(reports), " statements, ", err)
	})
	for _, s := range reports {
		report, err := statement.ParseStepReport(s.GetStatement())
		if err != nil || report.Steps[0] == 0 {
			t.Fatalf("the pin holds %+v, %v: want a report of steps", report, err)
		}
		r.steps += uint32(report.Steps[0])
		r.signed(s.GetStatement())
	}
}

func (r *trial) setTime(t *testing.T, phone *link.Phone, to time.Time) {
	t.Helper()
	if _, err := phone.SetTime(t.Context(), link.TimeOf(to)); err != nil {
		t.Fatal(err)
	}
}

// look returns what is seen of the pin.
func (r *trial) look(t *testing.T) host.Seen {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	seen, err := r.Look(ctx)
	if err != nil {
		t.Fatal(err)
	}
	return seen
}

// meet lets the pin tap that of a friend, until it holds both halves.
func (r *trial) meet(t *testing.T) {
	t.Helper()
	conn, err := r.Peer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(patience)) // a closed connection says so when it is used
	side, in := r.friend.Approach(), link.NewReader(conn, link.MaxDatagram)
	var ours, theirs []byte // datagrams of both halves
	r.do(t, host.Near(true))
	for ours == nil || theirs == nil || r.look(t).Taps == 0 {
		datagram, err := in.Next()
		if err != nil {
			t.Fatalf("the pin taps nobody: %v", err)
		}
		if _, ok := parseHalf(datagram); ok {
			theirs = bytes.Clone(datagram)
		}
		hello, ok := parseHello(datagram)
		if !ok {
			continue
		}
		if ours == nil {
			half, err := side.Sign(hello, client.Now())
			if err != nil {
				t.Fatal(err)
			}
			ours = halfDatagram(half)
		}
		// It may have gone away, as the next datagram says.
		_, _ = conn.Write(link.AppendFrame(link.AppendFrame(nil, helloDatagram(side.Hello())), ours))
	}
	r.do(t, host.Near(false))
	r.signed(ours[1 : 1+statement.HalfSize])
	r.signed(theirs[1 : 1+statement.HalfSize])
}

// play lets the phone pair the pin and deliver what it holds, whatever happens, and judges the end.
func (r *trial) play(t *testing.T) {
	t.Helper()
	defer r.tell(t)
	r.hits.addRun()
	r.startPhone(t)
	defer func() {
		r.running.kill()
		<-r.running.done // it says nothing more
	}()
	deadline, met := time.After(patience), !r.late
	var press <-chan time.Time
	for {
		select {
		case <-r.changed:
		case <-press:
			r.press(t)
		case f := <-r.broken:
			press = nil
			r.recover(t, f)
		case p := <-r.ended:
			if !p.killed.Load() {
				t.Fatalf("the bridge ended: %v", p.err)
			}
		case <-deadline:
			t.Fatalf("after %v the pin is not paired, or holds something yet", patience)
		}
		switch now := r.state(); {
		case now.asked && !now.pressed && press == nil:
			press = time.After(r.hesitation)
		case now.paired && !met:
			r.meet(t)
			met = true
			r.change()
		case now.done && met:
			r.judge(t)
			return
		}
	}
}

// recover does what a person does where the phone or the link is gone, until it is back.
func (r *trial) recover(t *testing.T, f fault) {
	t.Helper()
	if now := r.state(); r.inDark && now.proving && !now.pressed && r.asksInDark(t) {
		r.press(t)
		r.hits.addInDark()
	}
	<-time.After(f.gone)
	if f.kill {
		<-r.running.done
		r.startPhone(t)
	}
	r.mended()
	r.between.mend()
}

// asksInDark reports whether the pin asks for a press of the button while no phone is there, and has for long enough.
func (r *trial) asksInDark(t *testing.T) bool {
	t.Helper()
	for end := time.Now().Add(glance); time.Now().Before(end); {
		if !bytes.Equal(r.picture(t), r.idle) {
			<-time.After(settle) // a press before would not count
			return true
		}
	}
	return false
}

// picture returns what the pin shows, but for the line of the steps: they begin at 0 once a phone has told the pin the day.
func (r *trial) picture(t *testing.T) []byte {
	t.Helper()
	p := r.screenshot(t)
	clear(p.Pix[150*p.Stride : 185*p.Stride])
	return p.Pix
}

func (r *trial) press(t *testing.T) {
	t.Helper()
	r.pressing(func() { r.do(t, host.Press()) })
}

// judge looks at the end: the pin holds nothing, and all that it held has had its effect, once.
func (r *trial) judge(t *testing.T) {
	t.Helper()
	r.finish()
	if err := r.running.stop(); err != nil {
		t.Errorf("the bridge ended: %v", err)
	}
	r.between.end()
	phone := r.phone(t)
	defer phone.Close()
	if info, err := phone.Hello(t.Context()); err != nil || info.GetRecords() != 0 {
		t.Errorf("the pin holds %d statements, %v: want none", info.GetRecords(), err)
	}
	gateway, ctx := gatewayv1.NewGatewayServiceClient(r.games.Conn()), r.inNameOfPhone(t.Context())
	eventually(t, "each has one friend", func() (bool, string) {
		own, err := gateway.GetFace(ctx, &gatewayv1.GetFaceRequest{})
		theirs, theirErr := r.theirs.Face(t.Context(), 0)
		return own.GetFriends() == 1 && theirs.GetFriends() == 1, fmt.Sprint(own, theirs, errors.Join(err, theirErr))
	})
	eventually(t, "the gateway knows the steps", func() (bool, string) {
		got, err := gateway.GetDay(ctx, stepsv1.GetDayRequest_builder{Day: r.day}.Build())
		n := got.GetDay().GetSteps()
		if n > r.steps {
			t.Fatalf("the gateway knows %d steps: the pin reported %d", n, r.steps)
		}
		return err == nil && n == r.steps, fmt.Sprintf("%d of %d, %v", n, r.steps, err)
	})
}

// process is a bridge that runs.
type process struct {
	cmd    *exec.Cmd
	killed atomic.Bool
	err    error // once it is done
	done   chan struct{}
}

// startPhone starts the bridge, with the memory that it had.
func (r *trial) startPhone(t *testing.T) {
	t.Helper()
	p := &process{done: make(chan struct{}), cmd: exec.Command(program, "bridge", "--pin", "unix:"+r.between.socket,
		"--gateway", r.between.gateway, "--register", "--token", r.games.token, "--memory", r.memory)}
	p.cmd.Stderr = &lines{take: r.says}
	r.mu.Lock() // nobody kills the one before in its place
	err := p.cmd.Start()
	if err == nil {
		r.running = p
	}
	r.mu.Unlock()
	if err != nil {
		t.Fatal(err)
	}
	go func() {
		p.err = p.cmd.Wait()
		close(p.done)
		r.ended <- p
	}()
}

func (r *trial) killPhone() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.running.kill()
}

// kill kills the process, whatever it does.
func (p *process) kill() {
	p.killed.Store(true)
	_ = p.cmd.Process.Kill() // it may have ended already
}

// stop asks it to end.
func (p *process) stop() error {
	p.killed.Store(true)
	_ = p.cmd.Process.Signal(syscall.SIGTERM) // it may have ended already, which err says
	<-p.done
	return p.err
}

// lines gives whole lines of what is written.
type lines struct {
	take func(line string)
	rest []byte
}

// Write implements io.Writer.
func (l *lines) Write(b []byte) (int, error) {
	l.rest = append(l.rest, b...)
	for {
		line, rest, ok := bytes.Cut(l.rest, []byte("\n"))
		if !ok {
			return len(b), nil
		}
		l.rest = rest
		l.take(string(line))
	}
}
