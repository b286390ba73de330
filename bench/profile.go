package main

import (
	"context"
	"errors"
	"io"
	"os"
	"runtime/pprof"
)

// profiles is the folder that gets CPU profiles of Pinfold while it is measured; "" = none are taken. Those of one workload are
// NAME.*.pprof, which `go tool pprof` adds up.
type profiles string

// ofProcess does the work, and meanwhile takes one profile after another of the process with that admin listener; "" = it has none. Each is of a
// second, since the listener is to be told beforehand for how long.
func (p profiles) ofProcess(ctx context.Context, admin, name string, work func() error) error {
	if p == "" || admin == "" {
		return work()
	}
	done := make(chan error, 1)
	go func() { done <- work() }()
	for len(done) == 0 {
		if err := p.write(name, func(to io.Writer) error { return fetch(ctx, admin, "/debug/pprof/profile?seconds=1", to) }); err != nil {
			return errors.Join(err, <-done)
		}
	}
	return <-done
}

// ofSelf does the work, and takes a profile of this process meanwhile.
func (p profiles) ofSelf(name string, work func() error) error {
	if p == "" {
		return work()
	}
	return p.write(name, func(to io.Writer) error {
		if err := pprof.StartCPUProfile(to); err != nil {
			return err
		}
		defer pprof.StopCPUProfile()
		return work()
	})
}

func (p profiles) write(name string, take func(io.Writer) error) error {
	if err := os.MkdirAll(string(p), 0o750); err != nil {
		return err
	}
	file, err := os.CreateTemp(string(p), name+".*.pprof")
	if err != nil {
		return err
	}
	return errors.Join(take(file), file.Close())
}
