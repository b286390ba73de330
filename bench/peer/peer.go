// Package peer holds what a good team would build instead of Pinfold with a database that it knows: the same work on PostgreSQL
// and on Redis. It is there to be measured against, and so it is made to be fast.
package peer

import (
	"context"

	"pinfold/internal/domain/fact"
)

// Person is one wearer with one pin.
type Person struct {
	Key    fact.PublicKey // of the pin, whose id follows from it
	Wearer fact.WearerID
}

// Store does the work of Pinfold's tap and rewards services in a database: a tap counts once, by the nonces of its two pins, two
// halves match, a friendship is there from both sides, awards follow the number of friends, and the leaderboard is in order.
// Its methods may be called from many goroutines.
type Store interface {
	// Add takes halves whose signatures are good, of people that the store was opened with. All of one call are one transaction,
	// or one pipeline. When it returns without an error they are durable, and what follows from them can be read. Halves that
	// it has had before change nothing. After an error nobody knows which were taken: add them again.
	Add(ctx context.Context, halves []fact.Half) error
	// Face returns what the wearer's pin shows.
	Face(ctx context.Context, wearer fact.WearerID) (Face, error)
	// Check returns an error unless all is as it must be after so many friendships: friends from both sides, counters, awards, and
	// the order of the leaderboard.
	Check(ctx context.Context, friendships int) error
	// Close ends the server that the store was opened with. Its files stay.
	Close() error
}

// Face is what a pin shows of friends. The rank is not part of it, as it is none of GetFace's.
type Face struct {
	Friends     uint32
	Backgrounds uint32     // held
	Medal       fact.Medal // the highest one held; 0 = none
}
