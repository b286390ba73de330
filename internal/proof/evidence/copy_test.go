package evidence_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"pinfold/art/enamel"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
)

const (
	goldenCopy    = "testdata/golden-2-copy.json"
	goldenCopyKey = "testdata/golden-2.pub"
	boothName     = "R&D café"
)

var (
	// The lion has a motif and no name. The booth has a name and a picture.
	lion, booth  = evidence.Award{Copy: fact.Copy{Edition: 900, Number: 1}}, evidence.Award{Copy: fact.Copy{Edition: 901, Number: 1}}
	lionDesign   = enamel.ForEdition(110)
	boothPicture = []byte("a picture")
)

// traders is a log in which Ana has found the lion, and her friend Ben the booth's pin.
type traders struct {
	*world
	ana, ben fact.WearerID
	adopted  fact.Seq
}

func newTraders(t testing.TB, recorded bool) *traders {
	w := newWorld(t, easyRules())
	ana, ben := w.wearer(), w.wearer()
	w.meet(ana, ben)
	x := &traders{world: w, ana: wearerOf(ana), ben: wearerOf(ben)}
	x.adopt(recorded)
	w.add(fact.PlaceVisited{Wearer: x.ana, Edition: 900})
	w.add(fact.PlaceVisited{Wearer: x.ben, Edition: 901})
	return x
}

func (x *traders) adopt(recorded bool) {
	list := []fact.Edition{{ID: 900, Limit: 40}, {ID: 901, Limit: 1}}
	if recorded {
		list[0].Appearance.Name, list[0].Appearance.Art = enamel.HashEdition("", lionDesign, nil)
		list[1].Appearance.Name, list[1].Appearance.Art = enamel.HashEdition(boothName, lionDesign, boothPicture)
	}
	after := x.adopted
	x.adopted = x.next
	x.add(fact.EditionsAdopted{After: after, Editions: fact.Editions{Packs: fact.Packs{Size: 1, Waiting: 1, PerDay: 1}, List: list}})
}

// trade exchanges the two pins.
func (x *traders) trade() {
	offer := x.next
	x.add(fact.CopyOffered{Wearer: x.ana, Friend: x.ben, Copy: lion.Copy, Wanted: 901})
	x.add(fact.OfferAnswered{Wearer: x.ben, Offer: offer, Accept: true})
}

func (x *traders) illustrated(owner fact.WearerID, what evidence.Award) *evidence.Evidence {
	ev := x.collect(owner, what)
	if what == lion {
		ev.Illustrate("", lionDesign, nil)
	} else {
		ev.Illustrate(boothName, lionDesign, boothPicture)
	}
	return ev
}

func mustParse(t testing.TB, file []byte) *evidence.Certificate {
	t.Helper()
	c, err := evidence.Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestCopyNamesOnlyItsOwner also checks that each form of checkpoint shows a restore.
func TestCopyNamesOnlyItsOwner(t *testing.T) {
	x := newTraders(t, true)
	signer, _ := notary()
	verify := func(what evidence.Award, owner, other fact.WearerID) {
		t.Helper()
		for _, log := range []merkle.Log{{}, {Epoch: 2}, {ID: "9f86d081884c7d65"}, {Epoch: 3, ID: "9f86d081884c7d65"}} {
			cp, _ := checkpoint(t, x.index)
			cp.Epoch, cp.LogID = log.Epoch, log.ID
			signed, err := cp.Sign(signer)
			if err != nil {
				t.Fatal(err)
			}
			file := x.issueFor(x.illustrated(owner, what), false, cp, signed)
			got, err := check(t, file)
			if err != nil || got.Wearer != owner.String() || got.Copy.Epoch != max(log.Epoch, 1) ||
				strings.Contains(fmt.Sprint(got.NotProven), "restored") != (log.Epoch > 1) {
				t.Fatalf("%+v: got %+v, %v", log, got, err)
			}
			facts := mustParse(t, file).Facts
			for _, id := range [][]byte{other[:8], []byte(other.String()), fmt.Appendf(nil, "%x", other[:8])} { // the 8 bytes are also the pin's id
				if len(facts) != 1 || bytes.Contains(file, id) || bytes.Contains(facts[0].Payload, id) {
					t.Errorf("the certificate names %v: %s", other, file)
				}
			}
			stripped := strings.NewReplacer(`epoch 2\n`, "", games+"/3/", games+"/1/").Replace(string(file))
			if _, err := check(t, []byte(stripped)); log.Epoch > 1 && err == nil {
				t.Errorf("%+v: the certificate verifies without its epoch", log)
			}
		}
	}
	verify(lion, x.ana, x.ben)
	x.trade()
	verify(lion, x.ben, x.ana)
	verify(booth, x.ana, x.ben)
}

func TestCopyWithoutCertificate(t *testing.T) {
	x := newTraders(t, false)
	want := func(situation string, w fact.WearerID, what evidence.Award, want error) {
		t.Helper()
		if _, err := evidence.Collect(t.Context(), x.view, x.log, w, what); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", situation, err, want)
		}
	}
	x.adopt(true)
	want("issued before the hashes", x.ana, lion, evidence.ErrNoReceipt)
	want("another's copy", x.ben, lion, evidence.ErrNotAwarded)
	want("never issued", x.ana, evidence.Award{Copy: fact.Copy{Edition: 900, Number: 2}}, evidence.ErrNotAwarded)
	x.trade()
	want("traded after the hashes", x.ben, lion, nil)
	want("a former owner", x.ana, lion, evidence.ErrNotAwarded)
	x.add(fact.WearerErased{Wearer: x.ben})
	want("an erased owner", x.ben, lion, evidence.ErrNotAwarded)
}

