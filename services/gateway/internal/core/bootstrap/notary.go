package bootstrap

import (
	"context"
	"log/slog"
	"os"
	"time"

	"pinfold/internal/proof/notary"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

// confirmShorter is how far apart a log of several servers must have said twice that it ends before what was signed: a
// leader that was just elected may not have caught up (docs/architecture.md#the-fold-runner).
const confirmShorter = 10 * time.Second

// OpenNotary opens the notary, which builds the Merkle tree and signs checkpoints. Call it after OpenLog.
func OpenNotary(ctx context.Context, c Options, log *eventlog.JetStream, keys *Keys) (n *notary.Notary, err error) {
	var head eventlog.Head
	if err := serve.Reach(ctx, c.Logger, func() (err error) { head, err = log.Head(ctx); return err }); err != nil {
		return nil, err
	}
	before, err := keys.openSigned(head.Epoch)
	if err != nil {
		return nil, err
	}
	config := notary.Config{
		Games: c.Games, Log: log, Logger: c.Logger, Every: c.Every, UniqueOrigin: c.UniqueOrigin,
		Tree:     func() (view.Store, error) { return openTree(c.Tree, c.Logger) },
		DropTree: func() error { return os.Remove(c.Tree) },
		Before:   before,
		Signed:   keys.signed, Key: keys.key, Keys: notary.NewBucket(c.NATS, c.Games, log.Replicas()),
	}
	if log.Replicas() > 1 {
		config.Confirm = confirmShorter
	}
	err = serve.Reach(ctx, c.Logger, func() (err error) {
		n, err = notary.Open(ctx, config)
		return err
	})
	return n, err
}

// watchedTree is a file that is checked while it is open: once it is known to be damaged, whoever uses it hears so.
type watchedTree struct {
	*view.Bolt
	end func()
}

func openTree(path string, logger *slog.Logger) (view.Store, error) {
	store, err := serve.OpenView(path, logger)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() { defer close(ended); _ = store.Watch(ctx) }() // whoever uses it hears it
	return watchedTree{store, func() { cancel(); <-ended }}, nil
}

// Close implements view.Store.
func (w watchedTree) Close() error { w.end(); return w.Bolt.Close() }
