package auditcmd_test

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

// signEvery lets the gateway sign a checkpoint unasked each so many facts.
func signEvery(facts uint64) func(*servecmd.UpCommand) {
	return func(c *servecmd.UpCommand) { c.CheckpointEvery = servecmd.FactCount(facts) }
}

// TestCheckpointKey fetches checkpoints with all sorts of keys.
func TestCheckpointKey(t *testing.T) {
	dir := t.TempDir()
	w := harness.StartUp(t, t.TempDir())
	key, keyFile := harness.PublicKey(t, w.Data)
	_, wrong := harness.NewCheckpointKey(t, "tokyo2020")
	_, otherGames := harness.NewCheckpointKey(t, "paris2024")
	secretFile := filepath.Join(w.Data, "keys", "checkpoint.key")
	t.Chdir(dir)
	harness.WriteFile(t, "pinfold", "the binary, in the folder that it is called in")
	dead, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if err := dead.Close(); err != nil {
		t.Fatal(err)
	}

	fetch := []string{"audit", "checkpoint", "--gateway", w.At.Gateway}
	for name, tt := range map[string]struct {
		args   []string
		code   int
		stderr string // what it says there; "" = nothing
	}{
		"the gateway's word":         {nil, cmdutil.ExitOK, "Trusting the key that the gateway reports: " + key + "\n"},
		"as text":                    {[]string{"--checkpoint-key", key}, cmdutil.ExitOK, ""},
		"as a file":                  {[]string{"--checkpoint-key", keyFile}, cmdutil.ExitOK, ""},
		"one of two keys":            {[]string{"--checkpoint-key", harness.WriteFile(t, "two.pub", wrong+"\n"+key+"\n"+wrong+"\n")}, cmdutil.ExitOK, ""},
		"another key":                {[]string{"--checkpoint-key", wrong}, cmdutil.ExitFailed, "not signed by a known key"},
		"another key, in a file":     {[]string{"--checkpoint-key", harness.WriteFile(t, "wrong.pub", wrong+"\n")}, cmdutil.ExitFailed, "not signed by a known key"},
		"a key of other Games":       {[]string{"--checkpoint-key", otherGames}, cmdutil.ExitFailed, `name "pinfold/paris2024": want "pinfold/tokyo2020"`},
		"other Games":                {[]string{"--games", "paris2024"}, cmdutil.ExitFailed, `name "pinfold/tokyo2020": want "pinfold/paris2024"`},
		"other Games with their key": {[]string{"--games", "paris2024", "--checkpoint-key", otherGames}, cmdutil.ExitFailed, "not signed by a known key"},
		"the private key":            {[]string{"--checkpoint-key", secretFile}, cmdutil.ExitFailed, "want the generated format, name+hash+key"},
		"no key":                     {[]string{"--checkpoint-key", "nowhere.pub"}, cmdutil.ExitUsage, `"nowhere.pub" is neither an existing file nor a public key: want a key in the form name+hash+key`},
		"no key, with a plus":        {[]string{"--checkpoint-key", "no+where.pub"}, cmdutil.ExitUsage, "the value is neither an existing file nor a public key: "},
		"the private key itself":     {[]string{"--checkpoint-key", harness.ReadText(t, secretFile)}, cmdutil.ExitUsage, "the value is neither an existing file nor a public key: "},
		"keys without end":           {[]string{"--checkpoint-key", "/dev/zero"}, cmdutil.ExitFailed, "/dev/zero: exceeds the limit of 65536 bytes"},
		"kept without end":           {[]string{"--keep", "/dev/zero"}, cmdutil.ExitFailed, "/dev/zero: exceeds the limit of 67108864 bytes"},
		"an empty file":              {[]string{"--checkpoint-key", harness.WriteFile(t, "empty", "")}, cmdutil.ExitFailed, "is empty: want a public key in the form name+hash+key"},
		"a folder":                   {[]string{"--checkpoint-key", dir}, cmdutil.ExitFailed, "is a directory"},
		"all of nothing":             {[]string{"--all"}, cmdutil.ExitUsage, "--all requires --keep"},
		"no gateway":                 {[]string{"--gateway", dead.Addr().String()}, cmdutil.ExitFailed, "gateway at " + dead.Addr().String()},
	} {
		t.Run(name, func(t *testing.T) {
			code, stdout, stderr := harness.Run(t, append(fetch, tt.args...)...)
			if code != tt.code || !strings.Contains(stderr, tt.stderr) || tt.stderr == "" && stderr != "" {
				t.Errorf("exit code %d and %q, want code %d and %q", code, stderr, tt.code, tt.stderr)
			}
			if strings.Contains(stdout+stderr, strings.TrimSpace(harness.ReadText(t, secretFile))) {
				t.Error("the private key is shown")
			}
			if code != cmdutil.ExitOK {
				if stdout != "" {
					t.Errorf("it printed %q", stdout)
				}
				return
			}
			if !strings.HasPrefix(stdout, "pinfold/tokyo2020\n") || len(harness.ReadCheckpoints(t, harness.WriteFile(t, "fetched", stdout), key)) != 1 {
				t.Errorf("it printed %q, want a checkpoint", stdout)
			}
			code, stdout, _ = harness.Run(t, append(fetch, append(tt.args, "--output", "json")...)...)
			var got map[string]string
			if err := json.Unmarshal([]byte(stdout), &got); err != nil || code != cmdutil.ExitOK {
				t.Fatalf("exit code %d and %q: %v", code, stdout, err)
			}
			if got["public_key"] != key || len(harness.ReadCheckpoints(t, harness.WriteFile(t, "fetched", got["checkpoint"]), key)) != 1 || len(got) != 2 {
				t.Errorf("as JSON: %q", stdout)
			}
		})
	}
}

