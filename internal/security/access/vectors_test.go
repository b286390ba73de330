package access_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"flag"
	"os"
	"testing"

	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
)

const vectorsPath = "../../../proto/testdata/sessions.json"

var update = flag.Bool("update", false, "write "+vectorsPath+" anew")

// vectors is the shape of the file by which others check what they wrote: apps what they sign and what it names, gateways
// tickets and tokens. Bytes are in hex, but in JWS.
type vectors struct {
	Note     string          `json:"note"`
	Games    string          `json:"games"`
	Epoch    uint32          `json:"epoch"`
	TimeMS   int64           `json:"time_ms"` // of the gateway, when all of it is good
	App      appVector       `json:"app"`
	Tickets  []ticketVector  `json:"tickets"`
	Renewals []renewalVector `json:"renewals"`
	Tokens   []tokenVector   `json:"tokens"`
}

type appVector struct {
	Seed       string `json:"seed"` // of its Ed25519 key
	JWK        object `json:"jwk"`
	Thumbprint string `json:"thumbprint"`
}

type ticketVector struct {
	Purpose   string `json:"purpose"`
	Pin       string `json:"pin"`
	Wearer    string `json:"wearer,omitempty"`
	Random    string `json:"random"`
	EndsMS    int64  `json:"ends_ms"`
	Key       string `json:"key"`
	Nonce     string `json:"nonce"`
	Ticket    string `json:"ticket"`
	Challenge string `json:"challenge"`
	Digits    string `json:"digits"`
	Session   string `json:"session"`
	Open      string `json:"open"` // the app's JWS
}

type renewalVector struct {
	Session string `json:"session"`
	Random  string `json:"random"`
	JWS     string `json:"jws"`
}

type tokenVector struct {
	Of        string `json:"of"`
	PublicKey string `json:"public_key"`
	Claims    object `json:"claims"`
	JWS       string `json:"jws"`
}

func generate(t *testing.T) vectors {
	v := vectors{
		Note: "Made by go test ./internal/security/access -update, without the code that it tests: docs/reference/authentication.md.", Games: games, Epoch: epoch, TimeMS: now.UnixMilli(),
		App: appVector{hex.EncodeToString(seed(appSeed).Seed()), okp(public(appSeed)), thumbprint(public(appSeed)).String()},
	}
	for _, p := range purposes {
		w := ticket(p)
		challenge := w.Challenge()
		sid := sha256.Sum256(append([]byte("PFI1"), challenge[:]...))
		nonce := [24]byte{0x60, 23: byte(p)}
		sealed := sealByHand(t, seed(oldTicketSeed).Seed(), nonce, wireTicket{uint8(p), w.Pin, w.Wearer, w.Random, w.App, w.Epoch, int64(w.Ends)}, w.Games)
		tv := ticketVector{
			Purpose: p.String(), Pin: pin.String(), Random: hex.EncodeToString(w.Random[:]), EndsMS: int64(w.Ends), Key: hex.EncodeToString(seed(oldTicketSeed).Seed()), Nonce: hex.EncodeToString(nonce[:]),
			Ticket: hex.EncodeToString(sealed), Challenge: hex.EncodeToString(challenge[:]), Digits: statement.Digits(challenge), Session: hex.EncodeToString(sid[:16]),
			Open: jws(t, openHeader(), openClaims(p), bySeed(appSeed)),
		}
		if p == access.Pairing {
			tv.Wearer = wearer.String()
		}
		v.Tickets = append(v.Tickets, tv)
	}
	v.Renewals = []renewalVector{{session.String(), hex.EncodeToString(renewRandom[:]), jws(t, renewHeader(), renewClaims(), bySeed(appSeed))}}
	v.Tokens = []tokenVector{
		{"wearer", hex.EncodeToString(public(oldTokenSeed)), wearerClaims(), jws(t, wearerHeader(), wearerClaims(), bySeed(oldTokenSeed))},
		{"operator", hex.EncodeToString(public(operatorSeed)), operatorClaims(), jws(t, operatorHeader(), operatorClaims(), bySeed(operatorSeed))},
	}
	return v
}

func TestVectors(t *testing.T) {
	var want bytes.Buffer
	e := json.NewEncoder(&want)
	e.SetIndent("", "  ")
	if err := e.Encode(generate(t)); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(vectorsPath, want.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(vectorsPath)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want.Bytes()) {
		t.Fatalf("%s is not what this test generates; -update writes it", vectorsPath)
	}
	var v vectors
	if err := json.Unmarshal(got, &v); err != nil {
		t.Fatal(err)
	}
	s := secrets(t)
	for i, tv := range v.Tickets {
		sealed, err := hex.DecodeString(tv.Ticket)
		if err != nil {
			t.Fatal(err)
		}
		opened, err := s.Tickets.Open(sealed, purposes[i], v.Games, v.Epoch, now)
		if err != nil || opened != ticket(purposes[i]) {
			t.Errorf("%s: got %+v, %v", tv.Purpose, opened, err)
		}
		if got := access.SessionOf(opened.Challenge()).String(); got != tv.Session {
			t.Errorf("%s: session %s, want %s", tv.Purpose, got, tv.Session)
		}
		if err := opened.CheckOpen(tv.Open); err != nil {
			t.Errorf("%s: %v", tv.Purpose, err)
		}
	}
	for _, r := range v.Renewals {
		if got, err := renew(r.JWS); err != nil || got.Session.String() != r.Session {
			t.Errorf("got %+v, %v", got, err)
		}
	}
	if got, err := s.Tokens.Verify(v.Tokens[0].JWS, v.Games, v.Epoch, now); err != nil || got.Wearer != wearer {
		t.Errorf("got %+v, %v", got, err)
	}
	if got, err := s.Operators.Verify(v.Tokens[1].JWS, v.Games, now); err != nil || got.Name != "desk-3" {
		t.Errorf("got %+v, %v", got, err)
	}
}
