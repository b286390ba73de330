package link

import (
	"bufio"
	"encoding/binary"
	"hash/crc32"
	"io"
)

// These constants are the maximum payload sizes of a frame, in bytes.
const (
	// MaxMessage is the payload limit, in bytes, on the link between a pin and its phone (firmware/core/phone.h).
	MaxMessage = 512
	// MaxDatagram is the payload limit, in bytes, on a pin's links to anything other than its phone. One example is the link between two
	// pins during a tap (docs/reference/formats/statements.md#the-tap-protocol).
	MaxDatagram = 244
)

const (
	flag    = 0x7E
	escape  = 0x7D
	flip    = 0x20
	crcSize = 4
)

// AppendFrame appends a frame that contains payload to dst, and returns the extended slice. A frame consists of the flag byte 0x7E, the
// payload, its big-endian CRC-32 (IEEE) and another flag byte. The bytes 0x7E and 0x7D are escaped in the payload and the CRC. If payload
// is empty, nothing is appended.
func AppendFrame(dst, payload []byte) []byte {
	if len(payload) == 0 {
		return dst
	}
	var crc [crcSize]byte
	binary.BigEndian.PutUint32(crc[:], crc32.ChecksumIEEE(payload))
	dst = append(dst, flag)
	dst = appendEscaped(dst, payload)
	dst = appendEscaped(dst, crc[:])
	return append(dst, flag)
}

func appendEscaped(dst, bytes []byte) []byte {
	for _, b := range bytes {
		if b == flag || b == escape {
			dst = append(dst, escape, b^flip)
			continue
		}
		dst = append(dst, b)
	}
	return dst
}

// Decoder extracts frames from a byte stream, one byte at a time. It skips noise and corrupt frames. It behaves like the firmware's decoder
// in firmware/core/frame.c.
type Decoder struct {
	max     int
	buffer  []byte
	escaped bool
	spoiled bool // too long already: wait for the next flag
	bad     int
}

// NewDecoder returns a Decoder that accepts payloads of up to max bytes. The first frame does not need an opening flag byte.
func NewDecoder(max int) *Decoder {
	return &Decoder{max: max, buffer: make([]byte, 0, max+crcSize)}
}

// Bad returns the number of frames dropped so far. A frame is dropped if it is too short, is too long, has a wrong CRC or ends with an
// escape byte.
func (d *Decoder) Bad() int { return d.bad }

// Decode consumes one byte. If that byte completes a valid frame, Decode returns the frame's payload. Otherwise it returns nil. The payload
// is valid only until the next call.
func (d *Decoder) Decode(b byte) []byte {
	switch {
	case b == flag:
		return d.close()
	case d.spoiled:
	case b == escape && !d.escaped:
		d.escaped = true
	case len(d.buffer) == d.max+crcSize:
		d.spoiled = true
	default:
		if d.escaped {
			b ^= flip
		}
		d.buffer = append(d.buffer, b)
		d.escaped = false
	}
	return nil
}

// close ends the frame gathered so far.
func (d *Decoder) close() (payload []byte) {
	nothing := len(d.buffer) == 0 && !d.escaped && !d.spoiled
	if size := len(d.buffer) - crcSize; size > 0 && !d.escaped && !d.spoiled {
		if binary.BigEndian.Uint32(d.buffer[size:]) == crc32.ChecksumIEEE(d.buffer[:size]) {
			payload = d.buffer[:size]
		}
	}
	if payload == nil && !nothing {
		d.bad++
	}
	d.buffer, d.escaped, d.spoiled = d.buffer[:0], false, false
	return payload
}

// Reader reads frames from an [io.Reader] and skips invalid ones. It is not safe for concurrent use.
type Reader struct {
	in      *bufio.Reader
	decoder *Decoder
}

// NewReader returns a Reader that reads frames from r and accepts payloads of up to max bytes.
func NewReader(r io.Reader, max int) *Reader {
	return &Reader{in: bufio.NewReader(r), decoder: NewDecoder(max)}
}

// Next returns the payload of the next valid frame, or the error from the underlying reader. The payload is valid only until the next call.
func (f *Reader) Next() ([]byte, error) {
	for {
		b, err := f.in.ReadByte()
		if err != nil {
			return nil, err
		}
		if payload := f.decoder.Decode(b); payload != nil {
			return payload, nil
		}
	}
}
