package auth

import (
	"context"
	"errors"
	"slices"
	"time"

	"pinfold/internal/platform/job"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
	"pinfold/internal/vault/codestore"
	"pinfold/internal/vault/staffstore"
)

// revokeAgain is how soon RevokeDenied looks at the codes again while the deny list is unchanged. Another gateway may store a code
// before it has read the list.
const revokeAgain = time.Minute

// Denials returns the revoked staff members, and then the deny list as it was last read. The deny list's choices about imports prevail.
func (s *Authenticator) Denials() access.Denials {
	return staffstore.Denials(s.vault, s.secrets.Secrets().Operators.Denials())
}

// ReloadDenials rereads the secrets directory, and returns its deny list. If that fails, it returns the previous list.
func (s *Authenticator) ReloadDenials() access.Denials {
	_ = s.reloadSecrets() // RefreshSecrets logs the error
	return s.Denials()
}

// RevokeDenied revokes denied staff members and the codes of denied operators until the context ends. This gateway refuses them in any case.
func (s *Authenticator) RevokeDenied(ctx context.Context) error {
	var applied access.Denials
	var appliedAt time.Time
	for pause := secretsEvery; retry.Sleep(ctx, pause); {
		list := s.Denials()
		if slices.Equal(list, applied) && time.Since(appliedAt) < revokeAgain || s.vault.ReadyNow() != nil {
			continue
		}
		job.Begin(ctx)
		revoked, err := codestore.RevokeDenied(ctx, s.vault, s.now())
		err = errors.Join(err, staffstore.RevokeDenied(ctx, s.vault, s.Staff()))
		if job.Report(ctx, err); err != nil {
			s.logger.Warn("revoking the codes of a revoked operator token failed; they are refused, and revoking will be retried", "error", err)
			pause = min(2*pause, revokeAgain)
			continue
		}
		if applied, appliedAt, pause = list, time.Now(), secretsEvery; revoked > 0 {
			s.logger.Info("revoked the codes of revoked operator tokens", "codes", revoked)
		}
	}
	return nil
}
