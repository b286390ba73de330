package importer

import (
	"cmp"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/attendees/match"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Entry is one invitation.
type Entry struct {
	Identity  string   `json:"identity"`
	Alias     string   `json:"alias,omitempty"` // the identity in another kind of export
	Also      []string `json:"also,omitempty"`  // the identities of corrected rows
	Anonymous bool     `json:"anonymous,omitempty"`
	Code      string   `json:"code,omitempty"`
	ID        string   `json:"id,omitempty"`
	// Import numbers the import in which the gateway first confirmed Code. While it is 0, the code appears in no output.
	Import int `json:"import,omitempty"`
	// Removed entries have no details or code. They stay so that no restore and no other kind of export invites the person again.
	Removed bool     `json:"removed,omitempty"`
	Traces  []string `json:"traces,omitempty"` // see match.Traces
	// Elsewhere entries have no code, because the person got their link from the board or a reissue. They are never uploaded: if a restore
	// has lost the invitation, that could give the person a second account.
	Elsewhere bool `json:"elsewhere,omitempty"`
	// Movable is set when the code is generated. Entries of earlier releases lack it, because their slips do not warn of a move.
	Movable bool `json:"movable,omitempty"`
	// Withheld entries appear in no output, although their link may work.
	Withheld bool `json:"withheld,omitempty"`
	// Doubtful entries appear in no output either, because an ambiguous row may have corrected their address.
	Doubtful bool `json:"doubtful,omitempty"`
	// CancelledIn is the log's epoch when the invitation was last seen cancelled. It tells a restore from a reinstatement by someone else.
	CancelledIn uint32 `json:"cancelled_in,omitempty"`
	// NewAddress is set while Code is one that was listed under another address.
	NewAddress bool `json:"new_address,omitempty"`
	// Next replaces Code once the gateway has confirmed it. Replaced has the earlier codes, which a restore may bring back.
	Next     string   `json:"next,omitempty"`
	Replaced []string `json:"replaced,omitempty"`
	// Left entries are no longer on the ledger's list. Another list may keep them invited.
	Left bool `json:"left,omitempty"`
	// Details are those in the outputs. They change only after the gateway's have.
	attendees.Details

	// The rest describes this run.
	stored  stored
	hits    []string // identities by which the gateway knows the invitation
	foreign bool     // not in the ledger
	deleted bool     // by an organiser
	outcome gatewayv1.InvitationOutcome
	remote  remote
}

// Listed reports whether the entry belongs in the files to mail and print.
func (e *Entry) Listed() bool { return e.Import > 0 && !e.Withheld && !e.Doubtful }

func (e *Entry) identities() []string { return append([]string{e.Identity, e.Alias}, e.Also...) }

// codes returns the codes that the invitation may have, the oldest first.
func (e *Entry) codes() []string {
	return slices.DeleteFunc(append(slices.Clone(e.Replaced), e.Code, e.Next), func(code string) bool { return code == "" })
}

func (e *Entry) state() match.State {
	switch {
	case e.Removed:
		return match.StateRemoved
	case e.stored.state == match.StateUnused && e.CancelledIn != 0:
		return match.StateCancelled
	}
	return e.stored.state
}

// knownAs returns the details of the person who has the link.
func (e *Entry) knownAs() attendees.Details {
	if e.stored.state == match.StateJoined {
		return cmp.Or(e.stored.Details, e.Details)
	}
	return e.Details
}

// recognise adds the identities of a row.
func (e *Entry) recognise(a attendees.Attendee) {
	for _, id := range []string{a.Identity, a.Alias} {
		if id != "" && !slices.Contains(e.identities(), id) {
			e.Also = append(e.Also, id)
		}
	}
}

// correct records new details for an unused link.
func (e *Entry) correct(want attendees.Details) {
	for _, was := range []attendees.Details{e.Details, cmp.Or(e.stored.Details, e.Details)} {
		if !match.SamePerson(was, want) { // someone else may have received the same link
			e.Movable = false
		}
	}
	e.NewAddress, e.Details = e.reachesOtherAddress(want), want
}

// reachesOtherAddress reports whether the link has been listed under another address than the wanted one. An earlier release changed the
// address only in the ledger.
func (e *Entry) reachesOtherAddress(want attendees.Details) bool {
	return e.Import > 0 && (e.NewAddress || match.NewAddress(e.Details, want) || match.NewAddress(e.stored.Details, want))
}

// replaceCode records that the gateway has confirmed Next. The link then counts as one of the current import.
func (e *Entry) replaceCode() {
	e.Replaced, e.Code, e.Next = append(e.Replaced, e.Code), e.Next, ""
	e.Import, e.Movable, e.NewAddress = 0, true, false
}

func (e *Entry) moveElsewhere() {
	e.Elsewhere, e.Code, e.Next, e.Replaced, e.Import, e.NewAddress, e.CancelledIn = true, "", "", nil, 0, false, 0
}

func (e *Entry) remove() {
	*e = Entry{
		Identity: e.Identity, Alias: e.Alias, Also: e.Also, Anonymous: e.Anonymous, Removed: true, Traces: match.Traces(e.Details),
		hits: e.hits, foreign: e.foreign,
	}
}
