package vault

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/job"
	"pinfold/internal/storage/eventlog"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

const (
	// gatewayPrefix starts the key of a gateway's status report.
	gatewayPrefix = "gw."
	reportEvery   = time.Second
	// freshFor is for how long a report proves that the gateway that sent it was not cut off.
	freshFor = 5 * time.Second
	// maxDrift is how far the wall's clock may move against the monotonic one within the life of an instance: its reports
	// hold the time of one of the two.
	maxDrift = time.Second
)

// errLeft is for calls that a gateway still answers when it ends.
var errLeft = fmt.Errorf("%w: this gateway is shutting down", ErrRetry)

// instance is one start of a gateway, as its own record knows it.
type instance struct {
	key      string
	start    moment
	revision uint64   // of the record as this instance last wrote it
	unsure   bool     // an answer did not come: the revision may be another
	answered fact.Seq // the largest sequence that it answered with
	seen     uint64   // the revision of its last report that was brought,
	seenAt   moment   // and when that one was sent
	proven   moment   // when the last one was sent that the watch has brought, exactly; zero = none was
}

// begin makes it a new instance. What it answered with it has answered with.
func (i *instance) begin(now moment) {
	var id [16]byte
	rand.Read(id[:])
	*i = instance{key: gatewayPrefix + Hex(id), start: now, answered: i.answered}
}

// age returns how long ago the last report was sent that came back, and whether one did.
func (i *instance) age(now moment) (age time.Duration, proven bool) {
	return now.since(i.proven), i.proven != moment{}
}

// heed takes a record that the watch has brought, if it is its own.
func (i *instance) heed(key string, e Entry) {
	if key != i.key || e.Gone {
		return
	}
	if r, err := decodeGateway(key, e); err == nil {
		i.seen, i.seenAt = e.Revision, i.start.add(time.Duration(r.GetSent()))
	}
}

// prove notes that the watch is exact at the position.
func (i *instance) prove(position uint64) {
	if i.seen != 0 && i.seen <= position {
		i.proven = i.seenAt
	}
}

// keepReporting reports each second, and removes what the roster forbids. In the end it says that this gateway has stopped, so that
// nobody waits for it.
func (v *Vault) keepReporting(ctx context.Context) error {
	defer v.stop(context.WithoutCancel(ctx))
	ticker := time.NewTicker(reportEvery)
	defer ticker.Stop()
	failures := 0
	for ctx.Err() == nil {
		job.Begin(ctx)
		// The keys come first: this may be the first thing that happens behind a sleep.
		err := errors.Join(v.takeKeys(), v.noteReport(v.Report(ctx, 0)), v.removeSuspects(ctx))
		if job.Report(ctx, err); err == nil {
			failures = 0
		} else if failures++; ctx.Err() == nil && eventlog.Noteworthy(failures-1) {
			v.Logger.Warn("writing to the vault failed, retrying", "error", err)
		}
		select {
		case <-ticker.C:
		case <-v.due:
		case <-ctx.Done():
		}
	}
	return nil
}

// noteReport records the result of a periodic report for FailingFor, and returns it.
func (v *Vault) noteReport(err error) error {
	if err == nil {
		v.failingSince.Store(nil)
	} else {
		v.failingSince.CompareAndSwap(nil, new(time.Now()))
	}
	return err
}

