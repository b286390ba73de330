package importer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"slices"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/vault/gueststore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Target is the named list on the server that a ledger belongs to.
type Target struct {
	// Name is empty if the ledger is not shared with the server, because the gateway is too old or the import is only a trial.
	Name string
	// Named is set if the organiser has chosen the name.
	Named bool
	// MayRepeat asks for a warning if a new list resembles another, although it is Named.
	MayRepeat bool
	// Choices are those of the list's previous import.
	Choices attendees.Choices

	exists    bool
	guests    int
	organiser bool   // the operator may download links
	stem      string // if set, the list is new, and gets a numbered form of this name if another import takes its name first
}

// CheckDownload returns why the list's links cannot be downloaded, or nil.
func (t Target) CheckDownload() error {
	switch {
	case t.Name == "":
		return errOutdated
	case !t.exists:
		return fmt.Errorf("the event has no list %.100q: check the name, or import a file to create the list", t.Name)
	case !t.organiser:
		return errors.New("downloading links needs the organiser permission: run the command in the event directory, " +
			"or create a token with: pinfold admin token --organiser --role register --name NAME")
	}
	return nil
}

// FindList returns the list with a name, which may not exist yet.
func (g Gateway) FindList(name string) (t Target, err error) {
	err = g.once(func(ctx context.Context, o Server) error {
		r, err := o.FindList(ctx, gatewayv1.FindListRequest_builder{Name: name}.Build())
		t = Target{Name: name, exists: r.HasList(), organiser: r.GetOrganiser()}
		if list := r.GetList(); t.exists {
			t.Name, t.guests, t.Choices = list.GetName(), int(list.GetGuests()), attendees.ChoicesOf(list.GetChoices())
		}
		return err
	})
	if errors.Is(err, errOutdated) {
		return Target{}, nil
	}
	return t, err
}

// ChooseList finds a list for a ledger that has none. If the list with the suggested name has mostly the same people as the ledger, or
// as the file of an empty ledger, it is the same list: the directory was lost or copied. Otherwise the name gets a number.
//
// read returns the file as read with some remembered choices, or nil.
func (g Gateway) ChooseList(l *Ledger, suggested string, read func(attendees.Choices) *attendees.List) (Target, error) {
	for n := 1; ; n++ {
		t, err := g.FindList(numbered(suggested, n))
		if err != nil || !t.exists {
			t.stem = suggested
			return t, err
		}
		var file *attendees.List
		if len(l.Entries) == 0 {
			file = read(t.Choices)
		}
		if same, err := g.hasSamePeople(t, l, file); err != nil || same {
			return t, err
		}
	}
}

// similarList warns if a list is new, and has most of the people of another. If both are the same list, each
// would keep inviting the people whom the other cancels.
func (g Gateway) similarList(p *plan, t Target) ([]notice.Notice, error) {
	if t.exists || t.Named && !t.MayRepeat {
		return nil, nil
	}
	common := map[string]int{}
	for _, st := range p.steps {
		for _, name := range st.remote.otherLists {
			common[name]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(common)) {
		if other, err := g.FindList(name); err != nil {
			return nil, err
		} else if 2*common[name] > other.guests {
			return []notice.Notice{{
				Code: "similar_list", Count: common[name],
				Text: fmt.Sprintf("The new list %q has most of the people on the list %q: %d of %d. They stay invited while either list has them. "+
					"If you have created the new list by mistake, delete it.", t.Name, name, common[name], other.guests),
				Fixes: []notice.Fix{{Purpose: "To import into the earlier list", Setting: "list", Values: []string{name}}},
			}}, nil
		}
	}
	return nil, nil
}

// Exists reports whether the server has the list.
func (t Target) Exists() bool { return t.exists }

func numbered(name string, n int) string {
	if n == 1 {
		return name
	}
	return fmt.Sprint(name, " ", n)
}

// hasSamePeople estimates from a sample whether the people in common are more than half of the list, and more than half of the file or
// the ledger.
func (g Gateway) hasSamePeople(t Target, l *Ledger, file *attendees.List) (bool, error) {
	entries := slices.DeleteFunc(slices.Clone(l.Entries), func(e *Entry) bool { return e.ID == "" || e.Withheld })
	total, candidates := len(entries), sample(entries)
	sampled := len(candidates)
	if file != nil {
		rows := sample(file.Attendees)
		matches, err := g.match(rows)
		if err != nil {
			return false, err
		}
		for _, m := range matches {
			if len(m.GetByIdentity())+len(m.GetByAlias()) > 0 {
				candidates = append(candidates, &Entry{ID: m.GetInvitation().GetId()})
			}
		}
		total, sampled = len(file.Attendees), len(rows)
	}
	links, err := g.describe(candidates, false)
	common := 0
	for _, link := range links {
		if m := membership(link, t.Name); m != nil && !m.GetLeft() {
			common++
		}
	}
	return 2*common > sampled && 2*common*total > t.guests*sampled, err
}

// sample returns up to 200 evenly spaced items.
func sample[T any](all []T) []T {
	some := make([]T, min(len(all), 200))
	for i := range some {
		some[i] = all[i*len(all)/len(some)]
	}
	return some
}

func membership(link *gatewayv1.DirectoryLink, list string) *gatewayv1.Membership {
	for _, m := range link.GetLists() {
		if m.GetList() == list || gueststore.FoldName(m.GetList()) == gueststore.FoldName(list) {
			return m
		}
	}
	return nil
}

// saveList stores the list's size and choices, and marks the ledger as having changes that the server lacks.
func (g Gateway) saveList(l *Ledger, o Options) error {
	t := o.Target
	if l.SharedIn = 0; t.Name == "" {
		return nil
	}
	if o.File != nil && !o.File.Exported { // the list's choices are about another kind of file
		t.Choices = o.File.Choices
	}
	list := gatewayv1.GuestList_builder{Name: t.Name, Choices: t.Choices.Proto()}.Build()
	for _, e := range l.Entries {
		if !e.Left && !e.Removed {
			list.SetGuests(list.GetGuests() + 1)
		}
	}
	request := gatewayv1.SaveListRequest_builder{List: list}.Build()
	if t.stem != "" {
		request.SetCreator(rand.Text())
	}
	for n, taken := 2, true; taken; n++ {
		if err := g.once(func(ctx context.Context, o Server) error {
			r, err := o.SaveList(ctx, request)
			taken = r.GetTaken()
			return err
		}); err != nil {
			return err
		}
		l.List = list.GetName()
		list.SetName(numbered(t.stem, n))
	}
	return nil
}
