// Package vault keeps what the log must not hold and all gateways share: cards, private notes, designs, invitations, badges, sessions,
// restrictions, complaints, one-time codes, acts that wait, and what each gateway says of itself.
// It is a key-value bucket of JetStream, the same in one process and in a cluster.
//
// The rules by which it is written, each of which something breaks without:
//
//  1. A server without a quorum answers on, and knows of it 10 s later: only a write that names what it expects decides.
//     A create expects that there never was such a record, an update names the revision that it read, a removal names none,
//     and is final.
//  2. An unanswered write is unknown: look, or say "retry". "Not there" is never a final answer; a tombstone is.
//  3. What the watch shows counts once it is exact: at the end of the bucket as its server has it. With one revision of each
//     record, a watch at a position is not the state at that position, as what was overwritten since is passed over. It
//     "has brought" a revision when it is exact there or behind it.
//  4. A gateway is fresh while a report that it sent less than 5 s ago was brought by its own watch, and speaks only while it
//     is fresh and has folded as much as any gateway has answered with.
//  5. What must not come back after a restore stands in the list of withdrawals, durably, before it has any other effect.
//  6. A card is sealed under a key that is sealed under the key of the day. That one turns: once all gateways have the next
//     one all is sealed anew, and it is destroyed. What is left of a card that was removed, in any file or backup, then
//     opens for nobody.
//  7. Notes and designs are written, rotated and restored like cards. The tombstone of their author's card also applies to them: see orphaned.
//  8. Spending a code first reserves it in the bucket, and then lists it. In the other order, the loser of a race would be listed
//     too, and could use the code after a restore. The same applies to claiming a badge.
package vault

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"
	"golang.org/x/sync/errgroup"

	"pinfold/internal/domain/fact"
)

// The errors that callers tell apart. ErrRetry passes, and ErrNotThere is one of these. ErrReplaced ends a gateway, and the
// others are final for what was asked.
var (
	ErrRetry    = errors.New("vault: temporarily unavailable, try again")
	ErrNotThere = fmt.Errorf("%w: record not found yet", ErrRetry)
	ErrNoVault  = errors.New("vault: no bucket for these Games and this epoch")
	ErrReplaced = errors.New("vault: the bucket was replaced by another epoch")

	ErrEnded    = errors.New("permanently ended")
	ErrNone     = errors.New("not found")
	ErrOther    = errors.New("already in use by another owner")
	ErrExpired  = errors.New("expired")
	ErrReplayed = errors.New("this renewal was already granted")
	ErrTooOften = fmt.Errorf("more than %d renewals in %v", maxRenewals, renewalMemory)
	ErrNotDue   = errors.New("not due yet")
	ErrRefused  = errors.New("already refused")
	ErrTooLate  = errors.New("already started")
	ErrNoCode   = errors.New("invalid code: want 16 characters from a-z and 2-7")

	ErrCancelled = errors.New("the invitation is cancelled")
)

// Roster is what a gateway has folded of the log.
type Roster interface {
	// Folded returns the sequence up to which it has folded.
	Folded() fact.Seq
	// Erased reports whether the wearer was erased.
	Erased(fact.WearerID) bool
	// Retired reports whether the pin was retired, and the session of it that lives on, zero = none.
	Retired(fact.PinID) (lives fact.SessionID, retired bool)
	// AllErased returns all wearers who were erased.
	AllErased() []fact.WearerID
	// Wait returns once it has folded up to the sequence.
	Wait(context.Context, fact.Seq) error
}

// Config is what a vault is opened with.
type Config struct {
	// NATS is a connection of the vault's own account. It is eventlog.LeaveCutOff that leaves a server that is cut off.
	NATS        *nats.Conn
	Games       string
	Epoch       uint32 // of the log
	Roster      Roster // its methods do not call the vault, which may ask it at any time
	Keys        string // folder of the keys of the day, which all gateways share
	Withdrawals *Withdrawals
	DenyList    DenyList // may be nil
	Logger      *slog.Logger
}

