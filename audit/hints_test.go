package audit

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// TestFromLogIgnoresHints falsifies a seek hint, so that the log seems shorter than it is. An audit must still get every fact.
func TestFromLogIgnoresHints(t *testing.T) {
	const games, perMessage, messages = "tokyo2020", 10, 3
	server, err := natsd.StartEmbedded(t.TempDir(), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer server.Stop()
	nc, err := nats.Connect(server.URL())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	writer, err := eventlog.Create(t.Context(), nc, games, 1, eventlog.Packed)
	if err != nil {
		t.Fatal(err)
	}
	var batch eventlog.Batch
	for range perMessage {
		batch.Records = append(batch.Records, fact.Record{Fact: fact.TimePassed{Time: 1}})
	}
	for range messages - 1 {
		if _, err := writer.Append(t.Context(), batch); err != nil {
			t.Fatal(err)
		}
	}
	repeatWithFalseHint(t, nc, writer.Name(), messages-1, perMessage)

	log, err := eventlog.Open(t.Context(), nc, games)
	if err != nil {
		t.Fatal(err)
	}
	if head, err := log.Head(t.Context()); err != nil || head.Last >= perMessage*messages {
		t.Fatalf("got %+v, %v, want a head that the hint has falsified", head, err)
	}
	head, all, err := FromLog(t.Context(), log)
	if err != nil {
		t.Fatal(err)
	}
	read := 0
	for _, err := range all {
		if err != nil {
			t.Fatal(err)
		}
		read++
	}
	if head.Last != perMessage*messages || read != perMessage*messages {
		t.Errorf("got the head %d and %d facts, want %d", head.Last, read, perMessage*messages)
	}
}

// repeatWithFalseHint appends a copy of a message. The copy's hint claims that the original ends with the fact last.
func repeatWithFalseHint(t *testing.T, nc *nats.Conn, name string, seq uint64, last fact.Seq) {
	t.Helper()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	stream, err := js.Stream(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := stream.GetMsg(t.Context(), seq)
	if err != nil {
		t.Fatal(err)
	}
	msg := nats.NewMsg(raw.Subject)
	msg.Data = raw.Data
	msg.Header.Set("Pinfold-Hint", fmt.Sprintf("%d %d %d %x", seq, last, raw.Time.UnixNano(), xxhash.Sum64(raw.Data)))
	if _, err := js.PublishMsg(t.Context(), msg); err != nil {
		t.Fatal(err)
	}
}
