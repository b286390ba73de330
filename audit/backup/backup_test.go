package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"pinfold/audit"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/natsd"
	"pinfold/internal/vault"
)

const games = "tokyo2020"

var quiet = slog.New(slog.DiscardHandler)

func now() fact.UnixMilli { return 1_627_000_000_000 }

// connect starts a server of its own.
func connect(t *testing.T) *nats.Conn {
	t.Helper()
	e, err := natsd.StartEmbedded(t.TempDir(), 0, quiet)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(e.Stop)
	nc, err := e.Connect()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}

// newSource makes a log that has begun, and a vault.
func newSource(t *testing.T) (from Source, pass func(facts int)) {
	t.Helper()
	nc := connect(t)
	log, err := eventlog.Create(t.Context(), nc, games, 1)
	if err == nil {
		err = vault.Create(t.Context(), nc, games, 1, 1, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	pass = func(facts int) {
		t.Helper()
		for range facts {
			if _, err := log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.TimePassed{Time: now()}}}}); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{{Fact: fact.RulesAdopted{Rules: rules.Tokyo2020()}}}}); err != nil {
		t.Fatal(err)
	}
	keys := t.TempDir()
	if err := os.Chmod(keys, 0o700); err != nil {
		t.Fatal(err)
	}
	return Source{
		Games: games, Log: log, Keys: &notary.MemoryList{}, Vault: vault.Config{NATS: nc, Keys: keys, Logger: quiet}, CreatedBy: "a test", Now: now,
	}, pass
}

func take(t *testing.T, from Source, folder string) Taken {
	t.Helper()
	for {
		done, err := Take(t.Context(), from, folder)
		if err == nil {
			return done
		}
		if !errors.Is(err, vault.ErrRetry) { // which a machine that is loaded gives now and then
			t.Fatal(err)
		}
	}
}

// TestTake: each backup adds what is new, and leaves nothing of those before that is of no use; another log is refused.
func TestTake(t *testing.T) {
	from, pass := newSource(t)
	folder := t.TempDir()
	pass(4)
	key := uint32(1)
	for i, more := range []int{0, 3, 0, 2} {
		pass(more)
		done := take(t, from, folder)
		if want := uint64(max(more, 5*one(i == 0))); done.Facts != want || done.Manifest.Run != i+1 || done.Manifest.Key <= key {
			t.Errorf("backup %d: got %+v, want %d new facts, and a newer key than %d", i+1, done, want, key)
		}
		key = done.Manifest.Key
	}
	b, err := Open(t.Context(), folder)
	if err != nil {
		t.Fatal(err)
	}
	next := fact.Seq(1)
	for m, err := range b.Messages() {
		if err != nil || m.Seq != next {
			t.Fatalf("got %+v, %v, want sequence %d", m, err, next)
		}
		next++
	}
	files, err := os.ReadDir(b.Folder)
	if err != nil || next != 11 || len(files) != 3+3+2 { // archives, the rest, manifest and lock
		t.Errorf("%d facts in %d files, %v", next-1, len(files), err)
	}
	other, pass := newSource(t)
	pass(20)
	_, err = Take(t.Context(), other, folder)
	if _, rewritten := errors.AsType[*eventlog.RewrittenError](err); !rewritten {
		t.Errorf("another log of the same Games: got %v", err)
	}
	if again, err := Open(t.Context(), folder); err != nil || again.Last != b.Last {
		t.Errorf("behind that: got %+v, %v, want what was there", again, err)
	}
}

func one(yes bool) int {
	if yes {
		return 1
	}
	return 0
}

