package server

import (
	"context"
	"net/netip"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"pinfold/internal/access/gate"
	"pinfold/internal/limits"
	"pinfold/internal/serve"
)

// bounds hold callers to the limits of package limits.
type bounds struct {
	calls   *limits.Calls
	venues  limits.Venues
	proxies limits.Venues // who say for whom they call
}

// who returns the caller as it counts for limits: who brings a good token by that, others by where they are.
func (b *bounds) who(ctx context.Context, c gate.Caller) limits.Caller {
	switch {
	case c.Token != nil:
		return limits.Session(c.Token.Session)
	case c.Operator != nil:
		return limits.Operator(c.Operator.ID)
	}
	return b.nobody(ctx)
}

// nobody returns who calls without a good token.
func (b *bounds) nobody(ctx context.Context) limits.Caller { return b.venues.Caller(b.address(ctx)) }

// forwarded is the header in which each proxy adds the address for which it calls.
const forwarded = "x-forwarded-for"

// address returns where who calls is, zero if that is in this process. What stands in a header counts as far as proxies have written
// it that are trusted.
func (b *bounds) address(ctx context.Context) netip.Addr {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return netip.Addr{}
	}
	return limits.ClientAddress(limits.AddressOf(p.Addr), metadata.ValueFromIncomingContext(ctx, forwarded), b.proxies)
}

// enter lets a call of a caller in. It is for a gate.Gate.
func (b *bounds) enter(ctx context.Context, c gate.Caller, method string) (leave func(), err error) {
	if leave, err = b.calls.Enter(ctx, b.who(ctx, c), method); err != nil {
		return nil, serve.OverLimit(err)
	}
	return leave, nil
}

// tries returns what who calls may yet get wrong.
func (b *bounds) tries(ctx context.Context) limits.Tries {
	return b.calls.Tries(b.who(ctx, gate.CallerOf(ctx)))
}
