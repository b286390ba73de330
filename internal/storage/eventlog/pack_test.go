package eventlog_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
	logv1 "pinfold/proto/pinfold/log/v1"
)

const traceparent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"

// openLog returns another handle on a log. Over TCP its index is empty.
func openLog(t *testing.T, nc *nats.Conn, games string) *eventlog.JetStream {
	t.Helper()
	log, err := eventlog.Open(t.Context(), nc, games)
	if err != nil {
		t.Fatal(err)
	}
	return log
}

func streamOf(t *testing.T, log *eventlog.JetStream) jetstream.Stream {
	t.Helper()
	stream, err := raw(t, eventlog.ConnOf(log)).Stream(t.Context(), log.Name())
	if err != nil {
		t.Fatal(err)
	}
	return stream
}

func rawMessage(t *testing.T, log *eventlog.JetStream, msg uint64) *jetstream.RawStreamMsg {
	t.Helper()
	m, err := streamOf(t, log).GetMsg(t.Context(), msg)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// metadataOf returns the stream's metadata without the server's own keys.
func metadataOf(t *testing.T, log *eventlog.JetStream) map[string]string {
	t.Helper()
	metadata := streamOf(t, log).CachedInfo().Config.Metadata
	maps.DeleteFunc(metadata, func(key, _ string) bool { return strings.HasPrefix(key, "_nats.") })
	return metadata
}

// hintFor returns a value of Pinfold-Hint which says that the message ends with that fact.
func hintFor(m *jetstream.RawStreamMsg, last fact.Seq) string {
	return fmt.Sprintf("%d %d %d %x", m.Sequence, last, m.Time.UnixNano(), xxhash.Sum64(m.Data))
}

func packOf(t *testing.T, records []fact.Record) []byte {
	t.Helper()
	facts := make([][]byte, len(records))
	for i, r := range records {
		facts[i] = encodedRecord(t, r)
	}
	return eventlog.Pack(facts...)
}

func TestDefaultFormat(t *testing.T) {
	t.Parallel()
	_, embedded := startEmbedded(t, t.TempDir())
	remote := logtest.Start(t).Connect()
	for nc, want := range map[*nats.Conn]eventlog.Format{embedded: eventlog.Packed, remote: eventlog.Unpacked} {
		if got := create(t, nc, games).Format(); got != want {
			t.Errorf("got format %d, want %d", got, want)
		}
		if got := create(t, nc, games, eventlog.Packed+eventlog.Unpacked-want).Format(); got != want {
			t.Errorf("an existing log changed from format %d to %d", want, got)
		}
	}
	for _, format := range []eventlog.Format{1, 4} {
		if _, err := eventlog.Create(t.Context(), remote, "other", 1, format); err == nil || !strings.Contains(err.Error(), "use format 2 or 3") {
			t.Errorf("format %d: got %v, want an error that names the valid formats", format, err)
		}
	}
}

// TestPackedWire fixes the subjects, headers and bytes of format 3. Stored logs and other programs depend on them.
func TestPackedWire(t *testing.T) {
	t.Parallel()
	log := create(t, logtest.Start(t).Connect(), games, eventlog.Packed)
	for _, b := range []eventlog.Batch{
		{Records: times(1, 3)},
		{Records: times(4, 2), Fences: map[fact.Family]fact.Seq{fact.Clock: 3}, Traces: []string{"", traceparent}},
		{Records: slices.Concat(goals(7, 1), times(6, 2)), Fences: map[fact.Family]fact.Seq{fact.Clock: 5, fact.Goal: 0}},
	} {
		if _, err := log.Append(t.Context(), b); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := metadataOf(t, log), map[string]string{"pinfold-format": "3"}; !maps.Equal(got, want) {
		t.Errorf("got metadata %v, want %v", got, want)
	}
	batch := rawMessage(t, log, 3).Header["Nats-Batch-Id"]
	for i, want := range []struct {
		subject, payload string
		header           nats.Header
	}{
		{timeFamily, "0a05a201020801" + "0a05a201020802" + "0a05a201020803", nats.Header{"Nats-Expected-Stream": {streamName}}},
		{timeFamily, "0a05a201020804" + "0a05a201020805" + "1200" + "1237" + hex.EncodeToString([]byte(traceparent)), nats.Header{
			"Nats-Expected-Stream": {streamName}, "Nats-Expected-Last-Subject-Sequence": {"1"},
			"Pinfold-Hint": {fmt.Sprintf("1 3 %d 221f7f82667574ee", rawMessage(t, log, 1).Time.UnixNano())},
		}},
		{"pinfold.tokyo2020.goal", "0a1b080118018205140a10000000000000000000000000000000001007", nats.Header{
			"Nats-Expected-Stream": {streamName}, "Nats-Expected-Last-Subject-Sequence": {"0"},
			"Pinfold-Hint": {hintFor(rawMessage(t, log, 2), 5)}, "Nats-Batch-Id": batch, "Nats-Batch-Sequence": {"1"},
		}},
		{timeFamily, "0a05a201020806" + "0a05a201020807", nats.Header{
			"Nats-Expected-Last-Subject-Sequence": {"2"}, "Nats-Batch-Id": batch, "Nats-Batch-Sequence": {"2"}, "Nats-Batch-Commit": {"1"},
		}},
	} {
		m := rawMessage(t, log, uint64(i+1))
		if m.Subject != want.subject || hex.EncodeToString(m.Data) != want.payload || !reflect.DeepEqual(m.Header, want.header) {
			t.Errorf("message %d:\n got %s %x %v\nwant %v", i+1, m.Subject, m.Data, m.Header, want)
		}
	}

	// Another program needs only the generated code.
	var pack logv1.Pack
	var second logv1.Fact
	if err := proto.Unmarshal(rawMessage(t, log, 2).Data, &pack); err != nil || !slices.Equal(pack.GetTraces(), []string{"", traceparent}) {
		t.Fatalf("got %v, %v, want two traces", &pack, err)
	}
	if err := proto.Unmarshal(pack.GetFacts()[1], &second); err != nil || !second.HasTimePassed() {
		t.Errorf("got %v, %v, want a TimePassed", &second, err)
	}
}

// TestAboveMaxPayload appends more facts of one family than fit into a message. They are stored atomically all the same.
func TestAboveMaxPayload(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t, func(o *server.Options) { o.MaxPayload = 2000 }).Connect()
	log := create(t, nc, strings.Repeat("g", 32), eventlog.Packed, eventlog.MaxBytes(100_000)) // with the longest headers
	mustAppend(t, log, times(0, 1)...)
	traced := func(fence fact.Seq) eventlog.Batch {
		return eventlog.Batch{
			Records: times(1, eventlog.MaxBatch), Traces: slices.Repeat([]string{traceparent}, eventlog.MaxBatch),
			Fences: map[fact.Family]fact.Seq{fact.Clock: fence},
		}
	}
	if seq, err := log.Append(t.Context(), traced(0)); !errors.Is(err, eventlog.ErrConflict) {
		t.Errorf("with an outdated fence: got %d, %v, want ErrConflict", seq, err)
	}
	wantHead(t, log, 1)
	if seq, err := log.Append(t.Context(), traced(1)); err != nil || seq != 1001 {
		t.Fatalf("got %d, %v, want 1001", seq, err)
	}
	if state := streamOf(t, log).CachedInfo().State; state.Msgs < 30 || state.Bytes > 90_000 {
		t.Fatalf("got %d messages with %d bytes, want many, and room for a part of another batch", state.Msgs, state.Bytes)
	}
	if seq, err := log.Append(t.Context(), traced(1001)); !errors.Is(err, eventlog.ErrFull) {
		t.Errorf("with room for only a part: got %d, %v, want ErrFull", seq, err)
	}
	wantHead(t, log, 1001)
	facts := readN(t, reader(t, log, 2), 2, eventlog.MaxBatch)
	wantRecords(t, facts, times(1, eventlog.MaxBatch))
	if i := slices.IndexFunc(facts, func(m eventlog.Message) bool { return m.Trace != traceparent }); i >= 0 {
		t.Errorf("sequence %d: got trace %q, want %q", facts[i].Seq, facts[i].Trace, traceparent)
	}
}

// malformedPacks are payloads that no reader accepts, with a part of the error.
var malformedPacks = map[string]struct{ payload, want string }{
	"empty":           {"", "no facts"},
	"only-a-trace":    {"\x12\x00", "no facts"},
	"unpacked-fact":   {"\xa2\x01\x02\x08\x01", "byte 0: unknown tag 0xa2"},
	"unknown-field":   {"\x0a\x01a\x1a\x00", "byte 3: unknown tag 0x1a"},
	"truncated":       {"\x0a\x01a\x0a\x05ab", "byte 3: the field is truncated"},
	"no-length":       {"\x0a\x01a\x0a", "byte 3: the field is truncated"},
	"huge-length":     {"\x0a\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", "byte 0: the field is truncated"},
	"too-few-traces":  {"\x0a\x01a\x0a\x01b\x12\x00", "2 facts but 1 traces"},
	"too-many-traces": {"\x0a\x01a\x12\x00\x12\x00", "1 facts but 2 traces"},
	"too-many-facts":  {strings.Repeat("\x0a\x00", eventlog.MaxBatch+1), "more than 1000"},
}

// TestMalformedMessage checks that readers stop at a malformed message and report its position. It occupies one sequence, so the facts
// after it can still be found.
func TestMalformedMessage(t *testing.T) {
	t.Parallel()
	nc := logtest.Start(t).Connect()
	for games, tt := range malformedPacks {
		t.Run(games, func(t *testing.T) {
			log := create(t, nc, games, eventlog.Packed)
			mustAppend(t, log, times(1, 5)...)
			publish(t, nc, "pinfold."+games+".time", nil, []byte(tt.payload))
			if seq := mustAppend(t, log, goals(1, 3)...); seq != 9 {
				t.Errorf("the next append ends at %d, want 9", seq)
			}
			want := []string{"sequence 6", "family time", "message 2 of stream " + log.Name(), tt.want}
			for _, from := range []fact.Seq{1, 3, 6} {
				r := reader(t, openLog(t, nc, games), from)
				wantRecords(t, readN(t, r, from, 6-int(from)), times(1, 5)[from-1:])
				for range 2 {
					msgs, err := r.Next(patience(t), 10)
					wantDecodeError(t, msgs, err, 6, want)
				}
			}
			_, _, err := openLog(t, nc, games).At(t.Context(), 6)
			wantDecodeError(t, nil, err, 6, want)
			_, _, err = openLog(t, nc, games).LastOf(t.Context(), fact.Clock)
			wantDecodeError(t, nil, err, 6, want)
			audited, err := openLog(t, nc, games).Recount(patience(t))
			if err != nil {
				t.Fatal(err)
			}
			wantHead(t, audited, 9)
			wantRecords(t, readN(t, reader(t, openLog(t, nc, games), 8), 8, 2), goals(1, 3)[1:])
		})
	}
}

// FuzzUnpack compares Unpack with protobuf's parser.
func FuzzUnpack(f *testing.F) {
	for _, tt := range malformedPacks {
		f.Add([]byte(tt.payload))
	}
	for _, valid := range []string{"\x0a\x00", "\x0a\x01a\x0a\x02bc", "\x12\x01t\x0a\x01a\x0a\x00\x12\x00", "\x0a\x81\x00a", "\x0a\x00\x12\x01\xff"} {
		f.Add([]byte(valid))
	}
	f.Add(bytes.Repeat([]byte("\x0a\x00"), eventlog.MaxBatch))
	f.Fuzz(func(t *testing.T, payload []byte) {
		var want logv1.Pack
		wantErr := proto.Unmarshal(payload, &want)
		n := len(want.GetFacts())
		valid := wantErr == nil && len(want.ProtoReflect().GetUnknown()) == 0 &&
			n >= 1 && n <= eventlog.MaxBatch && (len(want.GetTraces()) == 0 || len(want.GetTraces()) == n)
		facts, traces, err := eventlog.Unpack(payload)
		if err != nil {
			// Protobuf also accepts padded tags, which no encoder writes.
			if valid && proto.Size(&want) == len(payload) {
				t.Fatalf("Unpack rejects %v: %v", &want, err)
			}
			return
		}
		if slices.ContainsFunc(traces, func(s string) bool { return !utf8.ValidString(s) }) {
			return // protobuf rejects it, but a bad trace must not stop a fold
		}
		if !valid || !slices.EqualFunc(facts, want.GetFacts(), bytes.Equal) || !slices.Equal(traces, want.GetTraces()) {
			t.Fatalf("Unpack returns %q and %q, but protobuf %v, %v", facts, traces, &want, wantErr)
		}
		want.SetTraces(nil)
		if encoded, err := proto.Marshal(&want); err != nil || !bytes.Equal(eventlog.Pack(facts...), encoded) {
			t.Fatalf("Pack returns %x, but protobuf %x, %v", eventlog.Pack(facts...), encoded, err)
		}
	})
}
