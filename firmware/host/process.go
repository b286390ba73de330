package host

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"pinfold/client/link"
	"pinfold/internal/platform/file"
)

// Board identifies the platform that a pin's firmware was built for.
type Board string

// These are the boards that [Start] can run.
const (
	Native Board = "native" // an ordinary process on the host
	QEMU   Board = "qemu"   // QEMU's emulation of the mps2-an386 board, a Cortex-M4
)

// builds says where each board's firmware is, in the repository, and what makes it.
var builds = map[Board]struct{ path, target string }{
	Native: {"firmware/build/native/pin", "make -C firmware native"},
	QEMU:   {"firmware/build/m4/pin.elf", "make -C firmware m4"},
}

// Config configures the emulated pin that [Start] launches.
type Config struct {
	// Board selects whether the firmware runs natively or under QEMU.
	Board Board
	// Firmware is the path of the firmware to run. If it is empty, Start looks for firmware/build/native/pin or firmware/build/m4/pin.elf,
	// depending on Board. Start searches the working directory and its parents, the current program's directory, and the source tree from
	// which that program was built.
	Firmware string
	// Folder is the directory for the pin's sockets and flash files. Start creates it if necessary. Its absolute path must be short enough
	// that no socket path exceeds [MaxSocketPath].
	Folder string
	// Seed, if not zero, makes the pin's key and nonces deterministic. Use it only in tests, because a pin that restarts with the same seed
	// repeats its nonces. If Seed is zero, they are random.
	Seed uint64
	// Log receives the firmware's log output. If it is nil, the output is discarded.
	Log io.Writer
}

// The files of a pin's folder.
const (
	phoneSocket   = "phone"
	peerSocket    = "peer"
	sensorSocket  = "sensors"
	displaySocket = "display"
	monitorSocket = "monitor" // QEMU's
	flashFile     = "flash"
	picturesFile  = flashFile + ".pictures" // the native board derives the same name
	seedFile      = "seed"
)

// MaxSocketPath is the maximum length of the path of a Unix domain socket, in bytes. See unix(7).
const MaxSocketPath = 107

// Folder is the directory that contains a running pin's sockets. Its methods control the pin through those sockets, even if another process
// started the pin. Each socket serves one connection at a time, and further connections wait.
type Folder string

const (
	dialPause   = 5 * time.Millisecond
	dialTimeout = 10 * time.Second
)

// dial connects to one of the pin's sockets. One connection at a time is served; the next waits for its end.
func (f Folder) dial(ctx context.Context, socket string) (*net.UnixConn, error) {
	path := filepath.Join(string(f), socket)
	conn, err := (&net.Dialer{}).DialContext(ctx, "unix", path)
	if err != nil {
		return nil, fmt.Errorf("no pin is running in %s (%w): start one with pinfold pin run %s", f, err, f)
	}
	return conn.(*net.UnixConn), nil
}

// PhoneSocket returns the path of the Unix socket on which the pin accepts a connection from a phone.
func (f Folder) PhoneSocket() string { return filepath.Join(string(f), phoneSocket) }

// Phone connects to the pin as a phone would, and returns a client for the phone link protocol. The caller must close the client.
func (f Folder) Phone(ctx context.Context) (*link.Phone, error) {
	conn, err := f.dial(ctx, phoneSocket)
	if err != nil {
		return nil, err
	}
	return link.NewPhone(conn), nil
}

// Peer connects to the socket that stands in for the pin's radio, over which the pin communicates with other pins. Pass the connection to
// [Air.Join].
func (f Folder) Peer(ctx context.Context) (net.Conn, error) { return f.dial(ctx, peerSocket) }

// Do sends commands to the pin's simulated sensors, and returns once the pin has read all of them.
func (f Folder) Do(ctx context.Context, commands ...Command) error {
	conn, err := f.dial(ctx, sensorSocket)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	var all []byte
	for _, c := range commands {
		all = link.AppendFrame(all, c)
	}
	if _, err := conn.Write(all); err != nil {
		return fmt.Errorf("sensors: %w", err)
	}
	// The pin closes its end once it has read up to this one's end.
	if err := conn.CloseWrite(); err != nil {
		return fmt.Errorf("sensors: %w", err)
	}
	if _, err := io.Copy(io.Discard, conn); err != nil {
		return fmt.Errorf("sensors: %w", errors.Join(err, ctx.Err()))
	}
	return nil
}

// A picture may take so long: a board that is emulated on a busy machine is slow. It gives up lines that nobody takes in time, so
// the picture is asked for again after redrawAfter, and then after twice as long each time, since asking begins it anew.
const (
	pictureTimeout = time.Minute
	redrawAfter    = 5 * time.Second
)

