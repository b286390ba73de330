// Package card validates, filters and exports cards, the contact details that wearers share. proto/pinfold/card/v1/card.proto defines the
// fields.
//
// [Clean] validates and normalises a card. [ForFriends], [ForEveryone] and [ForWall] return the fields that each audience may see. [VCard]
// and [CSVFriend] export cards to address books and spreadsheets.
//
// Cards are untrusted input that is displayed on screens, in terminals and in files. A card must therefore not contain invisible text,
// characters that reorder the surrounding text, or text that breaks out of its field.
package card

import (
	"cmp"
	"fmt"
	"strings"

	"google.golang.org/protobuf/proto"

	cardv1 "pinfold/proto/pinfold/card/v1"
)

// MaxSize is how large a card may be as a message, in bytes. A card whose every field is full of kanji has 9 kB, and the record
// that holds it in the vault stays far below 64 KiB.
const MaxSize = 16 << 10

// The bounds of card.proto.
const (
	maxHandles = 10

	everyone = cardv1.Audience_AUDIENCE_EVERYONE
	friends  = cardv1.Audience_AUDIENCE_FRIENDS
)

var (
	aName   = bounds{characters: 80, lines: 1}
	aNote   = bounds{characters: 500, lines: 20}
	aLabel  = bounds{characters: 30, lines: 1}
	aHandle = bounds{characters: 200, lines: 1}
)

// Clean returns the card as it is to be kept: its text in normal form C, without white space at the ends, and without fields
// and handles that have no text; a link's host is in ASCII. c stays as it is; nil is an empty card.
//
// Clean refuses invisible characters. To accept pasted text, call [Tidy] first.
//
// An error is an [*Error]. It names the field, its value and the rule that it breaks. As it quotes what the wearer wrote, 80 bytes
// at most, it is for the wearer and for no log.
func Clean(c *cardv1.Card) (*cardv1.Card, error) {
	if err := checkSize(c); err != nil { // first, so that nothing large costs more
		return nil, err
	}
	name, badName := cleanField("card.name", c.GetName(), aName, everyone)
	organisation, badOrganisation := cleanField("card.organisation", c.GetOrganisation(), aName, everyone)
	note, badNote := cleanField("card.note", c.GetNote(), aNote, friends)
	handles, badHandles := cleanHandles(c.GetHandles())
	clean := cardv1.Card_builder{
		Name: name, Organisation: organisation, Note: note, Handles: handles,
		Ghost: c.GetGhost(), Unlisted: c.GetUnlisted(), OnWall: c.GetOnWall(),
		// An app that does not know this field sends it back unchanged. Its next on_wall must not revive the wider consent.
		PinOnWall: c.GetPinOnWall() && c.GetOnWall(),
	}.Build()
	if c.HasNameWithCode() {
		clean.SetNameWithCode(c.GetNameWithCode())
	}
	// Normal form C may be the longer one.
	if err := cmp.Or(badName, badOrganisation, badNote, badHandles, checkSize(clean)); err != nil {
		return nil, err
	}
	return clean, nil
}

func checkSize(c *cardv1.Card) error {
	if size := proto.Size(c); size > MaxSize {
		return &Error{"card", tooLarge, MaxSize, fmt.Sprintf("card: has %d bytes: must have at most %d", size, MaxSize)}
	}
	return nil
}

func cleanField(path string, f *cardv1.Field, most bounds, widest cardv1.Audience) (*cardv1.Field, error) {
	text, err := cleanText(path+".text", f.GetText(), most)
	if err != nil || text == "" {
		return nil, err
	}
	return cardv1.Field_builder{Text: text, Audience: f.GetAudience()}.Build(), checkAudience(path, f.GetAudience(), widest)
}

func cleanHandles(handles []*cardv1.Handle) (clean []*cardv1.Handle, err error) {
	for i, h := range handles {
		one, err := cleanHandle(fmt.Sprintf("card.handles[%d]", i), h)
		if err != nil {
			return nil, err
		}
		if one != nil {
			clean = append(clean, one)
		}
	}
	if len(clean) > maxHandles {
		return nil, &Error{"card.handles", tooMany, maxHandles, fmt.Sprintf("card.handles: has %d entries: must have at most %d", len(clean), maxHandles)}
	}
	return clean, nil
}