// Vault is one gateway's sight of the bucket. All methods may be called by any number of goroutines, while Run runs.
type Vault struct {
	Config
	bucket   string
	subjects string // of the records, before their keys
	js       jetstream.JetStream
	now      func() moment
	onChange func(Change) // may be nil

	// What its servers do.
	send    func(context.Context, *nats.Msg) (*jetstream.PubAck, error)
	sendAll func(context.Context, []*nats.Msg) (revision uint64, err error) // all or none of them are written
	last    func(ctx context.Context, subject string) (*jetstream.RawStreamMsg, error)
	follow  func(context.Context) error // brings the records, until something is wrong

	reporting chan struct{} // holds a token while the gateway's own record is written
	left      chan struct{} // closed when the gateway reports no more
	taking    sync.Mutex    // held by who takes or drops keys
	spends    sync.Map      // the set of listedSpend
	claims    sync.Map      // the set of badge ids whose claim this process has listed
	due       chan struct{} // holds a token while a report does not wait for its second: keys have turned, or somebody looks behind it

	failingSince atomic.Pointer[time.Time] // nil while the periodic reports succeed

	spentInvitationCodes atomic.Int64 // a copy of the count in mem

	restrictions atomic.Pointer[map[fact.WearerID]Restriction] // a copy of those in mem, which is replaced and never modified

	mu       sync.RWMutex
	own      instance
	keys     held
	mem      *memory
	moved    chan struct{}       // closed when mem has become exact further on
	alone    bool                // it watches for a turn, and no gateway is there that could be fresh
	suspects map[string]struct{} // records that the roster forbids and that are still there
}

// Open opens the bucket of the epoch, which must be there: ErrNoVault. It is of use while Run runs. In the vault of the first epoch it
// puts the keys into force that are in the folder; in later ones a restore has done so.
func Open(ctx context.Context, c Config) (*Vault, error) {
	if err := checkName(c.Games, c.Epoch); err != nil {
		return nil, err
	}
	js, err := jetstream.New(c.NATS)
	if err != nil {
		return nil, fmt.Errorf("vault: %w", err)
	}
	v := newVault(c)
	v.js = js
	opening, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	stream, err := openStream(opening, js, v.bucket)
	if err != nil {
		return nil, err
	}
	v.send = func(ctx context.Context, m *nats.Msg) (*jetstream.PubAck, error) {
		return js.PublishMsg(ctx, m, jetstream.WithRetryAttempts(0))
	}
	v.sendAll = func(ctx context.Context, all []*nats.Msg) (uint64, error) {
		ack, err := jetstreamext.PublishMsgBatch(ctx, js, all, jetstreamext.BatchFlowControl{AckFirst: false})
		if err != nil {
			return 0, err
		}
		return ack.Sequence, nil
	}
	v.last, v.follow = stream.GetLastMsgForSubject, v.followStream
	return v, v.begin(ctx)
}

// newVault returns a vault that nobody has connected to its servers yet.
func newVault(c Config) *Vault {
	v := &Vault{
		Config: c, bucket: bucketName(c.Games, c.Epoch), now: now, mem: newMemory(), moved: make(chan struct{}), suspects: map[string]struct{}{},
		reporting: make(chan struct{}, 1), left: make(chan struct{}), due: make(chan struct{}, 1),
	}
	v.subjects = subjectPrefix + v.bucket + "."
	return v
}

// begin makes it the vault of a new instance of a gateway.
func (v *Vault) begin(ctx context.Context) error {
	v.own.begin(v.now())
	if v.Epoch > 1 {
		return nil
	}
	return v.putKeysInForce(ctx)
}

// Run watches the bucket, says each second that this gateway is there, and removes what the roster forbids, until the
// context ends. Its only error is ErrReplaced.
func (v *Vault) Run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return v.watch(ctx) })
	group.Go(func() error { return v.keepReporting(ctx) })
	return group.Wait()
}

// rosterWait is how long Ready waits for the roster. With several gateways, another one's status report is often a few facts ahead.
const rosterWait = 500 * time.Millisecond

// Ready returns nil if this gateway may serve wearers' data, or else an ErrRetry with the reason. The roster must have reached what
// was needed when Ready was called, and Ready waits briefly for that.
func (v *Vault) Ready() error { return v.ready(rosterWait) }

// ReadyNow is Ready without the wait, for status pages and metrics.
func (v *Vault) ReadyNow() error { return v.ready(0) }