// FailingFor returns how long this gateway's writes to the vault have been failing, or 0 if they work. The result depends only on whether
// the gateway can write its status report. The gateway tries that every second, so the result is current even if the gateway is idle.
func (v *Vault) FailingFor() time.Duration {
	if since := v.failingSince.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// hurry has the next report sent at once: one for all who ask before it is.
func (v *Vault) hurry() {
	select {
	case v.due <- struct{}{}:
	default:
	}
}

// stop has this gateway leave for good. Where that is not stored, others find out.
func (v *Vault) stop(ctx context.Context) {
	v.reporting <- struct{}{} // and never given back
	close(v.left)
	v.leave(ctx)
}

// leave drops the keys, and says so in the record of this instance, which is written no more: what comes next is another one.
func (v *Vault) leave(ctx context.Context) {
	folded := v.Roster.Folded()
	v.taking.Lock()
	v.mu.Lock()
	was := v.own
	v.keys = held{}
	v.own.begin(v.now()) // nothing proves it yet, and so it takes no keys
	v.mu.Unlock()
	v.taking.Unlock()
	if was.revision == 0 && !was.unsure {
		return
	}
	value, err := proto.Marshal(vaultv1.Gateway_builder{
		Log: uint64(max(folded, was.answered)), Answered: uint64(was.answered), Stopped: true,
	}.Build())
	if err != nil {
		return
	}
	if _, err := v.Put(ctx, was.key, value, was.revision); !was.unsure || !errors.Is(err, ErrConflict) {
		return
	}
	// An interrupted report was stored after all. Unless it is replaced, the next key rotation waits for this gateway.
	if e, err := v.Fetch(ctx, was.key); err == nil && !e.Gone {
		if r, err := decodeGateway(was.key, e); err == nil && !r.GetStopped() {
			_, _ = v.Put(ctx, was.key, value, e.Revision)
		}
	}
}

// giveUp marks the record of a gateway as that of one which holds no keys, unless it was written since.
func (v *Vault) giveUp(ctx context.Context, key string, e Entry) error {
	r, err := decodeGateway(key, e)
	if err != nil {
		return err
	}
	r.SetStopped(true)
	value, err := proto.Marshal(r)
	if err == nil {
		_, err = v.Put(ctx, key, value, e.Revision)
	}
	return err
}

// Report writes this gateway's status report to the vault. The report contains a log sequence, and the other gateways must apply the log up
// to that sequence before they serve data.
//
// Use Report to make a change visible on every gateway before confirming it to a client. Pass the change's log sequence as "answered", and
// send the response only after Report has succeeded. Pass 0 if there is no such change. Report may fail with ErrRetry.
func (v *Vault) Report(ctx context.Context, answered fact.Seq) error {
	select {
	case v.reporting <- struct{}{}:
		defer func() { <-v.reporting }()
	case <-v.left:
		return errLeft
	case <-ctx.Done():
		return fmt.Errorf("%w: report: %w", ErrRetry, ctx.Err())
	}
	v.mu.Lock()
	v.own.answered = max(v.own.answered, answered)
	v.mu.Unlock()
	var err error
	for range Tries {
		if err = v.settle(ctx); err != nil {
			continue
		}
		if err = v.report(ctx); err == nil || !errors.Is(err, ErrConflict) && !errors.Is(err, ErrRetry) {
			return err
		}
	}
	return fmt.Errorf("%w: report: %w", ErrRetry, err)
}

// settle looks at the record where an answer did not come. Where others stopped this instance, a new one begins.
func (v *Vault) settle(ctx context.Context) error {
	v.mu.RLock()
	key, unsure := v.own.key, v.own.unsure
	v.mu.RUnlock()
	if !unsure {
		return nil
	}
	e, err := v.Fetch(ctx, key)
	if err != nil {
		return err
	}
	r, err := decodeGateway(key, e)
	if err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if e.Gone || r.GetStopped() {
		v.Logger.Warn("this gateway's record in the vault was marked as stopped: registering as a new instance", "record", key)
		v.own.begin(v.now())
		v.keys = held{}
		return nil
	}
	v.own.revision, v.own.unsure = e.Revision, false
	return nil
}

func decodeGateway(key string, e Entry) (*vaultv1.Gateway, error) {
	r := &vaultv1.Gateway{}
	if err := proto.Unmarshal(e.Value, r); err != nil {
		return r, fmt.Errorf("vault: %s, revision %d, cannot be read: %w", key, e.Revision, err)
	}
	return r, nil
}

func (v *Vault) report(ctx context.Context) error {
	folded := v.Roster.Folded()
	v.mu.Lock()
	now := v.now()
	sent := now.monotonic - v.own.start.monotonic
	if drift := now.wall - v.own.start.wall - sent; drift.Abs() > maxDrift {
		v.mu.Unlock()
		v.leave(ctx) // or a turn of the keys would wait for it
		v.mu.Lock()
		sent = 0
	}
	key, revision := v.own.key, v.own.revision
	r := vaultv1.Gateway_builder{
		Sent: uint64(sent), Log: uint64(max(folded, v.own.answered)), Applied: v.keys.applied, Answered: uint64(v.own.answered),
	}.Build()
	v.addFailing(r)
	v.own.unsure = true
	v.mu.Unlock()
	value, err := proto.Marshal(r)
	if err != nil {
		return fmt.Errorf("vault: %s: %w", key, err)
	}
	if revision, err = v.Put(ctx, key, value, revision); err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.own.revision, v.own.unsure = revision, false
	return nil
}
