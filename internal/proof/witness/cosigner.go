package witness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
)

// Notary is the source of the checkpoints, and the store of their cosignatures. *notary.Notary implements it.
type Notary interface {
	// WitnessKey returns the gateway's public key, named after the origin of its checkpoints.
	WitnessKey() string
	Size() fact.Seq
	Wait(ctx context.Context, size fact.Seq) error
	Checkpoint(ctx context.Context, size fact.Seq) (string, error)
	Consistency(from, to fact.Seq) ([]merkle.Hash, error)
	Cosigned() ([]notary.Signed, error)
	StoreCosigned(notes string) error
}

// timing holds a Cosigner's intervals and timeouts.
type timing struct {
	interval time.Duration // between rounds if nobody requests one
	gap      time.Duration // least time between rounds, which limits the load that anonymous callers can put on a witness
	round    time.Duration // how long a round waits for witnesses; a later response is still stored
	caller   time.Duration // how long a caller waits for a round
	request  time.Duration // limit on one submission
}

var defaultTiming = timing{
	interval: 10 * time.Second, gap: 200 * time.Millisecond, round: 2 * time.Second, caller: 3 * time.Second, request: 15 * time.Second,
}

// Cosigner submits a gateway's checkpoints to witnesses. It works in rounds that give every witness the same checkpoint, because a
// quorum must cosign the same text. Nothing on the write path waits for it. A nil Cosigner has no witnesses.
type Cosigner struct {
	notary Notary
	logger *slog.Logger
	client *http.Client
	timing timing
	peers  []*peer
	wake   chan struct{} // holds a token if a caller wants a round

	storing sync.Mutex // serialises changes to stored, without blocking readers during the write

	mu     sync.Mutex
	stored cosigned
	next   chan struct{} // closed at the end of the next round that starts
}