// wantAll returns which checkpoints there are to be of more than so many facts, up to the newest, where one is signed
// each so many facts.
func wantAll(after, every, newest fact.Seq) (sizes []fact.Seq) {
	for size := after - after%every + every; size < newest; size += every {
		sizes = append(sizes, size)
	}
	return append(sizes, newest)
}

func sizesOf(list []merkle.Checkpoint) (sizes []fact.Seq) {
	for _, c := range list {
		sizes = append(sizes, c.Size)
	}
	return sizes
}

// TestCheckpointKeep keeps the checkpoints of a log that grows, over restarts of what signs them, and holds all against
// the log in the end.
func TestCheckpointKeep(t *testing.T) {
	k := harness.Auditor{Data: t.TempDir(), Path: filepath.Join(t.TempDir(), "kept")}
	w := harness.StartUp(t, k.Data, signEvery(5))
	if got := k.Fetch(t, w); len(got) != 1 {
		t.Fatalf("the first time %d checkpoints were kept", len(got))
	}
	k.WantNoMore(t, w)
	k.WantNoMore(t, w, "--all")
	w.Enrol(t, harness.People(1, 6)...)
	if got := k.Fetch(t, w); len(got) != 1 || got[0].Size < 14 {
		t.Fatalf("of 14 facts or more it kept %v", sizesOf(got))
	}
	k.WantNoMore(t, w)

	last := k.Last(t)
	w.Enrol(t, harness.People(7, 13)...)
	got := sizesOf(k.Fetch(t, w, "--all"))
	if want := wantAll(last, 5, got[len(got)-1]); !slices.Equal(got, want) {
		t.Errorf("behind %d facts it kept %v, want %v", last, got, want)
	}
	k.WantNoMore(t, w, "--all")

	last = k.Last(t)
	w.Enrol(t, harness.People(14, 17)...) // signed, but not fetched before the restart
	w.Stop()
	w = harness.StartUp(t, k.Data, signEvery(5))
	w.Enrol(t, harness.People(18, 20)...)
	got = sizesOf(k.Fetch(t, w, "--all"))
	if want := wantAll(last, 5, got[len(got)-1]); !slices.Equal(got, want) {
		t.Errorf("over a restart, behind %d facts, it kept %v, want %v", last, got, want)
	}
	w.Stop()

	// With one for each fact there are more than a page has.
	w = harness.StartUp(t, k.Data, signEvery(1))
	k.WantNoMore(t, w, "--all")
	last = k.Last(t)
	w.Register(t, harness.People(1000, 1599)...)
	got = sizesOf(k.Fetch(t, w, "--all"))
	if want := wantAll(last, 1, got[len(got)-1]); !slices.Equal(got, want) || len(got) < 600 {
		t.Errorf("behind %d facts it kept %v, want %v", last, got, want)
	}
	k.WantNoMore(t, w, "--all")
	w.Stop()
	k.WantInLog(t)
}

