package vault_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"pgregory.net/rapid"

	"pinfold/internal/domain/fact"
	"pinfold/internal/vault"
)

func withdrawals() []vault.Withdrawal {
	return []vault.Withdrawal{
		{At: now, Epoch: 1, Kind: vault.WearerErased, Wearer: wearer(1)},
		{At: now + 1, Epoch: 1, Kind: vault.PinRetired, Pin: pin(1), Reason: fact.RetiredLost, Session: sid(1)},
		{At: now + 2, Epoch: 2, Kind: vault.SessionEnded, Session: sid(2)},
		{At: now + 3, Epoch: 2, Kind: vault.Unfriended, Wearer: wearer(1), Other: wearer(2), Pin: pin(1), Counter: 7, After: 5},
		{At: now + 4, Epoch: 2, Kind: vault.Blocked, Wearer: wearer(1), Other: wearer(2)},
		{At: now + 5, Epoch: 2, Kind: vault.Unblocked, Wearer: wearer(1), Other: wearer(2), After: 9},
	}
}

func equal(a, b []vault.Withdrawal) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}

func mustAppend(t *testing.T, w *vault.Withdrawals, list ...vault.Withdrawal) {
	t.Helper()
	for _, entry := range list {
		if err := w.Append(entry); err != nil {
			t.Fatal(err)
		}
	}
}

// TestWithdrawalsGolden: what is in backups is read for ever.
func TestWithdrawalsGolden(t *testing.T) {
	const golden = `{"at":1600000000000,"epoch":1,"kind":"erased","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa"}
{"at":1600000000001,"epoch":1,"kind":"retired","pin":"0102000000000000","reason":1,"session":"01030000000000000000000000000000"}
{"at":1600000000002,"epoch":2,"kind":"ended","session":"02030000000000000000000000000000"}
{"at":1600000000003,"epoch":2,"kind":"unfriended","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","other":"aiaqaaaaaaaaaaaaaaaaaaaaaa","pin":"0102000000000000","counter":7,"after":5}
{"at":1600000000004,"epoch":2,"kind":"blocked","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","other":"aiaqaaaaaaaaaaaaaaaaaaaaaa"}
{"at":1600000000005,"epoch":2,"kind":"unblocked","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa","other":"aiaqaaaaaaaaaaaaaaaaaaaaaa","after":9}
`
	path := filepath.Join(t.TempDir(), "withdrawals")
	w, err := vault.OpenWithdrawals(path, discard)
	if err != nil {
		t.Fatal(err)
	}
	mustAppend(t, w, withdrawals()...)
	if got, err := os.ReadFile(path); err != nil || string(got) != golden {
		t.Errorf("got %s, %v, want %s", got, err, golden)
	}
	if got, err := vault.ReadWithdrawals(path); err != nil || !equal(got, withdrawals()) {
		t.Errorf("read %+v, %v", got, err)
	}
	info, err := os.Stat(path)
	if err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("its mode is %v, %v", info.Mode(), err)
	}
}

// TestWithdrawalsCrash kills the writer at each byte of the last line: what was whole stays, and is added to.
func TestWithdrawalsCrash(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	whole := filepath.Join(folder, "whole")
	w, err := vault.OpenWithdrawals(whole, discard)
	if err != nil {
		t.Fatal(err)
	}
	all := withdrawals()
	mustAppend(t, w, all[:2]...)
	before, err := os.ReadFile(whole)
	if err != nil {
		t.Fatal(err)
	}
	mustAppend(t, w, all[2])
	after, err := os.ReadFile(whole)
	if err != nil {
		t.Fatal(err)
	}
	for n := len(before); n <= len(after); n++ {
		path := filepath.Join(folder, "killed")
		if err := os.WriteFile(path, after[:n], 0o600); err != nil {
			t.Fatal(err)
		}
		stands := all[:2]
		if n == len(after) {
			stands = all[:3]
		}
		got, err := vault.ReadWithdrawals(path, whole)
		torn, isTorn := errors.AsType[*vault.TornError](err)
		if isTorn != (n > len(before) && n < len(after)) || !isTorn && err != nil || !equal(got, all[:3]) {
			t.Fatalf("%d bytes: read with a whole one %+v, %v", n, got, err)
		}
		if isTorn && (torn.Line != 3 || torn.Size != int64(len(before)) || !strings.Contains(err.Error(), path+": the last line, 3,")) {
			t.Errorf("%d bytes: %v", n, err)
		}
		var said bytes.Buffer
		again, err := vault.OpenWithdrawals(path, slog.New(slog.NewTextHandler(&said, nil)))
		if err != nil || strings.Contains(said.String(), "truncated") != isTorn {
			t.Fatalf("%d bytes: opened %v, said %s", n, err, &said)
		}
		mustAppend(t, again, all[5])
		if got, err := vault.ReadWithdrawals(path); err != nil || !equal(got, append(stands[:len(stands):len(stands)], all[5])) {
			t.Fatalf("%d bytes: then read %+v, %v", n, got, err)
		}
	}
}

// TestWithdrawalsMeanwhile: what somebody else did to the file while it was open is noticed, and what can be mended is.
func TestWithdrawalsMeanwhile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "withdrawals")
	w, err := vault.OpenWithdrawals(path, discard)
	if err != nil {
		t.Fatal(err)
	}
	all := withdrawals()
	mustAppend(t, w, all[0])
	f, err := os.OpenFile(path, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteString(`{"at":16`); err != nil {
		t.Fatal(err)
	}
	if err := w.Append(all[1]); err == nil {
		t.Error("it was added to behind a torn line")
	}
	mustAppend(t, w, all[1])
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	if err := w.Append(all[2]); err == nil {
		t.Error("it was added to while another process writes it")
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_UN); err != nil {
		t.Fatal(err)
	}
	mustAppend(t, w, all[2])
	if got, err := vault.ReadWithdrawals(path); err != nil || !equal(got, all[:3]) {
		t.Errorf("read %+v, %v", got, err)
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := w.Append(all[3]); err == nil {
			t.Error("it was made anew behind its owner's back")
		}
	}
}

