package docs_test

import (
	"encoding/hex"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"pinfold/internal/domain/rules"
	"pinfold/internal/testkit/doctest"
)

// layout parses the table under a heading of the statements page. It returns each field's offset and the total fixed size.
func layout(t *testing.T, name string) (offsets map[string]int, size int) {
	t.Helper()
	_, text, ok := strings.Cut(readText(t, "reference/formats/statements.md"), "\n## "+name+"\n")
	if !ok {
		t.Fatalf("the statements page has no heading %q", name)
	}
	_, text, _ = strings.Cut(text, "|---|---|---|\n")
	offsets = map[string]int{}
	for line := range strings.Lines(text) {
		row := strings.Split(line, "|")
		if len(row) != 5 {
			break
		}
		at, err := strconv.Atoi(strings.TrimSpace(row[1]))
		if err != nil {
			t.Fatal(err)
		}
		if at != size {
			t.Errorf("%s: a field at %d, where the one before ends at %d", name, at, size)
		}
		field := regexp.MustCompile("^`?([^`:;,]+)").FindStringSubmatch(strings.TrimSpace(row[3]))[1]
		offsets[field] = at
		if n, err := strconv.Atoi(strings.TrimSpace(row[2])); err == nil {
			size += n
		}
	}
	return offsets, size
}

// TestLayouts checks the documented byte layouts against the test vectors.
func TestLayouts(t *testing.T) {
	var vectors struct {
		Halves []struct {
			Bytes, Pin, Peer, Nonce string
			PeerNonce               string `json:"peer_nonce"`
			Counter                 int
			TimeMS                  int `json:"time_ms"`
			Link                    int
		}
		Steps []struct {
			Bytes, Pin string
			Counter    int
			FirstSlot  int `json:"first_slot"`
			Steps      []int
		}
		Proofs []struct {
			Bytes, Pin, Challenge string
			TimeMS                int `json:"time_ms"`
		}
	}
	if err := json.Unmarshal([]byte(readText(t, "../proto/testdata/statements.json")), &vectors); err != nil {
		t.Fatal(err)
	}
	check := func(raw string, at, size int, want string) {
		t.Helper()
		if got := raw[2*at : 2*(at+size)]; got != want {
			t.Errorf("%d bytes at %d: got %s, want %s, in %s", size, at, got, want, raw)
		}
	}
	number := func(n, size int) string {
		return strings.Repeat("0", max(0, 2*size-len(strconv.FormatInt(int64(n), 16)))) + strconv.FormatInt(int64(n), 16)
	}
	magic := func(m string) string { return hex.EncodeToString([]byte(m)) }

	half, size := layout(t, "Half")
	for _, v := range vectors.Halves {
		check(v.Bytes, half["PFH1"], 4, magic("PFH1"))
		check(v.Bytes, half["pin"], 8, v.Pin)
		check(v.Bytes, half["peer"], 8, v.Peer)
		check(v.Bytes, half["nonce"], 16, v.Nonce)
		check(v.Bytes, half["peer's nonce"], 16, v.PeerNonce)
		check(v.Bytes, half["counter"], 4, number(v.Counter, 4))
		check(v.Bytes, half["time"], 8, number(v.TimeMS, 8))
		check(v.Bytes, half["link"], 1, number(v.Link, 1))
		if len(v.Bytes) != 2*size {
			t.Errorf("a half of %d bytes, the table says %d", len(v.Bytes)/2, size)
		}
	}
	report, size := layout(t, "Step statement")
	for _, v := range vectors.Steps {
		check(v.Bytes, report["PFS1"], 4, magic("PFS1"))
		check(v.Bytes, report["pin"], 8, v.Pin)
		check(v.Bytes, report["counter"], 4, number(v.Counter, 4))
		check(v.Bytes, report["first slot"], 4, number(v.FirstSlot, 4))
		check(v.Bytes, report["n"], 1, number(len(v.Steps), 1))
		check(v.Bytes, report["steps in each slot"], 2, number(v.Steps[0], 2))
		if len(v.Bytes) != 2*(size+2*len(v.Steps)) {
			t.Errorf("a step report of %d bytes and %d slots, the table says %d", len(v.Bytes)/2, len(v.Steps), size)
		}
	}
	proof, size := layout(t, "Proof")
	for _, v := range vectors.Proofs {
		check(v.Bytes, proof["PFP1"], 4, magic("PFP1"))
		check(v.Bytes, proof["pin"], 8, v.Pin)
		check(v.Bytes, proof["challenge"], 32, v.Challenge)
		check(v.Bytes, proof["time"], 8, number(v.TimeMS, 8))
		if len(v.Bytes) != 2*size {
			t.Errorf("a proof of %d bytes, the table says %d", len(v.Bytes)/2, size)
		}
	}
	if len(vectors.Halves) == 0 || len(vectors.Steps) == 0 || len(vectors.Proofs) == 0 {
		t.Error("no vectors")
	}
}

// TestRulesExample checks that the example on the rules page is a valid rules file.
func TestRulesExample(t *testing.T) {
	for _, b := range doctest.Blocks(t, readText(t, "reference/rules.md")) {
		if b.Mark != "json" {
			continue
		}
		r, err := rules.Parse([]byte(b.Text))
		if err != nil || r.Sports[1].Japanese != "Sailing" {
			t.Errorf("got %+v, %v", r, err)
		}
		return
	}
	t.Error("there is no example")
}