// TestCheckpointKeptTorn: a file whose last checkpoint is torn, as by a full disk, is told, and used and kept on as if that
// one had never been begun.
func TestCheckpointKeptTorn(t *testing.T) {
	w := harness.StartUp(t, t.TempDir(), signEvery(2))
	w.Enrol(t, harness.People(1, 2)...)
	key, _ := harness.PublicKey(t, w.Data)
	path := filepath.Join(t.TempDir(), "kept")
	k := harness.Auditor{Data: w.Data, Path: path}
	k.Fetch(t, w, "--all")
	kept := harness.ReadText(t, path)
	texts, err := merkle.SplitCheckpoints(kept)
	if err != nil || len(texts) < 3 {
		t.Fatalf("%d checkpoints are kept, %v", len(texts), err)
	}
	before := strings.TrimSuffix(kept, texts[len(texts)-1]+"\n")
	last := kept[len(before):]
	archive := filepath.Join(t.TempDir(), "log.pinfold")
	for _, torn := range []string{last[:1], last[:20], last[:strings.Index(last, "—")], last[:len(last)-10], last[:40] + "\x00\x00"} {
		harness.WriteFile(t, path, before+torn)
		code, printed, said := harness.Run(t, "audit", "checkpoint", "--gateway", w.At.Gateway, "--checkpoint-key", key, "--keep", path, "--all")
		if code != cmdutil.ExitOK || !strings.Contains(said, path+": checkpoints: the last checkpoint, at line ") || !strings.Contains(said, fmt.Sprintf("using the %d checkpoints before it", len(texts)-1)) {
			t.Fatalf("torn at %q: exit code %d and %q, want that it is told", torn, code, said)
		}
		if after := harness.ReadText(t, path); !strings.HasPrefix(after, before+"pinfold/tokyo2020\n") || !strings.HasSuffix(after, printed+"\n") {
			t.Errorf("torn at %q: the file holds %q, want %q and %q behind it", torn, after, before, printed)
		}
		if list := harness.ReadCheckpoints(t, path, key); len(list) < len(texts) {
			t.Errorf("torn at %q: %d checkpoints are kept now, want %d or more", torn, len(list), len(texts))
		}
	}
	harness.WriteFile(t, path, before+last[:20])
	w.Stop()
	harness.MustRun(t, "audit", "export", "--data", w.Data, "--out", archive)
	code, printed, said := harness.Run(t, "audit", "verify", archive, "--checkpoint", path, "--checkpoint-key", key)
	if code != cmdutil.ExitOK || !strings.Contains(printed, fmt.Sprintf("checkpoints  %d hold", len(texts)-1)) || !strings.Contains(said, "is truncated") {
		t.Errorf("verify: exit code %d, %q and %q, want that all but the torn one hold", code, printed, said)
	}
	if harness.ReadText(t, path) != before+last[:20] {
		t.Error("verify has changed the file")
	}
}

