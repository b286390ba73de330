package client

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

const (
	offerVersion  = 1
	offerSize     = 1 + len(PinID{}) + len(Nonce{})
	offerFragment = "#tap="
)

// Offer is the content of the QR code that starts a QR tap. One phone shows the offer as a QR code or shares it as a link. The other phone
// passes the offer to [Pin.Connect]. docs/reference/qr-taps.md describes the whole exchange.
type Offer struct {
	Pin   PinID // pin that created the offer
	Nonce Nonce // that pin's nonce for the tap
}

// String encodes the offer's format version, pin id and nonce as 34 characters of unpadded base64url.
func (o Offer) String() string {
	return base64.RawURLEncoding.EncodeToString(slices.Concat([]byte{offerVersion}, o.Pin[:], o.Nonce[:]))
}

// Link returns a URL that opens the offer in the companion web app. The origin argument is the app's base URL, such as
// "https://pins.example.org".
func (o Offer) Link(origin string) string {
	return strings.TrimRight(origin, "/") + "/" + offerFragment + o.String()
}

// ParseOffer parses the output of [Offer.String] or [Offer.Link]. A link may be surrounded by other text, and only the first offer link is
// used. ParseOffer does not check the link's host.
func ParseOffer(text string) (Offer, error) {
	code := strings.TrimSpace(text)
	if _, rest, isLink := strings.Cut(code, offerFragment); isLink {
		code = rest
		if end := strings.IndexFunc(rest, notBase64URL); end >= 0 {
			code = rest[:end]
		}
	}
	b, err := base64.RawURLEncoding.Strict().DecodeString(strings.TrimRight(code, "="))
	switch {
	case err != nil || len(b) != offerSize:
		return Offer{}, fmt.Errorf("parse offer %.80q: incomplete or not a tap link: scan the code again, or paste the whole link", text)
	case b[0] != offerVersion:
		return Offer{}, fmt.Errorf("parse offer: unknown version %d: update this app, or ask for a new code", b[0])
	}
	return Offer{Pin: PinID(b[1:]), Nonce: Nonce(b[1+len(PinID{}):])}, nil
}