func (v *Vault) ready(wait time.Duration) error {
	v.mu.RLock()
	need, err := v.need(), v.fresh(0)
	v.mu.RUnlock()
	if err != nil || v.Roster.Folded() >= need {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	_ = v.Roster.Wait(ctx, need) // the roster's position decides
	if folded := v.Roster.Folded(); folded < need {
		return fmt.Errorf("%w: the roster has applied the log up to %d, but %d is needed", ErrRetry, folded, need)
	}
	return v.Fresh(0)
}

// Fresh returns nil if this gateway will have heard of all that others have withdrawn 5 s before, for so long from now; and else an ErrRetry.
// Unlike Ready it asks no roster, which may lag for a moment.
func (v *Vault) Fresh(lasts time.Duration) error {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.fresh(lasts)
}

func (v *Vault) fresh(lasts time.Duration) error {
	switch age, proven := v.own.age(v.now()); {
	case len(v.mem.unread) > 0:
		return fmt.Errorf("%w: %w", ErrRetry, errors.Join(slices.Collect(maps.Values(v.mem.unread))...))
	case v.mem.exact > 0 && v.mem.keys.revision == 0:
		return fmt.Errorf("%w: the vault has no keys yet: a restore writes them last", ErrRetry)
	case !proven:
		return fmt.Errorf("%w: no status report from this gateway has been confirmed yet", ErrRetry)
	case age+lasts >= freshFor:
		return fmt.Errorf("%w: this gateway's last confirmed status report was sent %v ago", ErrRetry, age.Round(time.Millisecond))
	}
	return nil
}

// Need returns the sequence of the log that who answers for this gateway must have folded: the largest that any gateway
// folded or answered with.
func (v *Vault) Need() fact.Seq {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.need()
}

// Answered returns the sequence of the log that who says whom a card may be shown to must have folded: the largest with which any gateway
// answered a command. It is rarely as far as Need, for which one would wait.
func (v *Vault) Answered() fact.Seq {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return max(v.mem.answered, v.own.answered)
}

func (v *Vault) need() fact.Seq { return max(v.mem.need, v.own.answered) }

// held returns the record as the watch has brought it.
func (v *Vault) held(key string) entry {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.mem.entries[key]
}

// Records returns how many records the watch has brought. Removed ones leave a trace that counts too.
func (v *Vault) Records() int {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return len(v.mem.entries)
}

// heldOf returns the records of the wearer, but for tombstones, by their keys.
func (v *Vault) heldOf(wearer fact.WearerID) map[string]entry {
	v.mu.RLock()
	defer v.mu.RUnlock()
	found := make(map[string]entry, len(v.mem.of[wearer]))
	for key := range v.mem.of[wearer] {
		found[key] = v.mem.entries[key]
	}
	return found
}

// brought waits until the watch has brought the revision, for as long as a call may.
func (v *Vault) brought(ctx context.Context, revision uint64) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	return v.reached(ctx, revision)
}

// reached waits until the watch has brought the revision: until it is exact, there or behind it.
func (v *Vault) reached(ctx context.Context, revision uint64) error {
	if err := v.watched(ctx, func() bool { return v.mem.exact >= revision }); err != nil {
		return fmt.Errorf("%w: the watch has not reached revision %d: %w", ErrRetry, revision, err)
	}
	return nil
}

// watched waits until the watch has brought what f looks for, which holds v.mu.
func (v *Vault) watched(ctx context.Context, f func() bool) error {
	for {
		v.mu.RLock()
		there, moved := f(), v.moved
		v.mu.RUnlock()
		if there {
			return nil
		}
		select {
		case <-moved:
		case <-v.left:
			return errLeft
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// Sweep removes the records of the wearer that the roster forbids, and returns once this gateway shows none of them. It is called before
// an erasure or a retirement is answered.
func (v *Vault) Sweep(ctx context.Context, wearer fact.WearerID) error {
	var last uint64
	var batched []string // there may be thousands of notes
	for key, e := range v.heldOf(wearer) {
		if !v.forbids(key, e.value) {
			continue
		}
		if strings.HasPrefix(key, notePrefix) {
			batched = append(batched, key)
			continue
		}
		batched = append(batched, v.badgeKeys(key)...) // if the record is an invitation
		revision, err := v.bury(ctx, key)
		if err != nil {
			return err
		}
		last = max(last, revision)
	}
	for some := range slices.Chunk(batched, batchOfCards) {
		revision, err := v.buryAll(ctx, some)
		if err != nil {
			return err
		}
		last = max(last, revision)
	}
	return v.brought(ctx, last)
}

// Look has the records of the wearer removed soon that the roster forbids since it has folded more.
func (v *Vault) Look(wearer fact.WearerID) {
	v.mu.Lock()
	defer v.mu.Unlock()
	for key := range v.mem.of[wearer] {
		v.suspect(key, v.mem.entries[key])
	}
}

// maxRemovals is how many suspects are removed in a second.
const maxRemovals = 200

// suspect notes a record that the roster forbids, for removeSuspects. The caller holds v.mu.
func (v *Vault) suspect(key string, e entry) {
	if delete(v.suspects, key); !e.gone && (v.forbids(key, e.value) || v.mem.stranded(key)) {
		v.suspects[key] = struct{}{}
	}
}

// removeSuspects removes records that the roster forbids, however they came there: so many that reports are not late.
func (v *Vault) removeSuspects(ctx context.Context) error {
	v.mu.RLock()
	suspects := slices.Collect(maps.Keys(v.suspects))
	v.mu.RUnlock()
	for _, key := range suspects[:min(len(suspects), maxRemovals)] {
		if err := v.remove(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

func idText[T ~[16]byte](id T) string { return hex.EncodeToString(id[:]) }
