package audit

import (
	"errors"
	"fmt"
	"hash"
	"io"

	"pinfold/internal/storage/eventlog"
)

// Torn is the beginning of an archive, whose writing was cut off.
type Torn struct {
	Header Header
	Last   eventlog.Message // of what is kept; the zero one = no fact is

	place
	size int64 // of what is kept, in bytes
}

// ReadTorn reads what is there of an archive. Of its whole chunks the last one is not kept: it may have been the end of the log
// then, and have more facts now. The error is an *ArchiveError where not even the header is whole.
func ReadTorn(from io.Reader) (*Torn, error) {
	r, err := NewReader(from)
	if err != nil {
		return nil, err
	}
	head, err := encodeHeader(r.header)
	if err != nil {
		return nil, &ArchiveError{Err: err}
	}
	kept, at := &Torn{}, &Torn{Header: r.header, size: int64(len(head))}
	for {
		if at.place, err = r.clone(); err != nil {
			return nil, err
		}
		if tag, err := r.in.Peek(1); err != nil || tag[0] != chunkTag || r.readChunk() != nil {
			break // the rest was not written, or not whole
		}
		*kept = *at
		at.Last, at.size = r.messages[len(r.messages)-1], at.size+chunkHeadSize+int64(len(r.frame))
	}
	if kept.size == 0 {
		return at, nil // there is no chunk
	}
	return kept, nil
}

// clone returns a place that stays where it is.
func (p place) clone() (place, error) {
	digest, ok := p.digest.(hash.Cloner)
	if !ok {
		return p, errors.New("archive: cannot copy the digest state")
	}
	var err error
	p.digest, err = digest.Clone()
	return p, err
}

// tornFile is what Resume needs of an *os.File.
type tornFile interface {
	io.WriteSeeker
	Truncate(size int64) error
}

// Resume cuts off what is not kept of the archive, which was read from that file, and returns what writes the facts behind Last: the
// bytes become those that they had become at once.
func (t *Torn) Resume(f tornFile) (*Writer, error) {
	if err := f.Truncate(t.size); err != nil {
		return nil, fmt.Errorf("archive: %w", err)
	}
	if _, err := f.Seek(t.size, io.SeekStart); err != nil {
		return nil, fmt.Errorf("archive: %w", err)
	}
	return writerAt(f, t.place)
}
