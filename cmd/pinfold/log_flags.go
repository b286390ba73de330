package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/nats-io/nats.go"

	"pinfold/internal/eventlog"
)

// logFlags say which log a command reads.
type logFlags struct {
	Data  string `help:"Data directory of 'pinfold up', which may be running." default:"pinfold-data" type:"path"`
	NATS  string `name:"nats" help:"Use the log in this NATS cluster instead of the one in --data. Separate server URLs with commas. PINFOLD_NATS is ignored, so that it cannot override --data." env:"-" placeholder:"URL,..."`
	Games string `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	loginFlags
}

// Validate implements kong.Validatable.
func (f logFlags) Validate() error { return eventlog.CheckGames(f.Games) }

// open opens the log, which is only read, until closeLog is called.
func (f logFlags) open(s *session) (log eventlog.Log, closeLog func(), err error) {
	nc, closeLog, err := f.connect(s)
	if err != nil {
		return nil, nil, err
	}
	found, err := eventlog.Open(s.ctx, nc, f.Games)
	if err != nil {
		closeLog()
		return nil, nil, interrupted(err)
	}
	return found, closeLog, nil
}

// connect connects to where the log is.
func (f logFlags) connect(s *session) (*nats.Conn, func(), error) {
	if f.NATS != "" {
		return f.openCluster(s)
	}
	nc, closeLog, err := f.openFolder(s)
	if errors.Is(err, eventlog.ErrInUse) && f.running() {
		return f.openRunning(s)
	}
	return nc, closeLog, err
}

// running reports whether pinfold up or pinfold demo is serving the data directory.
func (f logFlags) running() bool { return eventlog.Shared(filepath.Join(f.Data, "log")) }

// openRunning connects to the log of the running server. If that server stops, the command is interrupted.
func (f logFlags) openRunning(s *session) (*nats.Conn, func(), error) {
	nc, err := eventlog.ConnectShared(filepath.Join(f.Data, "log"), quiet(s))
	if err != nil {
		return nil, nil, fmt.Errorf("connect to the server that uses %s: %w", f.Data, err)
	}
	outer := s.ctx
	ctx, cancel := context.WithCancel(outer)
	s.ctx = ctx
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		if eventlog.UntilClosed(ctx, nc) != nil {
			quiet(s).Error("the server stopped before this command finished: run the command again", "data", f.Data)
			cancel()
		}
	}()
	return nc, func() {
		cancel()
		<-watched
		nc.Close()
		s.ctx = outer
	}, nil
}

func (f logFlags) openCluster(s *session) (*nats.Conn, func(), error) {
	nc, err := f.login(f.NATSKey).Connect(f.NATS, "pinfold audit", false, quiet(s))
	if err != nil {
		return nil, nil, fmt.Errorf("NATS at %s: %w", withoutSecrets(f.NATS), err)
	}
	return nc, nc.Close, nil
}

// openFolder starts a NATS server of its own on the folder, which no other pinfold may use meanwhile.
func (f logFlags) openFolder(s *session) (*nats.Conn, func(), error) {
	folder := filepath.Join(f.Data, "log")
	if _, err := os.Stat(filepath.Join(folder, "jetstream")); err != nil {
		return nil, nil, fmt.Errorf("no log in %s: %w", f.Data, err)
	}
	embedded, err := eventlog.StartEmbedded(folder, 0, quiet(s))
	if err != nil {
		return nil, nil, err
	}
	nc, err := embedded.Connect()
	if err != nil {
		embedded.Stop()
		return nil, nil, err
	}
	return nc, func() { nc.Close(); embedded.Stop() }, nil
}
