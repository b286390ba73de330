package bootstrap

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
	"pinfold/services/gateway"
)

// evidenceIndex is the part of the notary that knows where rules were adopted.
type evidenceIndex interface {
	Wait(ctx context.Context, size fact.Seq) error
	View(f func(kv.Reader) error) error
}

// CheckRules returns an error if the log never adopted Options.Rules, unless Options.OtherRules is set. It accepts rules that were replaced
// since, so that the start command keeps working after a change of rules. last is when the log's last fact was stored.
func CheckRules(ctx context.Context, c Options, runner *fold.Runner, index evidenceIndex, last fact.UnixMilli) error {
	if c.Rules == nil {
		return nil
	}
	var inForce fact.Rules
	var current fact.Seq
	if err := runner.Query(func(_ fact.Seq, r view.Reader) error {
		inForce, _ = gateway.RulesInForce(r)
		current = gateway.LastAdoption(r)
		return nil
	}); err != nil {
		return err
	}
	if c.AnyQRTaps {
		inForce.QRTaps = c.Rules.QRTaps
	}
	if current != 0 && rules.Same(inForce, *c.Rules, last) {
		return nil
	}
	var adopted fact.Seq
	if err := serve.Reach(ctx, c.Logger, func() (err error) {
		adopted, err = findAdoption(ctx, runner.Log, index, current, c.adoptsGivenRules)
		return err
	}); err != nil {
		return fmt.Errorf("look for --rules %.80q in the log: %w", c.Rules.Name, err)
	}
	differences := strings.Join(rules.Differences(*c.Rules, inForce, last), "; ")
	if adopted == 0 && c.OtherRules != nil {
		c.OtherRules()
		return nil
	}
	if adopted == 0 {
		return fmt.Errorf("--rules %.80q differ from %.80q, which the log adopted at sequence %d (%s), and from all its earlier rules: "+
			`start without --rules, then run "pinfold admin rules FILE" if you want to change the rules`,
			c.Rules.Name, inForce.Name, current, differences)
	}
	c.Logger.Info("the rules in --rules were replaced; the log's current rules stay in force",
		"adopted_seq", uint64(adopted), "current_seq", uint64(current), "differences", differences)
	return nil
}

// adoptsGivenRules reports whether m adopts c.Rules. Time zones are compared up to the adoption only, because the zone database may
// have changed since.
func (c Options) adoptsGivenRules(m eventlog.Message) bool {
	if m.Family != fact.Roster {
		return false
	}
	e, _ := m.Decode() // The gateway has folded this fact, so it decodes.
	f, ok := e.Fact.(fact.RulesAdopted)
	if c.AnyQRTaps {
		f.Rules.QRTaps = c.Rules.QRTaps
	}
	return ok && rules.Same(f.Rules, *c.Rules, m.Stored)
}

// findAdoption returns the sequence of a RulesAdopted before current that matches, or 0. It reads the whole log only if the first
// rules do not match and the index is unavailable.
func findAdoption(ctx context.Context, log eventlog.Log, index evidenceIndex, current fact.Seq, matches func(eventlog.Message) bool) (fact.Seq, error) {
	if current <= 1 {
		return 0, nil
	}
	if seq, err := findAt(ctx, log, []fact.Seq{1}, matches); seq != 0 || err != nil {
		return seq, err
	}
	var adoptions []fact.Seq
	err := index.Wait(ctx, current)
	if err == nil {
		err = index.View(func(r kv.Reader) error { adoptions = evidence.Adoptions(r); return nil })
	}
	if err != nil { // A gateway serves without its index, so it must start without it too.
		return findBefore(ctx, log, current, matches)
	}
	return findAt(ctx, log, adoptions, matches)
}

func findAt(ctx context.Context, log eventlog.Log, candidates []fact.Seq, matches func(eventlog.Message) bool) (fact.Seq, error) {
	for _, seq := range candidates {
		m, found, err := log.At(ctx, seq)
		switch {
		case err != nil:
			return 0, err
		case !found: // A replica that lags may answer.
			return 0, fmt.Errorf("%w: sequence %d was not found", eventlog.ErrUnreachable, seq)
		case matches(m):
			return seq, nil
		}
	}
	return 0, nil
}

func findBefore(ctx context.Context, log eventlog.Log, end fact.Seq, matches func(eventlog.Message) bool) (fact.Seq, error) {
	reader, err := log.Read(ctx, eventlog.Position{})
	if err != nil {
		return 0, err
	}
	defer reader.Close()
	for {
		messages, err := reader.Next(ctx, eventlog.MaxBatch)
		if err != nil {
			return 0, err
		}
		if i := slices.IndexFunc(messages, matches); i >= 0 {
			return messages[i].Seq, nil
		}
		if messages[len(messages)-1].Seq >= end {
			return 0, nil
		}
	}
}
