package evidence

import (
	"cmp"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// detail returns the content of the event's text as fields.
func (l *line) detail() *gatewayv1.EventDetail {
	var b gatewayv1.EventDetail_builder
	var award Award
	switch f := l.Fact.(type) {
	case fact.HalfReported:
		b.Type, b.Refusal = l.fate.eventType(), logv1.Refusal(cmp.Or(l.fate.refusal, l.fate.refused))
		b.PeerPin, b.Qr, b.TappedMs = f.Half.Peer.String(), f.Half.Link == fact.LinkQR, int64(f.Half.Time)
	case fact.FriendshipEnded:
		b.Type, b.Revocation = l.ending()
	case fact.Blocked:
		b.Type = gatewayv1.EventType_EVENT_TYPE_BLOCKED
	case fact.Unblocked:
		b.Type = gatewayv1.EventType_EVENT_TYPE_UNBLOCKED
	case fact.MedalAwarded, fact.BackgroundUnlocked:
		b.Type = gatewayv1.EventType_EVENT_TYPE_AWARD_GIVEN
		_, award, b.Friends, _ = given(f)
	case fact.AwardRevoked:
		b.Type, b.Revocation, award = gatewayv1.EventType_EVENT_TYPE_AWARD_REVOKED, logv1.Revocation(f.Reason), l.revoked
	case fact.BackgroundChosen:
		b.Type, award.Background = gatewayv1.EventType_EVENT_TYPE_BACKGROUND_CHOSEN, f.Background
	case fact.StepsReported:
		b.Type, b.Days = gatewayv1.EventType_EVENT_TYPE_STEPS_REPORTED, l.stepsByDay(f.Report)
	case fact.StepGoalReached:
		b.Type = gatewayv1.EventType_EVENT_TYPE_STEP_GOAL_REACHED
		b.Days = append(b.Days, gatewayv1.EventSteps_builder{Day: f.Day.String(), Steps: f.Steps}.Build())
	case fact.PinRegistered:
		b.Type = gatewayv1.EventType_EVENT_TYPE_PIN_REGISTERED
	case fact.PinPaired:
		b.Type = gatewayv1.EventType_EVENT_TYPE_PIN_PAIRED
	case fact.PinRetired:
		b.Type, b.Retirement = gatewayv1.EventType_EVENT_TYPE_PIN_RETIRED, logv1.Retirement(f.Reason)
	case fact.WearerErased:
		b.Type = gatewayv1.EventType_EVENT_TYPE_ERASED
	}
	b.Medal, b.Background = logv1.Medal(award.Medal), award.Background
	return b.Build()
}

func (f fate) eventType() gatewayv1.EventType {
	switch {
	case f.formed != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_FORMED
	case f.refusal != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_REFUSED
	case f.repeats != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_REPEATED
	case f.friends:
		return gatewayv1.EventType_EVENT_TYPE_TAP_ALREADY_FRIENDS
	case f.refused != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_PEER_REFUSED
	case f.mate != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_MATCHING
	case f.peer.Retired != 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_PEER_RETIRED
	case f.peer.Paired == 0:
		return gatewayv1.EventType_EVENT_TYPE_TAP_PEER_UNPAIRED
	}
	return gatewayv1.EventType_EVENT_TYPE_TAP_WAITING
}

// ending reports who ended a friendship, and an operator's reason.
func (l *line) ending() (gatewayv1.EventType, logv1.Revocation) {
	switch by := l.command.Fact.(type) {
	case fact.Unfriended:
		if by.Wearer == l.of {
			return gatewayv1.EventType_EVENT_TYPE_UNFRIENDED, 0
		}
		return gatewayv1.EventType_EVENT_TYPE_UNFRIENDED_BY_OTHER, 0
	case fact.Blocked:
		if by.Wearer == l.of {
			return gatewayv1.EventType_EVENT_TYPE_ENDED_BY_BLOCK, 0
		}
		return gatewayv1.EventType_EVENT_TYPE_ENDED_BY_OTHERS_BLOCK, 0
	case fact.FriendshipRevoked:
		return gatewayv1.EventType_EVENT_TYPE_FRIENDSHIP_REVOKED, logv1.Revocation(by.Reason)
	}
	return gatewayv1.EventType_EVENT_TYPE_UNSPECIFIED, 0
}

func (l *line) stepsByDay(report fact.StepReport) []*gatewayv1.EventSteps {
	var days []*gatewayv1.EventSteps
	for i, steps := range report.Steps {
		day := rules.LocalDay(l.zone, report.FirstSlot+fact.Slot(i)).String()
		if i == 0 || days[len(days)-1].GetDay() != day {
			days = append(days, gatewayv1.EventSteps_builder{Day: day}.Build())
		}
		last := days[len(days)-1]
		last.SetSteps(last.GetSteps() + uint32(steps))
	}
	return days
}