func TestWithdrawalsAtOnce(t *testing.T) {
	path := filepath.Join(t.TempDir(), "withdrawals")
	w, err := vault.OpenWithdrawals(path, discard)
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for n := range byte(20) {
		wg.Go(func() {
			want(t, "append", w.Append(vault.Withdrawal{At: now, Epoch: 1, Kind: vault.SessionEnded, Session: sid(n)}), nil)
		})
	}
	wg.Wait()
	if got, err := vault.ReadWithdrawals(path); err != nil || len(got) != 20 {
		t.Errorf("read %d, %v", len(got), err)
	}
}

func TestWithdrawalsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "withdrawals")
	for line, rule := range map[string]string{
		`x`:                                  "invalid withdrawal",
		`{"at":1,"epoch":1,"kind":"gone"}`:   `kind "gone": want one of ["announcement-withdrawn" "badge-assigned" "badge-disabled" "badge-removed" "blocked"`,
		`{"at":1,"epoch":1,"kind":"erased"}`: "erased: wearer: is required",
		`{"at":1,"epoch":1,"kind":"erased","wearer":"x"}`:                                                                          `wearer "x": want 26`,
		`{"at":1,"epoch":1,"kind":"ended","session":"01"}`:                                                                         `session "01": want 32`,
		`{"at":1,"epoch":1,"kind":"ended","session":"0102030405060708090A0B0C0D0E0F10"}`:                                           "want 32 lower-case hex digits",
		`{"at":1,"epoch":1,"kind":"ended","session":"010203040506070809000b0c0d0e0f1011"}`:                                         "want 32 lower-case hex digits",
		`{"at":1,"epoch":1,"kind":"ended","session":"01030000000000000000000000000000","pin":"0102000000000000"}`:                  "ended: pin: is not allowed",
		`{"at":0,"epoch":1,"kind":"ended","session":"01030000000000000000000000000000"}`:                                           "want a time and an epoch",
		`{"at":1,"epoch":1,"kind":"ended","session":"01030000000000000000000000000000"} {}`:                                        "one object per line",
		`{"at":1,"epoch":1,"kind":"ended","session":"01030000000000000000000000000000","more":1}`:                                  `unknown field "more"`,
		`{"at":1,"epoch":1,"kind":"ended","session":"01030000000000000000000000000000"` + strings.Repeat(" ", vault.MaxLine) + `}`: "want at most",
	} {
		if err := os.WriteFile(path, []byte(line+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := vault.ReadWithdrawals(path)
		_, opened := vault.OpenWithdrawals(path, discard)
		for _, err := range []error{err, opened} {
			if err == nil || !strings.Contains(err.Error(), rule) || !strings.Contains(err.Error(), path+": line 1:") {
				t.Errorf("%.100s: got %v, want an error with %q", line, err, rule)
			}
		}
		if got, err := os.ReadFile(path); err != nil || string(got) != line+"\n" {
			t.Errorf("%.100s: the file was changed", line)
		}
	}
	if _, err := vault.ReadWithdrawals(path + "2"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("no file: %v", err)
	}
}

// TestWithdrawalsUnion spreads withdrawals over several lists: the union holds each once, in the order of times.
func TestWithdrawalsUnion(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	rapid.Check(t, func(t *rapid.T) {
		entry := rapid.Custom(func(t *rapid.T) vault.Withdrawal {
			e := rapid.SampledFrom(withdrawals()).Draw(t, "entry")
			e.At = now + fact.UnixMilli(rapid.IntRange(0, 5).Draw(t, "at"))
			return e
		})
		known := map[vault.Withdrawal]bool{}
		paths := []string{filepath.Join(folder, "a"), filepath.Join(folder, "b")}
		for _, path := range paths {
			_ = os.Remove(path)
			w, err := vault.OpenWithdrawals(path, discard)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range rapid.SliceOfN(entry, 0, 3).Draw(t, path) {
				if err := w.Append(e); err != nil {
					t.Fatal(err)
				}
				known[e] = true
			}
		}
		union, err := vault.ReadWithdrawals(paths...)
		if err != nil || len(union) != len(known) {
			t.Fatalf("read %d, %v, want %d", len(union), err, len(known))
		}
		for i, e := range union {
			if !known[e] || i > 0 && union[i-1].At > e.At {
				t.Fatalf("read %+v", union)
			}
		}
	})
}

// FuzzWithdrawal: whatever stands in a line is read or refused, and what is read can be written again.
func FuzzWithdrawal(f *testing.F) {
	f.Add([]byte(`{"at":1600000000000,"epoch":1,"kind":"erased","wearer":"aeaqaaaaaaaaaaaaaaaaaaaaaa"}`))
	f.Add([]byte(`{"at":1,"epoch":1,"kind":"retired","pin":"0102000000000000","reason":1,"session":"01030000000000000000000000000000"}`))
	for _, line := range slices.Concat(goldenBadgeLines, goldenCodeLines, goldenModerationLines) {
		f.Add([]byte(line))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		w, err := vault.ParseWithdrawal(line)
		if err != nil {
			return
		}
		again, err := vault.Line(w)
		if err != nil {
			t.Fatalf("%+v: %v", w, err)
		}
		if got, err := vault.ParseWithdrawal(again); err != nil || got != w {
			t.Errorf("%s: got %+v, %v, want %+v", again, got, err, w)
		}
	})
}
