package eventlog

import (
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
)

// Format is how a stream stores facts (docs/reference/formats/log.md). It does not affect the facts or their sequences.
// The zero Format is the default: Packed on an embedded server in this process, and Unpacked elsewhere, because other programs may
// read a cluster's stream.
type Format int

const (
	// Unpacked stores one fact per message. Logs of format 1 are stored in the same way.
	Unpacked Format = 2
	// Packed stores a run of facts of one family per message.
	Packed Format = 3
)

// Option configures a new stream. It has no effect on an existing one.
type Option interface{ apply(*streamOptions) }

type streamOptions struct {
	format   Format
	maxBytes MaxBytes
}

func (f Format) apply(o *streamOptions)   { o.format = f }
func (b MaxBytes) apply(o *streamOptions) { o.maxBytes = max(o.maxBytes, b) }

// resolve applies the options and the defaults for the connection.
func resolve(nc *nats.Conn, options []Option) (o streamOptions, err error) {
	for _, option := range options {
		option.apply(&o)
	}
	_, embedded := nc.Opts.InProcessServer.(*InProcess)
	switch {
	case o.format == 0 && embedded:
		o.format = Packed
	case o.format == 0:
		o.format = Unpacked
	case o.format != Unpacked && o.format != Packed:
		return o, fmt.Errorf("log: cannot create a log of format %d: use format %d or %d", o.format, Unpacked, Packed)
	}
	return o, nil
}

// layout is what a stream's metadata says about its log. It never changes.
type layout struct {
	format      Format
	kept        fact.Seq // see Head
	legacySteps bool     // see Head
}

// metadata returns the stream metadata for the layout.
func (y layout) metadata() map[string]string {
	metadata := map[string]string{}
	if y.kept > 0 {
		metadata[y.keptKey()] = y.kept.String()
	}
	if y.format == Packed || !y.legacySteps {
		metadata[metadataFormat] = strconv.Itoa(int(y.format))
	}
	if y.format == Packed && y.legacySteps {
		metadata[metadataLegacySteps] = "true"
	}
	return metadata
}

// keptKey returns the metadata key of kept. Releases without format 3 compare metadataKept with the message count before they check the
// format, and would wait forever for a packed restore to finish.
func (y layout) keptKey() string {
	if y.format == Packed {
		return metadataKeptFacts
	}
	return metadataKept
}

// parseLayout reads the metadata of a stream. It rejects the formats of later versions, whose facts this one might misread.
func parseLayout(epoch uint32, metadata map[string]string) (y layout, err error) {
	switch marker := metadata[metadataFormat]; marker {
	case "", "2":
		y = layout{format: Unpacked, legacySteps: marker == ""}
	case "3":
		y = layout{format: Packed, legacySteps: metadata[metadataLegacySteps] == "true"}
	default:
		return y, fmt.Errorf("%s %.20q: this version supports only formats 1 to 3: upgrade Pinfold", metadataFormat, marker)
	}
	text, restored := metadata[y.keptKey()]
	if !restored {
		return y, nil
	}
	kept, err := strconv.ParseUint(text, 10, 64)
	if err != nil || kept == 0 || epoch == 1 {
		return y, fmt.Errorf("%s: %.80q in epoch %d: want a sequence number, and epoch 2 or later", y.keptKey(), text, epoch)
	}
	y.kept = fact.Seq(kept)
	return y, nil
}
