package peer

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"syscall"
)

// server is the process of a database.
type server struct{ cmd *exec.Cmd }

// start starts a database, and returns once it takes connections.
func start(cmd *exec.Cmd) (*server, error) {
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	cmd.Stderr = cmd.Stdout
	if cmd.SysProcAttr == nil {
		cmd.SysProcAttr = &syscall.SysProcAttr{}
	}
	cmd.SysProcAttr.Pdeathsig = syscall.SIGINT // who measures may be killed
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	var said strings.Builder
	for lines := bufio.NewScanner(out); lines.Scan(); {
		if strings.Contains(lines.Text(), "ready to accept") { // printed by PostgreSQL, its standbys and Redis
			go io.Copy(io.Discard, out) //nolint:errcheck // it ends with the server
			return &server{cmd}, nil
		}
		fmt.Fprintln(&said, lines.Text())
	}
	return nil, fmt.Errorf("%v: %w:\n%s", cmd, cmd.Wait(), said.String())
}

// stop has the server end in order, and waits for that.
func (s *server) stop() error {
	return errors.Join(s.cmd.Process.Signal(syscall.SIGINT), s.cmd.Wait())
}
