package eventlog_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// snapshot copies the log's stream through the JetStream API. rollBack replaces the stream with the copy, so the log loses its tail
// while every client stays connected. The server must have another stream (see notTheLast).
func snapshot(t *testing.T, nc *nats.Conn) (rollBack func()) {
	t.Helper()
	type response struct {
		Config  json.RawMessage `json:"config,omitempty"`
		State   json.RawMessage `json:"state,omitempty"`
		Subject string          `json:"deliver_subject,omitempty"`
		Error   json.RawMessage `json:"error,omitempty"`
	}
	// The caller handles an error in the response to an empty request.
	request := func(subject string, data []byte) (r response) {
		t.Helper()
		m, err := nc.RequestWithContext(patience(t), subject, data)
		if err == nil && len(m.Data) > 0 {
			err = json.Unmarshal(m.Data, &r)
		}
		if err != nil || r.Error != nil && data != nil {
			t.Fatalf("%s: %v %s", subject, err, r.Error)
		}
		return r
	}
	sub, err := nc.SubscribeSync(nc.NewInbox())
	if err != nil {
		t.Fatal(err)
	}
	copied := request("$JS.API.STREAM.SNAPSHOT."+streamName, fmt.Appendf(nil, `{"deliver_subject":%q,"no_consumers":true}`, sub.Subject))
	var data []byte
	for done := false; !done; {
		m, err := sub.NextMsgWithContext(patience(t))
		if err == nil && m.Reply != "" {
			err = m.Respond(nil)
		}
		if err != nil {
			t.Fatal(err)
		}
		data, done = append(data, m.Data...), len(m.Data) == 0
	}
	return func() {
		t.Helper()
		// On a busy machine the server sometimes rejects a restore right after the deletion ("expected sequence does not match").
		until(t, "the snapshot is restored", func() bool {
			request("$JS.API.STREAM.DELETE."+streamName, nil)
			to := request("$JS.API.STREAM.RESTORE."+streamName, fmt.Appendf(nil, `{"config":%s,"state":%s}`, copied.Config, copied.State))
			for chunk := range slices.Chunk(data, int(nc.MaxPayload())) {
				request(to.Subject, chunk)
			}
			failure := request(to.Subject, nil).Error
			if failure != nil {
				t.Logf("restore the snapshot: %s", failure)
			}
			return failure == nil
		})
	}
}

// TestOutlivedTail lets handles outlive the log's tail, which another process then writes again. Each handle is used once, so that no
// earlier call has corrected its index.
func TestOutlivedTail(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testOutlivedTail)
}

