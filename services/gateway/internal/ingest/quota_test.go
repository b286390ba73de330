package ingest

import (
	"testing"

	"pinfold/client"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/gatewaytest"
)

func TestStatementsPerDay(t *testing.T) {
	faults := make(chan eventlog.Fault, 1)
	h := startHandler(t, gatewaytest.NewLog(t, eventlog.Faults{Append: func(eventlog.Batch) eventlog.Fault {
		if len(faults) > 0 {
			return <-faults
		}
		return eventlog.NoFault
	}}))
	var day fact.Day
	h.daily, h.Committer.Quota.Today = 2, func() (fact.Day, error) { return day, nil }
	alice, tablet, bob := gatewaytest.NewPerson("alice"), gatewaytest.NewPerson("tablet"), gatewaytest.NewPerson("bob")
	tablet.Wearer = alice.Wearer
	addPeople(t, h, alice, tablet, bob)
	want := func(what string, reason gatewayv1.Reason, carrier gatewaytest.Person, statements ...client.Signed) {
		t.Helper()
		r, err := gatewaytest.Deliver(t.Context(), h, carrier, statements...)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range r.GetAnswers() {
			if a.GetReason() != reason || a.GetRetry() != (reason != 0) || a.GetRetryForMs() != 0 {
				t.Errorf("%s: got %v, want %v, and no end to retries", what, a, reason)
			}
		}
	}
	const accepted, limited = gatewayv1.Reason_REASON_UNSPECIFIED, gatewayv1.Reason_REASON_RATE_LIMITED
	first, second := gatewaytest.Halves(t, alice, bob, 3), gatewaytest.Halves(t, tablet, bob, 2)

	want("relayed", accepted, bob, first[:2]...)
	want("relayed, over the limit", limited, bob, first[2])
	faults <- eventlog.NotStored
	want("during an outage", gatewayv1.Reason_REASON_LOG_UNAVAILABLE, alice, first[2])
	want("her own, with repeats", accepted, alice, first...)
	want("her second pin", accepted, alice, second[0])
	want("her second pin, over the limit", limited, tablet, second[1])
	want("the carrier's own", accepted, bob, gatewaytest.Halves(t, bob, alice, 2)...)
	day++
	want("the next day", accepted, tablet, second[1])
}
