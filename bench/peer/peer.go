// Package peer implements the baselines that the benchmarks compare Pinfold with. Each baseline does the work of the tap and rewards
// services in a conventional database, PostgreSQL or Redis. The baselines are tuned for speed so that the comparison is fair.
//
// [OpenPostgres], [OpenReplicatedPostgres] and [OpenRedis] start a database and return a [Store]. [Serve] puts a gRPC API in front of a
// Store.
package peer

import (
	"context"

	"pinfold/internal/domain/fact"
)

// Person is a benchmark participant: one wearer with one pin.
type Person struct {
	Key    fact.PublicKey // the pin's public key, from which the pin's ID is derived
	Wearer fact.WearerID  // ID of the wearer who is paired with the pin
}

// Store does the work of Pinfold's tap and rewards services in a database. It deduplicates taps by the nonces of their two pins, matches
// halves, records each friendship for both wearers, grants awards by friend count, and maintains the leaderboard. A Store is safe for
// concurrent use.
type Store interface {
	// Add stores halves in one transaction or pipeline. The caller must have verified their signatures, and their pins must belong to the
	// people that the store was opened with. If Add returns nil, the halves are durable and their effects are readable. After an error, any
	// of the halves may have been stored. Add is idempotent, so the caller should then retry with all of them.
	Add(ctx context.Context, halves []fact.Half) error
	// Face returns the wearer's friend count and awards, as their pin displays them.
	Face(ctx context.Context, wearer fact.WearerID) (Face, error)
	// Check verifies that the store contains exactly the given number of friendships and is consistent. Friendships must be mutual, friend
	// counts and awards must match them, and the leaderboard must be sorted.
	Check(ctx context.Context, friendships int) error
	// Close stops the database server that was started for the store. It does not delete the database's files.
	Close() error
}

// Face holds the friend count and awards that a pin displays. It omits the wearer's rank, as Pinfold's GetFace call does.
type Face struct {
	Friends     uint32     // number of friends
	Backgrounds uint32     // number of backgrounds that the wearer holds
	Medal       fact.Medal // highest medal that the wearer holds, or 0 if they hold none
}