func (f Folder) keepRedrawing(ctx context.Context) {
	for pause := redrawAfter; ; pause *= 2 {
		select {
		case <-time.After(pause):
			_ = f.Do(ctx, Redraw()) // the picture shows whether it was of use
		case <-ctx.Done():
			return
		}
	}
}

// Screenshot makes the pin redraw its display and returns the resulting image. It times out after one minute.
func (f Folder) Screenshot(ctx context.Context) (*image.NRGBA, error) {
	ctx, cancel := context.WithTimeout(ctx, pictureTimeout)
	defer cancel()
	conn, err := f.dial(ctx, displaySocket)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	if err := f.Do(ctx, Redraw()); err != nil {
		return nil, err
	}
	go f.keepRedrawing(ctx)
	d, err := ReadDisplay(conn)
	if err != nil {
		return nil, errors.Join(err, ctx.Err())
	}
	return d.Image(), nil
}

// Pin is a running firmware process that [Start] launched. Control the pin through the methods of the embedded [Folder].
type Pin struct {
	Folder

	board  Board
	cmd    *exec.Cmd
	errors tail // of what QEMU or the process said before it ended; read after ended
	ended  chan struct{}
	err    error // of the process, once ended
	stop   sync.Once
	saved  error // of stop
}

// maxSaid is how much is remembered of what a pin says on standard error, in bytes.
const maxSaid = 16 << 10

// tail remembers the end of what is written to it.
type tail struct{ last []byte }

// Write implements io.Writer.
func (t *tail) Write(p []byte) (int, error) {
	t.last = append(t.last, p[max(0, len(p)-maxSaid):]...)
	t.last = append(t.last[:0], t.last[max(0, len(t.last)-maxSaid):]...)
	return len(p), nil
}

// firmware returns the file that a config runs. The error names what builds it, and where it was looked for.
func (c Config) firmware() (string, error) {
	build, ok := builds[c.Board]
	if !ok {
		return "", fmt.Errorf("board %.80q: want %s or %s", c.Board, Native, QEMU)
	}
	if c.Firmware != "" {
		if _, err := os.Stat(c.Firmware); err != nil {
			return "", fmt.Errorf("pin firmware: %w", err)
		}
		return c.Firmware, nil
	}
	var looked []string
	for _, folder := range folders() {
		path := filepath.Join(folder, build.path)
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
		looked = append(looked, folder)
	}
	return "", fmt.Errorf("the pin firmware is not built: no %s in %s: run %s in the repository, or pass the file with --firmware",
		build.path, strings.Join(looked, ", "), build.target)
}

// folders are where the repository may be: here or above, beside the program, and where the program was built.
func folders() (all []string) {
	add := func(folder string) {
		if !slices.Contains(all, folder) {
			all = append(all, folder)
		}
	}
	if here, err := os.Getwd(); err == nil {
		for folder := here; ; folder = filepath.Dir(folder) {
			if _, err := os.Stat(filepath.Join(folder, "firmware")); err == nil || folder == here {
				add(folder)
			}
			if folder == filepath.Dir(folder) {
				break
			}
		}
	}
	if program, err := os.Executable(); err == nil {
		add(filepath.Dir(program))
	}
	if _, source, _, ok := runtime.Caller(0); ok && filepath.IsAbs(source) {
		add(filepath.Join(filepath.Dir(source), "..", ".."))
	}
	return all
}

// Start launches a pin and returns once its sockets accept connections. The caller must call [Pin.Stop], even if ctx is already done.
//
// If ctx is done before Stop is called, the pin's process is killed. A pin that runs under QEMU then loses everything that it wrote to
// flash since Start, because only Stop saves that pin's flash.
func Start(ctx context.Context, c Config) (*Pin, error) {
	firmware, err := c.firmware()
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(c.Folder, 0o700); err != nil {
		return nil, err
	}
	folder, err := filepath.Abs(c.Folder)
	if err != nil {
		return nil, err
	}
	p := &Pin{Folder: Folder(folder), board: c.Board, ended: make(chan struct{})}
	if err := file.CheckPrivateFolder(folder); err != nil { // the flash holds the pin's key
		return nil, err
	}
	for _, region := range flashRegions {
		if err := file.CheckPrivate(p.path(region.file)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, err
		}
	}
	sockets := []string{phoneSocket, peerSocket, sensorSocket, displaySocket}
	if c.Board == QEMU {
		sockets = append(sockets, monitorSocket)
	}
	if err := p.clear(sockets); err != nil {
		return nil, err
	}
	switch c.Board {
	case Native:
		p.cmd = exec.CommandContext(ctx, firmware, p.nativeFlags(c)...)
	case QEMU:
		if err := p.prepareQEMU(c); err != nil {
			return nil, err
		}
		p.cmd = exec.CommandContext(ctx, "qemu-system-arm", p.qemuFlags(firmware)...)
	}
	p.cmd.Stdout, p.cmd.Stderr = c.Log, &p.errors
	if c.Log != nil {
		p.cmd.Stderr = io.MultiWriter(c.Log, &p.errors)
	}
	p.cmd.SysProcAttr = ownGroup()
	if err := p.cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the pin: %w", err)
	}
	go func() {
		defer close(p.ended)
		p.err = p.cmd.Wait()
	}()
	if err := p.await(ctx, sockets); err != nil {
		_ = p.cmd.Process.Kill() // it may have ended already
		<-p.ended
		return nil, err
	}
	return p, nil
}

