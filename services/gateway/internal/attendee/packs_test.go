package attendee_test

import (
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestStreamedPacks checks that a stream which showed the most packs shows a new one once there is room again.
func TestStreamedPacks(t *testing.T) {
	t.Parallel()
	f := startFair(t)
	ann := f.join(t, 0, nil)
	stream := ann.WatchTopics("holdings")
	await := func(what string, packs uint32) {
		t.Helper()
		stream(what, func(u *gatewayv1.Update) bool { return u.GetHoldings().GetPacks() == packs })
	}
	for range 3 {
		f.join(t, 1, nil, ann)
	}
	await("the most packs", 3)
	ann.Pack(1)
	await("an opened pack", 2)
	f.join(t, 1, nil, ann)
	await("a new friend's pack", 3)
}
