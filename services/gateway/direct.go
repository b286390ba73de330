package gateway

import (
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Retire returns the fact, which retires a pin, nothing if the pin is retired already, or a *Refusal.
func Retire(r kv.Reader, f fact.PinRetired) ([]fact.Fact, error) {
	pin, known := roster.PinByID(r, f.Pin)
	switch {
	case !known:
		return nil, refuse(UnknownPin, "pin %v: not registered", f.Pin)
	case pin.Retired != 0:
		return nil, nil
	}
	return []fact.Fact{f}, nil
}

// Adoption is of rules that an operator wants in force.
type Adoption struct {
	fact.RulesAdopted
	After fact.Seq // where those were adopted that the operator saw in force
	// Steps is when the log stored the last step report; 0 = there is none. Up to there the local time is fixed: steps are added
	// up by its days.
	Steps fact.UnixMilli
}

// Facts returns the fact of the adoption, nothing if the same rules are in force already, or a *Refusal.
func (a Adoption) Facts(r kv.Reader) ([]fact.Fact, error) {
	inForce, _ := RulesInForce(r)
	if _, differ := rules.DifferFrom(inForce, a.Rules); !differ {
		return nil, nil
	}
	if last := LastAdoption(r); last != a.After {
		return nil, refuse(Stale, "after %d: the current rules were adopted at sequence %d: review them and try again", a.After, last)
	}
	if from, differ := rules.ZonesDifferFrom(inForce.Zone, a.Rules.Zone); differ && a.Steps != 0 && from <= a.Steps {
		return nil, refuse(Malformed, "rules.zone: the change affects local times from %v on: "+
			"local times up to %v cannot change because steps were already counted with them", from, a.Steps)
	}
	return []fact.Fact{a.RulesAdopted}, nil
}

// clocksAgree is how far the time of the log may be from a gateway's clock for the Games to be finished: it is written once a minute.
const clocksAgree = 10 * time.Minute

// EarliestFinish returns the time after which MayFinish allows the cards to be destroyed, or 0 if the Games have no closing time.
func EarliestFinish(r kv.Reader) fact.UnixMilli {
	in, _ := windowInForce(r)
	if in.Closes == 0 {
		return 0
	}
	return in.Closes.Add(in.UploadGrace)
}

// MayFinish returns a *Refusal unless the Games have closed, and the time for late deliveries is over, by the time of the log and by the
// gateway's clock.
func MayFinish(r kv.Reader, now fact.UnixMilli) error {
	in, _ := windowInForce(r)
	switch folds := roster.Now(r); {
	case now > folds.Add(clocksAgree) || folds > now.Add(clocksAgree):
		return refuse(Closed, "time: the log's time is %v and the gateway's clock shows %v: want a difference of at most %v: "+
			"fix the clock, or run `pinfold admin correct-time now`", folds, now, clocksAgree)
	case in.Closes == 0:
		return refuse(Closed, "the Games have no closing time: close them with `pinfold admin wind-down`")
	case rules.Open(in, now) || rules.Open(in, folds) || now < in.Closes:
		return refuse(Closed, "the Games are still open or accepting late deliveries: they close at %v and accept deliveries until %v",
			in.Closes, in.Closes.Add(in.UploadGrace))
	}
	return nil
}
