package serve

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"time"
)

// handshaker is a listener that returns TLS connections only after their handshake, which runs on a short-lived goroutine.
//
// net/http would run the handshake on the goroutine that serves the connection. That grows its stack to 16 KiB, and HTTP/2 then
// uses just too much of it for the runtime to shrink it again.
type handshaker struct {
	*secured
	logger   *slog.Logger
	closed   <-chan struct{}
	stop     context.CancelFunc
	accepted chan acceptance
}

type acceptance struct {
	conn net.Conn
	err  error
}

// withHandshakes wraps a TLS listener in a handshaker, and returns any other listener unchanged. The caller must close the result.
func withHandshakes(ctx context.Context, l net.Listener, logger *slog.Logger) net.Listener {
	inner, ok := l.(*secured)
	if !ok {
		return l
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(ctx))
	h := &handshaker{secured: inner, logger: logger, closed: ctx.Done(), stop: stop, accepted: make(chan acceptance)}
	go h.run(ctx)
	return h
}

func (h *handshaker) run(ctx context.Context) {
	for ctx.Err() == nil {
		if conn, err := h.Listener.Accept(); err != nil {
			h.offer(acceptance{err: err}) // the server decides whether to back off or to stop
		} else {
			go h.handshake(ctx, tls.Server(conn, h.config))
		}
	}
}

func (h *handshaker) handshake(ctx context.Context, conn *tls.Conn) {
	_ = conn.SetDeadline(time.Now().Add(headTime)) // the server resets it; on a closed connection the handshake fails too
	err := conn.HandshakeContext(ctx)
	if err == nil && h.offer(acceptance{conn: conn}) {
		return
	}
	if plain, ok := errors.AsType[tls.RecordHeaderError](err); ok && plain.Conn != nil {
		_, _ = io.WriteString(plain.Conn, "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n")
	}
	if err != nil {
		h.logger.Debug("TLS handshake failed", "client", conn.RemoteAddr().String(), "error", err)
	}
	_ = conn.Close() // nothing was served on it
}

// offer waits for Accept to take the result. It returns false if the listener is closed first.
func (h *handshaker) offer(a acceptance) bool {
	select {
	case h.accepted <- a:
		return true
	case <-h.closed:
		return false
	}
}

// Accept implements net.Listener.
func (h *handshaker) Accept() (net.Conn, error) {
	select {
	case a := <-h.accepted:
		return a.conn, a.err
	case <-h.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener. It also ends the handshakes in progress.
func (h *handshaker) Close() error {
	h.stop()
	return h.Listener.Close()
}
