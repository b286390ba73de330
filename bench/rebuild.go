package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
)

const (
	rebuilding = "rebuild" // the measurement's name
	// sharedLog is the directory in bench.dir that holds the large log of each format. It is kept for all rounds of a run.
	sharedLog = "shared-log"
	// memorySample is the interval between memory samples.
	memorySample = 20 * time.Millisecond
)

var (
	tapRebuilt       = figure{"Tap service rebuild, facts", "pinfold tap rebuilds the view of the large log, facts", rebuilding, perSecond, cache}
	tapRebuildMemory = figure{"Tap service rebuild, peak memory", "pinfold tap rebuilds the view of the large log, peak anonymous memory", rebuilding, mebibytes, nothing}
)

// rebuildTap times `pinfold tap` on the large log, from its start with an empty view until it serves. The NATS server runs in this
// process, so the memory figure covers only the service.
func (b *bench) rebuildTap(ctx context.Context) (figures, error) {
	logData, err := b.largeLog(ctx)
	if err != nil {
		return nil, fmt.Errorf("build the large log: %w", err)
	}
	server, err := natsd.StartEmbedded(filepath.Join(logData, "log"), -1, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer server.Stop()
	facts, err := countFacts(ctx, server)
	if err != nil {
		return nil, err
	}
	data, err := b.folder()
	if err != nil {
		return nil, err
	}
	syscall.Sync() // earlier writes must not compete for the disk
	took, peak, err := timeStartup(ctx, b.pinfold, "tap", "--nats", server.URL(), "--data", data,
		"--listen", "127.0.0.1:0", "--admin", "127.0.0.1:0", "--log-level", "error", "--output", "json")
	if err != nil {
		return nil, err
	}
	return figures{tapRebuilt: float64(facts) / took.Seconds(), tapRebuildMemory: peak}, nil
}

// largeLog returns a data directory with the log that the measurement "large" rebuilds from, in the newest format that the
// build supports. The first call for a format builds it.
func (b *bench) largeLog(ctx context.Context) (string, error) {
	format, err := b.logFormat(ctx)
	if err != nil {
		return "", err
	}
	shared := filepath.Join(b.dir, sharedLog, strconv.Itoa(int(format)))
	if _, err := os.Stat(shared); err == nil {
		return shared, nil
	}
	data, err := b.folder()
	if err != nil {
		return "", err
	}
	f, err := newFilled(ctx, data, b.scale.grownW, fact.UnixMilli(time.Now().UnixMilli()), format)
	if err != nil {
		return "", err
	}
	err = f.meet(ctx, b.scale.grown-b.scale.logged, formed)
	f.close()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(filepath.Dir(shared), 0o700); err != nil {
		return "", err
	}
	return shared, os.Rename(data, shared)
}

func countFacts(ctx context.Context, server *natsd.Embedded) (fact.Seq, error) {
	nc, err := server.Connect()
	if err != nil {
		return 0, err
	}
	defer nc.Close()
	log, err := eventlog.Open(ctx, nc, games)
	if err != nil {
		return 0, err
	}
	head, err := log.Head(ctx)
	return head.Last, err
}

// timeStartup runs a service until it prints its addresses, which it does when it serves. It returns the time until then, and the
// peak anonymous memory in MiB.
func timeStartup(ctx context.Context, program string, args ...string) (took time.Duration, peak float64, err error) {
	p := &process{cmd: exec.CommandContext(ctx, program, args...)}
	p.cmd.Stderr = os.Stderr
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	out, err := p.cmd.StdoutPipe()
	if err != nil {
		return 0, 0, err
	}
	began := time.Now()
	if err := p.cmd.Start(); err != nil {
		return 0, 0, err
	}
	serving := make(chan error, 1)
	go func() { serving <- json.NewDecoder(out).Decode(&p.at) }()
	samples := time.NewTicker(memorySample)
	defer samples.Stop()
	for err == nil {
		select {
		case err = <-serving:
			if err == nil {
				took = time.Since(began)
				return took, peak, p.stop()
			}
		case <-samples.C:
			var now float64
			now, err = p.memory()
			peak = max(peak, now)
		}
	}
	return 0, 0, errors.Join(fmt.Errorf("%s %s did not start: %w", program, args[0], err), p.cmd.Process.Kill(), p.cmd.Wait())
}
