package limits

import (
	"net"
	"net/netip"

	"pinfold/internal/domain/fact"
)

// Caller is who calls, as far as limits go: each has allowances of its own. Callers can be compared.
type Caller struct {
	kind kind
	id   [16]byte
}

type kind uint8

const (
	aSession kind = iota + 1
	anOperator
	anAddress
	aVenue // an address behind which many phones are
)

// venuePhones is how many addresses one of a venue stands for: a hall of thousands of phones has a few, and each phone is to be
// let in as if it came by an address of its own. More would let a single one in the hall do as it likes.
const venuePhones = 100

// Session returns the caller who brings a token of a wearer's session.
func Session(id fact.SessionID) Caller { return Caller{aSession, id} }

// Operator returns the caller who brings the operator's token of that id.
func Operator(token [16]byte) Caller { return Caller{anOperator, token} }

// Venues are the networks of places where many phones share an address. This machine is always one: proxies and simulated
// crowds are on it.
type Venues []netip.Prefix

// Caller returns who calls without a token, by the address. Of IPv6 that is its /64, since whoever has one address of it has
// them all. The zero Addr is one in this process.
func (v Venues) Caller(a netip.Addr) Caller {
	a = a.Unmap()
	c := Caller{kind: anAddress}
	if !a.IsValid() || a.IsLoopback() || v.Contain(a) {
		c.kind = aVenue
	}
	if a.IsValid() {
		c.id = a.As16()
	}
	if a.Is6() {
		clear(c.id[8:])
	}
	return c
}

// Contain reports whether the address is in one of the networks.
func (v Venues) Contain(a netip.Addr) bool {
	a = a.Unmap().WithZone("") // a prefix has none
	for _, network := range v {
		if network.Contains(a) {
			return true
		}
	}
	return false
}

// AddressOf returns the IP address of the other end of a connection, zero if it is in this process.
func AddressOf(a net.Addr) netip.Addr {
	if own, ok := a.(*address); ok {
		a = own.Addr
	}
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort().Addr()
	}
	return netip.Addr{}
}

// times returns how many addresses the caller stands for.
func (c Caller) times() int {
	if c.kind == aVenue {
		return venuePhones
	}
	return 1
}
