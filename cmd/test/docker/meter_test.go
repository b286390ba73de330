//go:build docker

package docker

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// meteredKinds are the columns of a meter. A job is a backup, a restore or an audit, and its disk is that of the backups.
var meteredKinds = []string{"gateway", "tap", "rewards", "steps", "nats", "job"}

// kindOf returns the column of a Compose service or volume.
func kindOf(name string) string {
	if strings.HasPrefix(name, "backup") || name == "restore" {
		return "job"
	}
	kind, _, _ := strings.Cut(name, "-")
	return kind
}

// A meter samples the memory of a cluster's containers, excluding mapped files.
type meter struct {
	*containers
	mu    sync.Mutex
	peaks map[string]int // in KiB, by kind
}

func startMeter(t *testing.T, c *containers) *meter {
	m := &meter{containers: c, peaks: map[string]int{}}
	var sampling sync.WaitGroup
	sampling.Go(func() { m.sample(t.Context()) })
	t.Cleanup(sampling.Wait)
	return m
}

func (m *meter) sample(ctx context.Context) {
	var processes []string
	for i := 0; ctx.Err() == nil; i++ {
		if i%12 == 0 { // errors mean that a container has just been removed
			ids, _ := exec.Command("docker", "ps", "--quiet", "--filter", "label="+projectLabel+m.name).Output()
			inspect := []string{"inspect", "--format", `{{index .Config.Labels "com.docker.compose.service"}}={{.State.Pid}}`}
			listed, _ := exec.Command("docker", append(inspect, strings.Fields(string(ids))...)...).Output()
			processes = strings.Fields(string(listed))
		}
		m.mu.Lock()
		for _, process := range processes {
			service, pid, _ := strings.Cut(process, "=")
			status, _ := os.ReadFile("/proc/" + pid + "/status")
			_, rest, _ := strings.Cut(string(status), "RssAnon:")
			var used int
			if _, err := fmt.Sscan(rest, &used); err == nil {
				m.peaks[kindOf(service)] = max(m.peaks[kindOf(service)], used)
			}
		}
		m.mu.Unlock()
		<-time.After(250 * time.Millisecond)
	}
}

// read returns each kind's peak memory since the last call, and its largest volume now. It fails if a container has crashed.
func (m *meter) read(t *testing.T) (cells []string) {
	t.Helper()
	for _, service := range m.services(t) {
		if state := docker(t, "inspect", "--format", "{{.RestartCount}} {{.State.OOMKilled}}", m.container(t, service)); state != "0 false" {
			t.Errorf("%s: got the restart count and out-of-memory flag %q", service, state)
		}
	}
	disks := map[string]int64{}
	for line := range strings.Lines(docker(t, "volume", "ls", "--filter", "label="+projectLabel+m.name, "--format", "{{.Name}} {{.Mountpoint}}")) {
		name, path, _ := strings.Cut(strings.TrimSpace(line), " ")
		kind := kindOf(strings.TrimPrefix(name, m.name+"_"))
		disks[kind] = max(disks[kind], diskUse(path))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, kind := range meteredKinds {
		cells = append(cells, fmt.Sprintf("%d / %d", m.peaks[kind]>>10, disks[kind]/1e6))
	}
	clear(m.peaks)
	return cells
}

// diskUse returns the bytes that a directory occupies. It skips files that are removed meanwhile.
func diskUse(dir string) (total int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			total += info.Sys().(*syscall.Stat_t).Blocks * 512
		}
		return nil
	})
	return total
}
