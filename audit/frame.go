package audit

import (
	"fmt"

	"github.com/klauspost/compress/zstd"
)

// The layout of a Zstandard frame (RFC 8878, section 3.1.1).
const (
	frameDescriptorOffset = 4
	frameUnusedBit        = 1 << 4 // in the descriptor; encoders must leave it 0
	frameChecksumSize     = 4
	blockHeaderSize       = 3
	blockTypeRLE          = 1 // stores one byte; the size field is the repeat count
)

// errFrameTruncated means that the frame's own lengths exceed the length in the chunk header, so one of them is corrupt.
var errFrameTruncated = fmt.Errorf("%w: the zstd frame is longer than its chunk", ErrChecksum)

// checkFrame returns an error unless b is exactly one Zstandard frame that the archive format allows. The decoder does not check
// this: it concatenates frames and ignores skippable ones, which could carry arbitrary data. The decoder validates the blocks' contents.
func checkFrame(b []byte) error {
	var h zstd.Header
	rest, err := h.DecodeAndStrip(b)
	switch {
	case err != nil:
		return fmt.Errorf("%w: zstd frame header: %w", ErrChecksum, err)
	case h.Skippable:
		return fmt.Errorf("%w: skippable zstd frame: want exactly one data frame", ErrFormat)
	case b[frameDescriptorOffset]&frameUnusedBit != 0:
		return fmt.Errorf("%w: the unused bit of the zstd frame header is set", ErrFormat)
	case h.DictionaryID != 0:
		return fmt.Errorf("%w: zstd dictionary %d: want none", ErrFormat, h.DictionaryID)
	}
	window := h.WindowSize
	if h.SingleSegment {
		window = h.FrameContentSize
	}
	if window > maxWindow {
		return fmt.Errorf("%w: zstd window of %d bytes: want at most %d", ErrFormat, window, maxWindow)
	}
	for last := false; !last; {
		if len(rest) < blockHeaderSize {
			return errFrameTruncated
		}
		header := int(rest[0]) | int(rest[1])<<8 | int(rest[2])<<16
		size := header >> 3
		if header>>1&3 == blockTypeRLE {
			size = 1
		}
		if last = header&1 != 0; last && h.HasCheckSum {
			size += frameChecksumSize
		}
		if len(rest) < blockHeaderSize+size {
			return errFrameTruncated
		}
		rest = rest[blockHeaderSize+size:]
	}
	if len(rest) > 0 {
		return fmt.Errorf("%w: %d bytes after the chunk's zstd frame: want exactly one frame", ErrFormat, len(rest))
	}
	return nil
}
