package invitecmd

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/organiser/attendees"
	"pinfold/internal/security/limits"
)

func TestBatchesFitRequests(t *testing.T) {
	for _, length := range []int{0, 150, attendees.MaxDetail} {
		text, entries := strings.Repeat("x", length), make([]*entry, 450)
		for i := range entries {
			entries[i] = &entry{Identity: strings.Repeat("0", 32), Code: client.NewCode(), Details: attendees.Details{Name: text, Organisation: text, Email: text, Ticket: text}}
		}
		var all [][]*entry
		for _, b := range batches(entries, (*entry).size) {
			all = append(all, entries[b.from:b.to])
		}
		if !slices.Equal(slices.Concat(all...), entries) {
			t.Errorf("details of %d bytes: the batches do not add up", length)
		}
		for _, batch := range all {
			if size := proto.Size(requestFor(batch, true)); size > limits.MaxRequest || len(batch) > 200 {
				t.Errorf("details of %d bytes: a request has %d invitations in %d bytes", length, len(batch), size)
			}
		}
	}
}

func FuzzDecodeLedger(f *testing.F) {
	f.Add([]byte(`{"format":1,"entries":2}` + "\n" + `{"identity":"a","code":"b","import":1}` + "\n" + `{"identity":"c","removed":true}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		if l, err := decodeLedger(bytes.NewReader(data)); err == nil && slices.ContainsFunc(l.entries, func(e *entry) bool { return e.Code == "" && !e.Removed }) {
			t.Error("an entry has no code")
		}
	})
}
