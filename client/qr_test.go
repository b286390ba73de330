package client_test

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type offerVectors struct {
	Valid   []struct{ Pin, Nonce, Offer, Link string }
	Invalid []struct{ Why, Offer string }
}

func readOfferVectors(t testing.TB) (v offerVectors) {
	t.Helper()
	text, err := os.ReadFile("../proto/testdata/offers.json")
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil || len(v.Valid) == 0 || len(v.Invalid) == 0 {
		t.Fatalf("read the offer vectors: %+v, %v", v, err)
	}
	return v
}

func TestOfferVectors(t *testing.T) {
	vectors := readOfferVectors(t)
	for _, v := range vectors.Valid {
		for _, text := range []string{
			v.Offer, v.Link, " " + v.Offer + "==\n", "<" + v.Link + ">", "Add me: " + v.Link + ". Thanks!", v.Link + "&utm_source=chat", v.Link + "です",
		} {
			o, err := client.ParseOffer(text)
			if err != nil || o.Pin.String() != v.Pin || hex.EncodeToString(o.Nonce[:]) != v.Nonce {
				t.Fatalf("%q: got %v %x, %v", text, o.Pin, o.Nonce, err)
			}
			if o.String() != v.Offer || o.Link("https://pins.example.org") != v.Link || o.Link("https://pins.example.org/") != v.Link {
				t.Errorf("got %s, want %s", o.Link("https://pins.example.org"), v.Link)
			}
		}
	}
	for _, v := range vectors.Invalid {
		for _, text := range []string{v.Offer, "https://pins.example.org/#tap=" + v.Offer} {
			if o, err := client.ParseOffer(text); err == nil {
				t.Errorf("%s: %q parses as %v", v.Why, text, o)
			}
		}
	}
}

// FuzzParseOffer checks that an accepted text contains the offer's canonical form, and that the offer round-trips.
func FuzzParseOffer(f *testing.F) {
	vectors := readOfferVectors(f)
	for _, v := range vectors.Valid {
		f.Add(v.Offer)
		f.Add(v.Link)
	}
	for _, v := range vectors.Invalid {
		f.Add(v.Offer)
	}
	f.Fuzz(func(t *testing.T, text string) {
		o, err := client.ParseOffer(text)
		if err != nil {
			return
		}
		if unwrapped := strings.NewReplacer("\r", "", "\n", "").Replace(text); !strings.Contains(unwrapped, o.String()) {
			t.Errorf("%q parses as %v", text, o)
		}
		if again, err := client.ParseOffer(o.Link("https://pins.example.org")); err != nil || again != o {
			t.Errorf("the link of %v parses as %v, %v", o, again, err)
		}
	})
}

func TestIssuedNonces(t *testing.T) {
	const at = 1_800_000_000_123
	pin := client.RestorePin([32]byte{1}, 0)
	offer := pin.Offer(at)
	if got, ok := client.RestorePin(pin.Secret(), 99).Issued(offer.Nonce[:]); !ok || got != at {
		t.Errorf("after a restart: got %v, %t, want %v", got, ok, at)
	}
	if _, ok := client.RestorePin([32]byte{2}, 0).Issued(offer.Nonce[:]); ok {
		t.Error("another pin recognises the nonce")
	}
	for i := range offer.Nonce {
		changed := offer.Nonce
		changed[i] ^= 1
		_, okChanged := pin.Issued(changed[:])
		if _, okShort := pin.Issued(offer.Nonce[:i]); okChanged || okShort {
			t.Errorf("byte %d: recognised when changed: %t, when truncated: %t", i, okChanged, okShort)
		}
	}
	if pin.Offer(at+1) == offer {
		t.Error("a later offer has the same nonce")
	}
}

func TestConnectAndAccept(t *testing.T) {
	ana, ben := client.RestorePin([32]byte{1}, 0), client.RestorePin([32]byte{2}, 0)
	halfOf := func(p *client.Pin, s client.Signed, err error) fact.Half {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		h, err := statement.ParseHalf(s.Statement)
		if err != nil || s.Verify(p.Key()) != nil || h.Link != fact.LinkQR || h.Counter != p.Counter() {
			t.Fatalf("got %+v, %v, want a signed QR half with counter %d", h, err, p.Counter())
		}
		return h
	}
	offer := ana.Offer(0)
	signed, err := ben.Connect(offer, 0)
	scan := halfOf(ben, signed, err)
	request := gatewayv1.TapRequest_builder{Pin: scan.Pin.String(), Nonce: scan.Nonce[:], PeerNonce: scan.PeerNonce[:]}
	signed, err = ana.Accept(request.Build(), 0)
	if answer := halfOf(ana, signed, err); statement.TapID(answer) != statement.TapID(scan) {
		t.Errorf("%+v does not answer %+v", answer, scan)
	}
	signed, err = ben.Connect(offer, 0)
	if again := halfOf(ben, signed, err); statement.TapID(again) == statement.TapID(scan) || ana.Offer(0) == offer {
		t.Error("a nonce repeats after use while the clock stands still")
	}

	before := ana.Counter()
	if _, err := ana.Connect(offer, 0); err == nil {
		t.Error("a pin connects to its own offer")
	}
	for name, change := range map[string]func(*gatewayv1.TapRequest){
		"invented nonce": func(r *gatewayv1.TapRequest) { r.SetPeerNonce(make([]byte, 16)) },
		"short nonce":    func(r *gatewayv1.TapRequest) { r.SetNonce([]byte{1}) },
		"own pin":        func(r *gatewayv1.TapRequest) { r.SetPin(ana.ID().String()) },
		"no pin":         func(r *gatewayv1.TapRequest) { r.SetPin("") },
	} {
		r := request.Build()
		change(r)
		if _, err := ana.Accept(r, 0); err == nil || ana.Counter() != before {
			t.Errorf("%s: got %v and counter %d, want an error and %d", name, err, ana.Counter(), before)
		}
	}
}
