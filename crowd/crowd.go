// Package crowd simulates a crowd of people with pins and phones. The simulation uses the real protocol: pins sign with real keys and
// verify each other's signatures, and phones deliver statements to a gateway over gRPC.
//
// [Contacts] describes who meets whom. Generate it with [Synthetic], or load recorded data with [ReadContacts]. Then create a [Crowd] with
// [New] and run it with [Crowd.Play], which returns a [Summary].
package crowd

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
)

// Midnight is the default for [Config.Start]: the start of 23 July 2021 in Tokyo. It is a fixed time so that a crowd signs identical
// statements on every run.
var Midnight = fact.UnixMilli(time.Date(2021, 7, 23, 0, 0, 0, 0, time.FixedZone("JST", 9*3600)).UnixMilli())

// Config describes a simulated crowd and the gateway that it delivers to.
type Config struct {
	// Gateway is the gRPC connection to the gateway.
	Gateway grpc.ClientConnInterface
	// Operator returns an operator token that is allowed to register pins. See [client.TokenFile].
	Operator func() (string, error)
	// Contacts lists the people's encounters and walks.
	Contacts Contacts
	// Phones selects how the phones behave. The empty value behaves like [PerfectPhones].
	Phones Phones
	// Seed determines the pins' keys and nonces and each phone's random behaviour. See [New].
	Seed uint64
	// Times is how many times a phone sends each upload, to simulate repeated deliveries. Zero means once.
	Times int
	// Batch is the number of statements that a perfect phone collects before it uploads them. Zero uploads each at once. A phone uploads
	// what is left when the play ends.
	Batch int
	// Speed is the ratio of simulated time to real time. Zero runs the simulation as fast as possible.
	Speed float64
	// Cards, if true, gives every person a card with a synthetic name. The name is visible to everyone. It appears on the wall with
	// the person's enamel pin.
	Cards bool
	// FirstName is the number of the first person's [Name]. Zero derives it from the crowd, so that different crowds have different names.
	FirstName int
	// Invited, if true, makes every person join with an invitation that names them and their organisation. Only then do they count as
	// members of a team. The invitations appear in the event's guest list.
	Invited bool
	// Start is the midnight that begins the first simulated day. Zero means [Midnight]. A different Start gives every person a different
	// pin and wearer id: see [New].
	Start fact.UnixMilli
	// Enrolled, if not nil, is called after each person has paired their pin. It receives the number of people paired so far and the size
	// of the crowd. It may be called concurrently.
	Enrolled func(enrolled, total int)
	// Progress, if not nil, is called each time a statement gets its final response from the gateway. It receives the number of such
	// responses so far and the number expected. It may be called concurrently.
	Progress func(answered, total int)
	// Failed, if not nil, is called with each error that causes a call to the gateway to be retried. It may be called concurrently.
	Failed func(error)
	// Answered, if not nil, is called with each encoded statement and the gateway's final response to it. It may be called concurrently.
	Answered func(raw []byte, a *gatewayv1.Answer)
	// Shares sets how much the crowd trades if the event has trading on. Nil means a pack after a fifth of the taps, and a trade after a
	// tenth.
	Shares *Shares
	// Opened, if not nil, is called with each pack that the gateway confirms. It may be called concurrently.
	Opened func(wearer client.WearerID, pack uint32, copies []*logv1.Copy)
	// Traded, if not nil, is called with each offer whose acceptance the gateway confirms. It may be called concurrently.
	Traded func(*rewardsv1.TradeOffer)
}

// Crowd is a group of simulated people, each with a pin and a phone. Create one with [New].
type Crowd struct {
	config     Config
	gateway    *client.Gateway
	operator   *client.Operator
	phones     []*phone
	in         bool // all have a session
	statements int  // that will come to the gateway, each counted once for each phone that carries it
}

