// Package event serves setting up an event and following it to its end: the overview, branding, teams, staff, the poster, audits and the report.
package event

import (
	"context"
	"sync"

	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
)

// Options holds the dependencies of a Handler.
type Options struct {
	*core.App
	// LowSpace, if not nil, reports whether a disk is nearly full, and its free bytes.
	LowSpace func() (free uint64, low bool)
	// Audit, if not nil, verifies the log and reports its progress.
	Audit func(ctx context.Context, log eventlog.Log, progress func(checked, total uint64)) (*gatewayv1.AuditResult, error)
	// AuditedLog is Log without its metrics, which Audit reads faster.
	AuditedLog eventlog.Log
}

// Handler implements the services that it embeds.
type Handler struct {
	gatewayv1.UnsafeOverviewServiceServer
	gatewayv1.UnsafeBrandingServiceServer
	gatewayv1.UnsafeTeamServiceServer
	gatewayv1.UnsafeStaffServiceServer
	gatewayv1.UnsafePosterServiceServer
	gatewayv1.UnsafeResultServiceServer
	gatewayv1.UnsafeReportServiceServer
	Options

	counts    countCache
	table     chan struct{}              // admits one table of teams at a time, because its preview decrypts every invitation
	enrolling sync.Mutex                 // keeps two first links from being used concurrently
	started   chan func(context.Context) // the audits for RunAudits
}

// New returns a Handler.
func New(o Options) *Handler {
	return &Handler{Options: o, table: make(chan struct{}, 1), started: make(chan func(context.Context))}
}
