package main

import "fmt"

// figure is something that has a value in each round.
type figure struct {
	label string // shown in the tables
	key   string // identifies the figure in "rounds" of the JSON report
	by    string // the measurement that finds it
	unit  unit
	class class
}

// released returns the same figure as measured with the released build.
func (f figure) released() figure {
	f.label, f.key = f.label+", released build", "released build: "+f.key
	return f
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

// renamed returns the same values under other figures.
func (all figures) renamed(rename func(figure) figure) figures {
	renamed := figures{}
	for f, value := range all {
		renamed[rename(f)] = value
	}
	return renamed
}

// The names of the measurements, by which they are asked for, and of what is measured.
const (
	limits   = "limits"
	path     = "path"
	auditing = "audit"
	postgres = "PostgreSQL"
	redis    = "Redis"
	steady   = "steady"
	matcher  = "fold"
	large    = "large"
	reads    = "reads"
)

// system is one that takes halves.
type system struct{ label, name, by string }

var (
	pinfold         = system{"Pinfold", "Pinfold", path}
	postgresBare    = system{"bare PostgreSQL", "PostgreSQL, bare", postgres}
	postgresService = system{"PostgreSQL service", "PostgreSQL as a service", postgres}
	redisBare       = system{"bare Redis", "Redis, bare", redis}
	redisService    = system{"Redis service", "Redis as a service", redis}
)

// singly and inUploads are how many halves a system takes on the whole path.
func (s system) singly() figure {
	key := fmt.Sprintf("%s: one half per call, %d phones", s.name, phones)
	return figure{s.label + ", single calls", key, s.by, perSecond, synced}
}

func (s system) inUploads() figure {
	key := fmt.Sprintf("%s: uploads of %d halves, %d phones", s.name, uploaded, uploaders)
	return figure{s.label + ", uploads", key, s.by, perSecond, synced}
}

var (
	fsyncs        = figure{"4 KiB fsync", "fsync of 4 KiB", limits, perSecond, synced}
	verifications = figure{"Ed25519 verification", "Ed25519 verifications on all cores", limits, perSecond, nothing}
	appends       = figure{"JetStream append", "JetStream: facts in atomic batches of 1,000", limits, perSecond, synced}
	puts          = figure{"bbolt put", "bbolt: random puts, 10,000 a commit", limits, perSecond, synced}
	consumed      = figure{"JetStream read", "JetStream: ordered consume and decoding", matcher, perSecond, nothing}

	matched      = figure{"Tap fold, halves", "matcher alone, halves from the log", matcher, perSecond, synced}
	rebuilt      = figure{"View rebuild, facts", "rebuild of a view, facts", matcher, perSecond, cache}
	audited      = figure{"Audit, signatures", "audit verify, signatures", auditing, perSecond, nothing}
	answerMedian = figure{"Response time, median", "answer to a phone at 2,000 halves/s, median", steady, millis, synced}
	answerLast   = figure{"Response time, p99", "answer to a phone at 2,000 halves/s, p99", steady, millis, synced}
	facesMedian  = figure{"Display update, median", "second half delivered to both faces updated, median", steady, millis, synced}
	facesLast    = figure{"Display update, p99", "second half delivered to both faces updated, p99", steady, millis, synced}
	readLast     = figure{"Read time, p99", "10,000 reads/s under that load, p99", steady, millis, nothing}
	readRate     = figure{"Reads with p99 under 50 ms", "highest read rate with p99 under 50 ms", reads, perSecond, nothing}
	idleWork     = figure{"Idle CPU, of one core", "idle: of a core", auditing, percent, nothing}
	idleMemory   = figure{"Idle memory", "idle: anonymous memory", auditing, mebibytes, nothing}

	matchedLarge  = figure{"Large log: tap fold, halves", "large log: matcher alone, halves from the log", large, perSecond, synced}
	putsLarge     = figure{"bbolt put, large", "bbolt: the same, above as many keys as a large log has friendships", large, perSecond, synced}
	rebuiltLarge  = figure{"Large log: view rebuild, facts", "large log: rebuild of a view, facts", large, perSecond, cache}
	consumedLarge = figure{"JetStream read, large", "JetStream: the same, of a large log", large, perSecond, nothing}
	foldedAll     = figure{"Large log: other rebuilds, facts", "large log: pinfold up rebuilds the other views and the Merkle tree, facts", large, perSecond, cache}
	grownPath     = figure{"Large log: single calls", "large log: one half per call, 32 phones", large, perSecond, synced}
	grownMemory   = figure{"Large log: memory", "large log: anonymous memory", large, mebibytes, nothing}
	bytesKept     = figure{"Large log: tap.db per friendship", "large log: tap.db for each friendship, its halves kept", large, bytes, cache}
	bytesAfter    = figure{"Large log: tap.db per friendship, halves expired", "large log: tap.db for each friendship, its halves gone", large, bytes, cache}
)
