// Package core is the gateway's shared layer. [App] holds the components that every audience uses, and the subpackages implement them.
// Logic that two audiences need belongs here, because an audience must not import another.
package core

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"pinfold/internal/domain/fact"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/platform/job"
	"pinfold/internal/serve"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/fold"
	"pinfold/internal/vault"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/backend"
	"pinfold/services/gateway/internal/core/choices"
	"pinfold/services/gateway/internal/core/clock"
	"pinfold/services/gateway/internal/core/commit"
	"pinfold/services/gateway/internal/core/editions"
	"pinfold/services/gateway/internal/core/eventmail"
	"pinfold/services/gateway/internal/core/guestlist"
	"pinfold/services/gateway/internal/core/lifecycle"
	"pinfold/services/gateway/internal/core/pinorigin"
	"pinfold/services/gateway/internal/core/poster"
	"pinfold/services/gateway/internal/core/schedule"
	"pinfold/services/gateway/internal/core/watch"
	"pinfold/services/gateway/internal/core/withdrawal"
)

// App is one gateway. Set the first group of fields, and then call [App.Connect], which sets the others.
type App struct {
	Games     string
	PublicURL string
	GuestPins int // maximum number of software pins without an invitation
	Now       func() fact.UnixMilli
	Logger    *slog.Logger
	Log       eventlog.Log
	Runner    *fold.Runner // of the gateway's fold
	Services  *backend.Services
	Callers   *auth.Callers
	Auth      *auth.Authenticator // nil in a simulation, and then so are Vault and Finish
	// Registration and Delivered look up a pin in the log's index.
	Registration pinorigin.RegistrationFunc
	Delivered    func(context.Context, fact.PinID) (bool, error)

	Epoch       uint32
	Health      *commit.MonitoredLog // all writes go through it
	Committer   *commit.Committer
	Roster      *commit.FencedWriter
	Clock       *commit.FencedWriter
	Barrier     *commit.Barrier // for the roster
	Withdrawals *withdrawal.Writer
	Timekeeper  *clock.Keeper
	Hub         *watch.Hub
	Vault       *vault.Vault
	Finish      *lifecycle.Observer
	Brand       *brand.Source
	Codes       *auth.Codes
	Origins     *pinorigin.Finder
	Poster      *poster.Admission
	Guests      *guestlist.List
	Mail        *eventmail.Service
	Editions    *editions.Source
	Choices     *choices.Keeper
	Schedule    *schedule.Mover

	names atomic.Pointer[Names]
}

// Connect creates the components for a log that ends at end.
func (a *App) Connect(end eventlog.Position, brandingDir string, mail mailing.Flags) {
	a.Epoch = end.Epoch
	a.Brand = newBrand(brandingDir, a.Runner, a.Logger)
	a.Barrier = commit.NewBarrier(a.Log, a.Runner, fact.Roster)
	a.Health = commit.NewMonitoredLog(a.Log, a.folded, clock.Interval)
	a.Committer = commit.NewCommitter(a.Health, a.Logger)
	a.Roster = commit.NewFencedWriter(a.Health, a.Runner, fact.Roster, a.Logger)
	a.Clock = commit.NewFencedWriter(a.Health, a.Runner, fact.Clock, a.Logger)
	a.Hub = watch.NewHub(a.Log, end, a.Runner, a.localTime, a.Logger)
	a.Hub.OnRead = a.Committer.Observe
	if a.Auth != nil {
		a.Auth.Attach(a.Runner, a.Barrier, a.Callers)
		a.Vault = a.Auth.Vault()
		a.Finish = lifecycle.NewObserver(a.Runner, a.Vault, a.Now, serve.Origin(a.PublicURL))
		a.Vault.Finished = a.Finish.Finished
		a.Hub.OnSessionsEnded = a.Vault.Recheck
		a.Brand.Follow(BrandStore{Vault: a.Vault})
		a.Vault.OnChange(a.Hub.Updates.VaultChanged)
	}
	a.Timekeeper = clock.New(clock.Options{Now: a.Now, Logger: a.Logger, Runner: a.Runner, Writer: a.Clock, Start: end.Seq, Vault: a.Vault})
	a.Withdrawals = withdrawal.New(withdrawal.Options{Epoch: a.Epoch, Now: a.Now, Barrier: a.Barrier, Roster: a.Roster, Vault: a.Vault})
	a.Codes = auth.NewCodes(a.Vault, a.Callers, a.Now)
	a.Origins = pinorigin.NewFinder(a.Log, a.Barrier, a.Registration)
	a.Poster = poster.New(poster.Options{GuestPins: a.GuestPins, Now: a.Now, Barrier: a.Barrier, Roster: a.Roster, Vault: a.Vault})
	a.Guests = guestlist.New(guestlist.Options{URL: a.PublicURL, Now: a.Now, Logger: a.Logger, Barrier: a.Barrier, Vault: a.Vault})
	a.Editions = &editions.Source{Services: a.Services, Log: a.Log, Committer: a.Committer, Hub: a.Hub, Vault: a.Vault}
	a.Choices = choices.New(a.Editions)
	a.Hub.OnTrade = a.Choices.Traded
	a.Schedule = &schedule.Mover{
		Now: a.Now, Clock: a.Timekeeper,
		Logger: a.Logger, Barrier: a.Barrier, Vault: a.Vault, Editions: a.Editions, Brand: a.Brand,
	}
	a.Mail = eventmail.New(eventmail.Options{List: a.Guests, Look: a.Brand.Look, Flags: mail, Staff: a.Auth.Staff, Runner: a.Runner})
}

func (a *App) folded() fact.Seq { return a.Runner.Progress().Seq }

// CheckServices checks the health of the other services until the context ends.
func (a *App) CheckServices(ctx context.Context) error {
	return a.Services.Run(ctx, a.folded, a.Logger)
}

// Jobs lists a gateway's background loops under the problem that Overview shows if they keep failing. A loop either calls [job.Report],
// or is listed together with a [job.Poll] of its component.
type Jobs map[job.Problem][]func(context.Context) error

// Jobs returns the loops of the shared components.
func (a *App) Jobs() Jobs {
	return Jobs{
		job.Storage:  {a.Committer.Run, job.Poll(a.Health.Reasons), a.Vault.Run, a.Hub.Run},
		job.Service:  {a.CheckServices, job.Poll(a.Services.Reasons), a.Hub.RunDayChanges, a.Schedule.Run},
		job.Clock:    {a.Timekeeper.Run, job.Poll(a.Timekeeper.Reasons)},
		job.Rotation: {a.Auth.RotateKeys, job.Poll(a.Auth.RotationReasons)},
		job.Secrets:  {a.Auth.RefreshSecrets},
		job.CleanUp:  {a.Auth.RevokeDenied, a.Guests.Run, a.Choices.Run},
		job.Branding: {a.Brand.Run, job.Poll(a.Brand.Reasons)},
		job.Sending:  {a.Mail.Run},
	}
}

// Metrics returns the collectors of the shared components.
func (a *App) Metrics() []prometheus.Collector {
	return slices.Concat(a.Committer.Metrics(), a.Health.Metrics(), a.Timekeeper.Metrics(), a.Hub.Metrics(), a.Services.Metrics(), a.Auth.Metrics())
}
