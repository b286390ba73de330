package fault

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/client/link/linktest"
	"pinfold/cmd/internal/cli"
	"pinfold/cmd/internal/cli/auditcmd"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
	cardv1 "pinfold/proto/pinfold/card/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	tapv1 "pinfold/proto/pinfold/tap/v1"
)

// drill is a day on which the disk with the log dies, and what people were told before.
type drill struct {
	*harness.Fixture
	t      *testing.T
	people []*harness.Person
	halves int // that the gateway accepted
}

// TestRestoreDrill: the disk with the log dies. The backup is older than an erasure, the end of a session, an unfriending and 1,000 accepted
// halves. None of the first three comes back, and none of the halves is lost once phones have delivered them again.
func TestRestoreDrill(t *testing.T) {
	t.Parallel()
	address, start := harness.Restartable(t)
	backups, kept, data := filepath.Join(t.TempDir(), "backups"), filepath.Join(t.TempDir(), "checkpoints"), ""
	d := &drill{t: t, people: harness.People(1, 36)}
	d.Fixture = start()
	data = d.Data
	d.Enrol(t, d.people...)
	carol, dave, erin := d.people[33], d.people[34], d.people[35]
	friendship := d.Befriend(t, dave, erin)
	for _, p := range []*harness.Person{carol, erin} {
		d.SetCard(t, p, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Erin of the hills", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()})
	}
	d.keepCheckpoint(kept)
	d.Stop()

	// Phones are at it while the backup is made, and go on.
	pins := make([]*linktest.Pin, 4)
	for i := range pins {
		pins[i] = linktest.NewPin(t, d.people[i].Pin)
		harness.StartBridge(t, pins[i], address, harness.PrivateDir(t))
	}
	d.Fixture = start(func(c *servecmd.UpCommand) { c.Backup, c.BackupEvery = backups, servecmd.BackupInterval(time.Hour) })
	harness.Await(t, "the backup", func() bool { _, err := os.Stat(filepath.Join(backups, "epoch-1", "backup.json")); return err == nil })
	for i, halves := range manyHalves(t, d.people[:33], 500, len(pins)) {
		pins[i].Take(halves...)
		d.halves += len(halves)
	}
	for _, p := range pins {
		p.AwaitEmpty(t)
	}
	d.goOn()
	d.withdraw(carol, dave, erin, friendship)
	d.keepCheckpoint(kept)
	friends := d.friendCounts()
	_, before := d.LogEnd(t)
	d.Stop()

	if err := os.RemoveAll(filepath.Join(data, "log")); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	var r harness.RestoreResult
	harness.RunJSON(t, &r, "restore", backups, "--data", data)
	if r.Epoch != 2 || r.Withdrawn != 2 || r.Lost < 1000 || r.Report.Verdict != audit.Suspect {
		t.Errorf("the restore says %+v", r)
	}
	for _, service := range []string{"tap", "rewards", "steps"} {
		if at, err := auditcmd.ReadSnapshot(filepath.Join(data, "views", service+".db"), service); err != nil || at.Epoch != 2 || uint64(at.Seq) != r.Kept {
			t.Errorf("the restored %s view is at %+v, %v; want sequence %d of epoch 2", service, at, err, r.Kept)
		}
	}
	d.Fixture = start()
	harness.Await(t, "a half that is accepted again", func() bool { _, halves := d.LogEnd(t); return halves > before-uint64(d.halves) })
	t.Logf("%.1f s from the beginning of the restore to the first accepted half", time.Since(began).Seconds())
	harness.Await(t, "all halves", func() bool { _, halves := d.LogEnd(t); return halves >= before })
	t.Logf("%.1f s to the last of %d", time.Since(began).Seconds(), d.halves)

	d.goOn()
	d.staysWithdrawn(carol, dave, erin)
	harness.Await(t, "all friendships", func() bool { return slices.Equal(d.friendCounts(), friends) })
	d.keepCheckpoint(kept)
	d.Stop()
	v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data, "--checkpoint", kept, "--checkpoint-key", filepath.Join(data, "keys", "checkpoint.pub"))
	if v.Verdict != audit.Suspect || v.Checkpoints != 2 || len(v.Findings) != 1 || v.Findings[0].Kind != audit.LostByRestore {
		t.Errorf("the audit says %+v, want that a checkpoint of each epoch holds, and that one is lost by the restore", v)
	}
}

// manyHalves lets people tap, each pair once, and returns both halves of each tap, for so many phones.
func manyHalves(t *testing.T, people []*harness.Person, taps, phones int) [][]client.Signed {
	t.Helper()
	of := make([][]client.Signed, phones)
	for i, a := range people {
		for _, b := range people[i+1:] {
			if taps == 0 {
				return of
			}
			taps--
			halfA, halfB := harness.TapPins(t, a, b)
			of[taps%phones] = append(of[taps%phones], halfA, halfB)
		}
	}
	t.Fatalf("too few people: %d taps are missing", taps)
	return nil
}

// keepCheckpoint adds a checkpoint to the file, as somebody outside does.
func (d *drill) keepCheckpoint(path string) {
	d.t.Helper()
	harness.MustRun(d.t, "audit", "checkpoint", "--gateway", d.At.Gateway, "--keep", path)
}

// goOn lets people go on with the sessions that they have.
func (d *drill) goOn() {
	for _, p := range d.people {
		d.AddSession(p, p.Session.Over(d.Gateway))
	}
}

