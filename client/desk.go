package client

import (
	"context"
	"iter"

	"pinfold/internal/input/typed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// timelinePage is how many events of a timeline are asked for at once: each costs the gateway two reads of the log.
const timelinePage = 100

// Find looks up a wearer and returns the wearer's pins, sessions and friend count. The "who" argument identifies the wearer by a wearer id
// (26 base32 characters) or a pin id (16 hex digits, see [ParseSupportID]). The call requires the "support" or "audit" role.
func (o *Operator) Find(ctx context.Context, who string) (*gatewayv1.FoundWearer, error) {
	wearer, pin := wearerOrPin(who)
	found, err := o.calls.FindWearer(ctx, gatewayv1.FindWearerRequest_builder{Wearer: wearer, Pin: pin}.Build())
	return found, callError(err)
}

// Timeline yields a wearer's history from the log, newest first. The "who" argument is a wearer id (26 base32 characters) or a pin id (16
// hex digits). If the pin has no wearer, Timeline yields the pin's own history. An error ends the iteration. The call requires the
// "support" or "audit" role.
func (o *Operator) Timeline(ctx context.Context, who string) iter.Seq2[*gatewayv1.Event, error] {
	return func(yield func(*gatewayv1.Event, error) bool) {
		wearer, pin := wearerOrPin(who)
		b := gatewayv1.GetTimelineRequest_builder{Wearer: wearer, Pin: pin, PageSize: timelinePage}
		for {
			r, err := o.calls.GetTimeline(ctx, b.Build())
			if err != nil {
				yield(nil, callError(err))
				return
			}
			for _, e := range r.GetEvents() {
				if !yield(e, nil) {
					return
				}
			}
			if b.PageToken = r.GetNextPageToken(); b.PageToken == "" {
				return
			}
		}
	}
}

// wearerOrPin tells the one from the other. What is neither is the gateway's to refuse.
func wearerOrPin(who string) (wearer, pin string) {
	if id, err := ParseSupportID(who); err == nil {
		return "", id.String()
	}
	if id, err := ParseWearerID(typed.ID(who)); err == nil {
		return id.String(), ""
	}
	return who, ""
}
