package auditcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"
	"time"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/serve"
	"pinfold/internal/storage/fold"
	"pinfold/internal/storage/view"
)

// digestTimeout is how long an admin listener may take to read the views of its process.
const digestTimeout = 5 * time.Minute

// askDigests asks admin listeners, all of which must answer, for the digests of the views of their processes.
func askDigests(ctx context.Context, addresses []string) (all []serve.ViewDigest, err error) {
	ctx, cancel := context.WithTimeout(ctx, digestTimeout)
	defer cancel()
	for _, address := range addresses {
		digests, err := getDigests(ctx, strings.TrimSpace(address))
		if err != nil {
			return nil, fmt.Errorf("admin listener: %w", err)
		}
		all = append(all, digests...)
	}
	return all, nil
}

func getDigests(ctx context.Context, address string) (digests []serve.ViewDigest, err error) {
	return digests, cmdutil.GetJSON(ctx, address, "/digest", &digests)
}

// restingDigests reads the views that there are in the folder of a pinfold up that does not run. A running one has them locked.
func restingDigests(data string) (all []serve.ViewDigest, err error) {
	if (cmdutil.LogFlags{Data: data}).Running() {
		return nil, nil
	}
	for _, service := range []string{"gateway", "tap", "rewards", "steps"} {
		at, err := ReadSnapshot(filepath.Join(data, "views", service+".db"), service)
		if _, other := errors.AsType[*view.FormatError](err); other || errors.Is(err, fs.ErrNotExist) {
			continue // it is rebuilt at the next start
		}
		if err != nil {
			return nil, err
		}
		all = append(all, serve.ViewDigest{Service: service, Epoch: at.Epoch, Seq: at.Seq, Digest: at.Digest})
	}
	return all, nil
}

// ReadSnapshot returns the position and digest of the view file of a stopped service.
func ReadSnapshot(path, service string) (at fold.Snapshot, err error) {
	store, err := view.OpenReadOnly(path)
	if err != nil {
		return at, err
	}
	defer store.Close()
	err = store.View(func(r view.Reader) error {
		at, err = fold.SnapshotOf(r, service)
		return err
	})
	return at, err
}

// viewsOf returns what the auditor compares. The error names a view that was folded from a log of another epoch.
func viewsOf(epoch uint32, digests []serve.ViewDigest) (views []audit.ViewDigest, err error) {
	for _, d := range digests {
		if d.Epoch != epoch && d.Epoch != 0 {
			return nil, fmt.Errorf("cannot compare the view of %s (epoch %d) with the log (epoch %d): the epochs must be the same", d.Service, d.Epoch, epoch)
		}
		views = append(views, audit.ViewDigest{Service: d.Service, Seq: d.Seq, Digest: d.Digest})
	}
	return views, nil
}
