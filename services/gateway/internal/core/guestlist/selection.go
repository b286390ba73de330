package guestlist

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinfold/internal/serve"
	"pinfold/internal/social/card"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/invitation"
)

// The limits of a selection, which a mailing's record must hold.
const (
	maxIDs      = 500
	maxQuery    = 1024 // bytes
	maxStates   = 16
	maxListName = 100 // bytes
)

// ParseListName returns a list's name without extra spaces. The name is its key, so a stored list keeps any unsafe character.
func (l *List) ParseListName(field, text string) (string, error) {
	name := strings.Join(strings.Fields(text), " ")
	if name == "" || len(name) > maxListName {
		return "", BadField(field, "%.80q: want a name of 1 to %d bytes, such as Attendees", text, maxListName)
	}
	if strings.ContainsFunc(name, card.IsUnsafe) {
		if stored, err := gueststore.List(l.Vault, name); err != nil {
			return "", Error(err)
		} else if stored == nil {
			return "", BadField(field, "%.80q has a control character: type the name again", text)
		}
	}
	return name, nil
}

// ParseIDs parses invitation ids.
func ParseIDs(field string, texts []string) ([]vault.InvitationID, error) {
	ids := make([]vault.InvitationID, len(texts))
	for n, text := range texts {
		if err := ids[n].UnmarshalText([]byte(text)); err != nil {
			return nil, serve.Malformed(fmt.Sprintf("%s[%d]", field, n), err)
		}
	}
	return ids, nil
}

// Status is a guest's state and mail state.
type Status struct {
	State gatewayv1.GuestState
	Mail  gatewayv1.MailState
	// Problem is true if an organiser must act before the guest can get their link.
	Problem bool
}

func (r *Row) status() Status {
	s := Status{State: r.State, Mail: r.MailState, Problem: r.State != Joined && r.State != Cancelled && !r.HandedOut}
	if s.State == Ready {
		s.Problem = s.Mail == gatewayv1.MailState_MAIL_STATE_FAILED || s.Mail == gatewayv1.MailState_MAIL_STATE_REJECTED
	}
	return s
}

func (s Status) isIn(selection *gatewayv1.GuestSelection) bool {
	states, mail := selection.GetStates(), selection.GetMail()
	return (len(states) == 0 || slices.Contains(states, s.State)) && (len(mail) == 0 || slices.Contains(mail, s.Mail)) &&
		(!selection.GetProblems() || s.Problem)
}

// matcher returns a function that reports whether a row matches a selection's ids, list and query.
func matcher(s *gatewayv1.GuestSelection) (func(*cachedRow) bool, error) {
	query, list := strings.TrimSpace(s.GetQuery()), gueststore.FoldName(s.GetList())
	if len(s.GetIds()) > maxIDs || len(s.GetQuery()) > maxQuery || len(s.GetList()) > maxQuery || len(s.GetStates())+len(s.GetMail()) > maxStates {
		return nil, serve.Malformed("selection", fmt.Errorf("want at most %d ids, %d states and a query of %d bytes", maxIDs, maxStates, maxQuery))
	}
	parsed, err := ParseIDs("selection.ids", s.GetIds())
	if err != nil {
		return nil, err
	}
	ids := map[vault.InvitationID]bool{}
	for _, id := range parsed {
		ids[id] = true
	}
	matches, folded := invitation.Matcher(query), map[string]string{}
	isList := func(name string) bool {
		if folded[name] == "" {
			folded[name] = gueststore.FoldName(name)
		}
		return folded[name] == list
	}
	return func(r *cachedRow) bool {
		return (len(ids) == 0 || ids[r.ID]) && (list == "" || slices.ContainsFunc(r.Lists, isList)) && (query == "" || matches(r.searched))
	}, nil
}

func selectRows(from func() ([]*cachedRow, error), s *gatewayv1.GuestSelection) (selected []*cachedRow, counts map[Status]int, err error) {
	matches, err := matcher(s)
	if err != nil {
		return nil, nil, err
	}
	rows, err := from()
	selected, counts = make([]*cachedRow, 0, len(rows)), map[Status]int{}
	for _, r := range rows {
		if !matches(r) {
			continue
		}
		status := r.status()
		if counts[status]++; status.isIn(s) {
			selected = append(selected, r)
		}
	}
	return selected, counts, Error(err)
}

// Select returns the selected guests, ordered by name. The caller must not modify them. Call [List.CatchUp] first.
func (l *List) Select(s *gatewayv1.GuestSelection) ([]*Row, error) {
	selected, _, err := selectRows(l.rows, s)
	return exported(selected), err
}

// SelectEveryone is like Select, but also selects the wearers who have no invitation.
func (l *List) SelectEveryone(ctx context.Context, s *gatewayv1.GuestSelection) ([]*Row, error) {
	selected, _, err := selectRows(l.source(ctx, true), s)
	return exported(selected), err
}

func (l *List) source(ctx context.Context, everyone bool) func() ([]*cachedRow, error) {
	if !everyone {
		return l.rows
	}
	return func() ([]*cachedRow, error) { return l.everyone(ctx) }
}

func exported(cached []*cachedRow) []*Row {
	rows := make([]*Row, len(cached))
	for i, r := range cached {
		rows[i] = &r.Row
	}
	return rows
}

// Page is a part of a selection.
type Page struct {
	Rows []*Row
	// Next and Previous are the tokens of the adjacent pages. The first page has the empty token.
	Next, Previous string
	Offset, Total  int
	// Counts ignores the selection's states.
	Counts map[Status]int
}

// SelectPage returns the requested page of a selection. Its token names the last row, so paging survives changes of the list.
func (l *List) SelectPage(ctx context.Context, req *gatewayv1.ListGuestsRequest, size int) (Page, error) {
	selected, counts, err := selectRows(l.source(ctx, req.GetEveryone()), req.GetSelection())
	if err != nil {
		return Page{}, err
	}
	p := Page{Total: len(selected), Counts: counts}
	if token := req.GetPageToken(); token != "" {
		var last cachedRow
		decoded, err := base64.RawURLEncoding.DecodeString(token)
		if err != nil || len(decoded) < len(last.ID) {
			return Page{}, serve.Malformed("page_token", errors.New("want the next_page_token of an earlier page"))
		}
		last.sortName = string(decoded[copy(last.ID[:], decoded):])
		first, found := slices.BinarySearchFunc(selected, &last, compareRows)
		if found {
			first++
		}
		if p.Offset = first; first > size {
			p.Previous = tokenAfter(selected[first-size-1])
		}
		selected = selected[first:]
	}
	if len(selected) > size {
		selected = selected[:size]
		p.Next = tokenAfter(selected[size-1])
	}
	p.Rows = exported(selected)
	return p, nil
}

func tokenAfter(r *cachedRow) string {
	return base64.RawURLEncoding.EncodeToString(slices.Concat(r.ID[:], []byte(r.sortName)))
}
