package steps

import (
	"encoding/binary"
	"sort"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/rules"
)

// ruling is what the rules in force say about steps: the goal u32, the window as package rules
// writes it, and the zone, for each of its entries the slot from which it holds u32, and the offset i8 in quarter
// hours. Zones may have hundreds of entries, so they stay encoded.
type ruling struct {
	goal   uint32
	window rules.Window
	zone   []byte
}

const (
	goalSize   = 4
	rulingHead = goalSize + rules.WindowSize
	offsetSize = 4 + 1
)

var now = []byte("now")

// inForce returns the rules in force, or none if none were adopted so far.
func inForce(r kv.Reader) ruling {
	v := r.Get(rulings, now)
	if v == nil {
		return ruling{}
	}
	return ruling{goal: binary.BigEndian.Uint32(v), window: rules.WindowFrom(v[goalSize:]), zone: v[rulingHead:]}
}

// adopted reports whether there are rules at all. A goal is never 0.
func (in ruling) adopted() bool { return in.goal > 0 }

// dayOf returns the local day in which the slot begins.
func (in ruling) dayOf(slot fact.Slot) fact.Day {
	return rules.LocalDay([]fact.ZoneOffset{in.entry(in.holding(slot))}, slot)
}

// holding returns which entry of the zone holds at the slot: before the first one, the first does.
func (in ruling) holding(slot fact.Slot) int {
	return max(sort.Search(in.entries(), func(i int) bool { return in.entry(i).From > slot })-1, 0)
}

// zoneAt returns the local time in which the slot begins. An entry that changes nothing is no change.
func (in ruling) zoneAt(slot fact.Slot) Zone {
	i := in.holding(slot)
	z := Zone{Quarters: in.entry(i).Quarters}
	for i++; i < in.entries(); i++ {
		if e := in.entry(i); e.Quarters != z.Quarters {
			z.NextFrom, z.NextQuarters = e.From, e.Quarters
			break
		}
	}
	return z
}

func (in ruling) entries() int { return len(in.zone) / offsetSize }

// entry returns the i-th entry of the zone.
func (in ruling) entry(i int) fact.ZoneOffset {
	v := in.zone[i*offsetSize:]
	return fact.ZoneOffset{From: fact.Slot(binary.BigEndian.Uint32(v)), Quarters: int8(v[4])}
}

// adopt puts the rules into force, but for the zone once there is a day with steps: steps are added up by days already.
// Rules that package rules refuses change nothing; the codec of the log lets none in.
func adopt(tx kv.Tx, r fact.Rules) {
	if rules.Check(r) != nil {
		return
	}
	v := rules.AppendWindow(binary.BigEndian.AppendUint32(nil, r.StepGoal), rules.WindowOf(r))
	if Totals(tx).Days > 0 {
		tx.Put(rulings, now, append(v, inForce(tx).zone...))
		return
	}
	for _, z := range r.Zone {
		v = binary.BigEndian.AppendUint32(v, uint32(z.From))
		v = append(v, byte(z.Quarters))
	}
	tx.Put(rulings, now, v)
}
