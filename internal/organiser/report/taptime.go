package report

import (
	"math"

	"pinfold/internal/domain/fact"
)

// seconds is an instant in seconds since the Unix epoch, or the difference between two. 0 means that a pin's clock was never set.
type seconds uint32

const (
	// maxOffline is the longest delay between signing and delivering a half for which one pin's clock is trusted.
	maxOffline seconds = 30 * 24 * 60 * 60
	// maxDisagreement is how far apart two clocks may be and still confirm each other.
	maxDisagreement seconds = 10 * 60
)

func toSeconds(t fact.UnixMilli) seconds { return seconds(min(max(t/1000, 0), math.MaxUint32)) }

func (s seconds) slot() fact.Slot { return fact.Slot(s / seconds(fact.SlotLength.Seconds())) }

// halfTimes holds when a half was signed, by its pin's clock, and when the log stored it.
type halfTimes struct{ signed, stored seconds }

// tapTime returns when a tap happened. Like the meeting time in a wearer's friends list, it is the first plausible signed time, or
// else the time of the first upload. In addition, an older time is accepted if both pins confirm it, as in a replayed event.
func tapTime(first, second halfTimes) seconds {
	uploaded := first.stored
	for _, signed := range [...]seconds{first.signed, second.signed} {
		if signed <= uploaded && uploaded-signed <= maxOffline {
			return signed
		}
	}
	early, late := min(first.signed, second.signed), max(first.signed, second.signed)
	if early != 0 && late <= uploaded && late-early <= maxDisagreement {
		return first.signed
	}
	return uploaded
}
