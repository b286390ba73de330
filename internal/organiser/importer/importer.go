// Package importer plans and applies the import of an attendee list. "pinfold admin invite" and GuestService.ImportGuests both use it.
//
// An import works on a [Ledger], which records the links of one named list. The command stores its ledger in its output directory. The
// server starts with an empty ledger each time. An import has these steps:
//
//  1. [Gateway.Plan] merges the server's guest list into the ledger, and compares the file with the ledger and the invitations.
//  2. [Import.Prepare] generates the new codes. The caller must store them before the next step, so that a crash loses no link.
//  3. [Import.Apply] creates and changes the invitations, and then stores the ledger's links and flags in the guest list.
//
// Repeating an interrupted import finishes it.
package importer

import (
	"context"
	"fmt"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Gateway is how an import reaches a gateway.
type Gateway struct {
	// Connect runs calls on a server, as the operator.
	Connect func(calls func(context.Context, Server) error) error
	// Retry repeats a call after transient errors.
	Retry func(context.Context, func(context.Context) error) error
	// Calls is the number of concurrent calls. The default is 1.
	Calls int
	// Progress, if not nil, returns a function that shows the progress of a step, or nil.
	Progress func(label string) func(done, total int)
	// Stop, if not nil, interrupts the comparison of a list once it returns an error. Use a context's Err method.
	Stop func() error
}

func (g Gateway) stopped() error {
	if g.Stop == nil {
		return nil
	}
	return g.Stop()
}

func (g Gateway) progress(label string) func(done, total int) {
	if g.Progress == nil {
		return nil
	}
	return g.Progress(label)
}

// Options describe an import.
type Options struct {
	// Target is the ledger's named list.
	Target Target
	// File is the attendee list, or nil if the import only adds anonymous invitations or updates the ledger.
	File *attendees.List
	// Count is the number of anonymous invitations that the ledger should have.
	Count int
	// Seed, if set, determines the identities of new anonymous invitations.
	Seed string
	// Sync cancels the invitations that the file no longer wants, and replaces the links of changed addresses.
	Sync bool
	// DryRun changes the ledger only in memory, and stores nothing.
	DryRun bool
	// Epoch is the log's epoch.
	Epoch uint32
	// Mail, if not nil, returns the record of what was mailed for an entry, or nil.
	Mail func(*Entry) *gatewayv1.MailRecord
}

// Import is a planned import.
type Import struct {
	// Report is complete after Apply.
	Report *Report

	gateway Gateway
	options Options
	ledger  *Ledger
	plan    *plan
}

// Plan decides what to do. It changes the ledger in memory, and stores nothing.
func (g Gateway) Plan(l *Ledger, o Options) (*Import, error) {
	list := o.File
	if list == nil {
		list = &attendees.List{}
	}
	if err := g.pull(l, o); err != nil {
		return nil, err
	}
	v, err := g.survey(l, list, o.Epoch)
	if err == nil && v.outdated && o.Sync {
		err = fmt.Errorf("--sync: %w", errOutdated)
	}
	if err == nil {
		err = g.describeForeign(l, v.entries, o.Target)
	}
	if err != nil {
		return nil, err
	}
	kept, err := v.keepEdits(list, g.stopped)
	if err != nil {
		return nil, err
	}
	report := NewReport(list)
	report.Notices = append(report.Notices, kept...)
	if o.File == nil {
		v.Missing = nil
	}
	i := &Import{Report: report, gateway: g, options: o, ledger: l, plan: newPlan(l, v, o)}
	if err := g.dropUnwanted(l, i.plan); err != nil {
		return nil, err
	}
	if warning, ok := i.Withdrawals().Filtered(); ok {
		i.Report.Notices = append(i.Report.Notices, warning)
	}
	similar, err := g.similarList(i.plan, o.Target)
	i.Report.Notices = append(i.Report.Notices, similar...)
	return i, err
}

// Withdrawals returns the people whose links the import stops. Call it before Prepare.
func (i *Import) Withdrawals() Withdrawals { return i.plan.withdrawals() }

// Prepare generates the codes that replace links. Unless this is a dry run, it also saves the list and its choices on the server.
func (i *Import) Prepare() error {
	i.plan.prepare()
	if i.options.DryRun {
		return nil
	}
	return i.gateway.saveList(i.ledger, i.options)
}

// Pending returns the links that the gateway does not know yet. Those of new invitations have no id.
func (i *Import) Pending() (links []*gatewayv1.DirectoryLink) {
	for _, st := range i.plan.steps {
		if st.replace && st.Next != "" {
			link := st.link()
			link.SetCode(st.Next)
			if st.coming() {
				link.SetAttendee(st.row.Want.Proto())
			}
			links = append(links, link)
		}
	}
	for _, e := range i.ledger.Entries {
		if e.Import == 0 && e.Code != "" {
			links = append(links, e.link())
		}
	}
	return links
}

// Apply brings the gateway and the ledger in memory up to date, and completes the report.
func (i *Import) Apply() error {
	g, l, dryRun := i.gateway, i.ledger, i.options.DryRun
	if err := g.upload(l, dryRun); err != nil {
		return err
	}
	if err := g.update(i.plan, dryRun); err != nil {
		return err
	}
	l.number()
	i.Report.add(l, i.plan)
	if dryRun {
		return nil
	}
	if err := g.withholdForeign(i.plan, i.options.Target); err != nil {
		return err
	}
	return g.push(l, i.options)
}

// Nobody explains a file without attendees. Such a file is more likely misread than right, so it must not be imported.
func Nobody(list *attendees.List) notice.Notice {
	cause := "it has no rows"
	if len(list.Skipped) > 0 {
		cause = fmt.Sprintf("every row is skipped (line %d: %s)", list.Skipped[0].Line, list.Skipped[0].Reason)
	}
	return notice.Notice{
		Code: "nobody_to_invite", Text: "has nobody to invite, so nothing was changed: " + cause + ": check the export",
		Fixes: []notice.Fix{
			{Purpose: "To invite a status", Setting: "status", Values: []string{"VALUE=invite"}},
			{Purpose: "To choose a column", Setting: "column", Values: []string{"FIELD=HEADER"}},
		},
	}
}
