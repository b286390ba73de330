package vault

import (
	"slices"
	"time"

	"pinfold/internal/platform/job"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// failingLasts is how long the failing jobs in a status report count. The report of a crashed gateway stays until the next rotation.
const failingLasts = 30 * time.Second

// ShareFailing sets the problems of this gateway's background jobs, which its status reports then show to the other gateways.
func (v *Vault) ShareFailing(problems []job.Problem) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.failing = problems
}

// addFailing adds this gateway's problems to its status report. The caller holds v.mu.
func (v *Vault) addFailing(r *vaultv1.Gateway) {
	for _, p := range v.failing {
		r.SetFailing(append(r.GetFailing(), string(p)))
		r.SetFailingUntil(time.Now().Add(failingLasts).UnixMilli())
	}
}

// Failing returns the problems of the background jobs of all running gateways, most urgent first.
func (v *Vault) Failing() []job.Problem {
	var codes []string
	for key, e := range v.All(gatewayPrefix) {
		if r, err := decodeGateway(key, e); err == nil && Unexpired(r.GetFailingUntil()) {
			codes = append(codes, r.GetFailing()...)
		}
	}
	return slices.DeleteFunc(slices.Clone(job.Problems), func(p job.Problem) bool { return !slices.Contains(codes, string(p)) })
}
