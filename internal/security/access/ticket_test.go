package access_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/chacha20poly1305"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
)

// ticket is one of each purpose, for the app of the tests.
func ticket(p access.Purpose) access.Ticket {
	t := access.Ticket{
		Purpose: p, Pin: pin, Random: [16]byte{0x50, 15: 0x5f}, App: thumbprint(public(appSeed)), Games: games, Epoch: epoch,
		Ends: fact.UnixMilli(now.Add(access.TicketLife).UnixMilli()),
	}
	if p == access.Pairing {
		t.Wearer = wearer
	}
	return t
}

var purposes = []access.Purpose{access.Pairing, access.Opening}

func TestTicket(t *testing.T) {
	keys := secrets(t).Tickets
	asked := ticket(access.Pairing)
	asked.AskedBy, asked.Asker = fact.PinID{1}, fact.SessionID{2}
	for _, want := range []access.Ticket{ticket(access.Pairing), ticket(access.Opening), asked} {
		p := want.Purpose
		sealed := keys.Seal(want, now)
		for _, at := range []time.Time{now.Add(-time.Hour), now, now.Add(access.TicketLife - time.Millisecond)} {
			if got, err := keys.Open(sealed, p, games, epoch, at); err != nil || got != want {
				t.Errorf("%v: got %+v, %v, want %+v", p, got, err, want)
			}
		}
		if again := keys.Seal(want, now); bytes.Equal(sealed, again) {
			t.Errorf("%v: sealed to the same bytes twice", p)
		}
		if bytes.Contains(sealed, want.Random[:]) || bytes.Contains(sealed, []byte(games)) {
			t.Errorf("%v: it can be read", p)
		}
	}
}

func TestNewTicket(t *testing.T) {
	make := func() access.Ticket {
		return access.NewTicket(access.Pairing, games, epoch, pin, wearer, thumbprint(public(appSeed)), now)
	}
	a, b := make(), make()
	if a.Random == b.Random {
		t.Error("the same random bytes twice")
	}
	a.Random = ticket(access.Pairing).Random
	if want := ticket(access.Pairing); a != want {
		t.Errorf("got %+v, want %+v", a, want)
	}
}

// TestChallenge: a ticket's challenge is that of docs/reference/formats/statements.md, and changes with each part that goes into it.
func TestChallenge(t *testing.T) {
	random := ticket(access.Pairing).Random
	if got, want := ticket(access.Pairing).Challenge(), statement.Challenge(games, wearer, random); got != want {
		t.Errorf("got %x, want %x", got, want)
	}
	if got, want := ticket(access.Opening).Challenge(), statement.SessionChallenge(games, pin, random, thumbprint(public(appSeed))); got != want {
		t.Errorf("got %x, want %x", got, want)
	}
	sum := sha256.Sum256(append([]byte("PFI1"), bytes.Repeat([]byte{7}, 32)...))
	if got, want := access.SessionOf(fact.Challenge(bytes.Repeat([]byte{7}, 32))), fact.SessionID(sum[:16]); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTicketRefused(t *testing.T) {
	keys := secrets(t).Tickets
	good := ticket(access.Pairing)
	sealed := keys.Seal(good, now)
	change := func(change func(*access.Ticket)) []byte {
		c := good
		change(&c)
		return keys.Seal(c, now)
	}
	write := func(at int, b ...byte) []byte {
		c := bytes.Clone(sealed)
		copy(c[at:], b)
		return c
	}
	long := good
	long.Games, long.AskedBy = strings.Repeat("g", 32), fact.PinID{1}
	most := len(keys.Seal(long, now))
	for _, tt := range []struct {
		name   string
		sealed []byte
		at     time.Time
		cause  access.Cause
		want   string
	}{
		{"empty", nil, now, access.Malformed, fmt.Sprintf("size is 0 bytes, want 134 to %d", most)},
		{"too small", sealed[:133], now, access.Malformed, fmt.Sprintf("size is 133 bytes, want 134 to %d", most)},
		{"too large", append(keys.Seal(long, now), 0), now, access.Malformed, fmt.Sprintf("size is %d bytes, want 134 to %d", most+1, most)},
		{"another magic", write(0, 'P', 'F', 'C', '1'), now, access.Malformed, `magic is "PFC1", want PFK1`},
		{"an unknown key", write(4, 1, 2, 3, 4), now, access.Forged, "key is 01020304, want a key that is currently in use"},
		{"another key of ours", write(4, newKeyID(t)...), now, access.Forged, "seal is broken, want the complete, unmodified ticket"},
		{"cut", sealed[:len(sealed)-1], now, access.Forged, "seal is broken, want the complete, unmodified ticket"},
		{"more", append(bytes.Clone(sealed), 0), now, access.Forged, "seal is broken, want the complete, unmodified ticket"},
		{"other Games", change(func(t *access.Ticket) { t.Games = "paris2024" }), now, access.Elsewhere, `games is "paris2024", want "tokyo2020"`},
		{"longer Games", change(func(t *access.Ticket) { t.Games += "-" }), now, access.Elsewhere, `games is "tokyo2020-", want "tokyo2020"`},
		{"another epoch", change(func(t *access.Ticket) { t.Epoch++ }), now, access.Elsewhere, "epoch is 4, want 3"},
		{"for a session", keys.Seal(ticket(access.Opening), now), now, access.Elsewhere, "purpose is opening a session, want pairing"},
		{"at its end", sealed, now.Add(access.TicketLife), access.Expired, "end is 2021-07-23T12:05:00.000Z, want a time after the current time, 2021-07-23T12:05:00.000Z"},
		{"a day later", sealed, now.Add(24 * time.Hour), access.Expired, "end is 2021-07-23T12:05:00.000Z, want a time after the current time, 2021-07-24T12:00:00.000Z"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got, err := keys.Open(tt.sealed, access.Pairing, games, epoch, tt.at)
			refused(t, err, tt.cause, "ticket: "+tt.want)
			if got != (access.Ticket{}) {
				t.Errorf("refused, and returned %+v", got)
			}
		})
	}
	_, err := keys.Open(sealed, access.Opening, games, epoch, now)
	refused(t, err, access.Elsewhere, "ticket: purpose is pairing, want opening a session")
}

