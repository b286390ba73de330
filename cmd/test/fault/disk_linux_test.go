package fault

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/platform/file"
	"pinfold/internal/storage/natsd"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// inMountNamespace reports whether the test runs in a mount namespace of its own. If not, it runs the test again in one, so that no mount
// can outlive the test.
func inMountNamespace(t *testing.T) bool {
	t.Helper()
	const marker = "TEST_IN_MOUNT_NAMESPACE"
	if os.Getenv(marker) != "" {
		return true
	}
	t.Parallel()
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.timeout=9m")
	cmd.Env = append(os.Environ(), marker+"=1")
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	out, err := cmd.CombinedOutput()
	if errors.Is(err, os.ErrPermission) {
		t.Skipf("this system allows no mount namespace: %v", err)
	}
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return false
}

// disk is the mount point of a small tmpfs.
type disk string

func mountDisk(t *testing.T, dir string) disk {
	t.Helper()
	if err := errors.Join(os.MkdirAll(dir, 0o700), syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=24m,mode=700")); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, syscall.MNT_DETACH) })
	return disk(dir)
}

// fill uses all free space, including any that was released since the last call.
func (d disk) fill(t *testing.T) {
	t.Helper()
	f, err := os.OpenFile(filepath.Join(string(d), "filler"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for block := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(block)
	}
	if !file.IsNoSpace(err) {
		t.Fatal(err)
	}
}

func (d disk) free(t *testing.T) {
	t.Helper()
	if err := os.Remove(filepath.Join(string(d), "filler")); err != nil {
		t.Fatal(err)
	}
}

// diskEvent is a server whose views have their own disk, and what it has acknowledged.
type diskEvent struct {
	*harness.Fixture
	main, views disk
	receipts    *harness.Receipts
	people      []*harness.Person // each has a card with the name that nameOf returns
	retired     []string
}

func nameOf(p *harness.Person) string { return "Guest " + p.Pin.ID().String()[:8] }

// TestFullDisk fills the disks of "pinfold up" while it runs and before it starts. Each time it names the cause, and resumes by itself.
func TestFullDisk(t *testing.T) {
	if !inMountNamespace(t) {
		return
	}
	data := t.TempDir()
	e := &diskEvent{main: mountDisk(t, data), views: mountDisk(t, filepath.Join(data, "views")), receipts: harness.NewReceipts()}
	web, metrics := harness.FreeAddress(t), harness.FreeAddress(t)
	var logged harness.Buffer
	rules, branding, backups := filepath.Join(t.TempDir(), "rules.json"), t.TempDir(), t.TempDir()
	harness.WriteFile(t, rules, harness.ReadText(t, "../../../internal/domain/rules/tokyo2020.json"))
	e.Fixture = harness.StartUpLogging(t, data, slog.New(slog.NewTextHandler(&logged, nil)), func(c *servecmd.UpCommand) {
		c.HTTP, c.Metrics, c.Rules, c.Branding = web, metrics, cmdutil.RulesFile(rules), branding
		c.Backup, c.BackupEvery = backups, servecmd.BackupInterval(time.Hour)
	})
	harness.Await(t, "the first backup", func() bool { return strings.Contains(logged.String(), "backed up") })
	support := e.OperatorWith(t, "support")
	organiser := harness.EnrolStaff(t, e.GRPC, harness.MustRun(t, "admin", "staff-link", "--key", filepath.Join(data, "keys", "operator.key"), "--public-url", "https://pins.example.org"))
	e.writeEverything(t)

	// A running server tolerates these files, so its restarts must too.
	harness.WriteFile(t, rules, "")
	harness.WriteFile(t, filepath.Join(branding, "logo.png"), "not a picture")
	repairSecrets := exposeFiles(t, filepath.Join(data, "keys"), "checkpoint.key", "operator.denied", "services.secret")

	// The log and the vault fail. The gateway keeps answering reads.
	e.main.fill(t)
	e.writeUntilRefused(t)
	e.awaitFull(t)
	state, err := support.State(t.Context())
	if problems := strings.Join(state.GetProblems(), "; "); err != nil || !strings.Contains(problems, "disk is full") || strings.Contains(problems, data) {
		t.Errorf("the board got %q, %v: want the full disk, without its path", problems, err)
	}
	if code, text := harness.AdminGet(t, metrics, "/readyz"); code != http.StatusServiceUnavailable || !strings.Contains(text, "disk is full") || strings.Contains(text, data) {
		t.Errorf("the public /readyz: got %d %q, want the full disk, without its path", code, text)
	}
	harness.Await(t, "the staff to be refused", func() bool {
		e.main.fill(t)
		_, err = e.Operator(organiser.Bearer).State(t.Context())
		return err != nil
	})
	for _, err := range []error{err, organiser.Renew(t, e.GRPC)} {
		if client.ReasonOf(err) != gatewayv1.Reason_REASON_LOG_FULL {
			t.Errorf("an enrolled organiser got %v, want LOG_FULL", err)
		}
	}
	e.main.free(t)
	e.awaitReady(t)
	e.writeEverything(t)

	// A view fails, which stops all services. A backup hangs meanwhile.
	release := hangBackup(t, filepath.Join(data, "keys"), backups)
	e.views.fill(t)
	operator := e.OperatorWith(t, "register")
	harness.Await(t, "LOG_FULL", func() bool {
		var keys []client.PublicKey
		for range 50 {
			keys = append(keys, client.NewPin().Key())
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_ = operator.Register(ctx, keys...) // makes the views grow
		_, err := support.State(ctx)
		return client.ReasonOf(err) == gatewayv1.Reason_REASON_LOG_FULL
	})
	e.awaitFull(t)
	e.views.free(t)
	e.awaitReady(t)
	e.writeEverything(t)
	if text := logged.String(); strings.Count(text, "backed up") != 1 || !strings.Contains(text, "the backup does not respond") {
		t.Errorf("want only the backup at startup, and a warning of the one that hangs: %s", text)
	}
	release()
	repairSecrets()

	// The server starts on a full disk.
	e.Stop()
	e.main.fill(t)
	up := harness.StartCommand(t, "up", "--data", data, "--listen", e.At.Gateway, "--http", web, "--admin", e.At.Admin)
	up.AwaitStderr(t, "disk is full")
	if code, text := harness.AdminGet(t, web, "/board"); code != http.StatusServiceUnavailable || !strings.Contains(text, "disk is full") || strings.Contains(text, data) {
		t.Errorf("/board: got %d %q, want the full disk, without its path", code, text)
	}
	e.awaitFull(t)
	e.main.free(t)
	e.awaitReady(t)
	e.reconnect(t)
	e.writeEverything(t)

	e.checkAcknowledged(t)
	if code := up.Stop(); code != cmdutil.ExitOK {
		t.Fatalf("exit code %d: %s", code, up.Stderr.String())
	}
	harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data)
	harness.VerifyStopped(t, data, e.receipts)
}

// exposeFiles makes secret files unusable, by letting others read them.
func exposeFiles(t *testing.T, dir string, names ...string) (repair func()) {
	t.Helper()
	chmod := func(mode os.FileMode) {
		for _, name := range names {
			if err := os.Chmod(filepath.Join(dir, name), mode); err != nil {
				t.Fatal(err)
			}
		}
	}
	chmod(0o644)
	return func() { chmod(0o600) }
}

// hangBackup makes a backup due, and blocks it in a read from the backup directory, as a hanging mount does.
func hangBackup(t *testing.T, keys, dir string) (release func()) {
	t.Helper()
	path := filepath.Join(dir, "epoch-1", "backup.json")
	if err := errors.Join(syscall.Mkfifo(path+".pipe", 0o600), os.Link(path, path+".saved"), os.Rename(path+".pipe", path)); err != nil {
		t.Fatal(err)
	}
	created := time.Now().Add(-23*time.Hour - 40*time.Minute)
	if err := os.Chtimes(filepath.Join(keys, harness.VaultKeys(t, keys)), created, created); err != nil {
		t.Fatal(err)
	}
	var pipe *os.File
	harness.Await(t, "the server to read the backup directory", func() bool {
		pipe, _ = os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails until there is a reader
		return pipe != nil
	})
	if err := os.Rename(path+".saved", path); err != nil {
		t.Fatal(err)
	}
	return func() { _ = pipe.Close() }
}

func (e *diskEvent) reconnect(t *testing.T) {
	t.Helper()
	conn, err := cmdutil.DialLocal(e.At.Gateway)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	e.GRPC, e.Apps = conn, harness.NewApps(conn, e.At.Token)
	for _, p := range e.people {
		p.Session = p.Session.Over(client.New(conn))
	}
}

// tap reports whether the log stored both halves.
func (e *diskEvent) tap(ctx context.Context, t *testing.T, a, b *harness.Person) (seq uint64, stored bool) {
	t.Helper()
	one, other := harness.TapPins(t, a, b)
	r, err := a.Session.Deliver(ctx, one, other)
	if err != nil {
		return 0, false
	}
	e.receipts.Answered(one.Statement, r.GetAnswers()[0])
	e.receipts.Answered(other.Statement, r.GetAnswers()[1])
	return r.GetSeq(), r.GetAnswers()[0].GetSeq() > 0 && r.GetAnswers()[1].GetSeq() > 0
}

// writeEverything writes to the log, the vault, the views, the withdrawals list and the notary.
func (e *diskEvent) writeEverything(t *testing.T) {
	t.Helper()
	first := 10 * len(e.people)
	people := harness.People(first, first+2)
	e.Enrol(t, people...)
	a, b, lost := people[0], people[1], people[2]
	for _, p := range people[:2] {
		e.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: nameOf(p), Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()})
	}
	e.people = append(e.people, a, b)
	seq, stored := e.tap(t.Context(), t, a, b)
	if face, err := a.Session.Face(t.Context(), seq); !stored || err != nil || face.GetFriends() != 1 {
		t.Fatalf("after a tap (stored: %t): got %v, %v, want one friend", stored, face, err)
	}
	if _, err := e.OperatorWith(t, "support").Retire(t.Context(), lost.Pin.ID(), logv1.Retirement_RETIREMENT_LOST); err != nil {
		t.Fatal(err)
	}
	e.retired = append(e.retired, lost.Pin.ID().String())
	harness.MustRun(t, "audit", "checkpoint", "--gateway", e.At.Gateway)
}

