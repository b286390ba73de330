package evidence_test

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/proof/evidence"
)

// A certificate with two QR friendships among three, and its key. The browser checks it too.
const (
	qrCertificate = "testdata/qr-full.json"
	qrKey         = "testdata/qr.pub"
)

const consentNotProximity = "proves consent, not proximity"

// qrWorld has a wearer with three friends: by a QR tap, by NFC, and by a tap of which only the first half says QR.
func qrWorld(t *testing.T) (*world, *client.Pin) {
	r := easyRules()
	r.QRTaps = true
	w := newWorld(t, r)
	me := w.wearer()
	w.meetBy(me, w.wearer(), fact.LinkQR, 0, me.ID())
	w.meetBy(me, w.wearer(), fact.LinkNFC, 0, me.ID())
	first, second := w.halves(me, w.wearer())
	w.add(asQR(me, first), second)
	return w, me
}

func asQR(author *client.Pin, f fact.HalfReported) fact.HalfReported {
	f.Half.Link = fact.LinkQR
	f.Signature = author.SignRaw(statement.AppendHalf(nil, f.Half)).Signature
	return f
}

func TestQRCertificate(t *testing.T) {
	w, me := qrWorld(t)
	fresh := w.issue(w.collect(wearerOf(me), medal(fact.Silver)), false)
	_, public := notary()
	if _, err := os.Stat(qrCertificate); *update && err != nil {
		write(t, qrCertificate, fresh)
		write(t, qrKey, []byte(public+"\n"))
	}
	for key, text := range map[string][]byte{public: fresh, string(read(t, qrKey)): read(t, qrCertificate)} {
		c, err := evidence.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		checked, err := c.Check(trust(t, key))
		if err != nil {
			t.Fatal(err)
		}
		warned := slices.ContainsFunc(checked.NotProven, func(s string) bool { return strings.Contains(s, consentNotProximity) })
		if checked.Story.QRTaps != 2 || !warned {
			t.Errorf("got %d QR taps and the caveats %q, want 2 and one about proximity", checked.Story.QRTaps, checked.NotProven)
		}
	}
}

func TestQRTimeline(t *testing.T) {
	w := newWorld(t, easyRules())
	ana, ben := w.wearer(), w.wearer()
	wantLatestTap := func(parts ...string) {
		t.Helper()
		events := w.timeline(of(ben), 10)
		text := events[slices.IndexFunc(events, func(e evidence.Event) bool { return e.Kind == evidence.AboutTap })].Text
		for _, part := range parts {
			if !strings.Contains(text, part) {
				t.Errorf("got %q, want it to contain %q", text, part)
			}
		}
	}
	scan, _ := w.halves(ben, ana)
	w.add(asQR(ben, scan))
	wantLatestTap("QR tap", "not accepted it yet")
	w.now = w.now.Add(easyRules().PendingFor + time.Hour)
	w.add(fact.TimePassed{Time: w.now})
	wantLatestTap("QR tap", "Scan their code again")
	w.meetBy(ana, ben, fact.LinkQR, 0, ana.ID())
	wantLatestTap("they became friends", consentNotProximity)
}
