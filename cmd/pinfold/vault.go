package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go"

	"pinfold/internal/eventlog"
	"pinfold/internal/vault"
)

type vaultCommand struct {
	Turn    vaultTurnCommand    `cmd:"" group:"Commands:" help:"Rotate the vault key and destroy the old one. Previously deleted cards can no longer be decrypted, even from backups."`
	KeyCopy vaultKeyCopyCommand `cmd:"" group:"Commands:" help:"Set, change or remove the directory that holds a copy of the vault key. Gateways can keep running."`
}

type vaultTurnCommand struct {
	natsFlags
	vaultFlag
	Games   string `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	Secrets string `help:"Secrets directory that all gateways share. The new key is written there." required:"" type:"existingdir" placeholder:"DIR"`
	keyCopyFlag
	everyFlag
}

// Validate implements kong.Validatable.
func (c *vaultTurnCommand) Validate() error { return eventlog.CheckGames(c.Games) }

func (c *vaultTurnCommand) Run(s *session) error {
	if err := errors.Join(checkKeyCopy(c.KeyCopy, c.Secrets, "", ""), vault.CheckKeyAccess(c.Secrets)); err != nil {
		return err
	}
	return c.repeat(s, func() error {
		// Erasure comes first, so an unavailable key copy does not prevent the rotation.
		copyErr := vault.UseKeyCopy(s.ctx, c.Secrets, c.KeyCopy, s.logger)
		if err := c.turn(s); err != nil {
			return err
		}
		if copyErr == nil {
			copyErr = vault.SyncKeyCopy(s.ctx, c.Secrets)
		}
		if copyErr == nil {
			return nil
		}
		if c.Every != 0 { // an error would repeat the rotation every minute
			s.logger.Error("the new key has no copy", "error", copyErr)
			return nil
		}
		return fmt.Errorf("the key was rotated, but the new key has no copy: %w", copyErr)
	})
}

func (c *vaultTurnCommand) turn(s *session) error {
	nc, err := c.login(c.NATSKey).Connect(c.NATS, "pinfold vault turn", false, s.logger)
	if err != nil {
		return fmt.Errorf("NATS at %s: %w", withoutSecrets(c.NATS), err)
	}
	defer nc.Close()
	log, err := eventlog.Open(s.ctx, nc, c.Games)
	if err != nil {
		return err
	}
	var done vault.Turned
	if err := c.withVault(s.ctx, c.natsFlags, s.logger, func(ctx context.Context, own *nats.Conn) error {
		if own == nil {
			own = nc
		}
		done, err = vault.TurnFrom(ctx, vault.Config{NATS: own, Games: c.Games, Keys: c.Secrets, Logger: s.logger}, log)
		return err
	}); err != nil {
		return err
	}
	if s.output == "json" {
		return s.answer(map[string]any{"key": done.Key, "cards": done.Cards, "notes": done.Notes})
	}
	_, err = fmt.Fprintf(s.stdout, "key %d is now active, and %d cards were re-encrypted\n", done.Key, done.Cards)
	if err == nil && done.Notes > 0 {
		_, err = fmt.Fprintf(s.stdout, "%d notes were re-encrypted\n", done.Notes)
	}
	return err
}
