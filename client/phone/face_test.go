package phone

import (
	"math"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"pinfold/client/link/linktest"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
	pinv1 "pinfold/proto/pinfold/pin/v1"
	rewardsv1 "pinfold/proto/pinfold/rewards/v1"
	stepsv1 "pinfold/proto/pinfold/steps/v1"
)

// TestFaceOf: thresholds, goal, names and the day come from the face.
func TestFaceOf(t *testing.T) {
	t.Parallel()
	face := gatewayv1.Face_builder{
		Friends: 7, Medal: logv1.Medal_MEDAL_SILVER, Background: "judo", BackgroundName: "Judo", Backgrounds: 3,
		Thresholds:     rewardsv1.Thresholds_builder{FriendsPerBackground: 2}.Build(),
		NextBackground: rewardsv1.NextBackground_builder{Background: "archery", Name: "Archery", FriendsMore: 1}.Build(),
		NextMedal:      rewardsv1.NextMedal_builder{Medal: logv1.Medal_MEDAL_GOLD, FriendsMore: 44}.Build(),
		Today:          stepsv1.Day_builder{Day: "2021-07-24", Steps: 717}.Build(), StepGoal: 8000,
	}.Build()
	want := pinv1.SetFace_builder{
		Friends: 7, Medal: pinv1.Medal_MEDAL_SILVER, Background: "judo", BackgroundName: "Judo", Backgrounds: 3, FriendsPerBackground: 2,
		NextBackground: "archery", NextBackgroundName: "Archery", NextBackgroundFriends: 1,
		NextMedal: pinv1.Medal_MEDAL_GOLD, NextMedalFriends: 44, Day: 18_832, Steps: 717, StepGoal: 8000,
	}.Build()
	if got := faceOf(face); !proto.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if got := faceOf(&gatewayv1.Face{}); !proto.Equal(got, &pinv1.SetFace{}) {
		t.Errorf("of an empty face: got %v, want an empty one", got)
	}
	for day, want := range map[string]uint32{
		"1970-01-01": 0, "1970-01-02": 1, "1969-12-31": 0, "0001-01-01": 0, "9999-12-31": 2_932_896, "today": 0, "2021-02-30": 0,
	} {
		if got := faceOf(gatewayv1.Face_builder{Today: stepsv1.Day_builder{Day: day}.Build()}.Build()).GetDay(); got != want {
			t.Errorf("%s is day %d, want %d", day, got, want)
		}
	}
}

// TestNames: a pin is given a name that it can draw, or none, and draws the id.
func TestNames(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]bool{
		"": true, "Judo": true, "Sport & climbing (2)": true, strings.Repeat("x", 32): true, strings.Repeat("x", 33): false,
		"柔道": false, "Équitation": false, "a\tb": false, "a\nb": false, "\x7f": false, "~ !": true, "\x1f": false, "\xff": false,
	} {
		wanted := name
		if !want {
			wanted = ""
		}
		if got := nameOf(name); got != wanted {
			t.Errorf("%q is drawn as %q, want %q", name, got, wanted)
		}
	}
}

// TestFaceRefused: a pin that does not take a face, or that no frame brings it, is delivered from all the same, and takes the next.
func TestFaceRefused(t *testing.T) {
	t.Parallel()
	alice, bob := newKey(1), newKey(2)
	pin := linktest.NewPin(t, alice, linktest.Bent(func(p *linktest.Pin, m *pinv1.ToPin) bool {
		bad := m.HasSetFace() && m.GetSetFace().GetFriends() == math.MaxUint32
		if bad {
			p.Fault(m.GetRequest(), pinv1.Fault_FAULT_MALFORMED)
		}
		return bad
	}))
	g := newGateway(t)
	r := start(t, configure(t, pin, g))
	for i, face := range []*gatewayv1.Face{
		gatewayv1.Face_builder{Friends: math.MaxUint32}.Build(), gatewayv1.Face_builder{Background: strings.Repeat("x", 1000)}.Build(),
	} {
		g.Await(t, "the face is watched", func() bool { return len(g.faces) > 0 })
		g.show(face)
		r.said.Await(t, i+1, "rejected the face")
		half, _ := tap(t, alice, bob)
		pin.Take(half)
		pin.AwaitEmpty(t)
		g.checkStored(t, half)
	}
	g.show(gatewayv1.Face_builder{Friends: 3}.Build())
	pin.Await(t, "the pin shows a face", func() bool { return pin.Faces[len(pin.Faces)-1].GetFriends() == 3 })
	pin.Check(t, 1, 1)
}
