package eventlog_test

import (
	"bytes"
	"encoding/json"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/nats-io/nats-server/v2/server"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/eventlog/logtest"
)

// TestLookupCache looks up every fact of three messages concurrently, which takes one request for each message.
func TestLookupCache(t *testing.T) {
	t.Parallel()
	log := create(t, logtest.Start(t).Connect(), games, eventlog.Packed)
	all := times(1, 60)
	for i := range 3 {
		mustAppend(t, log, all[20*i:20*i+20]...)
	}
	ctx := new(eventlog.LookupCache).Context(t.Context())
	got := make([]eventlog.Message, len(all))
	if n := requests(log, func() {
		var lookups sync.WaitGroup
		for i := range all {
			lookups.Go(func() {
				var err error
				if got[i], _, err = log.At(ctx, fact.Seq(i+1)); err != nil {
					t.Error(err)
				}
			})
		}
		lookups.Wait()
	}); n != 3 {
		t.Errorf("got %d requests, want 3", n)
	}
	wantRecords(t, got, all)

	if _, found, err := log.At(ctx, 61); found || err != nil {
		t.Fatalf("after the end: got %v, %v", found, err)
	}
	mustAppend(t, log, times(61, 1)...)
	if _, found, err := log.At(ctx, 61); !found || err != nil {
		t.Errorf("after another append: got %v, %v, want the fact", found, err)
	}
}

// FuzzParseGetResponse checks that any message survives the server's encoding, and that other input does not panic.
func FuzzParseGetResponse(f *testing.F) {
	f.Add("pinfold.tokyo2020.tap", []byte("NATS/1.0\r\nPinfold-Last: 7\r\n\r\n"), []byte{0x0a, 0x01, 0xff})
	f.Add(`"data":"AAAA"`, []byte("no header"), []byte(nil))
	f.Add("", []byte(nil), []byte(`{"message":{"seq":1,"data":"AA`))
	f.Fuzz(func(t *testing.T, subject string, header, data []byte) {
		_, _ = eventlog.ParseGetResponse(data)

		want := server.StoredMsg{Subject: subject, Sequence: 9, Header: header, Data: data, Time: time.Unix(1_626_998_400, 123_456_789).UTC()}
		response, err := json.Marshal(server.JSApiMsgGetResponse{Message: &want})
		if err != nil {
			t.Fatal(err)
		}
		got, err := eventlog.ParseGetResponse(response)
		if err != nil || got.Sequence != want.Sequence || !got.Time.Equal(want.Time) || !bytes.Equal(got.Data, data) ||
			utf8.ValidString(subject) && got.Subject != subject {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	})
}
