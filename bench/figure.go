package main

import "fmt"

// figure is something that has a value in each round.
type figure struct {
	name  string
	by    string // the measurement that finds it
	unit  unit
	class class
}

type unit string

const (
	perSecond unit = "/s"
	millis    unit = " ms"
	percent   unit = "%"
	mebibytes unit = " MiB"
	bytes     unit = " bytes"
	share     unit = "" // of another figure
)

// class says what is on the disk when something counts as done.
type class string

const (
	synced  class = "all, synced" // forced there by fsync before the answer
	cache   class = "a cache"     // written later: the log has it all
	nothing class = "–"           // nothing is written
)

// figures are what a measurement came to in one round.
type figures map[figure]float64

// The names of the measurements, by which they are asked for, and of what is measured.
const (
	limits   = "limits"
	path     = "path"
	postgres = "PostgreSQL"
	redis    = "Redis"
	steady   = "steady"
	matcher  = "fold"
	large    = "large"
)

// system is one that takes halves.
type system struct{ name, by string }

var (
	pinfold         = system{"Pinfold", path}
	postgresBare    = system{"PostgreSQL, bare", postgres}
	postgresService = system{"PostgreSQL as a service", postgres}
	redisBare       = system{"Redis, bare", redis}
	redisService    = system{"Redis as a service", redis}
)

// singly and inUploads are how many halves a system takes on the whole path.
func (s system) singly() figure {
	return figure{fmt.Sprintf("%s: one half per call, %d phones", s.name, phones), s.by, perSecond, synced}
}

func (s system) inUploads() figure {
	return figure{fmt.Sprintf("%s: uploads of %d halves, %d phones", s.name, uploaded, uploaders), s.by, perSecond, synced}
}

var (
	fsyncs        = figure{"fsync of 4 KiB", limits, perSecond, synced}
	verifications = figure{"Ed25519 verifications on all cores", limits, perSecond, nothing}
	appends       = figure{"JetStream: facts in atomic batches of 1,000", limits, perSecond, synced}
	puts          = figure{"bbolt: random puts, 10,000 a commit", limits, perSecond, synced}
	consumed      = figure{"JetStream: ordered consume and decoding", matcher, perSecond, nothing}

	matched      = figure{"matcher alone, halves from the log", matcher, perSecond, synced}
	rebuilt      = figure{"rebuild of a view, facts", matcher, perSecond, cache}
	audited      = figure{"audit verify, signatures", path, perSecond, nothing}
	answerMedian = figure{"answer to a phone at 2,000 halves/s, median", steady, millis, synced}
	answerLast   = figure{"answer to a phone at 2,000 halves/s, p99", steady, millis, synced}
	facesMedian  = figure{"second half delivered to both faces updated, median", steady, millis, synced}
	facesLast    = figure{"second half delivered to both faces updated, p99", steady, millis, synced}
	readLast     = figure{"10,000 reads/s under that load, p99", steady, millis, nothing}
	idleWork     = figure{"idle: of a core", path, percent, nothing}
	idleMemory   = figure{"idle: anonymous memory", path, mebibytes, nothing}

	matchedLarge  = figure{"large log: matcher alone, halves from the log", large, perSecond, synced}
	putsLarge     = figure{"bbolt: the same, above as many keys as a large log has friendships", large, perSecond, synced}
	rebuiltLarge  = figure{"large log: rebuild of a view, facts", large, perSecond, cache}
	consumedLarge = figure{"JetStream: the same, of a large log", large, perSecond, nothing}
	foldedAll     = figure{"large log: pinfold up rebuilds the other views and the Merkle tree, facts", large, perSecond, cache}
	grownPath     = figure{"large log: one half per call, 32 phones", large, perSecond, synced}
	grownMemory   = figure{"large log: anonymous memory", large, mebibytes, nothing}
	bytesKept     = figure{"large log: tap.db for each friendship, its halves kept", large, bytes, cache}
	bytesAfter    = figure{"large log: tap.db for each friendship, its halves gone", large, bytes, cache}
)
