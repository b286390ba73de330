package auth

import (
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/domain/roster"
	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/storage/view"
	"pinfold/internal/vault"
	"pinfold/internal/vault/keydir"
	"pinfold/services/gateway"
)

// Vault returns the vault that Open opened. The caller must run it.
func (s *Authenticator) Vault() *vault.Vault { return s.vault }

// awaitVault is how long a gateway that starts waits until it may speak of sessions. It serves reads without.
const awaitVault = 5 * time.Second

// AwaitVault waits up to awaitVault for the vault to become ready.
func (s *Authenticator) AwaitVault() {
	end := time.After(awaitVault)
	for s.vault.Ready() != nil {
		select {
		case <-time.After(retry.Default.First):
		case <-end:
			return
		}
	}
}

// RotateKeys rotates the vault's keys until the context ends. It returns at once if Options.RotateKeys is 0.
func (s *Authenticator) RotateKeys(ctx context.Context) error {
	if s.turnKeys == 0 {
		return nil
	}
	return s.vault.KeepRotating(ctx, s.turnKeys)
}

// Reasons reports an unavailable vault and a failed backup or key copy, for /readyz.
func (s *Authenticator) Reasons() (reasons []string) {
	if err := s.vault.ReadyNow(); err != nil {
		reasons = append(reasons, err.Error())
	}
	if err := keydir.CheckAccess(s.vault.Keys); err != nil {
		reasons = append(reasons, "the vault key cannot be used: "+err.Error())
	}
	if failure := destination.BackupJob.Status(s.vault.Keys).Error; failure != "" {
		reasons = append(reasons, "the last backup failed: "+failure)
	}
	if failure := destination.KeyCopyJob.Status(s.vault.Keys).Error; failure != "" {
		reasons = append(reasons, "the key copy is out of date: "+failure)
	}
	return reasons
}

// rotationSlack is how long after its deadline a rotation by another process may still be on schedule.
const rotationSlack = time.Hour

// RotationReasons reports a vault key that no process has rotated in time.
func (s *Authenticator) RotationReasons() []string {
	if age, err := keydir.Age(s.vault.Keys); err == nil && age > keydir.KeyLife+rotationSlack {
		return []string{"the vault key was not rotated for " + age.Round(time.Minute).String()}
	}
	return nil
}

// Metrics returns the collectors for the vault, its backups and key rotation.
func (s *Authenticator) Metrics() []prometheus.Collector {
	made := func(key string, when func() time.Time) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "pinfold_key_made_timestamp_seconds", Help: "Creation time of the newest vault key or access token key. Both rotate daily.",
			ConstLabels: prometheus.Labels{"key": key},
		}, func() float64 { return float64(max(0, when().Unix())) })
	}
	failed := func(job destination.Job) func() int {
		return func() int {
			if job.Status(s.vault.Keys).Error != "" {
				return 1
			}
			return 0
		}
	}
	return []prometheus.Collector{
		serve.Gauge("pinfold_backup_failed", "1 if the last backup attempt failed.", failed(destination.BackupJob)),
		serve.Gauge("pinfold_backup_timestamp_seconds", "When the last backup succeeded; 0 if none has.", func() int {
			return int(max(0, destination.BackupJob.Status(s.vault.Keys).Succeeded.Unix()))
		}),
		serve.Gauge("pinfold_key_copy_failed", "1 if the last attempt to update the copy of the vault key failed.", failed(destination.KeyCopyJob)),
		serve.Gauge("pinfold_vault_ready", "1 while this gateway can open, renew and end sessions, and show cards.", func() int {
			if s.vault.ReadyNow() != nil {
				return 0
			}
			return 1
		}),
		serve.Gauge("pinfold_vault_records", "Number of vault records in this gateway's memory, including tombstones of deleted records.", s.vault.Records),
		made("day", func() time.Time {
			at, _ := keydir.NewestCreated(s.vault.Keys) // an error is the age of all time, and so noticed
			return at
		}),
		made("token", func() time.Time { return s.secrets.Secrets().Tokens.Made() }),
	}
}

// sight is what the vault sees of the roster, once the sessions have a fold.
type sight struct{ of *Authenticator }

// Folded implements vault.Roster.
func (s sight) Folded() fact.Seq { return s.of.runner.Progress().Seq }

// Erased implements vault.Roster.
func (s sight) Erased(w fact.WearerID) (erased bool) {
	s.look(func(r kv.Reader) { erased = roster.Erased(r, w) })
	return erased
}

// Retired implements vault.Roster.
func (s sight) Retired(id fact.PinID) (lives fact.SessionID, retired bool) {
	s.look(func(r kv.Reader) {
		pin, _ := roster.PinByID(r, id)
		lives, retired = gateway.LivesOn(r, id), pin.Retired != 0
	})
	return lives, retired
}

// AllErased implements vault.Roster.
func (s sight) AllErased() (all []fact.WearerID) {
	s.look(func(r kv.Reader) { all = slices.Collect(roster.AllErased(r)) })
	return all
}

// Wait implements vault.Roster.
func (s sight) Wait(ctx context.Context, seq fact.Seq) error { return s.of.runner.Wait(ctx, seq) }

// look leaves out what cannot be read: nothing is removed from the vault for that, and who finds the damage ends the gateway.
func (s sight) look(f func(kv.Reader)) {
	_ = s.of.runner.Query(func(_ fact.Seq, r view.Reader) error { f(r); return nil })
}