func notBase64URL(c rune) bool {
	return (c < 'A' || c > 'Z') && (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' && c != '_'
}

// Offer creates an [Offer], the content of the QR code that another wearer scans to start a tap. The "at" argument is the offer's creation
// time, which [Pin.Issued] can later recover. Offer works offline and does not modify the pin, so the caller need not save the pin's state
// afterwards.
func (p *Pin) Offer(at UnixMilli) Offer { return Offer{Pin: p.id, Nonce: p.qrNonce(at)} }

// qrNonce returns 48 bits of the time, the low 16 bits of the counter, and a 64-bit MAC of both.
func (p *Pin) qrNonce(at UnixMilli) Nonce {
	return p.stampNonce(uint64(at)<<16 | uint64(uint16(p.counter)))
}

func (p *Pin) stampNonce(stamp uint64) Nonce {
	b := binary.BigEndian.AppendUint64(nil, stamp)
	mac := hmac.New(sha256.New, derive(p.secret, "qr nonce", 0))
	mac.Write(b)
	return Nonce(mac.Sum(b))
}

// Issued reports whether this pin created the nonce in a call to [Pin.Offer] or [Pin.Connect]. If so, it also returns the time that was
// passed to that call. Use Issued to check that the peer_nonce of a tap request is not forged.
//
// Issued still recognises a nonce after [RestorePin]. Nonces do not expire, because hours may pass between the scan of an offer and the
// delivery of the request.
func (p *Pin) Issued(nonce []byte) (at UnixMilli, ok bool) {
	if len(nonce) != len(Nonce{}) {
		return 0, false
	}
	stamp := binary.BigEndian.Uint64(nonce)
	if want := p.stampNonce(stamp); !hmac.Equal(nonce, want[:]) {
		return 0, false
	}
	return UnixMilli(stamp >> 16), true
}

// Connect responds to an offer that the wearer has scanned. It signs this pin's half of the tap and increments the pin's counter. Pass the
// half to [Session.Deliver] to send the tap request. Call Connect only after the wearer agrees to connect.
//
// Connect fails if this pin created the offer. The "at" argument is the half's timestamp and must not be negative.
func (p *Pin) Connect(o Offer, at UnixMilli) (Signed, error) {
	if o.Pin == p.id {
		return Signed{}, errors.New("connect: this is the pin's own offer: scan the other person's code")
	}
	p.counter++
	return p.signQR(o.Pin, p.qrNonce(at), o.Nonce, at), nil
}

// Accept accepts a tap request from [Session.TapRequests]. It signs this pin's half of the tap and increments the pin's counter. Pass the
// half to [Session.Deliver] to form the friendship.
//
// Accept fails unless the request's sender scanned an [Offer] from this pin. The "at" argument is the half's timestamp and must not be
// negative.
func (p *Pin) Accept(r *gatewayv1.TapRequest, at UnixMilli) (Signed, error) {
	peer, err := ParsePinID(r.GetPin())
	if err != nil {
		return Signed{}, fmt.Errorf("accept tap request %d: %w", r.GetSeq(), err)
	}
	if _, issued := p.Issued(r.GetPeerNonce()); !issued || peer == p.id || len(r.GetNonce()) != len(Nonce{}) {
		return Signed{}, fmt.Errorf("accept tap request %d: it does not answer an offer of pin %v: ignore it", r.GetSeq(), p.id)
	}
	p.counter++
	return p.signQR(peer, Nonce(r.GetPeerNonce()), Nonce(r.GetNonce()), at), nil
}

func (p *Pin) signQR(peer PinID, nonce, peerNonce Nonce, at UnixMilli) Signed {
	return p.SignRaw(statement.AppendHalf(nil, fact.Half{
		Pin: p.id, Peer: peer, Nonce: nonce, PeerNonce: peerNonce, Counter: p.counter, Time: at, Link: fact.LinkQR,
	}))
}

// PreviewTap returns details of the wearer who created an offer. An app shows them to its user before calling [Pin.Connect]. PreviewTap
// fails with reason UNKNOWN_PEER if the offer's pin is not in use at this event, and with reason QR_TAPS_OFF if the rules disable QR taps.
// A non-zero minSeq makes the call wait until the result reflects the log up to that sequence.
func (s *Session) PreviewTap(ctx context.Context, o Offer, minSeq uint64) (*gatewayv1.PreviewTapResponse, error) {
	r, err := gatewayv1.NewQRServiceClient(s).PreviewTap(ctx, gatewayv1.PreviewTapRequest_builder{Pin: o.Pin.String(), MinSeq: minSeq}.Build())
	return r, callError(err)
}

// TapRequests yields the pending QR tap requests addressed to the session's pin, newest first. An error ends the iteration.
//
// Anyone can forge a request. Show a request to the wearer only in these cases:
//
//   - [Pin.Issued] confirms that the session's pin created the nonce in its peer_nonce field.
//   - Its badge field is true, which means that the sender scanned the wearer's badge, and the app supports [Pin.AcceptBadge].
//
// To learn of new requests, run [Session.Watch], which yields the wearer's face whenever it changes. Call TapRequests when the first face
// arrives, after each error from Watch, and whenever the face's tap_request_seq field increases. For minSeq, pass the larger of the face's
// seq and tap_request_seq fields.
func (s *Session) TapRequests(ctx context.Context, minSeq uint64) iter.Seq2[*gatewayv1.TapRequest, error] {
	return func(yield func(*gatewayv1.TapRequest, error) bool) {
		b := gatewayv1.ListTapRequestsRequest_builder{MinSeq: minSeq, PageSize: 500}
		for {
			r, err := gatewayv1.NewQRServiceClient(s).ListTapRequests(ctx, b.Build())
			if err != nil {
				yield(nil, callError(err))
				return
			}
			for _, request := range r.GetRequests() {
				if !yield(request, nil) {
					return
				}
			}
			b.MinSeq = max(b.MinSeq, r.GetSeq()) // as in Friends
			if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
				return
			}
		}
	}
}
