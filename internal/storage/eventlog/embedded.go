package eventlog

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/domain/fact"
)

// Embedded is a NATS server with JetStream inside this process. It fsyncs every batch before it answers.
//
// The server stages each batch in the stream's "batches" directory, and uses that copy to complete a batch that a crash interrupted.
// Staging in memory would be faster, but a power cut could then leave half a batch in the log.
type Embedded struct {
	server *server.Server
	unlock func() // called by Stop
	logger *slog.Logger
	dir    string

	writeError atomic.Pointer[string] // the first that the server logged

	mu       sync.Mutex
	tails    map[string]*tail // by the name of the stream
	joiners  map[string]*joiner
	appender *nats.Conn // of the joiners; nil = there is none yet
}

// startTimeout is how long an embedded server may take to recover its files and be ready.
const startTimeout = 30 * time.Second

// StartEmbedded starts a server that keeps its streams in dir. With listen empty it has no listener, and is reached
// through Connect only; otherwise it listens on that loopback port, for tests of several processes (-1 = any free one).
func StartEmbedded(dir string, listen int, logger *slog.Logger) (*Embedded, error) {
	store, err := LockStore(dir)
	if err != nil {
		return nil, err
	}
	e, err := store.start(listen, logger)
	if err != nil {
		store.Unlock()
		return nil, err
	}
	e.unlock = store.Unlock
	return e, nil
}

// Store is the locked directory of an embedded server. The lock lasts while servers stop and start on it.
type Store struct {
	dir  string
	lock *flock.Flock
}

// Start starts a server without a listener. The previous one must have stopped.
func (st *Store) Start(logger *slog.Logger) (*Embedded, error) { return st.start(0, logger) }

// Unlock releases the directory.
func (st *Store) Unlock() { _ = st.lock.Unlock() }

// maxStore replaces the server's default limit, which is derived from the free space at startup and ignores space that is freed later.
const maxStore = 1 << 60

func (st *Store) start(listen int, logger *slog.Logger) (*Embedded, error) {
	s, err := server.NewServer(&server.Options{
		ServerName: "pinfold",
		Host:       "127.0.0.1",
		Port:       listen,
		DontListen: listen == 0,
		NoSigs:     true,
		JetStream:  true,
		StoreDir:   st.dir,
		SyncAlways: true,

		JetStreamMaxStore: maxStore,
	})
	if err != nil {
		return nil, fmt.Errorf("embedded NATS: %w", err)
	}
	e := &Embedded{
		server: s, unlock: func() {}, logger: logger.With("component", "nats"), dir: st.dir,
		tails: map[string]*tail{}, joiners: map[string]*joiner{},
	}
	s.SetLoggerV2(serverLog{e}, false, false, false)
	s.Start()
	if !s.ReadyForConnections(startTimeout) {
		e.Stop()
		return nil, fmt.Errorf("embedded NATS: not ready within %v", startTimeout)
	}
	if !s.JetStreamEnabled() {
		e.Stop()
		return nil, errors.New("embedded NATS: JetStream did not start")
	}
	return e, nil
}

// ErrInUse is wrapped by the error of StartEmbedded if another server has locked the directory.
var ErrInUse = errors.New("in use by another process, such as pinfold up: stop it first")

// LockStore keeps a second server from the folder: the server itself does not, and two would damage the log. The lock ends
// with the process, however it ends.
func LockStore(dir string) (*Store, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("embedded NATS: %w", err)
	}
	lock := flock.New(filepath.Join(dir, "lock"))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, fmt.Errorf("embedded NATS: lock %s: %w", dir, err)
	}
	if !locked {
		return nil, fmt.Errorf("%s is %w", dir, ErrInUse)
	}
	return &Store{dir: dir, lock: lock}, nil
}

// Connect returns a new connection within the process. It is not pinged: there is no other server to go to, and this one
// answers behind what it writes to the disk, which on a busy machine is later than a frozen one is left.
func (e *Embedded) Connect() (*nats.Conn, error) {
	return nats.Connect("", append(options("pinfold", e.logger), nats.InProcessServer(e), nats.PingInterval(0))...)
}

// InProcessConn implements nats.InProcessConnProvider: by it a log knows who else reads it within the process.
func (e *Embedded) InProcessConn() (net.Conn, error) { return e.server.InProcessConn() }

// tail returns where the readers of the stream meet.
func (e *Embedded) tail(stream string) *tail {
	e.mu.Lock()
	defer e.mu.Unlock()
	t := e.tails[stream]
	if t == nil {
		t = newTail()
		e.tails[stream] = t
	}
	return t
}

// joiner returns where those who append to the stream meet.
func (e *Embedded) joiner(stream string) (*joiner, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if j := e.joiners[stream]; j != nil {
		return j, nil
	}
	if e.appender == nil {
		nc, err := e.Connect()
		if err != nil {
			return nil, fmt.Errorf("embedded NATS: %w", err)
		}
		e.appender = nc
	}
	js, err := jetstream.New(e.appender)
	if err != nil {
		return nil, fmt.Errorf("embedded NATS: %w", err)
	}
	j := &joiner{publish: func(msgs []*nats.Msg) (fact.Seq, error) { return publishJoined(js, msgs) }, nc: e.appender}
	e.joiners[stream] = j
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

// URL returns where the server listens.
func (e *Embedded) URL() string { return e.server.ClientURL() }

// Stop ends the server after it has written what it holds.
func (e *Embedded) Stop() {
	e.mu.Lock()
	if e.appender != nil {
		e.appender.Close()
	}
	e.mu.Unlock()
	e.server.Shutdown()
	e.server.WaitForShutdown()
	e.unlock()
}

// WriteError returns an error once the server has failed to write a stream. That stream then refuses writes until the server restarts.
func (e *Embedded) WriteError() error {
	if text := e.writeError.Load(); text != nil {
		return errors.New(*text)
	}
	if !e.server.JetStreamEnabled() {
		return errors.New("NATS has disabled JetStream")
	}
	return nil
}

// serverLog passes on what an operator should know; the server's notices are about itself only.
type serverLog struct{ *Embedded }

// Errorf also records write errors. The server's health check misses those of background writes.
func (l serverLog) Errorf(format string, v ...any) {
	text := fmt.Sprintf(format, v...)
	if strings.Contains(strings.ToLower(text), "critical write error") {
		l.writeError.CompareAndSwap(nil, &text)
	}
	l.logger.Error(text)
}

func (l serverLog) Warnf(format string, v ...any)  { l.logger.Warn(fmt.Sprintf(format, v...)) }
func (l serverLog) Fatalf(format string, v ...any) { l.logger.Error(fmt.Sprintf(format, v...)) }
func (l serverLog) Noticef(string, ...any)         {}
func (l serverLog) Debugf(string, ...any)          {}
func (l serverLog) Tracef(string, ...any)          {}