func TestCopyCorrected(t *testing.T) {
	x := newTraders(t, true)
	whole := mustParse(t, x.issue(x.illustrated(x.ben, booth), true)).Look
	for _, tt := range []struct {
		part, name string
		picture    []byte
		want       evidence.Look
	}{
		{"name", "Another name", boothPicture, evidence.Look{Design: whole.Design, Picture: boothPicture}},
		{"artwork", boothName, []byte("another picture"), evidence.Look{Name: boothName}},
		{"artwork", boothName, nil, evidence.Look{Name: boothName}},
	} {
		ev := x.collect(x.ben, booth)
		ev.Illustrate(tt.name, lionDesign, tt.picture)
		got, err := check(t, x.issue(ev, true))
		if err != nil || !reflect.DeepEqual(got.Copy.Look, tt.want) ||
			strings.Contains(fmt.Sprint(got.Proven), tt.part) || !strings.Contains(fmt.Sprint(got.NotProven), tt.part) {
			t.Errorf("another %s: got %+v, %v", tt.part, got, err)
		}
	}
}

func TestCopyTampered(t *testing.T) {
	x := newTraders(t, true)
	type certificate = evidence.Certificate
	for _, file := range [][]byte{x.issue(x.illustrated(x.ana, lion), true), x.issue(x.illustrated(x.ben, booth), true)} {
		for _, tt := range []struct {
			name   string
			want   evidence.Rule
			change func(*certificate)
		}{
			{"unchanged", "", func(*certificate) {}},
			{"without a look", "", func(c *certificate) { c.Look = evidence.Look{} }},
			{"games", evidence.BadCheckpoint, func(c *certificate) { c.Games = "other" }},
			{"wearer", evidence.BadAward, func(c *certificate) { c.Wearer[0]++ }},
			{"edition", evidence.BadAward, func(c *certificate) { c.What.Copy.Edition++ }},
			{"number", evidence.BadAward, func(c *certificate) { c.What.Copy.Number++ }},
			{"as a medal", evidence.BadAward, func(c *certificate) { c.What = medal(fact.Gold) }},
			{"name", evidence.BadAppearance, func(c *certificate) { c.Look.Name += "s" }},
			{"shape", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Shape += "s" }},
			{"metal", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Metal += "s" }},
			{"palette", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Palette += "s" }},
			{"pattern", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Pattern += "s" }},
			{"motif", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Motif, c.Look.Picture = "fox", nil }},
			{"picture", evidence.BadAppearance, func(c *certificate) { c.Look.Design.Motif, c.Look.Picture = "", []byte("x") }},
			{"award", evidence.Superfluous, func(c *certificate) { c.Award-- }},
			{"checkpoint", evidence.BadCheckpoint, func(c *certificate) { c.Checkpoint = strings.Replace(c.Checkpoint, "\n", "\n1", 1) }},
			{"seq", evidence.NotInLog, func(c *certificate) { c.Facts[0].Seq-- }},
			{"stored", evidence.NotInLog, func(c *certificate) { c.Facts[0].Stored-- }},
			{"family", evidence.NotInLog, func(c *certificate) { c.Facts[0].Family = fact.Goal }},
			{"payload", evidence.NotInLog, func(c *certificate) { c.Facts[0].Payload[20]++ }},
			{"a second fact", evidence.Superfluous, func(c *certificate) { c.Facts = append(c.Facts, c.Facts[0]) }},
			{"hashes", evidence.NotInLog, func(c *certificate) { c.Hashes[0][0]++ }},
		} {
			c := mustParse(t, file)
			name := fmt.Sprintf("copy %v: %s", c.What, tt.name)
			tt.change(c)
			if rule, _ := broken(judge(t, name, c, "")); rule != tt.want {
				t.Errorf("%s: got rule %q, want %q", name, rule, tt.want)
			}
		}
	}
	f := forge(t, x.world, x.ben, booth)
	f.c.What.Copy.Number = 2
	change(0, func(r *fact.CopyReceived) { r.Copy.Number = 2 })(f)
	if rule, _ := broken(judge(t, "a signed No. 2 of 1", f.sign(), "")); rule != evidence.BadAward {
		t.Errorf("a signed No. 2 of 1: got rule %q", rule)
	}
}

