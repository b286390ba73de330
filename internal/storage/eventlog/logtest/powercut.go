package logtest

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

// This file simulates power cuts on the files of a stopped embedded server. It depends on the private file layout of nats-server,
// and supports one log per directory and one message block per stream.

const (
	streamsDir = "jetstream/$G/streams"
	stagingDir = "batches"

	checksumSize = 8 // at the end of a record
)

// Record is a message in a stream's block file.
type Record struct {
	Seq   fact.Seq // of the message, which is the fact's only in an unpacked log
	Msg   *nats.Msg
	Facts [][]byte // encoded; set by Batches

	stored       uint64 // Unix nanoseconds
	offset, size int
}

// Batch is an atomic write of at least two facts: an atomic batch of several records, or a single packed record.
type Batch []Record

// Cut is the point at which a power cut interrupts the writing of a batch.
type Cut struct {
	Whole int // records of the batch that reached the disk
	Torn  int // bytes of the next record that did
}

func (c Cut) String() string { return fmt.Sprintf("%d records and %d bytes", c.Whole, c.Torn) }

// Batches returns the batches in the log of the stopped server in dir. It returns none if there is no log.
func Batches(t testing.TB, dir string) (batches []Batch) {
	t.Helper()
	stream, found := logStream(t, dir)
	if !found {
		return nil
	}
	_, _, records := readBlock(t, filepath.Join(dir, stream))
	packed := Format(t, dir) == eventlog.Packed
	for _, r := range records {
		r.Facts = [][]byte{r.Msg.Data}
		if packed {
			var err error
			r.Facts, _, err = eventlog.Unpack(r.Msg.Data)
			check(t, err)
		}
		switch r.Msg.Header.Get(jetstreamext.BatchSeqHeader) {
		case "", "1":
			batches = append(batches, Batch{r})
		default:
			batches[len(batches)-1] = append(batches[len(batches)-1], r)
		}
	}
	return slices.DeleteFunc(batches, func(b Batch) bool {
		header := b[0].Msg.Header
		unfinished := header.Get(jetstreamext.BatchIDHeader) != "" && header.Get(jetstreamext.BatchCommitHeader) == ""
		return len(b) == 1 && len(b[0].Facts) == 1 && !unfinished
	})
}

// Format returns the format of the log of the stopped server in dir.
func Format(t testing.TB, dir string) eventlog.Format {
	t.Helper()
	stream, _ := logStream(t, dir)
	text, err := os.ReadFile(filepath.Join(dir, stream, "meta.inf"))
	check(t, err)
	var config jetstream.StreamConfig
	check(t, json.Unmarshal(text, &config))
	if config.Metadata["pinfold-format"] == "3" {
		return eventlog.Packed
	}
	return eventlog.Unpacked
}

// Cuts returns a cut before each record, in the middle of each record, and after the last one. A record of several facts is also cut
// right after its first fact and its last, where the remaining payload is well-formed.
func (b Batch) Cuts() (cuts []Cut) {
	for i, r := range b {
		cuts = append(cuts, Cut{Whole: i}, Cut{Whole: i, Torn: r.size / 2})
		if len(r.Facts) > 1 {
			end := r.size - checksumSize
			cuts = append(cuts, Cut{Whole: i, Torn: end - len(r.Msg.Data) + len(eventlog.Pack(r.Facts[0]))}, Cut{Whole: i, Torn: end})
		}
	}
	return append(cuts, Cut{Whole: len(b)})
}

// StoredIn returns how many records of the batch the stopped server in dir has, unchanged and at their original sequences.
func (b Batch) StoredIn(t testing.TB, dir string) (n int) {
	t.Helper()
	// Recovery stores a batch's records again with new times. A single record has no batch id, and only its time tells it from a retry.
	id := func(r Record) string {
		return cmp.Or(r.Msg.Header.Get(jetstreamext.BatchIDHeader), fmt.Sprint(r.stored))
	}
	for _, r := range slices.Concat(Batches(t, dir)...) {
		if n < len(b) && r.Seq == b[n].Seq && id(r) == id(b[n]) && bytes.Equal(r.Msg.Data, b[n].Msg.Data) {
			n++
		}
	}
	return n
}

// CutPower writes to dir the streams of the stopped server in from, as they were on disk at the cut. Other streams than the log lose
// the messages that were stored after the batch began. If dir holds an earlier copy of the server, its stale indexes remain, as they
// do after a real power cut. The caller adds the staging directory with [Batch.Stage] or [LinkStaging].
func (b Batch) CutPower(t testing.TB, from, dir string, cut Cut) {
	t.Helper()
	log, _ := logStream(t, from)
	entries, err := os.ReadDir(filepath.Join(from, streamsDir))
	check(t, err)
	for _, entry := range entries {
		stream := filepath.Join(streamsDir, entry.Name())
		name, block, records := readBlock(t, filepath.Join(from, stream))
		if stream == log {
			end := b[0].offset + cut.Torn
			for _, r := range b[:cut.Whole] {
				end += r.size
			}
			block = block[:end]
		} else if i := slices.IndexFunc(records, func(r Record) bool { return r.stored > b[0].stored }); i >= 0 {
			block = block[:records[i].offset]
		}
		check(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, stream, name)), 0o700))
		check(t, os.WriteFile(filepath.Join(dir, stream, name), block, 0o600))
		for _, name := range []string{"meta.inf", "meta.sum"} {
			meta, err := os.ReadFile(filepath.Join(from, stream, name))
			check(t, err)
			check(t, os.WriteFile(filepath.Join(dir, stream, name), meta, 0o600))
		}
	}
}

