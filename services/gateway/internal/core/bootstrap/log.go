// Package bootstrap performs a gateway's startup steps. It opens or creates the log, loads or creates the checkpoint signing key, and opens
// the notary. If the gateway's configuration includes rules, the package also checks that the log contains a RulesAdopted fact for them.
package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/nats-io/nats.go"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/organiser/rulesfile"
	"pinfold/internal/platform/retry"
	"pinfold/internal/proof/notary"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/editions"
)

// Options configures how a gateway starts.
type Options struct {
	Games    string
	Now      func() fact.UnixMilli
	Logger   *slog.Logger
	NATS     *nats.Conn
	Replicas int             // replica count for a new stream, and the minimum for an existing one
	MaxBytes int64           // size limit for a new stream; 0 = none
	Format   eventlog.Format // of a new stream; 0 = the default

	Rules         *fact.Rules // for a new log; an existing log must have adopted them at some time; nil = any, or the default
	DefaultQRTaps bool        // enable QR taps in a new log that uses the default rules
	AnyQRTaps     bool        // ignore the QR taps setting when comparing Rules with the log
	OtherRules    func()      // if not nil, CheckRules calls it instead of refusing Rules
	Trading       uint32      // expected attendees, for the default editions of a new log; 0 = no trading

	Begin bool     // allow creating the log and a checkpoint key
	Join  bool     // allow creating a checkpoint key for an existing log
	Tree  string   // file of the Merkle tree
	Every fact.Seq // sign a checkpoint automatically every so many facts

	UniqueOrigin bool // sign checkpoints under the origin that witnesses need
}

// situation is what a gateway finds when it starts.
type situation struct {
	keys        string // the folder of keys
	key, signed bool   // it has a key, has signed something
	log         logState
	others      string // where there is no log: what others signed of it, "" = nothing
	begin, join bool   // what it was told
}

type logState int

const (
	noLog    logState = iota
	emptyLog          // its stream was made, and its first batch is not there
	begunLog
)

// step is what a gateway does next to come to a log and a key.
type step int

const (
	goOn step = iota
	makeKey
	makeLog
	await // another gateway that makes the log
)

// next decides (docs/operations/keys.md#manage-checkpoint-keys). The error is a *notary.KeyError: a lost folder looks like a new one,
// and a lost log like one that was never made, so nothing is made anew unless a person said so.
func (s situation) next() (step, error) {
	switch {
	case s.signed && !s.key:
		return 0, s.refuse("%s contains signed checkpoints, but the key that signed them is missing. Restore the key from a "+
			"backup, or move the directory away, start with --join and publish the new key", s.keys)
	case s.signed && s.log != begunLog:
		return 0, s.refuse("%s shows that this gateway has signed checkpoints, but the log is missing. Restore the log from a "+
			"backup. To start a new log instead, move the whole data directory away", s.keys)
	case s.begin && s.log != begunLog && s.others != "":
		return 0, s.refuse("%s, but the log is missing. Restore the log from a backup. To start a new log "+
			"instead, remove each key with: pinfold checkpoint-keys remove", s.others)
	case !s.key && s.log == begunLog && s.join, !s.key && s.log != begunLog && s.begin:
		return makeKey, nil
	case !s.key && s.log == begunLog:
		return 0, s.refuse("%s contains no key, but the log already exists. If the directory was lost, restore it from a backup. For a "+
			"new gateway, or if the directory cannot be restored, create a key with --join", s.keys)
	case s.log == begunLog:
		return goOn, nil
	case s.begin:
		return makeLog, nil
	case s.key || s.join:
		return await, nil
	}
	return 0, s.refuse("%s contains no key, and there is no log. Start the first gateway of new Games with --begin, and any other gateway with --join", s.keys)
}

func (situation) refuse(format string, args ...any) error {
	return &notary.KeyError{Reason: fmt.Sprintf(format, args...)}
}

// OpenLog waits until the log has its first facts and this gateway has a checkpoint key, and returns the log. It creates the log
// and the key only as far as Options.Begin and Options.Join allow.
func OpenLog(ctx context.Context, c Options, keys *Keys) (log *eventlog.JetStream, err error) {
	err = serve.Reach(ctx, c.Logger, func() (err error) {
		for err == nil {
			var s situation
			var next step
			if s, log, err = survey(ctx, c, keys); err != nil {
				return err
			}
			next, refused := s.next()
			if refused != nil {
				return refused
			}
			switch next {
			case goOn:
				noteOtherFormat(c, log)
				return nil
			case makeKey:
				err = keys.makeKey()
			case makeLog:
				err = makeTheLog(ctx, c)
			case await:
				err = fmt.Errorf("%w: waiting for another gateway to create it", eventlog.ErrNoLog)
			}
		}
		return err
	})
	return log, err
}

