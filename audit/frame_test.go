package audit

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

var (
	skippableFrame = []byte("\x50\x2a\x4d\x18\x06\x00\x00\x00hidden")
	emptyFrame     = []byte("\x28\xb5\x2f\xfd\x20\x00\x01\x00\x00")
)

// reframe replaces each frame of a valid archive, and corrects the lengths and the end record.
func reframe(t testing.TB, archive []byte, replace func(chunk, frame []byte) []byte) []byte {
	t.Helper()
	a, err := openArchive(archive)
	if err != nil {
		t.Fatal(err)
	}
	out := bytes.Clone(archive[:a.chunks[0].offset-chunkHeadSize])
	at := place{next: a.last + 1, digest: sha256.New()}
	at.digest.Write(out)
	for _, c := range a.chunks {
		frame := archive[c.offset:][:c.frame]
		chunk, err := a.frames.decoder.DecodeAll(frame, make([]byte, 0, c.size))
		if err != nil {
			t.Fatal(err)
		}
		frame = replace(chunk, frame)
		c.frame = uint32(len(frame))
		head := make([]byte, chunkHeadSize)
		c.put(head)
		at.digest.Write(head)
		at.facts += uint64(c.facts)
		out = slices.Concat(out, head, frame)
	}
	return append(out, at.end()...)
}

// compress returns a frame of the chunk. A streamed frame has no content size, two blocks of data and an empty last block.
func compress(t testing.TB, chunk []byte, streamed bool, options ...zstd.EOption) []byte {
	t.Helper()
	var b bytes.Buffer
	e, err := zstd.NewWriter(&b, append(options, zstd.WithEncoderConcurrency(1))...)
	if err != nil {
		t.Fatal(err)
	}
	if !streamed {
		return e.EncodeAll(chunk, nil)
	}
	for part := range slices.Chunk(chunk, len(chunk)/2+1) {
		_, err := e.Write(part)
		if err := errors.Join(err, e.Flush()); err != nil {
			t.Fatal(err)
		}
	}
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// rleFrame stores each byte of the chunk in a run-length block of its own, after the given frame header.
func rleFrame(header string, chunk []byte) []byte {
	frame := []byte("\x28\xb5\x2f\xfd" + header)
	for _, c := range chunk {
		frame = append(frame, 1<<3|blockTypeRLE<<1, 0, 0, c)
	}
	frame[len(frame)-4] |= 1
	return frame
}

// wantSameFacts checks that both readers find the same facts in two archives with different bytes.
func wantSameFacts(t *testing.T, archive, original []byte) {
	t.Helper()
	_, want, err := readArchive(bytes.NewReader(original))
	if err != nil || bytes.Equal(archive, original) {
		t.Fatalf("the original is unreadable or identical: %v", err)
	}
	if _, got, err := readArchive(bytes.NewReader(archive)); err != nil || !sameMessages(got, want) {
		t.Errorf("Reader: got %d facts and error %v, want the %d of the original", len(got), err, len(want))
	}
	if got, err := readEach(archive); err != nil || !sameMessages(got, want) {
		t.Errorf("Archive: got %d facts and error %v, want the %d of the original", len(got), err, len(want))
	}
}

// TestOtherCompressorRelease reads golden-log-3 as github.com/klauspost/compress v1.19.2 compresses it with the writer's options.
func TestOtherCompressorRelease(t *testing.T) {
	archive, err := os.ReadFile("testdata/compress-v1.19.2.pinfold")
	if err != nil {
		t.Fatal(err)
	}
	original, err := os.ReadFile("testdata/golden-log-3.pinfold")
	if err != nil {
		t.Fatal(err)
	}
	wantSameFacts(t, archive, original)
}

func TestOtherCompressorSettings(t *testing.T) {
	original, err := os.ReadFile("testdata/golden-log-1.pinfold")
	if err != nil {
		t.Fatal(err)
	}
	with := func(streamed bool, options ...zstd.EOption) func(_, _ []byte) []byte {
		return func(chunk, _ []byte) []byte { return compress(t, chunk, streamed, options...) }
	}
	for name, replace := range map[string]func(chunk, frame []byte) []byte{
		"fastest":           with(false, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false)),
		"better":            with(false, zstd.WithEncoderLevel(zstd.SpeedBetterCompression), zstd.WithEncoderCRC(false)),
		"best":              with(false, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithEncoderCRC(false)),
		"checksum":          with(false, zstd.WithEncoderCRC(true)),
		"smallest window":   with(true, zstd.WithWindowSize(zstd.MinWindowSize)),
		"largest window":    with(true, zstd.WithWindowSize(maxWindow)),
		"run-length blocks": func(chunk, _ []byte) []byte { return rleFrame("\x00\x00", chunk) },
	} {
		t.Run(name, func(t *testing.T) { wantSameFacts(t, reframe(t, original, replace), original) })
	}
}

