package auth

import (
	"context"
	"net/netip"

	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"

	"pinfold/internal/domain/fact"
	"pinfold/internal/security/limits"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
)

// Callers rate-limits each caller. It identifies a caller by token if there is one, and otherwise by network address.
type Callers struct {
	Calls   *limits.Calls
	Venues  limits.Venues // networks where many phones share one address
	Proxies limits.Venues // networks whose X-Forwarded-For header is trusted
}

// who returns the caller as it counts for limits: who brings a good token by that, others by where they are.
func (c *Callers) who(ctx context.Context, caller gate.Caller) limits.Caller {
	switch {
	case caller.Token != nil:
		return limits.Session(caller.Token.Session)
	case caller.Operator != nil:
		return limits.Operator(caller.Operator.ID)
	}
	return c.nobody(ctx)
}

// nobody returns who calls without a good token.
func (c *Callers) nobody(ctx context.Context) limits.Caller { return c.Venues.Caller(c.address(ctx)) }

// forwarded is the header in which each proxy adds the address for which it calls.
const forwarded = "x-forwarded-for"

// address returns where who calls is, zero if that is in this process. What stands in a header counts as far as proxies have written
// it that are trusted.
func (c *Callers) address(ctx context.Context) netip.Addr {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return netip.Addr{}
	}
	return limits.ClientAddress(limits.AddressOf(p.Addr), metadata.ValueFromIncomingContext(ctx, forwarded), c.Proxies)
}

// Enter admits a call or returns a rate limit error. Call leave when the call ends. gate.Gate uses it.
func (c *Callers) Enter(ctx context.Context, caller gate.Caller, method string) (leave func(), err error) {
	if leave, err = c.Calls.Enter(ctx, c.who(ctx, caller), method); err != nil {
		return nil, serve.OverLimit(err)
	}
	return leave, nil
}

// Tries returns the caller's allowance of failed signature checks.
func (c *Callers) Tries(ctx context.Context) limits.Tries {
	return c.Calls.Tries(c.who(ctx, gate.CallerOf(ctx)))
}

// AnonymousTries is like Tries, but always identifies the caller by address.
func (c *Callers) AnonymousTries(ctx context.Context) limits.Tries {
	return c.Calls.Tries(c.nobody(ctx))
}

// Guesses returns the caller's allowance of unknown one-time codes.
func (c *Callers) Guesses(ctx context.Context) limits.Tries {
	return c.Calls.Guesses(c.who(ctx, gate.CallerOf(ctx)))
}

// Challenge counts a challenge issued for the pin. It returns a rate limit error if there were too many.
func (c *Callers) Challenge(pin fact.PinID) error {
	if err := c.Calls.Begun(pin); err != nil {
		return serve.OverLimit(err)
	}
	return nil
}
