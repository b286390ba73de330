package server

import (
	"context"
	"time"

	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/vault"
	"pinfold/services/gateway/internal/core"
)

// tasks returns the tracked loops, and one that shares their failures with the other gateways.
func tasks(m *job.Monitor, v *vault.Vault, lists ...core.Jobs) []func(context.Context) error {
	all := []func(context.Context) error{func(ctx context.Context) error {
		for retry.Sleep(ctx, time.Second) {
			v.ShareFailing(m.Failing())
		}
		return nil
	}}
	for _, jobs := range lists {
		for problem, loops := range jobs {
			for _, run := range loops {
				all = append(all, m.Track(problem, run))
			}
		}
	}
	return all
}
