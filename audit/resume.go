package audit

import (
	"errors"
	"fmt"
	"hash"
	"io"

	"pinfold/internal/storage/eventlog"
)

// Torn describes a partly written archive, so that writing can continue after an interruption. Create it with [ReadTorn], then call
// [Torn.Resume].
type Torn struct {
	Header Header           // archive's header
	Last   eventlog.Message // last fact that Resume keeps; zero if it keeps none

	place
	size int64 // of what is kept, in bytes
}

// ReadTorn reads an archive whose writing was interrupted, and finds the point from which [Torn.Resume] can continue. ReadTorn returns an
// [*ArchiveError] if the archive's header is incomplete or invalid.
//
// An archive stores facts in compressed blocks, called chunks. Writing resumes at the start of the last intact chunk, not at its end,
// because that chunk may have room for more facts.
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

// Resume returns a Writer that continues the interrupted archive in f, starting with the fact after t.Last. Resume first truncates f to
// discard everything after t.Last. The file f must be the one that [ReadTorn] read. The finished archive has the same bytes as one written
// without interruption.
func (t *Torn) Resume(f tornFile) (*Writer, error) {
	if err := f.Truncate(t.size); err != nil {
		return nil, fmt.Errorf("archive: %w", err)
	}
	if _, err := f.Seek(t.size, io.SeekStart); err != nil {
		return nil, fmt.Errorf("archive: %w", err)
	}
	return writerAt(f, t.place)
}