// clear removes sockets that an earlier run left, unless that still runs.
func (p *Pin) clear(sockets []string) error {
	for _, s := range sockets {
		path := filepath.Join(string(p.Folder), s)
		if len(path) > MaxSocketPath {
			return fmt.Errorf("directory %s: socket paths are limited to %d bytes, but %s has %d: use a shorter directory path", p.Folder, MaxSocketPath, path, len(path))
		}
		if conn, err := net.Dial("unix", path); err == nil {
			_ = conn.Close() // it was only to see whether somebody is there
			return fmt.Errorf("a pin is already running in %s", p.Folder)
		}
		if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

func (p *Pin) path(name string) string { return filepath.Join(string(p.Folder), name) }

func (p *Pin) nativeFlags(c Config) []string {
	args := []string{
		"--flash", p.path(flashFile), "--phone", "listen:" + p.path(phoneSocket), "--peer", "listen:" + p.path(peerSocket),
		"--inject", "listen:" + p.path(sensorSocket), "--display", "listen:" + p.path(displaySocket),
	}
	if c.Log == nil {
		args = append(args, "--quiet")
	}
	if c.Seed != 0 {
		args = append(args, "--seed", strconv.FormatUint(c.Seed, 10))
	}
	return args
}

// prepareQEMU makes the files that QEMU loads: the flash as it was, or erased, and a fresh seed.
func (p *Pin) prepareQEMU(c Config) error {
	for _, region := range flashRegions {
		if err := prepareFlash(p.path(region.file), region.size); err != nil {
			return err
		}
	}
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // it never fails
	if c.Seed != 0 {
		seed = sha256.Sum256(binary.BigEndian.AppendUint64(nil, c.Seed))
	}
	return file.Replace(p.path(seedFile), 0o600, whole(seed[:]))
}

// whole writes a file that holds this.
func whole(content []byte) func(io.Writer) error {
	return func(w io.Writer) error { _, err := w.Write(content); return err }
}

// await waits until the pin listens on its sockets.
func (p *Pin) await(ctx context.Context, sockets []string) error {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	for _, s := range sockets {
		for {
			if conn, err := net.Dial("unix", p.path(s)); err == nil {
				_ = conn.Close() // it was only to see whether somebody is there
				break
			}
			select {
			case <-time.After(dialPause):
			case <-p.ended:
				return fmt.Errorf("the pin exited during startup: %w: %s", p.err, bytes.TrimSpace(p.errors.last))
			case <-ctx.Done():
				return fmt.Errorf("the pin is not listening on %s: %w", p.path(s), ctx.Err())
			}
		}
	}
	return nil
}

// Ended returns a channel that is closed when the pin's process has exited.
func (p *Pin) Ended() <-chan struct{} { return p.ended }

// stopTimeout is how long a pin may take to stop.
const stopTimeout = 10 * time.Second

// Stop shuts the pin down and preserves its flash contents for the next start. It returns an error if the process had already exited or
// does not exit cleanly, for example because a sanitizer found a bug. Further calls return the same result.
func (p *Pin) Stop() error {
	p.stop.Do(func() { p.saved = p.end() })
	return p.saved
}

func (p *Pin) end() error {
	select {
	case <-p.ended:
		return fmt.Errorf("the pin had already exited: %w: %s", p.err, bytes.TrimSpace(p.errors.last))
	default:
	}
	var err error
	if p.board == QEMU {
		err = p.saveFlash()
	} else {
		err = p.cmd.Process.Signal(syscall.SIGTERM)
	}
	if err == nil {
		select {
		case <-p.ended:
		case <-time.After(stopTimeout):
			err = errors.New("timed out waiting for the pin to exit")
		}
	}
	if err != nil {
		_ = p.cmd.Process.Kill() // it may have ended already
	}
	<-p.ended
	if err == nil && p.err != nil {
		err = fmt.Errorf("the pin exited: %w: %s", p.err, bytes.TrimSpace(p.errors.last))
	}
	return err
}