// withdraw erases Carol, ends the session of Dave, and ends his friendship with Erin.
func (d *drill) withdraw(carol, dave, erin *harness.Person, friendship uint64) {
	t := d.t
	t.Helper()
	desk := harness.WithToken(t.Context(), d.OperatorToken(t, "direct", "support"))
	operator := gatewayv1.NewOperatorServiceClient(d.GRPC)
	if _, err := operator.EraseWearer(desk, gatewayv1.EraseWearerRequest_builder{Wearer: carol.Wearer.String()}.Build()); err != nil {
		t.Fatal(err)
	}
	end := gatewayv1.UnfriendRequest_builder{Friendship: friendship, Counter: uint32(erin.Pin.Counter())}.Build()
	if _, err := gatewayv1.NewGatewayServiceClient(erin.Session).Unfriend(t.Context(), end); err != nil {
		t.Fatal(err)
	}
	if _, err := operator.EndSessions(desk, gatewayv1.EndSessionsRequest_builder{Wearer: dave.Wearer.String()}.Build()); err != nil {
		t.Fatal(err)
	}
}

// staysWithdrawn looks for what must not have come back.
func (d *drill) staysWithdrawn(carol, dave, erin *harness.Person) {
	t := d.t
	t.Helper()
	for name, p := range map[string]*harness.Person{"the erased wearer": carol, "a session that was ended": dave} {
		_, err := gatewayv1.NewGatewayServiceClient(p.Session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
		harness.WantRefused(t, name, err, codes.FailedPrecondition, "SESSION_ENDED")
	}
	list, err := d.API.ListFriends(t.Context(), tapv1.ListFriendsRequest_builder{Wearer: erin.Wearer.String()}.Build())
	if err != nil || len(list.GetFriends()) != 0 {
		t.Errorf("a friendship that was ended: got %v, %v", list, err)
	}
	own, err := gatewayv1.NewGatewayServiceClient(erin.Session).GetMyCard(t.Context(), &gatewayv1.GetMyCardRequest{})
	if err != nil || !own.GetHidden() {
		t.Errorf("a card that came back: got %v, %v, want that it is hidden", own, err)
	}
}

// friendCounts returns how many friends each of the people has who are left.
func (d *drill) friendCounts() (counts []int) {
	for _, p := range d.people[:33] {
		list, err := d.API.ListFriends(d.t.Context(), tapv1.ListFriendsRequest_builder{Wearer: p.Wearer.String(), PageSize: 500}.Build())
		if err != nil {
			return nil
		}
		counts = append(counts, len(list.GetFriends()))
	}
	return counts
}

// stopAt ends a command when it has said so many lines.
type stopAt struct {
	lines int
	stop  context.CancelFunc
	said  harness.Buffer
}

func (s *stopAt) Write(p []byte) (int, error) {
	if s.lines -= bytes.Count(p, []byte("\n")); s.lines <= 0 {
		s.stop()
	}
	return s.said.Write(p)
}

// TestRestoreCutOff: a restore that is cut off at any of its steps is run again, and ends as one that was not; as a newer epoch, where the
// first one had begun to write.
func TestRestoreCutOff(t *testing.T) {
	t.Parallel()
	from, backups := t.TempDir(), filepath.Join(t.TempDir(), "backups")
	w := harness.StartUp(t, from)
	alice, bob := harness.NewPerson(1), harness.NewPerson(2)
	w.Enrol(t, alice, bob)
	w.Befriend(t, alice, bob)
	w.SetCard(t, alice, cardv1.Card_builder{Name: cardv1.Field_builder{Text: "Alice", Audience: cardv1.Audience_AUDIENCE_FRIENDS}.Build()})
	w.Stop()
	harness.MustRun(t, "backup", "--data", from, "--out", backups)
	withdrawn := vault.Withdrawal{At: fact.UnixMilli(time.Now().UnixMilli()), Epoch: 1, Kind: vault.WearerErased, Wearer: bob.Wearer}
	list, err := vault.OpenWithdrawals(filepath.Join(from, "withdrawals"), slog.New(slog.DiscardHandler))
	if err == nil {
		err = list.Append(withdrawn)
	}
	if err != nil {
		t.Fatal(err)
	}
	newer := 0
	for step, last := 1, false; !last; step++ {
		data := t.TempDir()
		for _, kept := range []string{"keys", "withdrawals"} {
			harness.CopyAll(t, filepath.Join(from, kept), filepath.Join(data, kept))
		}
		ctx, cancel := context.WithCancel(t.Context())
		cut := &stopAt{lines: step, stop: cancel}
		var out harness.Buffer
		code := cli.Run(ctx, []string{"restore", backups, "--data", data}, &out, cut)
		cancel()
		if last = code == cmdutil.ExitOK; last { // it has said no more than it did: this one was not cut off
			if step < 9 {
				t.Errorf("a restore has %d steps: want each to be cut off", step-1)
			}
			break
		}
		var r harness.RestoreResult
		harness.RunJSON(t, &r, "restore", backups, "--data", data)
		if r.Epoch < 2 || r.Withdrawn != 1 || r.Report.Verdict != audit.Clean || r.Vault.Cards != 1 || r.Vault.Sessions != 1 {
			t.Errorf("behind %q: got %+v", cut.said.String(), r)
		}
		if r.Epoch > 2 {
			newer++
		}
		if v := harness.VerifyJSON(t, cmdutil.ExitOK, "--data", data); v.Verdict != audit.Clean || v.Size != r.Report.Size {
			t.Errorf("behind %q: the audit says %+v", cut.said.String(), v)
		}
		if code, _, said := harness.Run(t, "restore", backups, "--data", data); code != cmdutil.ExitFailed || !strings.Contains(said, "is already in use: restore into an empty cluster or directory") {
			t.Errorf("into a log that is served: exit code %d, %s", code, said)
		}
	}
	if newer < 5 {
		t.Errorf("%d restores became a newer epoch: want those of all steps that write", newer)
	}
}