// writeUntilRefused writes until both the log and the vault fail. A file's last block may still have room.
func (e *diskEvent) writeUntilRefused(t *testing.T) {
	t.Helper()
	a, b := e.people[0], e.people[1]
	for what, write := range map[string]func(context.Context) bool{
		"a tap to fail": func(ctx context.Context) bool { _, stored := e.tap(ctx, t, a, b); return stored },
		"a note to fail": func(ctx context.Context) bool {
			_, err := a.Session.SetNote(ctx, b.Wearer, fmt.Sprint(strings.Repeat("n", 400), time.Now().UnixNano()))
			return err == nil
		},
	} {
		harness.Await(t, what, func() bool {
			e.main.fill(t)
			ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
			defer cancel()
			return !write(ctx)
		})
	}
}

func (e *diskEvent) awaitFull(t *testing.T) {
	t.Helper()
	harness.Await(t, "/readyz to fail", func() bool {
		code, text := harness.AdminGet(t, e.At.Admin, "/readyz")
		return code == http.StatusServiceUnavailable && strings.Contains(text, "disk is full")
	})
	code, stdout, stderr := harness.Run(t, "status", "--data", e.Data)
	if code != cmdutil.ExitFailed || !strings.Contains(stdout, "disk is full") || !strings.Contains(stdout, e.Data) {
		t.Errorf("status: exit code %d: %s%s: want the full disk and its path", code, stdout, stderr)
	}
	if code, _, _ := harness.Run(t, "status", "--data", e.Data, "--ready", "gateway"); code != cmdutil.ExitFailed {
		t.Errorf("status --ready: exit code %d, want %d", code, cmdutil.ExitFailed)
	}
	if code, _ := harness.AdminGet(t, e.At.Admin, "/livez"); code != http.StatusOK {
		t.Errorf("/livez: got %d, want 200", code)
	}
}

