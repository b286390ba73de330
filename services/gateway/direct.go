package gateway

import (
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/domain/rules"
)

// Retire checks a request to retire the pin f.Pin. It returns f as the only fact to append, or no facts if the pin is already retired. It
// returns a [*Refusal] if the pin is not registered.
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

// Adoption is an operator's request to replace the current rules of the Games. The embedded fact contains the new rules. [Adoption.Facts]
// checks the request.
type Adoption struct {
	fact.RulesAdopted
	// After is the sequence of the latest RulesAdopted fact that the operator has seen. The request is refused if other rules were adopted
	// since then, so that it cannot overwrite a concurrent change.
	After fact.Seq
	// Steps is the time when the latest step report was stored in the log, or 0 if there is no report. The new rules may change the time
	// zone only for later times, because earlier steps have already been summed by local day.
	Steps fact.UnixMilli
}

// Facts checks the request and returns the RulesAdopted fact to append. It returns no facts if the same rules are already in force.
//
// Facts returns a [*Refusal] in two cases:
//   - The rules have changed since the operator read them: a.After is not the sequence of the latest RulesAdopted fact.
//   - The new time zone would change the local time of steps that are already counted. The old and new zones must agree up to and including
//     a.Steps, the time of the latest step report.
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

// EarliestFinish returns the time after which an operator may finish the Games and destroy the cards (see [MayFinish]). That time is the
// closing time plus the upload grace period, during which phones can still deliver statements. EarliestFinish returns 0 if the Games have
// no closing time.
func EarliestFinish(r kv.Reader) fact.UnixMilli {
	in, _ := windowInForce(r)
	if in.Closes == 0 {
		return 0
	}
	return in.Closes.Add(in.UploadGrace)
}

// MayFinish checks whether an operator may finish the Games. Finishing destroys the wearers' cards. The now argument is the time on the
// gateway's clock.
//
// MayFinish returns nil if the Games have closed and the grace period for late uploads is over. The gateway's clock and the log's time must
// both show this. They must also be within 10 minutes of each other, because a larger difference means that one is wrong. Otherwise
// MayFinish returns a [*Refusal].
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
