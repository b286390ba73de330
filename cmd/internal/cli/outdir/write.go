package outdir

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/platform/file"
)

// Output is a file to write.
type Output struct {
	Path  string
	Write func(io.Writer) error
}

// Write makes these files the only outputs in the directory and its subdirectories.
func (l Layout) Write(s *cmdutil.Env, dir string, outputs []Output) error {
	current := map[string]bool{}
	for _, o := range outputs {
		if err := os.MkdirAll(filepath.Dir(o.Path), 0o700); err != nil {
			return err
		}
		current[o.Path], current[filepath.Dir(o.Path)] = true, true
	}
	if err := l.removeStale(dir, current); err != nil {
		return err
	}
	return writeAll(s, outputs)
}

// writeAll writes each file atomically. It writes several at once, because encoding QR codes takes most of a run's time.
func writeAll(s *cmdutil.Env, outputs []Output) error {
	const mostWriters = 8
	writers, ctx := errgroup.WithContext(s.Ctx)
	writers.SetLimit(min(runtime.GOMAXPROCS(0), mostWriters))
	var mu sync.Mutex
	done, progress := 0, s.ProgressBar("files")
	for _, o := range outputs {
		writers.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := file.Replace(o.Path, 0o600, o.Write); err != nil {
				return fmt.Errorf("write %s (close it if another program has it open): %w", o.Path, err)
			}
			mu.Lock()
			defer mu.Unlock()
			if done++; progress != nil {
				progress(done, len(outputs))
			}
			return nil
		})
	}
	return writers.Wait()
}
