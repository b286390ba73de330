package eventlog

import (
	"errors"
	"fmt"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// The payload of a packed message is a pinfold.log.v1.Pack. These are the tags of its two fields.
const (
	factTag  = 1<<3 | byte(protowire.BytesType)
	traceTag = 2<<3 | byte(protowire.BytesType)
)

// Pack returns the payload of a packed message that holds the encoded facts.
func Pack(facts ...[]byte) []byte { return pack(facts, nil) }

// pack is Pack with traces, which are either nil or one for each fact.
func pack(facts [][]byte, traces []string) []byte {
	size := 0
	for _, f := range facts {
		size += framed(len(f))
	}
	payload := make([]byte, 0, size)
	for _, f := range facts {
		payload = protowire.AppendBytes(append(payload, factTag), f)
	}
	for _, t := range traces {
		payload = protowire.AppendString(append(payload, traceTag), t)
	}
	return payload
}

// framed returns the size of a field with n bytes of content.
func framed(n int) int { return 1 + protowire.SizeBytes(n) }

// Unpack returns the encoded facts of a packed message, which share the payload's memory. traces is either nil or has one entry for
// each fact.
func Unpack(payload []byte) (facts [][]byte, traces []string, err error) {
	n, err := countFacts(payload)
	if err != nil {
		return nil, nil, err
	}
	facts = make([][]byte, 0, n)
	for len(payload) > 0 {
		value, size := protowire.ConsumeBytes(payload[1:])
		if payload[0] == factTag {
			facts = append(facts, slices.Clip(value))
		} else {
			traces = append(traces, string(value))
		}
		payload = payload[1+size:]
	}
	return facts, traces, nil
}

// countFacts validates a packed message and returns its number of facts.
func countFacts(payload []byte) (facts int, err error) {
	traces := 0
	for rest := payload; len(rest) > 0; {
		tag, offset := rest[0], len(payload)-len(rest)
		switch tag {
		case factTag:
			facts++
		case traceTag:
			traces++
		default:
			return 0, fmt.Errorf("byte %d: unknown tag %#02x: written by a newer version, or not a packed message", offset, tag)
		}
		_, n := protowire.ConsumeBytes(rest[1:])
		if n < 0 {
			return 0, fmt.Errorf("byte %d: the field is truncated", offset)
		}
		if max(facts, traces) > MaxBatch {
			return 0, fmt.Errorf("more than %d facts or traces", MaxBatch)
		}
		rest = rest[1+n:]
	}
	switch {
	case facts == 0:
		return 0, errors.New("no facts")
	case traces != 0 && traces != facts:
		return 0, fmt.Errorf("%d facts but %d traces", facts, traces)
	}
	return facts, nil
}
