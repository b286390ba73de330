package server

import (
	"runtime"
	"testing"

	"pinfold/internal/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// TestLargeUpload: an upload that is checked on several cores comes into the log in its order, without what is forged, wherever that
// stands, and with what it holds twice once.
func TestLargeUpload(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(4))
	const size, repeated = 4 * worthACore, 1
	a := startGateway(t, begun(t, eventlog.Faults{}), func(c *Config) { c.Limits.Burst = 3 * size })
	alice, bob := newPerson("alice"), newPerson("bob")
	enrol(t, a, alice, bob)
	for _, forged := range []int{0, size / 2, size - 1} {
		upload := halves(t, alice, bob, size)
		upload[forged] = forge(upload[forged], forged)
		r, err := deliver(t.Context(), a, alice, append(upload, upload[repeated])...)
		if err != nil {
			t.Fatal(err)
		}
		var last uint64
		for i, answer := range r.GetAnswers() {
			right := answer.GetStatus() == accepted && answer.GetSeq() > last
			switch i {
			case forged:
				right = answer.GetReason() == gatewayv1.Reason_REASON_BAD_SIGNATURE
			case size:
				right = answer.GetStatus() == already && answer.GetSeq() == r.GetAnswers()[repeated].GetSeq()
			}
			if !right {
				t.Errorf("statement %d is forged: of %d got %v", forged, i, answer)
			}
			last = max(last, answer.GetSeq())
		}
	}
}