// noteOtherFormat logs how to convert a log whose format is not the requested one. That is no error, because the supplied deployment
// files request format 3 and must also work with an older log.
func noteOtherFormat(c Options, log *eventlog.JetStream) {
	if c.Format != 0 && c.Format != log.Format() {
		c.Logger.Info("the existing log keeps its format: to convert it, back it up and run pinfold restore with --log-format",
			"format", int(log.Format()), "requested", int(c.Format))
	}
}

// survey returns what there is.
func survey(ctx context.Context, c Options, keys *Keys) (s situation, log *eventlog.JetStream, err error) {
	s = situation{keys: keys.path, key: keys.key != "", signed: keys.hasSigned, begin: c.Begin, join: c.Join}
	log, err = eventlog.Open(ctx, c.NATS, c.Games)
	if errors.Is(err, eventlog.ErrNoLog) {
		if s.others, err = signedByOthers(ctx, c); err != nil || s.others == "" {
			return s, nil, err
		}
		log, err = eventlog.Open(ctx, c.NATS, c.Games) // it was made, and signed for, meanwhile
		if errors.Is(err, eventlog.ErrNoLog) {
			return s, nil, nil
		}
	}
	if err != nil {
		return s, nil, err
	}
	if err := enoughReplicas(log, c.Replicas); err != nil {
		return s, nil, err
	}
	head, err := log.Head(ctx)
	if err != nil {
		return s, nil, err
	}
	s.log = emptyLog
	if head.Last > 0 {
		s.log = begunLog
	}
	return s, log, nil
}

// enoughReplicas returns an error if fewer servers keep the log than the operator asked for: one that is lost would take
// with it what was accepted.
func enoughReplicas(log *eventlog.JetStream, want int) error {
	if got := log.Replicas(); got < want {
		return fmt.Errorf("--replicas %d exceeds the replica count (%d) of stream %s: raise the count to %d "+
			"(nats stream edit %s --replicas %d), or use --replicas %d", want, got, log.Name(), want, log.Name(), want, got)
	}
	return nil
}

// signedByOthers says what the list of keys knows to be signed; "" = nothing.
func signedByOthers(ctx context.Context, c Options) (string, error) {
	list, err := notary.OpenBucket(ctx, c.NATS, c.Games)
	if errors.Is(err, notary.ErrNoList) {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	all, err := list.All(ctx)
	if err != nil {
		return "", err
	}
	for _, l := range all {
		if name, err := l.Name(); err == nil && l.Newest != "" && !l.Removed {
			return "checkpoint key " + name + " in the key list has signed checkpoints for these Games", nil
		}
	}
	return "", nil
}

// makeTheLog makes the log and its first batch.
func makeTheLog(ctx context.Context, c Options) error {
	log, err := eventlog.Create(ctx, c.NATS, c.Games, c.Replicas, eventlog.MaxBytes(c.MaxBytes), c.Format)
	if err != nil {
		return err
	}
	return genesis(ctx, c, log)
}

// genesis returns once the log has begun, with one batch, the rules and the time; of several gateways that write it, the
// log takes the first. The batch includes any editions, so neither a crash nor a later start can separate them from the rules.
func genesis(ctx context.Context, c Options, log eventlog.Log) error {
	inForce := rules.Tokyo2020()
	inForce.QRTaps = c.DefaultQRTaps
	if c.Rules != nil {
		inForce = *c.Rules
	}
	var trading []fact.Record
	if c.Trading != 0 {
		trading = []fact.Record{{Fact: fact.EditionsAdopted{Editions: editions.ForNewEvent(inForce, c.Trading)}}}
	}
	for failures := 0; ; failures++ {
		head, err := log.Head(ctx)
		if err != nil || head.Last > 0 {
			return err
		}
		if err := rulesfile.CheckNewNames(inForce, fact.Rules{}); err != nil {
			return fmt.Errorf("rules: %w", err)
		}
		_, err = commit.Append(ctx, log, eventlog.Batch{
			Records: append([]fact.Record{{Fact: fact.RulesAdopted{Rules: inForce}}, {Fact: fact.TimePassed{Time: c.Now()}}}, trading...),
			Fences:  map[fact.Family]fact.Seq{fact.Roster: 0, fact.Clock: 0},
		})
		if err == nil {
			return nil
		}
		if !errors.Is(err, eventlog.ErrConflict) && !errors.Is(err, eventlog.ErrUnanswered) && !errors.Is(err, eventlog.ErrNotStored) {
			return fmt.Errorf("initialise the log: %w", err)
		}
		if eventlog.Noteworthy(failures) {
			c.Logger.Warn("initialising the log failed, retrying", "failures", failures+1, "error", err)
		}
		if !retry.Default.Wait(ctx, failures) { // another gateway was first, or nobody knows yet: look again
			return ctx.Err()
		}
	}
}