// TestCheckpointKeptDamaged: with a file that is not what it was, nothing is compared and nothing is added.
func TestCheckpointKeptDamaged(t *testing.T) {
	dir := t.TempDir()
	w := harness.StartUp(t, t.TempDir(), signEvery(2))
	w.Enrol(t, harness.People(1, 2)...)
	key, _ := harness.PublicKey(t, w.Data)
	path := filepath.Join(dir, "kept")
	k := harness.Auditor{Data: w.Data, Path: path}
	k.Fetch(t, w, "--all")
	kept := harness.ReadText(t, path)
	texts, err := merkle.SplitCheckpoints(kept)
	if err != nil || len(texts) < 3 {
		t.Fatalf("%d checkpoints are kept, %v", len(texts), err)
	}
	sign := func(games, by string) string {
		private, _ := harness.NewCheckpointKey(t, by)
		signer, _, err := merkle.NewSigner(private, by)
		if err != nil {
			t.Fatal(err)
		}
		text, err := merkle.Checkpoint{Games: games, Size: 3}.Sign(signer)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}
	for name, tt := range map[string]struct{ text, want string }{
		"cut in the first":      {texts[0][:len(texts[0])-10] + "\n" + texts[1], "checkpoint 1"},
		"no signature within":   {strings.Replace(kept, "—", "-", 1), "no signature"},
		"something else behind": {kept + "a note of mine", "no signature"},
		"another size":          {strings.Replace(kept, "\n4\n", "\n5\n", 1), "checkpoint 2: checkpoint: the signature by key"},
		"another root":          {strings.Replace(kept, "\n4\n", "\n4\nA", 1), "is invalid"},
		"signed by another key": {kept + sign("tokyo2020", "tokyo2020"), "not signed by a known key"},
		"of other Games":        {sign("paris2024", "paris2024") + kept, "checkpoint 1: checkpoint: not signed by a known key"},
		"something else":        {"hello\n", "no signature"},
	} {
		t.Run(name, func(t *testing.T) {
			if tt.text == kept {
				t.Fatal("it was not changed")
			}
			harness.WriteFile(t, path, tt.text)
			for _, more := range [][]string{nil, {"--all"}, {"--checkpoint-key", key}} {
				code, stdout, stderr := harness.Run(t, append([]string{"audit", "checkpoint", "--gateway", w.At.Gateway, "--keep", path}, more...)...)
				if code != cmdutil.ExitFailed || !strings.Contains(stderr, tt.want) || !strings.Contains(stderr, "kept: ") {
					t.Errorf("exit code %d, %s, want code %d and %q", code, stderr, cmdutil.ExitFailed, tt.want)
				}
				if stdout != "" || strings.Contains(stderr, "BROKEN") {
					t.Errorf("it printed %q and %q", stdout, stderr)
				}
				if got := harness.ReadText(t, path); got != tt.text {
					t.Errorf("the file holds %q, and held %q", got, tt.text)
				}
			}
		})
	}
	harness.WriteFile(t, path, kept)
	k.WantNoMore(t, w, "--all")
}

// TestCheckpointParted holds what was kept of one log against another one that the same key signs for: while it is
// shorter nothing can be said, and then it is found out, of the same size and longer.
func TestCheckpointParted(t *testing.T) {
	k := harness.Auditor{Data: t.TempDir(), Path: filepath.Join(t.TempDir(), "kept")}
	w := harness.StartUp(t, k.Data, signEvery(5))
	w.Enrol(t, harness.People(1, 5)...)
	k.Fetch(t, w)
	size := k.Last(t)
	w.Stop()
	kept := harness.ReadText(t, k.Path)
	key, _ := harness.PublicKey(t, k.Data)

	other := t.TempDir()
	harness.CopyKey(t, k.Data, other)
	w = harness.StartUp(t, other, signEvery(5))
	fetch := []string{"audit", "checkpoint", "--gateway", w.At.Gateway, "--keep", k.Path}
	ask := func(code int, want string) {
		t.Helper()
		for _, more := range [][]string{nil, {"--all"}, {"--checkpoint-key", key}} {
			got, stdout, stderr := harness.Run(t, append(fetch, more...)...)
			if got != code || !strings.Contains(stderr, want) {
				t.Errorf("%v: exit code %d, %s, want code %d and %q", more, got, stderr, code, want)
			}
			if broken := code == cmdutil.ExitBroken; broken != strings.Contains(stderr, "BROKEN") || broken != (stdout != "") {
				t.Errorf("%v: exit code %d, it printed %q and %q", more, got, stdout, stderr)
			}
			if harness.ReadText(t, k.Path) != kept {
				t.Fatalf("%v: the file has changed", more)
			}
		}
	}
	ask(cmdutil.ExitFailed, "covers "+size.String()+": the gateway is lagging")
	w.Register(t, harness.People(100, 100+int(size)-3)...)
	ask(cmdutil.ExitBroken, "the saved checkpoint of "+size.String()+" facts is inconsistent with the new checkpoint of "+size.String()+" facts")
	w.Register(t, harness.People(200, 220)...)
	ask(cmdutil.ExitBroken, "the saved checkpoint of "+size.String()+" facts is inconsistent")
	w.Stop()

	w = harness.StartUp(t, k.Data, signEvery(5)) // the right one can be followed on
	fetch[3] = w.At.Gateway
	w.Enrol(t, harness.People(6, 6)...)
	if got := k.Fetch(t, w); len(got) != 1 {
		t.Errorf("%d checkpoints were added", len(got))
	}
}