func testOutlivedTail(t *testing.T, format eventlog.Format) {
	// The log has 10 facts in its first message, and loses two more messages of 10.
	for name, regrown := range map[string][]int{
		"not regrown":                   nil,
		"fewer messages and facts":      {4},
		"same messages, fewer facts":    {3, 4},
		"same messages, more facts":     {10, 17},
		"same messages and facts":       {10, 10},
		"same facts, other boundary":    {5, 15},
		"same facts in fewer messages":  {20},
		"same facts in more messages":   {5, 5, 5, 5},
		"more facts in fewer messages":  {40},
		"fewer facts in more messages":  {1, 1, 1, 1},
		"more messages, and more facts": {7, 7, 7, 7, 7},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nc := logtest.Start(t).Connect()
			create(t, nc, notTheLast)
			all, lost := times(1, 10), times(11, 20)
			mustAppend(t, create(t, nc, games, format), all...)
			rollBack := snapshot(t, nc)
			mustAppend(t, openLog(t, nc, games), lost[:10]...)
			mustAppend(t, openLog(t, nc, games), lost[10:]...)
			position := positionBefore(t, openLog(t, nc, games), 26)
			handles := make([]*eventlog.JetStream, 12)
			for i := range handles {
				handles[i] = openLog(t, nc, games)
				eventlog.ConfirmShorterAfter(handles[i], 0)
				for _, seq := range []fact.Seq{30, 20, 10} {
					wantAt(t, handles[i], seq, times(int(seq), 1)[0])
				}
			}
			stale := func() (log *eventlog.JetStream) {
				log, handles = handles[0], handles[1:]
				return log
			}
			rollBack()
			for _, n := range regrown {
				all = append(all, times(1000+len(all), n)...)
				mustAppend(t, openLog(t, nc, games), all[len(all)-n:]...)
			}
			end := func() fact.Seq { return fact.Seq(len(all)) }

			wantHead(t, stale(), end())
			if m, ok, err := stale().LastOf(t.Context(), fact.Clock); err != nil || !ok || m.Seq != end() {
				t.Errorf("LastOf: got %+v, %v, %v, want sequence %d", m, ok, err, end())
			}
			for _, seq := range []fact.Seq{12, 20, 30} {
				if seq <= end() {
					wantAt(t, stale(), seq, all[seq-1])
				} else if m, ok, err := stale().At(t.Context(), seq); ok || err != nil {
					t.Errorf("At %d: got %+v, %v, %v, want none", seq, m, ok, err)
				}
			}
			_, err := stale().Read(patience(t), position)
			if _, ok := errors.AsType[*eventlog.RewrittenError](err); !ok {
				t.Errorf("Read: got %v, want a RewrittenError", err)
			}
			for _, fence := range slices.DeleteFunc([]fact.Seq{20, 30}, func(seq fact.Seq) bool { return seq == end() }) {
				if seq, err := appendFenced(t, stale(), fence, times(0, 1)); !errors.Is(err, eventlog.ErrConflict) {
					t.Fatalf("fence %d in a log of %d facts: got %d, %v, want ErrConflict", fence, end(), seq, err)
				}
			}

			// This append may repeat a lost message at its stream sequence, but after another number of facts.
			undo := snapshot(t, nc)
			if seq := mustAppend(t, stale(), lost[10:]...); seq != end()+10 {
				t.Errorf("a lost message again: got sequence %d, want %d", seq, end()+10)
			}
			undo()

			// These appends write stale hints.
			if seq, err := appendFenced(t, stale(), end(), lost[10:]); err != nil || seq != end()+10 {
				t.Fatalf("fence %d: got %d, %v, want %d", end(), seq, err, end()+10)
			}
			all = slices.Concat(all, lost[10:], goals(1, 3))
			if seq := mustAppend(t, stale(), goals(1, 3)...); seq != end() {
				t.Errorf("got sequence %d, want %d", seq, end())
			}
			for i := 0; i < len(all); i += 3 {
				wantAt(t, openLog(t, nc, games), fact.Seq(i+1), all[i])
			}
			wantHead(t, openLog(t, nc, games), end())
		})
	}
}

// TestFenceAfterRestart lets a writer with a shared reader outlive a restart that loses its last message. Another writer puts a longer
// message in its place.
func TestFenceAfterRestart(t *testing.T) {
	t.Parallel()
	logtest.BothFormats(t, testFenceAfterRestart)
}

func testFenceAfterRestart(t *testing.T, format eventlog.Format) {
	s := logtest.Start(t)
	mustAppend(t, create(t, s.Connect(), games, format), times(1, 10)...)
	s.Stop()
	kept := s.Keep()
	s.Start()
	log := openLog(t, s.Connect(), games)
	follow(t, log, 10)
	fence := mustAppend(t, log, times(11, 10)...)
	s.Stop()
	s.Restore(kept)
	s.Start()
	mustAppend(t, openLog(t, s.Connect(), games), times(11, 20)...)
	var err error
	until(t, "the writer has reconnected", func() bool {
		_, err = appendFenced(t, log, fence, times(21, 10))
		return !errors.Is(err, eventlog.ErrNotStored) && !errors.Is(err, eventlog.ErrUnanswered)
	})
	if !errors.Is(err, eventlog.ErrConflict) {
		t.Errorf("got %v, want ErrConflict", err)
	}
	wantHead(t, log, 30)
}
