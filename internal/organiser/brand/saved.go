package brand

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Saved is the state of an item that an organiser has saved or reset.
type Saved struct {
	Version   uint64
	Overrides bool   // false after a reset
	Content   []byte // from [Item.Convert]; empty = the event has no such item
	By        string
	At        fact.UnixMilli
}

// Store holds the saved items.
type Store interface {
	// Revision changes whenever an item does. It is called for every use of the branding, so it must be cheap.
	Revision() uint64
	Items() (map[Item]Saved, error)
}

// Follow makes the store's items override the files. Call it before any other method.
func (s *Source) Follow(store Store) { s.store = store }

func (s *Source) storeRevision() uint64 {
	if s.store == nil {
		return 0
	}
	return s.store.Revision()
}

// readSaved loads the saved items. After an error, the last ones stay in use.
func (s *Source) readSaved() {
	items, err := s.store.Items()
	if err != nil {
		s.logger.Error("the saved branding cannot be read", "error", err)
		return
	}
	s.saved = make(map[role]Saved, len(items))
	for item, saved := range items {
		if r := item.role(); r != "" { // a later release may have other items
			s.saved[r] = saved
		}
	}
}

// content returns the value that is in effect for a role, or nil.
func (s *Source) content(r role) []byte {
	saved := s.saved[r]
	switch {
	case !saved.Overrides:
		return s.assets[r].content
	case len(saved.Content) == 0:
		return nil
	}
	return saved.Content
}

// teamsInEffect returns the saved teams or else those of the file, without pictures.
func (s *Source) teamsInEffect(file asset) []Team {
	if saved := s.saved[teamsRole]; saved.Overrides {
		return decodeTeams(saved.Content)
	}
	return file.teams().teams
}

func overridden(e entry) string {
	return fmt.Sprintf("%s is not used, because the version that was saved on the board overrides it: to use the file, reset the item on the board", e.path)
}

// Describe returns the current colour, links and teams, and the source of each item. The caller must not modify the result.
func (s *Source) Describe() *gatewayv1.GetBrandingResponse {
	s.update()
	return s.description.Load()
}

func (s *Source) describe(e *Event) *gatewayv1.GetBrandingResponse {
	d := gatewayv1.GetBrandingResponse_builder{Colour: e.Accent, Links: e.LinkProtos(), AliasesOmitted: textSize(e.Teams) > maxTeamsSize}
	d.Teams = teamProtos(e.Teams, !d.AliasesOmitted)
	roles := slices.AppendSeq(slices.Collect(maps.Keys(s.files)), maps.Keys(s.saved))
	slices.Sort(roles)
	for _, r := range slices.Compact(roles) {
		saved := s.saved[r]
		item := gatewayv1.BrandingItem_builder{
			Name: string(r.item()), Version: saved.Version, Saved: saved.Overrides, File: strings.ToValidUTF8(s.files[r], "?"),
			Operator: saved.By, SavedMs: int64(saved.At),
		}.Build()
		if r == linksRole { // a released board would remove it from Items when it loads a set-up
			d.LinksItem = item
		} else {
			d.Items = append(d.Items, item)
		}
	}
	slices.SortFunc(d.Items, func(a, b *gatewayv1.BrandingItem) int { return strings.Compare(a.GetName(), b.GetName()) })
	return d.Build()
}