// TestUpOtherLog starts `pinfold up` on a folder whose log is not the one for which it has signed: an older copy, and
// another one that is longer. It refuses, with its views and without them, until it has the right one again.
func TestUpOtherLog(t *testing.T) {
	t.Parallel()
	k := harness.Auditor{Data: t.TempDir(), Path: filepath.Join(t.TempDir(), "kept")}
	older, newest, other := filepath.Join(t.TempDir(), "log"), filepath.Join(t.TempDir(), "log"), t.TempDir()
	log, views := filepath.Join(k.Data, "log"), filepath.Join(k.Data, "views")
	w := harness.StartUp(t, k.Data)
	w.Enrol(t, harness.People(1, 3)...)
	w.Stop()
	harness.ReplaceDir(t, older, log)
	w = harness.StartUp(t, k.Data)
	w.Enrol(t, harness.People(4, 6)...)
	k.Fetch(t, w) // a checkpoint of all facts is signed
	w.Stop()
	harness.ReplaceDir(t, newest, log)
	w = harness.StartUp(t, other)
	w.Enrol(t, harness.People(11, 18)...)
	w.Stop()
	signed := harness.ReadText(t, filepath.Join(k.Data, "keys", "signed.db"))

	harness.ReplaceDir(t, log, older)
	said := harness.UpFails(t, k.Data)
	if !strings.Contains(said, "the log ends at") {
		t.Errorf("an older log: %s", said)
	}
	if err := os.RemoveAll(views); err != nil {
		t.Fatal(err)
	}
	said = harness.UpFails(t, k.Data)
	if !strings.Contains(said, "a checkpoint of "+k.Last(t).String()+" facts was signed, but the log ends at sequence ") {
		t.Errorf("an older log, without views: %s", said)
	}
	harness.ReplaceDir(t, log, filepath.Join(other, "log"))
	if err := os.RemoveAll(views); err != nil {
		t.Fatal(err)
	}
	said = harness.UpFails(t, k.Data)
	if !strings.Contains(said, "the facts up to sequence "+k.Last(t).String()+" do not match the signed checkpoint") {
		t.Errorf("another log, without views: %s", said)
	}
	if harness.ReadText(t, filepath.Join(k.Data, "keys", "signed.db")) != signed {
		t.Error("something was signed of a log that is another one")
	}

	harness.ReplaceDir(t, log, newest)
	if err := os.RemoveAll(views); err != nil {
		t.Fatal(err)
	}
	w = harness.StartUp(t, k.Data)
	w.Enrol(t, harness.People(7, 8)...)
	if got := k.Fetch(t, w); len(got) != 1 {
		t.Errorf("%d checkpoints were added, want one", len(got))
	}
	w.Stop()
	k.WantInLog(t)
}