// newKeyID is the name of the second key for tickets in the folder of the tests.
func newKeyID(t *testing.T) []byte {
	t.Helper()
	return secrets(t).Tickets.Seal(ticket(access.Pairing), now.Add(time.Hour))[4:8]
}

// TestTicketChanged: a ticket with any bit changed is refused.
func TestTicketChanged(t *testing.T) {
	keys := secrets(t).Tickets
	sealed := keys.Seal(ticket(access.Opening), now)
	for bit := range 8 * len(sealed) {
		sealed[bit/8] ^= 1 << (bit % 8)
		if got, err := keys.Open(sealed, access.Opening, games, epoch, now); err == nil {
			t.Errorf("with bit %d changed: %+v", bit, got)
		}
		sealed[bit/8] ^= 1 << (bit % 8)
	}
	if _, err := keys.Open(sealed, access.Opening, games, epoch, now); err != nil {
		t.Error(err)
	}
}

// TestTicketKeysTurn: a new key seals once it has settled, and both open all the while; one that is gone opens nothing.
func TestTicketKeysTurn(t *testing.T) {
	keys := secrets(t).Tickets
	old, later := keys.Seal(ticket(access.Pairing), now), keys.Seal(ticket(access.Pairing), now.Add(270*time.Second))
	if bytes.Equal(old[4:8], later[4:8]) {
		t.Error("the new key is not used")
	}
	for _, sealed := range [][]byte{old, later} {
		if _, err := keys.Open(sealed, access.Pairing, games, epoch, now); err != nil {
			t.Error(err)
		}
	}
	dir := folder(t)
	write(t, dir, "ticket.key", line("2021-07-23T11:59:30Z", seed(newTicketSeed).Seed()))
	f, err := access.OpenFolder(dir)
	if err != nil {
		t.Fatal(err)
	}
	_, err = f.Secrets().Tickets.Open(old, access.Pairing, games, epoch, now)
	refused(t, err, access.Forged, fmt.Sprintf("ticket: key is %x, want a key that is currently in use", old[4:8]))
	if _, err := f.Secrets().Tickets.Open(later, access.Pairing, games, epoch, now); err != nil {
		t.Error(err)
	}
}

