//go:build browser

package web_test

import (
	"compress/gzip"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/sumdb/note"
	"google.golang.org/protobuf/encoding/protowire"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
)

const evidenceData = "../internal/proof/evidence/testdata"

func readData(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join(evidenceData, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// certificate is one to be judged, by who trusts the key.
type certificate struct {
	Name string `json:"name"`
	Key  string `json:"key"`
	Text []byte `json:"text"`
}

// verdict is the rule that a certificate breaks, and the fact that does; "" = it holds; "text" = it is none.
type verdict struct {
	Rule string `json:"rule"`
	Seq  string `json:"seq"` // since a number of JavaScript is not large enough
}

// judge is what Go says.
func (c certificate) judge(t *testing.T) verdict {
	t.Helper()
	key, err := merkle.NewVerifier(c.Key, "")
	if err != nil {
		t.Fatal(err)
	}
	parsed, err := evidence.Parse(c.Text)
	if err != nil {
		return verdict{"text", "0"}
	}
	_, err = parsed.Check(note.VerifierList(key))
	if flaw, ok := errors.AsType[*evidence.Error](err); ok {
		return verdict{string(flaw.Rule), flaw.Seq.String()}
	}
	if err != nil {
		t.Fatal(err)
	}
	return verdict{"", "0"}
}

// compare holds the verdicts of the browser against those of Go, and returns how many certificates hold.
func compare(t *testing.T, certificates []certificate) (holding int) {
	t.Helper()
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]verdict](ctx, t, script(t, "certificate.js", "judge", certificates))
	if len(got) != len(certificates) {
		t.Fatalf("%d verdicts: want %d", len(got), len(certificates))
	}
	for i, c := range certificates {
		want := c.judge(t)
		if got[i] != want {
			t.Errorf("%s: got %+v, want %+v", c.Name, got[i], want)
		}
		if want.Rule == "" {
			holding++
		}
	}
	return holding
}

// TestForged has the golden certificates, and all that operators could forge with the true key of the checkpoints.
func TestForged(t *testing.T) {
	key := readData(t, "golden-1.pub")
	certificates := []certificate{
		{"golden, full", key, []byte(readData(t, "golden-1-full.json"))},
		{"golden, short", key, []byte(readData(t, "golden-1-short.json"))},
	}
	zipped, err := gzip.NewReader(strings.NewReader(readData(t, "forged.jsonl.gz")))
	if err != nil {
		t.Fatal(err)
	}
	for vectors := json.NewDecoder(zipped); vectors.More(); {
		var v struct{ Name, Key, Certificate string }
		if err := vectors.Decode(&v); err != nil {
			t.Fatal(err)
		}
		certificates = append(certificates, certificate{v.Name, v.Key, []byte(v.Certificate)})
	}
	if n := compare(t, certificates); n < 5 || len(certificates) < 80 {
		t.Errorf("%d of %d certificates hold: want some, and many that do not", n, len(certificates))
	}
}

// TestQRCertificate checks that the page accepts QR friendships and the rule qr_taps, and counts QR taps as Go does.
func TestQRCertificate(t *testing.T) {
	c := certificate{"QR taps", readData(t, "qr.pub"), []byte(readData(t, "qr-full.json"))}
	key, keyErr := merkle.NewVerifier(c.Key, "")
	parsed, parseErr := evidence.Parse(c.Text)
	if err := errors.Join(keyErr, parseErr); err != nil {
		t.Fatal(err)
	}
	want, err := parsed.Check(note.VerifierList(key))
	if err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[int](ctx, t, script(t, "certificate.js", "countQRTaps", c))
	if got == 0 || got != want.Story.QRTaps {
		t.Errorf("the page counts %d QR taps, Go %d", got, want.Story.QRTaps)
	}
}

