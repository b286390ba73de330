package evidence_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"testing"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/evidence"
)

// forgedVectors has a certificate in each line, most of them forged, for all who check certificates: the browser does, too.
const forgedVectors = "testdata/forged.jsonl.gz"

// vector is a certificate, and what Check says of it to who trusts the key.
type vector struct {
	Name        string        `json:"name"`
	Key         string        `json:"key"`
	Rule        evidence.Rule `json:"rule"` // that it breaks; "" = none
	Seq         fact.Seq      `json:"seq"`
	Certificate string        `json:"certificate"`
}

// judged are those that the tests of this run judged, to be written.
var judged []vector

// judge checks a certificate, for who trusts the public key; "" = that of the tests.
func judge(t *testing.T, name string, c *evidence.Certificate, public string) error {
	t.Helper()
	if public == "" {
		_, public = notary()
	}
	_, err := c.Check(trust(t, public))
	if *update {
		text, failed := c.Text()
		if failed != nil {
			t.Fatal(failed)
		}
		v := vector{Name: name, Key: public, Certificate: string(text)}
		v.Rule, v.Seq = broken(err)
		judged = append(judged, v)
	}
	return err
}

func broken(err error) (evidence.Rule, fact.Seq) {
	if flaw, ok := errors.AsType[*evidence.Error](err); ok {
		return flaw.Rule, flaw.Seq
	}
	return "", 0
}

// TestVectors stands behind the tests that judge, by the name of its file.
func TestVectors(t *testing.T) {
	if *update {
		writeVectors(t)
	}
	zipped, err := gzip.NewReader(bytes.NewReader(read(t, forgedVectors)))
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for vectors := json.NewDecoder(zipped); vectors.More(); n++ {
		var v vector
		if err := vectors.Decode(&v); err != nil {
			t.Fatal(err)
		}
		c, err := evidence.Parse([]byte(v.Certificate))
		if err != nil {
			t.Fatalf("%s: %v", v.Name, err)
		}
		_, err = c.Check(trust(t, v.Key))
		if rule, seq := broken(err); rule != v.Rule || seq != v.Seq || (rule == "") != (err == nil) {
			t.Errorf("%s: got error %v, want rule %q at %d", v.Name, err, v.Rule, v.Seq)
		}
	}
	if n < 80 {
		t.Errorf("%d certificates: run all tests with -update", n)
	}
}

func writeVectors(t *testing.T) {
	t.Helper()
	var b bytes.Buffer
	zipped, _ := gzip.NewWriterLevel(&b, gzip.BestCompression) // that level exists
	for _, v := range judged {
		if err := json.NewEncoder(zipped).Encode(v); err != nil {
			t.Fatal(err)
		}
	}
	if err := zipped.Close(); err != nil {
		t.Fatal(err)
	}
	write(t, forgedVectors, b.Bytes())
}