// wireTicket is what is sealed, but for Games, as encoding/binary lays out a struct.
type wireTicket struct {
	Purpose uint8
	Pin     fact.PinID
	Wearer  fact.WearerID
	Random  [16]byte
	App     access.Thumbprint
	Epoch   uint32
	Ends    int64
}

// sealByHand seals as docs/reference/authentication.md says, without this package.
func sealByHand(t testing.TB, key []byte, nonce [24]byte, w wireTicket, games string) []byte {
	t.Helper()
	var fields bytes.Buffer
	if err := binary.Write(&fields, binary.BigEndian, w); err != nil {
		t.Fatal(err)
	}
	fields.WriteString(games)
	aead, err := chacha20poly1305.NewX(key)
	if err != nil {
		t.Fatal(err)
	}
	id := sha256.Sum256(append([]byte("PFK1"), key...))
	header := append([]byte("PFK1"), id[:4]...)
	return append(append(header, nonce[:]...), aead.Seal(nil, nonce[:], fields.Bytes(), header)...)
}

func TestTicketBytes(t *testing.T) {
	keys := secrets(t).Tickets
	for _, p := range purposes {
		w := ticket(p)
		nonce := [24]byte{0x60, 23: 0x6f}
		want := sealByHand(t, seed(oldTicketSeed).Seed(), nonce, wireTicket{uint8(p), w.Pin, w.Wearer, w.Random, w.App, w.Epoch, int64(w.Ends)}, w.Games)
		if got := keys.SealWith(w, nonce); !bytes.Equal(got, want) {
			t.Errorf("%v: got %x, want %x", p, got, want)
		}
	}
}

// TestTicketThatIsNone: what no ticket says is not sealed, and not taken from who could seal it.
func TestTicketThatIsNone(t *testing.T) {
	keys := secrets(t).Tickets
	for _, tt := range []struct {
		change func(*access.Ticket)
		want   string
	}{
		{func(t *access.Ticket) { t.Purpose = 0 }, "purpose is Purpose(0), want pairing, opening a session or redeeming a code"},
		{func(t *access.Ticket) { t.Purpose = 4 }, "purpose is Purpose(4), want pairing, opening a session or redeeming a code"},
		{func(t *access.Ticket) { t.Wearer = wearer }, "wearer is " + wearer.String() + ", want none, because the pin determines the wearer"},
		{func(t *access.Ticket) { t.Games = "" }, "games is 0 bytes, want 1 to 32 bytes"},
		{func(t *access.Ticket) { t.Games = long[:33] }, "games is 33 bytes, want 1 to 32 bytes"},
		{func(t *access.Ticket) { t.Ends = -1 }, "end is 1969-12-31T23:59:59.999Z, want a time since the Unix epoch"},
	} {
		bad := ticket(access.Opening)
		tt.change(&bad)
		_, err := access.TicketOf(bad.Fields())
		refused(t, err, access.Malformed, "ticket: "+tt.want)
		func() {
			defer func() {
				if err, ok := recover().(error); !ok || err.Error() != "ticket: "+tt.want {
					t.Errorf("sealing: got %v, want %s", err, tt.want)
				}
			}()
			keys.Seal(bad, now)
		}()
	}
	_, err := access.TicketOf(ticket(access.Opening).Fields()[:84])
	refused(t, err, access.Malformed, "ticket: size is 84 bytes, want enough bytes for all fields")
}

// TestProof: a proof is good for the ticket that it was made for, and for no other, least of all one of another purpose.
func TestProof(t *testing.T) {
	proof := func(p access.Purpose) fact.Proof { return fact.Proof{Pin: pin, Challenge: ticket(p).Challenge()} }
	for _, p := range purposes {
		for _, q := range purposes {
			err := ticket(p).CheckProof(proof(q))
			if p == q && err != nil {
				t.Errorf("%v: %v", p, err)
			}
			if p != q {
				refused(t, err, access.Elsewhere, "proof: challenge is a different challenge, want the ticket's challenge")
			}
		}
	}
	other := proof(access.Pairing)
	other.Pin[0] ^= 1
	refused(t, ticket(access.Pairing).CheckProof(other), access.Elsewhere, "proof: pin is 2100000000000027, want 2000000000000027, as in the ticket")
}