// TestOddSignatures has those on which implementations of Ed25519 differ. The first is plain; all were made with the secret key.
func TestOddSignatures(t *testing.T) {
	text, err := os.ReadFile("testdata/ed25519.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors []struct{ Name, Key, Message, Signature string }
	if err := json.Unmarshal(text, &vectors); err != nil {
		t.Fatal(err)
	}
	ctx := startBrowser(t)
	open(ctx, t, startPages(t, nil)+"/check")
	got := evaluate[[]bool](ctx, t, script(t, "certificate.js", "verifyAll", json.RawMessage(text)))
	for i, v := range vectors {
		if want := ed25519.Verify(unhex(t, v.Key), unhex(t, v.Message), unhex(t, v.Signature)); got[i] != want || i == 0 && !want {
			t.Errorf("%s: got %t, want %t", v.Name, got[i], want)
		}
	}
}

func unhex(t *testing.T, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(s)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// TestCourier changes the text of certificates, as who has no key can: each way is taken at many places.
func TestTruthAboutCouriers(t *testing.T) {
	random := rand.New(rand.NewPCG(17, 3))
	key := readData(t, "golden-1.pub")
	var certificates []certificate
	for _, name := range []string{"golden-1-short.json", "golden-1-full.json"} {
		whole := strings.TrimSpace(readData(t, name))
		add := func(how, text string) {
			certificates = append(certificates, certificate{name + ": " + how, key, []byte(text)})
		}
		for _, change := range courierChanges {
			if !strings.Contains(whole, change[0]) {
				t.Fatalf("%s: there is no %s", name, change[0])
			}
			add(change[0]+" to "+change[1], strings.Replace(whole, change[0], change[1], 1))
			add("the last "+change[0]+" to "+change[1], replaceLast(whole, change[0], change[1]))
		}
		for range 150 {
			at := random.IntN(len(whole))
			flipped := []byte(whole)
			flipped[at] ^= 1 << random.IntN(8)
			add(fmt.Sprintf("byte %d flipped", at), string(flipped))
			add(fmt.Sprintf("a space at %d", at), whole[:at]+" "+whole[at:])
			add(fmt.Sprintf("cut at %d", at), whole[:at])
		}
	}
	if n := compare(t, certificates); n < 10 {
		t.Errorf("%d hold: want those in which white space was changed, and what a note has room for", n)
	}
}

// courierChanges are made once each, to both forms.
var courierChanges = [][2]string{
	{`{`, " {\r\n\t"},
	{`{`, "\ufeff{"},
	{`{`, "\u00a0{"},
	{`}`, "}}"},
	{`}`, "} null"},
	{`"pinfold_certificate":1,`, `"pinfold_certificate":2,`},
	{`"pinfold_certificate":1,`, `"pinfold_certificate":1.0,`},
	{`"pinfold_certificate":1,`, `"pinfold_certificate":1e0,`},
	{`"pinfold_certificate":1,`, ``},
	{`"pinfold_certificate":1,`, `"pinfold_certificate":"1",`},
	{`"games":"tokyo2020"`, `"games":"tokyo2021"`},
	{`"games":"tokyo2020"`, `"games":["tokyo2020"]`},
	{`"games":"tokyo2020"`, `"games":"tokyo2020","games":"tokyo2020"`},
	{`"games":"tokyo2020"`, `"games":"\u0074okyo2020"`},
	{`"games":"tokyo2020"`, `"Games":"tokyo2020"`},
	{`"games":"tokyo2020"`, `"__proto__":{},"games":"tokyo2020"`},
	{`"award":30`, `"award":3e1`},
	{`"award":30`, `"award":30.0`},
	{`"award":30`, `"award":030`},
	{`"award":30`, `"award":-0`},
	{`"award":30`, `"award":"30"`},
	{`"award":30`, `"award":29`},
	{`"award":30`, `"award":9007199254740993`},
	{`"award":30`, `"award":18446744073709551615`},
	{`"award":30`, `"award":18446744073709551616`},
	{`"medal":"silver"`, `"medal":"gold"`},
	{`"medal":"silver"`, `"medal":""`},
	{`"medal":"silver"`, `"background":"judo"`},
	{`"medal":"silver",`, ``},
	{`"medal":"silver"`, `"medal":"silver","background":""`},
	{`"medal":"silver"`, `"medal":"silver","background":"judo"`},
	{`"medal":"silver"`, `"medal":null`},
	{`"wearer":"y6`, `"wearer":"y7`},
	{`aaaa"`, `aaab"`},
	{`aaaa"`, `aaa"`},
	{`aaaa"`, `AAAA"`},
	{`"stored":`, `"stored":-`},
	{`"stored":`, `"stored":1`},
	{`"seq":`, `"seq":9`},
	{`"seq":`, `"seq":-`},
	{`"seq":`, `"seq":null,"a":`},
	{`"family":"award"`, `"family":"goal"`},
	{`"family":"award"`, `"family":""`},
	{`"family":"award"`, `"family":"medal"`},
	{`"family":"award"`, `"family":"\ud800"`},
	{`"payload":"`, `"payload":"AAAA`},
	{`"payload":"`, `"payload":"\n`},
	{`"facts":[`, `"facts":[null,`},
	{`"facts":[`, `"facts":[{},`},
	{`"facts":[`, `"facts":null,"a":[`},
	{`"facts":[`, `"facts":[],"a":[`},
	{`"hashes":"`, `"hashes":"AAAA`},
	{`"hashes":"`, `"hashes":null,"a":"`},
	{`"hashes":"`, `"hashes":"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA`},
	// The note has room for more, and whoever carries it can use that: signatures of others, and bits that base64 leaves over.
	{`/wo=\n"`, `/wp=\n"`},
	{`/wo=\n"`, `/wo\n"`},
	{`/wo=\n"`, `/wo="`},
	{`/wo=\n"`, `/wo=\n\n"`},
	{`/wo=\n"`, `/wo=\n— somebody AAAAAAAA\n"`},
	{`/wo=\n"`, `/wo=\n— somebody AAAA\n"`},
	{`/wo=\n"`, `/wo=\n— some+body AAAAAAAA\n"`},
	{`/wo=\n"`, "/wo=\\n— some\u0085body AAAAAAAA\\n\""},
	{`/wo=\n"`, "/wo=\\n— some\ufeffbody AAAAAAAA\\n\""},
	{`/wo=\n"`, `/wo=\n— \u003cb\u003e AAAAAAAA\n"`},
	{`/wo=\n"`, `/wo=\n— <b> AAAAAAAA\n"`},
	{`/wo=\n"`, `/wo=\n— \ud800 AAAAAAAA\n"`},
	{`/wo=\n"`, "/wo=\\n— \ufffd AAAAAAAA\\n\""},
	{`/wo=\n"`, `/wo=\n— a_b AAA_AAAA\n"`},
	{`/wo=\n"`, "/wo=\\n— a\x7fb AAAAAAAA\\n\""},
	{`/wo=\n"`, `/wo=\n` + strings.Repeat(`— a AAAAAAAA\n`, 99) + `"`},
	{`/wo=\n"`, `/wo=\n` + strings.Repeat(`— a AAAAAAAA\n`, 100) + `"`},
	{`tokyo2020\n30`, `tokyo2020\n31`},
	{`— pinfold/tokyo2020 xQE9`, `— pinfold/tokyo2020 xQE8`},
	{`— pinfold/tokyo2020 xQE9`, `— pinfold/tokyo2020  xQE9`},
}

func replaceLast(s, from, to string) string {
	i := strings.LastIndex(s, from)
	return s[:i] + to + s[i+len(from):]
}

// planted is a certificate as its JSON has it, whose facts can be planted in a tree of one's own.
type planted struct {
	Version    int    `json:"pinfold_certificate"`
	Games      string `json:"games"`
	Form       string `json:"form"`
	Wearer     string `json:"wearer"`
	Medal      string `json:"medal"`
	Award      uint64 `json:"award"`
	Checkpoint string `json:"checkpoint"`
	Facts      []struct {
		Seq     fact.Seq       `json:"seq"`
		Stored  fact.UnixMilli `json:"stored"`
		Family  fact.Family    `json:"family"`
		Payload []byte         `json:"payload"`
	} `json:"facts"`
	Hashes []byte `json:"hashes"`
}

// plant makes a log that really holds the facts, and returns the certificate under a checkpoint of it.
func (c *planted) plant(t *testing.T, sign note.Signer) []byte {
	t.Helper()
	leaves := make([]merkle.Hash, 30+len(c.Facts[0].Payload)%9) // trees of several shapes
	var seqs []fact.Seq
	for _, f := range c.Facts {
		leaf, err := merkle.Leaf(eventlog.Message{Seq: f.Seq, Stored: f.Stored, Family: f.Family, Payload: f.Payload})
		if err != nil {
			t.Fatal(err)
		}
		leaves[f.Seq-1] = leaf
		seqs = append(seqs, f.Seq)
	}
	tree := view.NewMemory()
	err := tree.Update(func(tx kv.Tx) error { return merkle.Append(tx, leaves...) })
	if err != nil {
		t.Fatal(err)
	}
	err = tree.View(func(r view.Reader) error {
		cp := merkle.Checkpoint{Games: c.Games, Size: merkle.Size(r)}
		if cp.Root, err = merkle.Root(r, cp.Size); err != nil {
			return err
		}
		if c.Checkpoint, err = cp.Sign(sign); err != nil {
			return err
		}
		nodes, err := merkle.Nodes(r, cp.Size, seqs)
		c.Hashes = nil
		for _, index := range slices.Sorted(maps.Keys(nodes)) {
			hash := nodes[index]
			c.Hashes = append(c.Hashes, hash[:]...)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// TestPayloads writes the bytes of facts in ways of which protobuf has many, into a log that really holds them.
func TestPayloads(t *testing.T) {
	random := rand.New(rand.NewPCG(17, 4))
	private, public, err := merkle.GenerateKey("tokyo2020")
	if err != nil {
		t.Fatal(err)
	}
	sign, err := note.NewSigner(private)
	if err != nil {
		t.Fatal(err)
	}
	var certificates []certificate
	for i := range 400 {
		var c planted
		if err := json.Unmarshal([]byte(readData(t, "golden-1-full.json")), &c); err != nil {
			t.Fatal(err)
		}
		f := &c.Facts[i%len(c.Facts)]
		how := ""
		if i >= len(c.Facts) { // at first each as it is
			how, f.Payload = mutate(random, f.Payload)
		}
		certificates = append(certificates, certificate{fmt.Sprintf("%d: fact %d, %s: %x", i, f.Seq, how, f.Payload), public, c.plant(t, sign)})
	}
	if n := compare(t, certificates); n < 19 {
		t.Errorf("%d hold: want those that were left as they are", n)
	}
}

// mutate changes a message, at its own level or in the one within.
func mutate(random *rand.Rand, message []byte) (how string, changed []byte) {
	type field struct{ tag, value []byte }
	var fields []field
	for rest := message; len(rest) > 0; {
		_, _, n := protowire.ConsumeTag(rest)
		if n < 0 {
			break
		}
		size := protowire.ConsumeFieldValue(0, protowire.Type(rest[0]&7), rest[n:])
		if size < 0 {
			break
		}
		fields = append(fields, field{rest[:n], rest[n : n+size]})
		rest = rest[n+size:]
	}
	if len(fields) == 0 {
		return "something instead", []byte{8, 1}
	}
	at := random.IntN(len(fields))
	f := &fields[at]
	inner, isBytes := []byte(nil), f.tag[0]&7 == byte(protowire.BytesType)
	if isBytes {
		inner, _ = protowire.ConsumeBytes(f.value)
	}
	switch what := random.IntN(12); {
	case isBytes && what < 6 && len(inner) > 0:
		how, inner = mutate(random, inner)
		how, f.value = "within, "+how, protowire.AppendBytes(nil, inner)
	case what < 7:
		how, fields = "a field twice", append(fields, *f)
	case what == 7:
		how, fields = "a field less", slices.Delete(fields, at, at+1)
	case what == 8 && !isBytes:
		last := len(f.value) - 1
		how, f.value = "a number at length", append(append(slices.Clone(f.value[:last]), f.value[last]|0x80), byte(random.IntN(2)*random.IntN(128)))
	case what == 9:
		other := random.IntN(len(fields))
		how, fields[at], fields[other] = "fields change places", fields[other], fields[at]
	case what == 10:
		how, f.tag = "another field", protowire.AppendTag(nil, protowire.Number(1+random.IntN(81)), protowire.Type(f.tag[0]&7))
	case what == 11 && !isBytes:
		how, f.value = "another number", protowire.AppendVarint(nil, random.Uint64()>>random.IntN(64))
	default:
		how, f.value = "a byte flipped", slices.Clone(f.value)
		f.value[random.IntN(len(f.value))] ^= 1 << random.IntN(8)
	}
	changed = []byte{} // in JSON, nil is something else
	for _, f := range fields {
		changed = append(append(changed, f.tag...), f.value...)
	}
	return how, changed
}