func (e *diskEvent) awaitReady(t *testing.T) {
	t.Helper()
	harness.Await(t, "/readyz to succeed", func() bool {
		_, text := harness.AdminGet(t, e.At.Admin, "/readyz")
		return text == "ready\n"
	})
}

func (e *diskEvent) checkAcknowledged(t *testing.T) {
	t.Helper()
	for _, p := range e.people {
		if own, err := p.Session.MyCard(t.Context()); err != nil || own.GetCard().GetName().GetText() != nameOf(p) {
			t.Errorf("got the card %v, %v, want the name %s", own, err, nameOf(p))
		}
	}
	list := harness.ReadText(t, filepath.Join(e.Data, "withdrawals"))
	if slices.ContainsFunc(e.retired, func(pin string) bool { return !strings.Contains(list, pin) }) {
		t.Errorf("the withdrawals list lacks one of %v: %s", e.retired, list)
	}
}

// TestBrieflyFullDisk checks that a failed write is noticed after the space has returned. Polling the free space can miss that.
func TestBrieflyFullDisk(t *testing.T) {
	if !inMountNamespace(t) {
		return
	}
	d := mountDisk(t, t.TempDir())
	store, err := natsd.LockStore(string(d))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Unlock()
	start := func() (*natsd.Embedded, jetstream.JetStream) {
		server, err := store.Start(slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		nc, err := server.Connect()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)
		js, err := jetstream.New(nc)
		if err == nil {
			_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "S", Subjects: []string{"s"}})
		}
		if err != nil {
			t.Fatal(err)
		}
		return server, js
	}
	message := make([]byte, 512<<10)
	server, js := start()
	d.fill(t)
	if _, err := js.PublishAsync("s", message); err != nil {
		t.Fatal(err)
	}
	harness.Await(t, "the write error", func() bool { return server.WriteError() != nil })
	// Restart with little room, and free the rest later: the room at startup must not become a limit.
	if err := os.Truncate(filepath.Join(string(d), "filler"), 22<<20); err != nil {
		t.Fatal(err)
	}
	if err := server.WriteError(); !file.IsNoSpace(err) {
		t.Errorf("got %v, want the full disk", err)
	}
	server.Stop()
	server, js = start()
	defer server.Stop()
	d.free(t)
	for i := range 10 {
		if _, err := js.Publish(t.Context(), "s", message); err != nil {
			t.Fatalf("message %d: %v", i, err)
		}
	}
}
