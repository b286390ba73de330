package auditcmd

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/input/table"
)

// rosterOf reads a roster in which $a and $b stand for two pin ids, and $A and $B for their keys.
func rosterOf(t *testing.T, content string, change func(string) string) (map[fact.PinID]fact.PublicKey, error) {
	t.Helper()
	content = strings.NewReplacer(
		"$a", "4834a7e62108c28a", "$A", "8f8117bbce132c596bbf6ed3b8aca44d23360cbe293cbb0390f4da1016f52d7a",
		"$b", "d8bcad5bda9efc0c", "$B", "65195fbceb47ca7b6ddb71b37318efbfa97a647641948a0a070e4ac9bda2fc2b",
	).Replace(content)
	path := filepath.Join(t.TempDir(), "made.csv")
	if err := os.WriteFile(path, []byte(change(content)), 0o600); err != nil {
		t.Fatal(err)
	}
	return ReadRoster(path)
}

func TestRosterAsSaved(t *testing.T) {
	want, err := rosterOf(t, "$a,$A\n$b,$B\n", strings.Clone)
	if err != nil || len(want) != 2 {
		t.Fatal(want, err)
	}
	for _, content := range []string{
		"\ufeff$a,$A\r\n$b,$B", "$a;$A\r$b;$B\r;\r", "$A\n$B\n", "$a $A\n$b $B\n", "# batch 3, \"blue\n$a,$A\n$b,$B\n$a,$A\n",
		"id,public_key\n$a,$A\n$b,$B\n", "Batch 3\n\nSerial\tPublic key\tPin ID\tFirmware\n1\t$A\t$a\t$B\n2\t$B\t$b\t$B\n",
		"Kennung;Schlüssel\n=\"$a\";0x$A\n$b;$B\n", "48:34:a7:e6:21:08:c2:8a,$A\n$b,$B\n",
	} {
		for _, change := range []func(string) string{strings.Clone, strings.ToUpper} {
			if got, err := rosterOf(t, content, change); !maps.Equal(got, want) {
				t.Errorf("%q: got %v, %v", change(content), got, err)
			}
		}
	}
}

func TestRosterErrors(t *testing.T) {
	for content, want := range map[string]string{
		"$a,$B\n":                               `line 1: pin "4834a7e62108c28a" does not match`,
		"$a0,$A\n$b,$B\n":                       `line 1: pin "4834a7e62108c28a0" does not match`,
		"$a,$A0\n$b,$B\n":                       "line 1: public key",
		"$a,$A\n$b\n":                           `line 2: public key ""`,
		"id,key\n$a,$A\n4.8E+15,$B\n":           `line 3: pin "4.8E+15" does not match`,
		"$a,$A\nid,key\n$b,$B\n":                "line 1: a pin is above the header",
		"private_key\n$A\n":                     "line 1: the header names a private key",
		"$a,$A\n#REF!,$B\n":                     `line 2: pin "#REF!"`,
		"$A,$B\n":                               "line 1: two columns could be the public key",
		"name,email\nAna,ana@example.org\n":     "line 2:",
		"# pins\n" + strings.Repeat("1", 1<<17): "line 2: public key",
	} {
		if got, err := rosterOf(t, content, strings.Clone); got != nil || err == nil || !strings.Contains(err.Error(), "made.csv: "+want) {
			t.Errorf("%.40q: got %v, %v, want %q", content, got, err, want)
		}
	}
}

func FuzzRoster(f *testing.F) {
	f.Add([]byte("id,key\n4834a7e62108c28a,8f8117bbce132c596bbf6ed3b8aca44d23360cbe293cbb0390f4da1016f52d7a\n"))
	f.Fuzz(func(_ *testing.T, data []byte) {
		if parsed, err := table.Parse(data, table.Options{Header: rosterHeader, Comments: true}); err == nil {
			_, _ = rosterPins(parsed)
		}
	})
}