// TestKilled: what a backup that was killed has left of a file goes at the next one, before that needs the room.
func TestKilled(t *testing.T) {
	from, pass := newSource(t)
	pass(1)
	folder := take(t, from, t.TempDir()).Folder
	rest, other := filepath.Join(folder, ".log-2-9.pinfold.123"), filepath.Join(folder, ".nfs123")
	for _, path := range []string{rest, other} {
		if err := os.WriteFile(path, []byte("x"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	from.Keys = failing{}
	if _, err := Take(t.Context(), from, filepath.Dir(folder)); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(rest); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the rest is still there: %v", err)
	}
	if _, err := os.Stat(other); err != nil {
		t.Errorf("what is no backup's is gone: %v", err)
	}
}

// TestFailedBehindTurn: where the vault's keys have turned and the backup fails then, the cards of the one before open as they did.
func TestFailedBehindTurn(t *testing.T) {
	from, _ := newSource(t)
	folder := t.TempDir()
	key := filepath.Join(from.Vault.Keys, fmt.Sprintf("vault-%06d.key", take(t, from, folder).Manifest.Key))
	whole := from.Withdrawals
	from.Withdrawals = []string{filepath.Join(t.TempDir(), "missing")}
	for range 2 {
		err := vault.ErrRetry
		for errors.Is(err, vault.ErrRetry) {
			_, err = Take(t.Context(), from, folder)
		}
		if !errors.Is(err, fs.ErrNotExist) {
			t.Fatalf("got %v, want that the list is missing", err)
		}
		if _, err := os.Stat(key); err != nil {
			t.Fatalf("the key of the backup before: %v", err)
		}
	}
	from.Withdrawals = whole
	take(t, from, folder)
	if keys, err := os.ReadDir(from.Vault.Keys); err != nil || len(keys) != 1 {
		t.Errorf("behind a whole one: got the keys %v, %v, want one", keys, err)
	}
}

// failing is a list of keys that cannot be read.
type failing struct{ notary.List }

func (failing) All(context.Context) ([]notary.Listed, error) { return nil, errors.ErrUnsupported }

// TestDamaged: whatever is wrong with a backup, it is named as such, and the file is. What a backup that was cut off has left is no damage.
func TestDamaged(t *testing.T) {
	from, pass := newSource(t)
	pass(4)
	made := take(t, from, t.TempDir())
	if err := os.WriteFile(filepath.Join(made.Folder, "vault-2.jsonl"), []byte("{"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(t.Context(), made.Folder); err != nil {
		t.Errorf("the rest of another one: got %v", err)
	}
	for _, f := range append(made.Manifest.Files, File{Name: manifestFile, Bytes: 100}) {
		for what, harm := range map[string]func(path string, text []byte) error{
			"is missing": func(path string, _ []byte) error { return os.Remove(path) },
			"is cut":     func(path string, text []byte) error { return os.WriteFile(path, text[:len(text)/2], 0o600) },
			"has a flipped bit": func(path string, text []byte) error {
				text[len(text)/2] ^= 1
				return os.WriteFile(path, text, 0o600)
			},
		} {
			if f.Bytes == 0 && what != "is missing" {
				continue
			}
			folder := filepath.Join(t.TempDir(), "epoch-1")
			if err := os.CopyFS(folder, os.DirFS(made.Folder)); err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(folder, f.Name)
			text, err := os.ReadFile(path)
			if err == nil {
				err = harm(path, text)
			}
			if err != nil {
				t.Fatal(err)
			}
			_, err = Open(t.Context(), folder)
			if damage, ok := errors.AsType[*DamagedError](err); !ok || !strings.Contains(damage.Error(), f.Name) {
				t.Errorf("%s %s: got %v, want that it is named", f.Name, what, err)
			}
		}
	}
}

// TestRefused: a restore changes nothing where the log of the backup is broken, where there is a log, and where nobody has decided what is to
// become of what was withdrawn.
func TestRefused(t *testing.T) {
	from, pass := newSource(t) // it does not begin as a log does: with TimePassed behind the rules
	pass(1)
	good, err := Open(t.Context(), take(t, from, t.TempDir()).Folder)
	if err != nil {
		t.Fatal(err)
	}
	nc := connect(t)
	target := Target{NATS: nc, Vault: nc, Keys: t.TempDir(), Replicas: 1, Operator: "desk-1", Logger: quiet, Now: now, Views: t.TempDir()}
	if _, err := good.Restore(t.Context(), target); !errors.Is(err, ErrNoWithdrawals) {
		t.Errorf("without a list: got %v", err)
	}
	target.Without = true
	goal := fact.Record{Fact: fact.StepGoalReached{}, Derivation: fact.Derivation{Cause: 1, Count: 1}}
	if _, err := from.Log.Append(t.Context(), eventlog.Batch{Records: []fact.Record{goal}}); err != nil {
		t.Fatal(err)
	}
	bad, err := Open(t.Context(), take(t, from, t.TempDir()).Folder)
	if err != nil {
		t.Fatal(err)
	}
	_, err = bad.Restore(t.Context(), target)
	if broken, ok := errors.AsType[*BrokenError](err); !ok || broken.Report.Findings[0].Kind != audit.Extra {
		t.Errorf("a log that is broken: got %v", err)
	}
	if found, err := eventlog.Find(t.Context(), nc, games); err != nil || found.Epoch != 0 {
		t.Errorf("behind that there is a log: %+v, %v", found, err)
	}
	if left, err := os.ReadDir(target.Views); err != nil || len(left) > 0 {
		t.Errorf("the failed restore left the views %v, %v", left, err)
	}
	if _, err := eventlog.Create(t.Context(), nc, games, 1); err != nil {
		t.Fatal(err)
	}
	if _, err := good.Restore(t.Context(), target); err == nil || !strings.Contains(err.Error(), "a log for tokyo2020, epoch 1") {
		t.Errorf("where there is a log: got %v", err)
	}
}

// TestVerifyComparesCheckpoints backs up a log of epoch 1 that contradicts a gateway's checkpoint.
func TestVerifyComparesCheckpoints(t *testing.T) {
	from, pass := newSource(t)
	pass(4)
	private, public, err := merkle.GenerateKey(games)
	if err != nil {
		t.Fatal(err)
	}
	signer, _, err := merkle.NewSigner(private, games)
	if err != nil {
		t.Fatal(err)
	}
	text, err := merkle.Checkpoint{Games: games, Size: 3, Root: merkle.Hash{1}}.Sign(signer)
	if err != nil {
		t.Fatal(err)
	}
	list := &notary.MemoryList{}
	if _, err := list.Put(t.Context(), notary.Listed{Public: public, Newest: text}); err != nil {
		t.Fatal(err)
	}
	from.Keys = list
	_, err = Verify(t.Context(), take(t, from, t.TempDir()).Folder, t.TempDir(), nil)
	if _, broken := errors.AsType[*BrokenError](err); !broken {
		t.Errorf("got %v, want a failed audit", err)
	}
}
