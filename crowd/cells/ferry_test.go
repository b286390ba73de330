package cells

import (
	"encoding/binary"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	"pinfold/services/rewards"
)

// A friendship that crosses stands in the cell of wearers as it stands in that of the pair, and says where that is: its cause is the
// sequence there, its index the number of that cell, its count how many there are. (The facts of today have no field of their own for it.)

// arrivals is the fold of a cell of wearers that knows how far each cell of pairs was heard: the position is what the facts say.
type arrivals struct{}

const (
	heard     = "heard" // number of a cell of pairs u32 -> the last sequence there that has arrived u64
	newest    = "newest"
	newestKey = "all" // -> sequence of the last arrival u64
)

func (arrivals) Name() string          { return "arrivals" }
func (arrivals) ActsOn() []fact.Family { return []fact.Family{fact.Friendship} }
func (arrivals) Derives() fact.Family  { return "" }

func (arrivals) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	tx.Put(heard, numberKey(int(e.Derivation.Index)), binary.BigEndian.AppendUint64(nil, uint64(e.Derivation.Cause)))
	tx.Put(newest, []byte(newestKey), binary.BigEndian.AppendUint64(nil, uint64(e.Seq)))
	return nil
}

func numberKey(number int) []byte { return binary.BigEndian.AppendUint32(nil, uint32(number)) }

func seqAt(r kv.Reader, bucket string, key []byte) fact.Seq {
	v := r.Get(bucket, key)
	if v == nil {
		return 0
	}
	return fact.Seq(binary.BigEndian.Uint64(v))
}

// nobody stands for all wearers who live elsewhere. Each cell of wearers begins with the erasure of nobody, who so gets no award and
// has no rank.
var nobody fact.WearerID

// residents is the core of rewards where only some wearers live: of those who live elsewhere it is told that they are nobody.
type residents struct {
	rewards.Core
	cell *cell
}

// Step implements fold.Core.
func (r residents) Step(tx kv.Tx, e fact.Entry) []fact.Fact {
	switch f := e.Fact.(type) {
	case fact.FriendshipFormed:
		f.Lo, f.Hi = r.resident(f.Lo), r.resident(f.Hi)
		e.Fact = f
	case fact.FriendshipEnded:
		f.Lo, f.Hi = r.resident(f.Lo), r.resident(f.Hi)
		e.Fact = f
	}
	return r.Core.Step(tx, e)
}

func (r residents) resident(w fact.WearerID) fact.WearerID {
	if r.cell.world.home(w) != r.cell {
		return nobody
	}
	return w
}

// ferry carries friendships to a cell of wearers from all cells of pairs. It remembers nothing from one batch to the next.
type ferry struct {
	to   *cell
	held []fact.Record
	// As of when the ferry looked: the last arrival, and how often the log had lost its end, which readers are told.
	fence  fact.Seq
	losses int

	// Of a ferry that keeps its position beside the facts.
	own    map[uint32]fact.Seq
	unkept []fact.Record
}

// step takes the ferry's next step: it loads, or unloads. It reports whether it found nothing to load.
func (f *ferry) step() (idle bool) {
	switch {
	case !f.to.up():
	case f.unkept != nil:
		for _, r := range f.unkept {
			f.own[r.Derivation.Index] = r.Derivation.Cause
		}
		f.unkept = nil
	case f.held == nil:
		return f.load() && f.held == nil
	default:
		f.unload()
	}
	return false
}

// crash lets the ferry forget all.
func (f *ferry) crash() { f.held, f.unkept = nil, nil }

// load takes the next friendships from all cells of pairs that can be reached, behind what has arrived of each, and reports whether it
// knew how far that is.
func (f *ferry) load() (done bool) {
	w := f.to.world
	arrived := f.to.services[1]
	if !f.to.turn(arrived) {
		return false
	}
	f.losses = f.to.losses
	most := eventlog.MaxBatch
	if !w.calm {
		most = 1 + w.rng.IntN(8)
	}
	_ = arrived.view.View(func(r view.Reader) error { // it fails where f does
		f.fence = seqAt(r, newest, []byte(newestKey))
		for _, from := range w.pairs {
			after := seqAt(r, heard, numberKey(from.number))
			if w.broken == ownPosition {
				after = f.own[uint32(from.number)]
			}
			if from.up() {
				f.held = append(f.held, from.boundFor(f.to, after, most-len(f.held))...)
			}
		}
		return nil
	})
	return true
}

// boundFor returns what is to go to a cell of wearers, at most so many: of what is behind after, and is durable.
func (c *cell) boundFor(to *cell, after fact.Seq, most int) (list []fact.Record) {
	last := c.durable
	if c.world.broken == hasty {
		last = c.last()
	}
	if after >= last || most == 0 {
		return nil
	}
	for e := range c.entries(after, last, fact.Friendship) {
		lo, hi, crosses := pairIn(e.Fact)
		if !crosses || c.world.home(lo) != to && c.world.home(hi) != to {
			continue
		}
		list = append(list, fact.Record{
			Fact: e.Fact, Derivation: fact.Derivation{Cause: e.Seq, Index: uint32(c.number), Count: uint32(len(c.world.pairs))},
		})
		if len(list) == most {
			break
		}
	}
	return list
}

// pairIn returns whose friendship the fact changes, if it changes one.
func pairIn(f fact.Fact) (lo, hi fact.WearerID, changes bool) {
	switch f := f.(type) {
	case fact.FriendshipFormed:
		return f.Lo, f.Hi, true
	case fact.FriendshipEnded:
		return f.Lo, f.Hi, true
	}
	return lo, hi, false
}

// unload appends what the ferry holds, as one batch, behind the last arrival that it knew when it loaded. Whatever comes of it, the
// ferry looks again.
func (f *ferry) unload() {
	w := f.to.world
	b := eventlog.Batch{Records: f.held, Fences: map[fact.Family]fact.Seq{fact.Friendship: f.fence}}
	if w.broken == unfenced {
		b.Fences = nil
	}
	if f.losses == f.to.losses {
		_, err := f.to.append(b, w.misfortune())
		w.say("a ferry brings %d to %s: %v", len(f.held), f.to.name, err)
		if err == nil && w.broken == ownPosition {
			f.unkept = f.held
		}
	}
	f.held = nil
}
