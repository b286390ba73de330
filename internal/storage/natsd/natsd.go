// Package natsd runs a NATS server inside the process. It is separate from eventlog so that only its users link the server.
package natsd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gofrs/flock"
	"github.com/nats-io/nats-server/v2/server"

	"pinfold/internal/storage/eventlog"
)

// Embedded is a NATS server with JetStream inside this process. It fsyncs every batch before it answers.
//
// The server stages each batch in the stream's "batches" directory, and uses that copy to complete a batch that a crash interrupted.
// Staging in memory would be faster, but a power cut could then leave half a batch in the log.
type Embedded struct {
	*eventlog.InProcess

	server *server.Server
	unlock func() // called by Stop
	logger *slog.Logger

	writeError atomic.Pointer[string] // the first that the server logged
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
	logger = logger.With("component", "nats")
	e := &Embedded{InProcess: eventlog.NewInProcess(s, st.dir, logger), server: s, unlock: func() {}, logger: logger}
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

// URL returns where the server listens.
func (e *Embedded) URL() string { return e.server.ClientURL() }

// Stop ends the server after it has written what it holds.
func (e *Embedded) Stop() {
	e.CloseAppender()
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