// New returns the crowd that c describes, without contacting the gateway.
//
// The pins' keys are derived from c.Seed, c.Contacts, c.Phones and c.Start. Crowds that agree in these fields have the same pins and sign
// the same statements. Crowds that differ in any of them share no pins or wearers, and can therefore use the same log. A shared pin would
// sign different statements with the same counter, and would look cloned.
func New(c Config) *Crowd {
	crowd := &Crowd{config: c, gateway: client.New(c.Gateway)}
	crowd.operator = crowd.gateway.Operator(c.Operator)
	all := make([]habits, c.Contacts.People)
	if c.Phones == RealPhones {
		all = realHabits(c.Contacts, c.Seed)
	}
	story := c.story()
	firstName := cmp.Or(c.FirstName, int(binary.BigEndian.Uint16(story)))
	for i, h := range all {
		secret := sha256.Sum256(fmt.Appendf(story, " person %d", i))
		crowd.phones = append(crowd.phones, &phone{
			app: client.RestoreApp(appOf(secret)), pin: client.RestorePin(secret, 0), name: firstName + i, habits: h, times: c.Times, failed: c.Failed,
			batch: c.Batch,
		})
	}
	for _, e := range c.Contacts.Encounters {
		crowd.statements += crowd.phones[e.A].carries() + crowd.phones[e.B].carries()
	}
	for _, w := range c.Contacts.Walks {
		if crowd.phones[w.Person].countsSteps() {
			crowd.statements++
		}
	}
	return crowd
}

// story returns the hash of all that decides what the crowd's pins sign.
func (c *Config) story() []byte {
	h := sha256.New()
	fmt.Fprintf(h, "crowd %d %q %d people\n", c.Seed, c.Phones, c.Contacts.People)
	if c.Start != 0 {
		fmt.Fprintln(h, "start", int64(c.Start))
	}
	for _, e := range c.Contacts.Encounters {
		fmt.Fprintln(h, e.Begin, e.A, e.B)
	}
	for _, w := range c.Contacts.Walks {
		fmt.Fprintln(h, w.Begin, w.Person, w.Steps)
	}
	return h.Sum(nil)
}

// at returns the instant of an encounter or a walk.
func (c *Config) at(begin time.Duration) fact.UnixMilli { return cmp.Or(c.Start, Midnight).Add(begin) }

// appOf returns the secret of the app on a phone, which follows from that of its pin.
func appOf(secret [32]byte) [32]byte { return sha256.Sum256(append([]byte("app of "), secret[:]...)) }

// Pins returns the public key of each person's pin, indexed by person number.
func (c *Crowd) Pins() []client.PublicKey {
	keys := make([]client.PublicKey, len(c.phones))
	for i, p := range c.phones {
		keys[i] = p.pin.Key()
	}
	return keys
}

// Session returns the session of person i, counting from 0. It returns nil until [Crowd.LetIn] has signed that person in.
func (c *Crowd) Session(i int) *client.Session { return c.phones[i].session }

// SessionOf returns the session of the wearer with the given ID, or nil if that wearer is not in the crowd. Call it only after
// [Crowd.LetIn] has succeeded.
func (c *Crowd) SessionOf(wearer string) *client.Session {
	for _, p := range c.phones {
		if p.session.Wearer().String() == wearer {
			return p.session
		}
	}
	return nil
}

// enrolAtOnce is how many wearers pair their pins at the same time: a gateway writes what is asked of it at once together,
// up to 1,000 facts.
const enrolAtOnce = 1024

// LetIn signs in every person in the crowd: it registers their pin, pairs the pin with a wearer and opens a session. Pins are registered in
// batches. While one batch is being registered, the pins of earlier batches are paired. [Crowd.Play] calls LetIn unless an earlier call has
// succeeded.
func (c *Crowd) LetIn(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(enrolAtOnce)
	var paired atomic.Int64
	var err error
	for some := range slices.Chunk(c.phones, client.MaxRegister) {
		var keys []client.PublicKey
		for _, p := range some {
			keys = append(keys, p.pin.Key())
		}
		if err = client.Persist(ctx, func(ctx context.Context) error { return c.operator.Register(ctx, keys...) }, c.config.Failed); err != nil {
			err = fmt.Errorf("register pins: %w", err)
			break
		}
		enter := (*phone).enter
		if c.config.Invited {
			if err = c.invite(ctx, some); err != nil {
				break
			}
			enter = (*phone).join
		}
		for _, p := range some {
			group.Go(func() error {
				err := enter(p, ctx, c.gateway)
				if n := paired.Add(1); err == nil && c.config.Enrolled != nil {
					c.config.Enrolled(int(n), len(c.phones))
				}
				return err
			})
		}
	}
	if failed := group.Wait(); failed != nil {
		return failed // then registering ended because of it
	}
	c.in = err == nil
	return err
}
