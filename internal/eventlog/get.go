package eventlog

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// getRequest selects a message by its stream sequence, or the last message on a subject.
type getRequest struct {
	Seq    uint64 `json:"seq,omitempty"`
	LastOf string `json:"last_by_subj,omitempty"`
}

func (r getRequest) String() string {
	if r.LastOf != "" {
		return "the last message on " + r.LastOf
	}
	return fmt.Sprint("message ", r.Seq)
}

// get returns a message from the stream's leader, or nil if there is no such message.
func (l *JetStream) get(ctx context.Context, r getRequest) (raw *jetstream.RawStreamMsg, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	if r.LastOf != "" {
		raw, err = l.stream.GetLastMsgForSubject(ctx, r.LastOf)
	} else {
		raw, err = l.stream.GetMsg(ctx, r.Seq)
	}
	if err != nil && !errors.Is(err, jetstream.ErrMsgNotFound) {
		return nil, l.readError(err, "get %s", r)
	}
	return raw, nil
}

// info returns the stream's state from its leader.
func (l *JetStream) info(ctx context.Context) (*jetstream.StreamInfo, error) {
	ctx, cancel := context.WithTimeout(ctx, timeoutOf(l.js.Conn()))
	defer cancel()
	info, err := l.stream.Info(ctx)
	if err != nil {
		return nil, l.readError(err, "get the last sequence")
	}
	// A member of a group without a leader responds too, with its own state.
	if info.Cluster != nil && info.Cluster.Leader == "" {
		return nil, fmt.Errorf("%w: get the last sequence: the stream has no leader", ErrUnreachable)
	}
	return info, nil
}

// readError wraps the error of a request in ErrReplaced or ErrUnreachable.
func (l *JetStream) readError(err error, format string, args ...any) error {
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("%w: %s no longer exists", ErrReplaced, l.Name())
	}
	return unreachable(l.js.Conn(), err, format, args...)
}
