package evidence_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/proto"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/evidence"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestTimelineDetails checks that each scenario adds the expected event to the timeline.
func TestTimelineDetails(t *testing.T) {
	type scenario func(w *world, me, other *client.Pin)
	then := func(steps ...scenario) scenario {
		return func(w *world, me, other *client.Pin) {
			for _, step := range steps {
				step(w, me, other)
			}
		}
	}
	byOther := func(s scenario) scenario { return func(w *world, me, other *client.Pin) { s(w, other, me) } }
	meet := func(w *world, me, other *client.Pin) { w.meet(me, other) }
	alone := func(w *world, me, other *client.Pin) { mine, _ := w.halves(me, other); w.add(mine) }
	retire := func(w *world, me, _ *client.Pin) { w.add(fact.PinRetired{Pin: me.ID(), Reason: fact.RetiredFaulty}) }
	block := func(w *world, me, other *client.Pin) {
		w.add(fact.Blocked{Wearer: wearerOf(me), Pin: me.ID(), Other: wearerOf(other)})
	}
	unfriend := func(w *world, me, other *client.Pin) {
		w.add(fact.Unfriended{Wearer: wearerOf(me), Pin: me.ID(), Friendship: w.friendship(wearerOf(me), wearerOf(other))})
	}
	bronze := func(w *world, me, other *client.Pin) { w.meet(me, other); w.meet(me, w.wearer()) }
	for want, play := range map[string]scenario{
		`TAP_FORMED`:          meet,
		`TAP_ALREADY_FRIENDS`: then(meet, meet),
		`TAP_WAITING`:         alone,
		`TAP_WAITING qr: true`: func(w *world, me, other *client.Pin) {
			mine, _ := w.halves(me, other)
			w.add(asQR(me, mine))
		},
		`TAP_REPEATED`: func(w *world, me, other *client.Pin) {
			mine, _ := w.halves(me, other)
			w.add(mine)
			w.add(mine)
		},
		`TAP_REFUSED refusal: REFUSAL_BLOCKED`:          then(byOther(block), byOther(meet)),
		`TAP_PEER_REFUSED refusal: REFUSAL_RETIRED_PIN`: then(byOther(retire), meet),
		`TAP_PEER_RETIRED`:                              then(byOther(retire), alone),
		`UNFRIENDED`:                                    then(meet, unfriend),
		`UNFRIENDED_BY_OTHER`:                           then(meet, byOther(unfriend)),
		`BLOCKED`:                                       block,
		`ENDED_BY_BLOCK`:                                then(meet, block),
		`ENDED_BY_OTHERS_BLOCK`:                         then(meet, byOther(block)),
		`PIN_RETIRED retirement: RETIREMENT_FAULTY`:     retire,
		`AWARD_GIVEN medal: MEDAL_BRONZE friends: 2`:    bronze,
		`AWARD_REVOKED medal: MEDAL_BRONZE revocation: REVOCATION_ERROR`: then(bronze, func(w *world, me, _ *client.Pin) {
			award := w.collect(wearerOf(me), medal(fact.Bronze)).Award.Derivation
			w.add(fact.AwardRevoked{Cause: award.Cause, Index: award.Index, Reason: fact.RevokedError})
		}),
		`FRIENDSHIP_REVOKED revocation: REVOCATION_FRAUD`: then(meet, func(w *world, me, other *client.Pin) {
			w.add(fact.FriendshipRevoked{Friendship: w.friendship(wearerOf(me), wearerOf(other)), Reason: fact.RevokedFraud})
		}),
		`BACKGROUND_CHOSEN background: "judo"`: func(w *world, me, _ *client.Pin) {
			w.add(fact.BackgroundChosen{Wearer: wearerOf(me), Background: "judo"})
		},
		`STEPS_REPORTED days: [{day: "2021-07-23" steps: 5}, {day: "2021-07-24" steps: 13}]`: func(w *world, me, _ *client.Pin) {
			const midnight = 1_627_052_400_000 // in Tokyo
			w.add(fact.StepsReported{Report: fact.StepReport{Pin: me.ID(), FirstSlot: client.SlotAt(midnight) - 1, Steps: []uint16{5, 6, 7}}})
		},
	} {
		t.Run(want, func(t *testing.T) {
			var detail gatewayv1.EventDetail
			if err := prototext.Unmarshal([]byte("type: EVENT_TYPE_"+want), &detail); err != nil {
				t.Fatal(err)
			}
			rules := easyRules()
			rules.QRTaps = true
			w := newWorld(t, rules)
			me, other := w.wearer(), w.wearer()
			play(w, me, other)
			events, err := evidence.Timeline(t.Context(), w.view, w.log, of(me), 0, 100)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.ContainsFunc(events, func(e evidence.Event) bool {
				if half, ok := e.Fact.(fact.HalfReported); ok && strings.HasPrefix(want, "TAP_") {
					detail.SetPeerPin(other.ID().String())
					detail.SetTappedMs(int64(half.Half.Time))
				}
				return proto.Equal(e.Detail, &detail)
			}) {
				t.Errorf("got %v, want an event with %v", events, &detail)
			}
		})
	}
}
