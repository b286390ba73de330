// Package foldtest provides deliberate bugs for mutation testing of the simulations that check the fold runner.
//
// Each [Mutation] wraps the runner's log so that the runner breaks one of its safety rules. Run a simulation once with each of the
// [Mutations], and expect every run to fail. A run that passes shows that the simulation does not check the broken rule.
package foldtest

import (
	"context"
	"errors"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// Mutation is a deliberate bug that makes a fold runner break one of its safety rules. A simulation should detect it.
type Mutation struct {
	// Name identifies the mutation in test output.
	Name string
	// Log takes a correct log and returns a wrapper that introduces the bug. Give the wrapper to the runner.
	Log func(eventlog.Log) eventlog.Log
	// Lossy is true if the bug has an effect only when the log loses its most recent facts. To detect such a bug, the simulation must
	// inject that loss.
	Lossy bool
}

// Hopeful is the name of the [Mutation] that treats a timed-out append as successful. Gateways also append to the log and could have the
// same bug. A simulation uses this name to find the mutation in [Mutations] and apply it to gateways too.
const Hopeful = "a timeout taken as stored"

// Mutations returns all the deliberate bugs that a simulation of the fold runner should detect. They make the runner:
//
//   - append without checking that it has seen the family's latest fact (an unfenced append);
//   - split one input fact's derived facts into two appends, instead of appending them atomically;
//   - treat an append that timed out as successful ([Hopeful]);
//   - resume reading without checking that the log still contains the last processed fact;
//   - ignore an error from the log reader, and append facts derived from input that may no longer be in the log.
func Mutations() []Mutation {
	return []Mutation{
		{Name: "without the expectation", Log: func(l eventlog.Log) eventlog.Log { return unfenced{l} }},
		{Name: "with a split cause", Log: func(l eventlog.Log) eventlog.Log { return split{l} }},
		{Name: Hopeful, Log: func(l eventlog.Log) eventlog.Log { return hopeful{l} }},
		{Name: "no compare at a new reading", Log: func(l eventlog.Log) eventlog.Log { return trusting{l} }, Lossy: true},
		{Name: "a lost place not heeded", Log: func(l eventlog.Log) eventlog.Log { return heedless{l} }, Lossy: true},
	}
}

// unfenced appends without the expected last sequence of the family.
type unfenced struct{ eventlog.Log }

func (l unfenced) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	b.Fences = nil
	return l.Log.Append(ctx, b)
}

// split appends the facts of one cause in two batches, and resumes after a cause, not after a fact of it.
type split struct{ eventlog.Log }

func (l split) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	if len(b.Records) < 2 {
		return l.Log.Append(ctx, b)
	}
	first := eventlog.Batch{Records: b.Records[:1], Fences: b.Fences}
	seq, err := l.Log.Append(ctx, first)
	if err != nil {
		return 0, err
	}
	rest := eventlog.Batch{Records: b.Records[1:], Fences: map[fact.Family]fact.Seq{b.Records[0].Fact.Family(): seq}}
	return l.Log.Append(ctx, rest)
}

func (l split) LastOf(ctx context.Context, f fact.Family) (eventlog.Message, bool, error) {
	m, ok, err := l.Log.LastOf(ctx, f)
	if err != nil || !ok {
		return m, ok, err
	}
	e, err := m.Decode()
	if err != nil {
		return m, ok, err
	}
	e.Derivation.Index = e.Derivation.Count - 1
	m.Payload, err = eventlog.Encode(e.Record)
	return m, ok, err
}

// trusting does not compare what it goes on behind with the log, nor the epochs.
type trusting struct{ eventlog.Log }

func (l trusting) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	m, found, err := l.At(ctx, after.Seq)
	if err != nil {
		return nil, err
	}
	if found {
		after.Epoch, after.Hash = 0, m.Hash()
	} else if after.Seq > 0 { // it waits for the log to be longer
		if _, _, err := l.LastOf(ctx, fact.Goal); err != nil { // and lets others go on meanwhile
			return nil, err
		}
		return nil, eventlog.ErrUnreachable
	}
	return l.Log.Read(ctx, after)
}

// heedless appends what follows from facts that were read before the reader lost its place.
type heedless struct{ eventlog.Log }

func (l heedless) Read(ctx context.Context, after eventlog.Position) (eventlog.Reader, error) {
	r, err := l.Log.Read(ctx, after)
	return heedlessReader{r}, err
}

type heedlessReader struct{ eventlog.Reader }

func (heedlessReader) Err() error { return nil }

// hopeful takes an append without an answer as stored.
type hopeful struct{ eventlog.Log }

func (l hopeful) Append(ctx context.Context, b eventlog.Batch) (fact.Seq, error) {
	seq, err := l.Log.Append(ctx, b)
	if errors.Is(err, eventlog.ErrUnanswered) && ctx.Err() == nil {
		m, _, err := l.LastOf(ctx, b.Records[0].Fact.Family())
		return m.Seq, err
	}
	return seq, err
}
