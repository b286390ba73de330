package servecmd

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"pinfold/internal/platform/job"
	"pinfold/internal/security/access"
)

const (
	// renewTokenEvery is how often the operator's token is made anew, which is good for 12 hours: whoever reads it has some left.
	renewTokenEvery = time.Hour
	// turnKeysAfter is how old the keys of tickets and tokens get.
	turnKeysAfter = 24 * time.Hour
)

// makeSecrets makes what the folder of secrets of this machine lacks, and returns what gateways bring the services.
func (c *UpCommand) makeSecrets() (services string, err error) {
	if err := access.MakeFolder(c.keys(), time.Now()); err != nil {
		return "", err
	}
	if err := access.RenewOperatorToken(c.keys(), c.Games, localDesk, time.Now()); err != nil {
		return "", err
	}
	return access.ServicesSecret(c.keys())
}

// localDesk is the operator in whose name the token of `up` registers pins.
const localDesk = "up"

// keepSecrets renews the operator's token, and turns the keys, until the context ends.
func (c *UpCommand) keepSecrets(ctx context.Context, logger *slog.Logger) error {
	ticker := time.NewTicker(renewTokenEvery)
	defer ticker.Stop()
	for now := time.Now(); ; {
		job.Begin(ctx)
		err := errors.Join(access.RenewOperatorToken(c.keys(), c.Games, localDesk, now), turnOldKeys(c.keys(), now))
		if job.Report(ctx, err); err != nil {
			logger.Warn("could not renew the operator token or rotate the keys: the previous ones stay in use", "error", err)
		}
		select {
		case now = <-ticker.C:
		case <-ctx.Done():
			return nil
		}
	}
}

// turnOldKeys goes by the age of the keys, and not by how long this process runs: it may be started again each day.
func turnOldKeys(folder string, now time.Time) error {
	f, err := access.OpenFolder(folder)
	if err != nil || now.Sub(f.Secrets().Tokens.Made()).Abs() < turnKeysAfter {
		return err
	}
	return access.TurnFolder(folder, now)
}
