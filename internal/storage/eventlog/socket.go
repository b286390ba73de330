package eventlog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"pinfold/internal/platform/retry"
)

// socketName is the Unix socket, in the log directory, through which other processes reach a running embedded server.
// It has no login: whoever may open it may also open the log's files.
const socketName = "nats.sock"

// maxSocketPath is the longest socket path that every supported system accepts.
const maxSocketPath = 103

// withSocketPath calls use with a path to the socket in dir. On Linux the path is short enough however deep dir is.
func withSocketPath(dir string, use func(path string) error) error {
	path := filepath.Join(dir, socketName)
	if len(path) <= maxSocketPath || runtime.GOOS != "linux" {
		return use(path)
	}
	opened, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer opened.Close()
	return use(fmt.Sprintf("/proc/self/fd/%d/%s", opened.Fd(), socketName))
}

// Share lets other processes connect with [ConnectShared] until stop is called, which must happen before the server stops.
func (p *InProcess) Share() (stop func(), err error) {
	path := filepath.Join(p.dir, socketName)
	// This process holds the directory's lock, so an existing socket was left by one that crashed.
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("remove the stale socket: %w", err)
	}
	var listener *net.UnixListener
	if err := withSocketPath(p.dir, func(short string) (err error) {
		listener, err = net.ListenUnix("unix", &net.UnixAddr{Name: short})
		return err
	}); err != nil {
		return nil, fmt.Errorf("create %s: %w", path, err)
	}
	listener.SetUnlinkOnClose(false) // the short path is no longer valid
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(err, listener.Close(), os.Remove(path))
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for failures := 0; ; {
			if conn, err := listener.Accept(); err == nil {
				failures = 0
				running.Go(func() { p.relay(ctx, conn) })
			} else if failures++; !acceptBackoff.Wait(ctx, failures) {
				return
			}
		}
	})
	return func() {
		cancel()
		_ = listener.Close()
		running.Wait()
		_ = os.Remove(path)
	}, nil
}

// acceptBackoff applies while the process is out of file descriptors.
var acceptBackoff = retry.Backoff{First: 10 * time.Millisecond, Max: time.Second}

// relay copies between a client and the server until either closes or the context ends.
func (p *InProcess) relay(ctx context.Context, client net.Conn) {
	server, err := p.InProcessConn()
	if err != nil {
		_ = client.Close()
		return
	}
	hangUp := func() { _, _ = client.Close(), server.Close() }
	defer context.AfterFunc(ctx, hangUp)()
	var copying sync.WaitGroup
	copying.Go(func() { _, _ = io.Copy(server, client); hangUp() })
	copying.Go(func() { _, _ = io.Copy(client, server); hangUp() })
	copying.Wait()
}

// ConnectShared connects to the embedded server that another process runs on dir and shares. It does not reconnect: when that process
// stops, the connection closes. Like [InProcess.Connect], it sends no pings.
func ConnectShared(dir string, logger *slog.Logger) (*nats.Conn, error) {
	return nats.Connect("", append(options("pinfold command", logger),
		nats.InProcessServer(sharedDir(dir)), nats.PingInterval(0), nats.NoReconnect(), nats.Timeout(embeddedTimeout))...)
}

// Shared reports whether a running server shares dir.
func Shared(dir string) bool {
	conn, err := sharedDir(dir).InProcessConn()
	if err == nil {
		_ = conn.Close()
	}
	return err == nil
}

// sharedDir is a log directory with a socket.
type sharedDir string

// InProcessConn implements nats.InProcessConnProvider.
func (dir sharedDir) InProcessConn() (conn net.Conn, err error) {
	err = withSocketPath(string(dir), func(path string) (err error) {
		conn, err = net.DialUnix("unix", nil, &net.UnixAddr{Name: path})
		return err
	})
	return conn, err
}