// TestForbiddenFrames reads archives with correct checksums whose chunks are not exactly one allowed frame.
func TestForbiddenFrames(t *testing.T) {
	original := archiveOf(t, tokyo, 1, fewMessages()[:1])
	around := func(before, after []byte) func(_, _ []byte) []byte {
		return func(_, frame []byte) []byte { return slices.Concat(before, frame, after) }
	}
	header := func(h string) func(_, _ []byte) []byte {
		return func(chunk, _ []byte) []byte { return rleFrame(h, chunk) }
	}
	for name, tt := range map[string]struct {
		replace func(chunk, frame []byte) []byte
		is      error
		want    string
	}{
		"skippable frame first": {around(skippableFrame, nil), ErrFormat, "skippable"},
		"skippable frame last":  {around(nil, skippableFrame), ErrFormat, "14 bytes after"},
		"empty frame first":     {around(emptyFrame, nil), ErrFormat, "bytes after"},
		"empty frame last":      {around(nil, emptyFrame), ErrFormat, "9 bytes after"},
		"skippable in between":  {around(slices.Concat(emptyFrame, skippableFrame), nil), ErrFormat, "bytes after"},
		"trailing byte":         {around(nil, []byte{0}), ErrFormat, "1 bytes after"},
		"two halves": {func(chunk, _ []byte) []byte {
			return slices.Concat(compress(t, chunk[:9], false), compress(t, chunk[9:], false))
		}, ErrFormat, "bytes after"},
		"window of 9 MiB":        {header("\x00\x69"), ErrFormat, "window of 9437184 bytes"},
		"single segment of 4 GB": {header("\xa0\xff\xff\xff\xff"), ErrFormat, "window of 4294967295 bytes"},
		"dictionary":             {header("\x01\x00\x07"), ErrFormat, "dictionary 7"},
		"unused bit":             {header("\x10\x00"), ErrFormat, "unused bit"},
		"missing checksum":       {header("\x04\x00"), ErrChecksum, "longer than its chunk"},
		"truncated":              {func(_, frame []byte) []byte { return frame[:len(frame)-1] }, ErrChecksum, "longer than its chunk"},
		"no frame":               {func(_, _ []byte) []byte { return nil }, ErrChecksum, "frame header"},
	} {
		t.Run(name, func(t *testing.T) {
			archive := reframe(t, original, tt.replace)
			_, _, err := readArchive(bytes.NewReader(archive))
			if !errors.Is(err, tt.is) || !strings.Contains(err.Error(), "chunk 1, sequence 1: ") || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want %v with %q", err, tt.is, tt.want)
			}
			refusedArchive(t, name, archive, nil)
		})
	}
}

// TestResumeOtherCompressor continues an interrupted export that another compressor began.
func TestResumeOtherCompressor(t *testing.T) {
	original := archiveOf(t, tokyo, 3, fewMessages())
	other := reframe(t, original, func(chunk, _ []byte) []byte { return compress(t, chunk, true) })
	wantSameFacts(t, resumed(t, other[:len(other)-endSize-1]), original)
}

// FuzzCheckFrame compares checkFrame with the decoder. Both must agree on where a frame ends.
func FuzzCheckFrame(f *testing.F) {
	text := []byte(strings.Repeat("pinfold ", 40))
	for _, seed := range [][]byte{
		compress(f, text, false), compress(f, text, true), rleFrame("\x00\x00", text[:5]),
		emptyFrame, skippableFrame, slices.Concat(emptyFrame, skippableFrame),
	} {
		f.Add(seed)
	}
	frames, err := newFrames()
	if err != nil {
		f.Fatal(err)
	}
	buffer := make([]byte, 0, 1<<16)
	f.Fuzz(func(t *testing.T, frame []byte) {
		if err := checkFrame(frame); err != nil {
			if !errors.Is(err, ErrFormat) && !errors.Is(err, ErrChecksum) {
				t.Fatalf("got %v, want ErrFormat or ErrChecksum", err)
			}
			return
		}
		if checkFrame(frame[:len(frame)-1]) == nil || checkFrame(slices.Concat(frame, emptyFrame)) == nil {
			t.Fatal("a shorter or longer input is accepted too")
		}
		if _, err := frames.decoder.DecodeAll(frame, buffer); err != nil {
			return
		}
		// If the decoder ended the frame earlier, and the rest were further frames, some prefix would decode too.
		for n := len(emptyFrame); n < min(len(frame), 256); n++ {
			if _, err := frames.decoder.DecodeAll(frame[:n], buffer); err == nil {
				t.Fatalf("the decoder's frame ends after %d of %d bytes", n, len(frame))
			}
		}
	})
}