// NewCosigner loads the stored cosignatures. It returns nil if the list is empty.
func NewCosigner(list List, n Notary, logger *slog.Logger) (*Cosigner, error) {
	if len(list) == 0 {
		return nil, nil //nolint:nilnil // a nil Cosigner is valid
	}
	c := &Cosigner{notary: n, logger: logger, timing: defaultTiming, wake: make(chan struct{}, 1), next: make(chan struct{})}
	c.client = &http.Client{
		Transport:     &http.Transport{Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, IdleConnTimeout: time.Minute},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	notes, err := n.Cosigned()
	if err != nil {
		return nil, err
	}
	for _, signed := range notes {
		loaded := Checkpoint{Size: signed.Size, Note: signed.Note}
		for i, w := range list {
			if w.Key.cosignature(signed.Note) != "" {
				loaded.by |= 1 << i
			}
		}
		if loaded.by != 0 {
			c.stored = append(c.stored, loaded)
		}
	}
	for i, w := range list {
		c.peers = append(c.peers, &peer{Witness: w, index: i, size: c.stored.largestBy(i)})
	}
	return c, nil
}

// Covering returns the checkpoint of at least size facts that has the most cosignatures, if there is one. The tree must have that size
// already. Unless every witness has cosigned such a checkpoint, it first waits a few seconds at most for a new round.
func (c *Cosigner) Covering(ctx context.Context, size fact.Seq) (best Checkpoint, found bool) {
	if c == nil {
		return Checkpoint{}, false
	}
	c.mu.Lock()
	best, done := c.stored.covering(size), c.next
	c.mu.Unlock()
	if best.cosigners() < len(c.peers) {
		select {
		case c.wake <- struct{}{}:
		default:
		}
		patience := c.timing.caller
		if deadline, ok := ctx.Deadline(); ok {
			patience = min(patience, time.Until(deadline)/2) // leave time to respond without cosignatures
		}
		select {
		case <-done:
		case <-time.After(patience):
		case <-ctx.Done():
		}
		best = c.snapshot().covering(size)
	}
	return best, best.by != 0
}

func (c *Cosigner) snapshot() cosigned {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stored
}

// Run submits checkpoints until the context ends. Failures are logged and retried, never returned.
func (c *Cosigner) Run(ctx context.Context) error {
	if c == nil {
		<-ctx.Done()
		return nil
	}
	c.logger.Info("submitting checkpoints to witnesses", "witnesses", len(c.peers), "key", c.notary.WitnessKey())
	var submissions sync.WaitGroup
	defer c.client.CloseIdleConnections()
	defer submissions.Wait()
	_ = c.notary.Wait(ctx, 1) // the notary reports its own failures
	for {
		c.mu.Lock()
		done := c.next
		c.next = make(chan struct{})
		c.mu.Unlock()
		c.round(ctx, &submissions)
		close(done)
		// The jitter keeps gateways from colliding at the witnesses in every round.
		if !retry.Sleep(ctx, c.timing.gap+rand.N(c.timing.gap/2)) { //nolint:gosec // not a secret
			return nil
		}
		select {
		case <-c.wake:
		case <-time.After(c.timing.interval):
		case <-ctx.Done():
			return nil
		}
	}
}

// round submits the current checkpoint. If another gateway has already taken a witness further, it repeats with that witness's size.
// Choosing that size, not the newest, lets racing gateways converge on one checkpoint.
func (c *Cosigner) round(ctx context.Context, submissions *sync.WaitGroup) {
	timeout := time.After(c.timing.round)
	for size := c.notary.Size(); size > 0; {
		note, err := c.notary.Checkpoint(ctx, size)
		if err != nil {
			return // the notary reports why it does not sign
		}
		checkpoint, results, pending := Checkpoint{Size: size, Note: note}, make(chan fact.Seq, len(c.peers)), 0
		for _, p := range c.peers {
			if !c.snapshot().has(size, p.index) && p.submitting.CompareAndSwap(0, uint64(size)) {
				pending++
				submissions.Go(func() {
					ahead := c.submit(ctx, p, checkpoint)
					p.submitting.Store(0)
					results <- ahead
				})
			}
		}
		// A witness that hangs must not keep the others from moving on to the larger size.
		var grace <-chan time.Time
		for size = 0; pending > 0; pending-- {
			select {
			case ahead := <-results:
				if size = max(size, ahead); size > 0 && grace == nil {
					grace = time.After(c.timing.round / 4)
				}
			case <-grace:
				pending = 0
			case <-timeout:
				return
			}
		}
	}
}

// submit gets one cosignature and stores it. If the witness already has a larger checkpoint, submit returns its size once the tree has
// grown that far. Otherwise it returns 0.
func (c *Cosigner) submit(ctx context.Context, p *peer, checkpoint Checkpoint) (ahead fact.Seq) {
	limited, cancel := context.WithTimeout(ctx, c.timing.request)
	defer cancel()
	line, err := c.request(limited, p, checkpoint)
	if conflict, ok := errors.AsType[*conflictError](err); ok {
		waiting, cancel := context.WithTimeout(ctx, c.timing.round)
		defer cancel()
		if c.notary.Wait(waiting, conflict.size) == nil {
			return conflict.size
		}
		p.size = 0 // ask again next time, in case the witness was wrong
		err = fmt.Errorf("%w: it has %d facts, and this gateway has %d", errAhead, conflict.size, c.notary.Size())
	}
	if err == nil {
		err = c.store(checkpoint, p, line)
	}
	if ctx.Err() == nil {
		c.report(p, err)
	}
	return 0
}

// request submits a checkpoint, and corrects its idea of the witness's size after each conflict. It returns a *conflictError only if the
// witness has a larger checkpoint.
func (c *Cosigner) request(ctx context.Context, p *peer, checkpoint Checkpoint) (cosignature string, err error) {
	const attempts = 8
	for range attempts {
		if p.size > checkpoint.Size {
			return "", &conflictError{p.size}
		}
		var proof []merkle.Hash
		if p.size > 0 {
			if proof, err = c.notary.Consistency(p.size, checkpoint.Size); err != nil {
				return "", err
			}
		}
		cosignature, err = p.addCheckpoint(ctx, c.client, p.size, proof, checkpoint.Note)
		conflict, ok := errors.AsType[*conflictError](err)
		switch {
		case err == nil:
			p.size = checkpoint.Size
			return cosignature, nil
		case !ok:
			return "", err
		case conflict.size == p.size && p.size == checkpoint.Size: // the sizes agree, so the roots differ
			return "", fmt.Errorf("%w (HTTP 409)", errInconsistent)
		}
		p.size = conflict.size
	}
	return "", fmt.Errorf("the witness reported a conflict (HTTP 409) %d times in a row", attempts)
}

// store makes a cosignature durable, and then visible to callers.
func (c *Cosigner) store(checkpoint Checkpoint, p *peer, line string) error {
	c.storing.Lock()
	defer c.storing.Unlock()
	var awaited []fact.Seq
	for _, other := range c.peers {
		awaited = append(awaited, fact.Seq(other.submitting.Load()))
	}
	next := c.snapshot().with(checkpoint, p.index, line, awaited)
	if err := c.notary.StoreCosigned(next.String()); err != nil {
		return fmt.Errorf("%w: %w", errStore, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stored = next
	return nil
}
