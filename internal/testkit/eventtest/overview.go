package eventtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// WantOverview waits until the overview has this stage, these figures and these problems, apart from the ignored ones.
func (a *Apps) WantOverview(t *testing.T, want string, ignored ...string) (o *gatewayv1.Overview) {
	t.Helper()
	api, last := gatewayv1.NewOverviewServiceClient(a.Organiser(t)), ""
	Await(t, want, func() bool {
		var err error
		o, err = api.GetOverview(t.Context(), &gatewayv1.GetOverviewRequest{})
		NoError(t, err)
		got := fmt.Sprintf("%s invited=%d mailed=%d joined=%d met=%d:",
			strings.TrimPrefix(o.GetLifecycle().GetStage().String(), "STAGE_"), o.GetInvited(), o.GetMailed(), o.GetJoined(), o.GetMet())
		for _, p := range o.GetAttention() {
			if !slices.Contains(ignored, p.GetCode()) {
				got += strings.TrimSuffix(fmt.Sprintf(" %s=%d", p.GetCode(), p.GetCount()), "=0")
			}
		}
		if got != want && got != last {
			t.Log(got)
		}
		last = got
		return got == want
	})
	return o
}