func cleanHandle(path string, h *cardv1.Handle) (*cardv1.Handle, error) {
	limit := aHandle
	if base, _, ok := strings.Cut(h.GetText(), "?"); ok && len(base) <= limit.characters {
		limit.characters = MaxSize // checked below, once tracking parameters are removed
	}
	text, err := cleanText(path+".text", h.GetText(), limit)
	if err != nil || text == "" {
		return nil, err
	}
	label, err := cleanText(path+".label", h.GetLabel(), aLabel)
	if err != nil {
		return nil, err
	}
	c, err := recognise(label, text)
	if err != nil {
		return nil, refused(path+".text", text, &Error{Problem: badLink, message: err.Error()})
	}
	text, badText := cleanText(path+".text", c.text, aHandle)
	label, badLabel := cleanText(path+".label", c.label, aLabel)
	return cardv1.Handle_builder{Label: label, Text: text, Audience: h.GetAudience()}.Build(),
		cmp.Or(badText, badLabel, checkAudience(path, h.GetAudience(), friends))
}

func checkAudience(path string, a, widest cardv1.Audience) error {
	if _, known := cardv1.Audience_name[int32(a)]; !known {
		return &Error{path + ".audience", badAudience, 0, fmt.Sprintf("%s.audience %d: must be a known audience", path, a)}
	}
	if a > widest {
		message := fmt.Sprintf("%s.audience %v: must be friends or narrower: only the name and organisation can be shown to everyone", path, a)
		return &Error{path + ".audience", badAudience, 0, message}
	}
	return nil
}

// Describe sets the output-only kind and link of each handle of a stored card, so that its owner sees what friends get.
func Describe(c *cardv1.Card) {
	for _, h := range c.GetHandles() {
		found := stored(h.GetLabel(), h.GetText())
		h.SetKind(found.kind)
		h.SetLink(found.link)
	}
}

// ForFriends returns what the wearer's friends are shown of the card: also what everyone is. It is nil if that is nothing.
func ForFriends(c *cardv1.Card) *cardv1.Shown {
	name, organisation, note := shown(c.GetName(), friends), shown(c.GetOrganisation(), friends), shown(c.GetNote(), friends)
	handles := shownHandles(c.GetHandles())
	if c.GetGhost() || name == "" && organisation == "" && note == "" && len(handles) == 0 {
		return nil
	}
	return cardv1.Shown_builder{Name: name, Organisation: organisation, Note: note, Handles: handles}.Build()
}

// ForEveryone returns what anybody is shown of the card, or nil if that is nothing. On the wall it stands only if the card says
// so, and on leaderboards unless it says not.
func ForEveryone(c *cardv1.Card) *cardv1.Shown {
	name, organisation := shown(c.GetName(), everyone), shown(c.GetOrganisation(), everyone)
	if c.GetGhost() || name == "" && organisation == "" {
		return nil
	}
	return cardv1.Shown_builder{Name: name, Organisation: organisation}.Build()
}

// ForWall returns what the wall shows of one who allows to stand on it, which may be nothing, or nil if they do not.
func ForWall(c *cardv1.Card) *cardv1.Shown {
	if !c.GetOnWall() || c.GetGhost() || c.GetUnlisted() {
		return nil
	}
	return cardv1.Shown_builder{Name: shown(c.GetName(), everyone), Organisation: shown(c.GetOrganisation(), everyone)}.Build()
}

// PinOnWall reports whether the wall may show the wearer's enamel pin, their team and the name that their friends see.
func PinOnWall(c *cardv1.Card) bool { return c.GetPinOnWall() && ForWall(c) != nil }

// InPublic is like [ForEveryone], but includes a name that only friends and the wall show. Leaderboards must not use it.
func InPublic(c *cardv1.Card) *cardv1.Shown {
	if !PinOnWall(c) {
		return ForEveryone(c)
	}
	return cardv1.Shown_builder{Name: shown(c.GetName(), friends), Organisation: shown(c.GetOrganisation(), everyone)}.Build()
}

// shown returns the text of the field if it is shown to them, else "".
func shown(f *cardv1.Field, to cardv1.Audience) string {
	if a := f.GetAudience(); a == to || a == everyone {
		return f.GetText()
	}
	return ""
}

// shownHandles returns the handles that are shown to friends.
func shownHandles(handles []*cardv1.Handle) []*cardv1.ShownHandle {
	if len(handles) == 0 {
		return nil
	}
	block := make([]cardv1.ShownHandle, len(handles)) // one for all, since a page shows the cards of 50 friends
	all := make([]*cardv1.ShownHandle, 0, len(handles))
	for i, h := range handles {
		if h.GetAudience() == friends {
			c := stored(h.GetLabel(), h.GetText())
			block[i].SetLabel(c.label)
			block[i].SetText(c.text)
			block[i].SetKind(c.kind)
			block[i].SetLink(c.link)
			all = append(all, &block[i])
		}
	}
	return all
}