// Stage adds to the log in dir the files in which an embedded server stages the batch. A server deletes them at the commit, so Stage
// sends the batch to a scratch server and hard-links them first. It fails if that server stages outside its own directory.
// A single record is never staged.
func (b Batch) Stage(t testing.TB, dir string) {
	t.Helper()
	if len(b) == 1 {
		return
	}
	scratch := t.TempDir()
	server, err := natsd.StartEmbedded(scratch, 0, slog.New(slog.DiscardHandler))
	check(t, err)
	defer server.Stop()
	nc, err := server.Connect()
	check(t, err)
	defer nc.Close()
	games := strings.Split(b[0].Msg.Subject, ".")[1]
	log, err := eventlog.Create(t.Context(), nc, games, 1)
	check(t, err)
	send := func(r Record) {
		_, err := nc.RequestMsg(r.Msg, startTimeout) // a fence may refuse the commit, but only after the batch is staged
		check(t, err)
	}
	for _, r := range b[:len(b)-1] {
		send(r)
	}
	stream, _ := logStream(t, dir)
	staging, linked := filepath.Join(scratch, streamsDir, log.Name(), stagingDir), 0
	check(t, filepath.WalkDir(staging, func(path string, entry os.DirEntry, err error) error {
		to := filepath.Join(dir, stream, stagingDir, strings.TrimPrefix(path, staging))
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.MkdirAll(to, 0o700)
		case !entry.Type().IsRegular():
			return fmt.Errorf("%s is a link: staged batches must be on the log's disk", path)
		}
		linked++
		return os.Link(path, to)
	}))
	if linked == 0 {
		t.Fatalf("the server staged nothing in %s", staging)
	}
	send(b[len(b)-1])
}

// LinkStaging makes the staging directory of the log in dir a symbolic link to target, and returns the link. Earlier releases linked
// it to a directory in /dev/shm, which is gone after a reboot.
func LinkStaging(t testing.TB, dir, target string) (link string) {
	t.Helper()
	stream, _ := logStream(t, dir)
	link = filepath.Join(dir, stream, stagingDir)
	if err := os.Rename(link, target); !errors.Is(err, os.ErrNotExist) {
		check(t, err)
	}
	check(t, os.Symlink(target, link))
	return link
}

// logStream returns the directory of the log's stream, relative to dir.
func logStream(t testing.TB, dir string) (stream string, found bool) {
	t.Helper()
	entries, err := os.ReadDir(filepath.Join(dir, streamsDir))
	if !errors.Is(err, os.ErrNotExist) {
		check(t, err)
	}
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), "PINFOLD_") {
			return filepath.Join(streamsDir, entry.Name()), true
		}
	}
	return "", false
}

// readBlock returns the name of a stream's block file, its content and its messages. The format is little-endian:
//
//	size(4) sequence(8) time(8) subject_size(2) subject [header_size(4) header] data checksum(8)
func readBlock(t testing.TB, stream string) (name string, block []byte, records []Record) {
	t.Helper()
	const hasHeader, tombstone, subjectAt = 1 << 31, 1 << 62, 22
	names, err := fs.Glob(os.DirFS(stream), "msgs/*.blk")
	if err != nil || len(names) != 1 {
		t.Fatalf("%s: got the blocks %v, %v, want one", stream, names, err)
	}
	block, err = os.ReadFile(filepath.Join(stream, names[0]))
	check(t, err)
	le := binary.LittleEndian
	for offset := 0; offset < len(block); {
		raw := block[offset:]
		r := Record{Seq: fact.Seq(le.Uint64(raw[4:])), stored: le.Uint64(raw[12:]), offset: offset, size: int(le.Uint32(raw) &^ hasHeader)}
		subjectEnd := subjectAt + int(le.Uint16(raw[20:]))
		r.Msg = &nats.Msg{Subject: string(raw[subjectAt:subjectEnd]), Data: raw[subjectEnd : r.size-checksumSize]}
		if le.Uint32(raw)&hasHeader != 0 {
			headerEnd := 4 + le.Uint32(r.Msg.Data)
			r.Msg.Header, err = nats.DecodeHeadersMsg(r.Msg.Data[4:headerEnd])
			check(t, err)
			r.Msg.Data = r.Msg.Data[headerEnd:]
		}
		if r.Seq&tombstone == 0 {
			records = append(records, r)
		}
		offset += r.size
	}
	return names[0], block, records
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
