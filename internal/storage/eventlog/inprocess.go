package eventlog

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/domain/fact"
)

// InProcess connects to a NATS server in this process. Logs that are opened on its connections share their reads and appends.
type InProcess struct {
	server nats.InProcessConnProvider
	dir    string
	logger *slog.Logger

	mu       sync.Mutex
	tails    map[string]*tail // by the name of the stream
	joiners  map[string]*joiner
	appender *nats.Conn // of the joiners; nil = there is none yet
}

// NewInProcess prepares connections to a server that stores its streams in dir.
func NewInProcess(server nats.InProcessConnProvider, dir string, logger *slog.Logger) *InProcess {
	return &InProcess{server: server, dir: dir, logger: logger, tails: map[string]*tail{}, joiners: map[string]*joiner{}}
}

// Connect returns a new connection within the process. It is not pinged: there is no other server to go to, and this one
// answers behind what it writes to the disk, which on a busy machine is later than a frozen one is left.
func (p *InProcess) Connect() (*nats.Conn, error) {
	return nats.Connect("", append(options("pinfold", p.logger), nats.InProcessServer(p), nats.PingInterval(0))...)
}

// InProcessConn implements nats.InProcessConnProvider: by it a log knows who else reads it within the process.
func (p *InProcess) InProcessConn() (net.Conn, error) { return p.server.InProcessConn() }

// tail returns where the readers of the stream meet.
func (p *InProcess) tail(stream string) *tail {
	p.mu.Lock()
	defer p.mu.Unlock()
	t := p.tails[stream]
	if t == nil {
		t = newTail()
		p.tails[stream] = t
	}
	return t
}

// joiner returns where those who append to the stream meet.
func (p *InProcess) joiner(stream string) (*joiner, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if j := p.joiners[stream]; j != nil {
		return j, nil
	}
	if p.appender == nil {
		nc, err := p.Connect()
		if err != nil {
			return nil, fmt.Errorf("embedded NATS: %w", err)
		}
		p.appender = nc
	}
	js, err := jetstream.New(p.appender)
	if err != nil {
		return nil, fmt.Errorf("embedded NATS: %w", err)
	}
	j := &joiner{publish: func(msgs []*nats.Msg) (fact.Seq, error) { return publishJoined(js, msgs) }, nc: p.appender}
	p.joiners[stream] = j
	return j, nil
}

// publishJoined stores a joiner's messages atomically.
func publishJoined(js jetstream.JetStream, msgs []*nats.Msg) (fact.Seq, error) {
	ctx, cancel := context.WithTimeout(context.Background(), embeddedTimeout)
	defer cancel()
	if len(msgs) == 1 && msgs[0].Header.Get(jetstreamext.BatchIDHeader) == "" { // it was not in a batch that failed
		return publishAlone(ctx, js, msgs[0])
	}
	return publishBatch(ctx, js, msgs)
}

// CloseAppender closes the connection that the logs share for appends. Call it before the server stops.
func (p *InProcess) CloseAppender() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.appender != nil {
		p.appender.Close()
	}
}
