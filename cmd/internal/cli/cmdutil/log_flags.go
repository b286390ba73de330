package cmdutil

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/nats-io/nats.go"

	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// LogFlags select the log that a command reads.
type LogFlags struct {
	Data  string `help:"Data directory of 'pinfold up'. The server can be running or stopped." default:"pinfold-data" type:"path"`
	NATS  string `name:"nats" help:"Use the log in this NATS cluster instead of the log in --data. Separate server URLs with commas. This command ignores the environment variable PINFOLD_NATS." env:"-" placeholder:"URL,..."`
	Games string `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	LoginFlags
}

// Validate implements kong.Validatable.
func (f LogFlags) Validate() error { return eventlog.CheckGames(f.Games) }

// Open opens the log for reading. Call closeLog when done.
func (f LogFlags) Open(s *Env) (log eventlog.Log, closeLog func(), err error) {
	nc, closeLog, err := f.Connect(s)
	if err != nil {
		return nil, nil, err
	}
	found, err := eventlog.Open(s.Ctx, nc, f.Games)
	if err != nil {
		closeLog()
		return nil, nil, Interrupted(err)
	}
	return found, closeLog, nil
}

// Connect connects to the NATS server that stores the log.
func (f LogFlags) Connect(s *Env) (*nats.Conn, func(), error) {
	if f.NATS != "" {
		return f.OpenCluster(s)
	}
	nc, closeLog, err := f.OpenDataDir(s)
	if errors.Is(err, natsd.ErrInUse) && f.Running() {
		return f.openRunning(s)
	}
	return nc, closeLog, err
}

// Running reports whether pinfold up or pinfold demo is serving the data directory.
func (f LogFlags) Running() bool { return eventlog.Shared(filepath.Join(f.Data, "log")) }

// openRunning connects to the log of the running server. If that server stops, the command is interrupted.
func (f LogFlags) openRunning(s *Env) (*nats.Conn, func(), error) {
	nc, err := eventlog.ConnectShared(filepath.Join(f.Data, "log"), quiet(s))
	if err != nil {
		return nil, nil, fmt.Errorf("connect to the server that uses %s: %w", f.Data, err)
	}
	outer := s.Ctx
	ctx, cancel := context.WithCancel(outer)
	s.Ctx = ctx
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
		s.Ctx = outer
	}, nil
}

// OpenCluster connects to the servers given by --nats.
func (f LogFlags) OpenCluster(s *Env) (*nats.Conn, func(), error) {
	nc, err := f.Login(f.NATSKey).Connect(f.NATS, "pinfold audit", false, quiet(s))
	if err != nil {
		return nil, nil, fmt.Errorf("NATS at %s: %w", RedactURLs(f.NATS), err)
	}
	return nc, nc.Close, nil
}

// OpenDataDir starts an embedded NATS server on the data directory, which no other process may use meanwhile.
func (f LogFlags) OpenDataDir(s *Env) (*nats.Conn, func(), error) {
	folder := filepath.Join(f.Data, "log")
	if _, err := os.Stat(filepath.Join(folder, "jetstream")); err != nil {
		return nil, nil, fmt.Errorf("no log in %s: %w", f.Data, err)
	}
	embedded, err := natsd.StartEmbedded(folder, 0, quiet(s))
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

// OpenKeyList opens the list of checkpoint keys that is stored with the log.
func (f LogFlags) OpenKeyList(s *Env) (list *notary.Bucket, closeList func(), err error) {
	nc, closeList, err := f.Connect(s)
	if err != nil {
		return nil, nil, err
	}
	list, err = notary.OpenBucket(s.Ctx, nc, f.Games)
	if err != nil {
		closeList()
		return nil, nil, Interrupted(err)
	}
	return list, closeList, nil
}