// TestCopyGolden also covers the changes that the hashes would not reveal.
func TestCopyGolden(t *testing.T) {
	x := newTraders(t, true)
	x.trade()
	ev := x.illustrated(x.ana, booth)
	if _, err := os.Stat(goldenCopy); *update && err != nil {
		_, public := notary()
		write(t, goldenCopyKey, []byte(public+"\n"))
		write(t, goldenCopy, append(x.issue(ev, true), '\n'))
	}
	file := bytes.TrimSpace(read(t, goldenCopy))
	c := mustParse(t, file)
	got, err := c.Check(trust(t, string(read(t, goldenCopyKey))))
	if err != nil || got.Award != "901/1" || got.Copy.Limit != 1 || got.Copy.Name != boothName || !bytes.Equal(got.Copy.Picture, boothPicture) {
		t.Fatalf("got %+v, %v", got, err)
	}
	cp, _ := checkpoint(t, x.index)
	if again := x.issueFor(ev, true, cp, c.Checkpoint); !bytes.Equal(again, file) {
		t.Errorf("got\n%s\nwant\n%s", again, file)
	}
	for _, edit := range [][2]string{
		{`certificate":2`, `certificate":1`},
		{`"short"`, `"full"`},
		{`"copy"`, `"medal":"gold","copy"`},
		{`"901/1"`, `"901/01"`},
		{`"901/1"`, `"901"`},
		{`},"picture"`, `,"motif":"fox"},"picture"`},
		{`},"picture"`, `,"ribbon":"gold"},"picture"`},
		{`},"picture":"YSBwaWN0dXJl"`, fmt.Sprintf(`,"motif":"%x"}`, sha256.Sum256(boothPicture))},
	} {
		if _, err := evidence.Parse(bytes.Replace(file, []byte(edit[0]), []byte(edit[1]), 1)); err == nil {
			t.Errorf("Parse accepts %s instead of %s", edit[1], edit[0])
		}
	}
}

// FuzzCheckCopy checks that a changed certificate proves nothing that the original does not.
func FuzzCheckCopy(f *testing.F) {
	known, file := trust(f, string(read(f, goldenCopyKey))), read(f, goldenCopy)
	original := mustParse(f, file)
	f.Add(file)
	f.Add(bytes.Replace(file, []byte(`},"picture":"YSBwaWN0dXJl"`), []byte(`,"motif":"fox"}`), 1))
	f.Add(bytes.Replace(file, []byte(`"name":"R\u0026D café",`), nil, 1))
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := evidence.Parse(b)
		if err == nil {
			_, err = c.Check(known)
		}
		if err != nil {
			return
		}
		want := *original
		want.Checkpoint = c.Checkpoint // it can have more signatures
		if c.Look.Name == "" {
			want.Look.Name = ""
		}
		if c.Look.Design == (evidence.Design{}) {
			want.Look = evidence.Look{Name: want.Look.Name}
		}
		if !reflect.DeepEqual(*c, want) {
			t.Errorf("got %+v, want %+v", *c, want)
		}
	})
}
