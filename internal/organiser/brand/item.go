package brand

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Item names a part of the branding that an organiser can save: "logo", "logo-has-name", "colour", "links", "teams", "picture/ID",
// "team/ID" or "edition/ID".
type Item string

// The items that every event has.
const (
	Logo        Item = "logo"
	LogoHasName Item = "logo-has-name"
	Colour      Item = "colour"
	Links       Item = "links"
	Teams       Item = "teams"
)

const (
	picturePrefix, teamPicturePrefix, editionPrefix = "picture/", "team/", "edition/"
	// maxID is in bytes. It admits the id of a team whose name has maxTeamName characters in any script.
	maxID = 8 * maxTeamName
)

var fixedRoles = map[Item]role{Logo: logoRole, LogoHasName: logoNameRole, Colour: accentRole, Links: linksRole, Teams: teamsRole}

// ParseItem checks an item's name. The collectible, team or edition need not exist, because another gateway may have just added it.
func ParseItem(name string) (Item, error) {
	if Item(name).role() == "" {
		return "", fmt.Errorf("%.80q is not an item: use logo, logo-has-name, colour, links, teams, picture/ID, team/ID or edition/ID", name)
	}
	return Item(name), nil
}

func isID(id string) bool {
	return id != "" && len(id) <= maxID && utf8.ValidString(id) && !strings.ContainsFunc(id, func(r rune) bool { return r == ' ' || unicode.IsControl(r) })
}

// role returns "" for an invalid item.
func (i Item) role() role {
	if id, ok := strings.CutPrefix(string(i), picturePrefix); ok && isID(id) {
		return role(id)
	}
	if id, ok := strings.CutPrefix(string(i), teamPicturePrefix); ok && isID(id) {
		return teamPictureRole + role(id)
	}
	if id, ok := strings.CutPrefix(string(i), editionPrefix); ok && (editionRole+role(id)).edition() != 0 {
		return editionRole + role(id)
	}
	return fixedRoles[i]
}

// IsImage reports whether the item's value is an image.
func (i Item) IsImage() bool { return i.role().isImage() }

func (r role) item() Item {
	for item, fixed := range fixedRoles {
		if r == fixed {
			return item
		}
	}
	if id, ok := strings.CutPrefix(string(r), string(teamPictureRole)); ok {
		return Item(teamPicturePrefix + id)
	}
	if id, ok := strings.CutPrefix(string(r), string(editionRole)); ok {
		return Item(editionPrefix + id)
	}
	return Item(picturePrefix + r)
}

// Uses reports whether the event has a place for the item. An Event does not know the editions, so it uses all of their pictures.
func (e *Event) Uses(i Item) bool {
	if i.role().edition() != 0 {
		return true
	}
	for _, c := range e.Collectibles {
		if i.role() == role(c.ID) {
			return true
		}
	}
	return fixedRoles[i] != "" || slices.ContainsFunc(e.Teams, func(t Team) bool { return i == Item(teamPicturePrefix+t.ID) })
}

// Converted is an upload in the form in which it is stored.
type Converted struct {
	Content  []byte
	Shades   *gatewayv1.ColourShades   // of a colour
	Teams    []*gatewayv1.BrandingTeam // of a team list
	Wordmark bool                      // of a logo: whether its shape suggests that it spells out the name
}

// InvalidError is a mistake in an upload. Its text names the remedy.
type InvalidError struct{ error }

func (e InvalidError) Unwrap() error { return e.error }

// Convert reads an upload for the item and converts it like a file. If a team's or an edition's picture is fitted, it gets no further
// margin. Convert returns an InvalidError, or the error of the reader or the context.
func (i Item) Convert(ctx context.Context, upload io.Reader, fitted bool) (c Converted, err error) {
	r := i.role()
	limit, converter := r.converter()
	if r.isImage() {
		select {
		case converting <- struct{}{}:
			defer func() { <-converting }()
		case <-ctx.Done():
			return c, ctx.Err()
		}
	}
	data, err := readUpload(upload, limit)
	if err != nil {
		return c, err
	}
	switch {
	case r == teamsRole:
		var teams []Team
		teams, err = parseSavedTeams(data)
		c.Content, c.Teams = encodeTeams(teams), teamProtos(teams, true)
	case r == linksRole:
		c.Content, err = convertSavedLinks(data)
	case fitted && (r.isForTeams() || r.edition() != 0):
		c.Content, err = makeRound(ctx, data, teamSize)
	default:
		c.Content, err = converter(ctx, data)
	}
	if ctx.Err() != nil {
		return Converted{}, ctx.Err()
	}
	if tooLarge, ok := errors.AsType[costError](err); ok {
		err = errors.New(tooLarge.cause)
	}
	if err != nil {
		return Converted{}, InvalidError{err}
	}
	c.Wordmark = r == logoRole && isWordmark(c.Content)
	if r == accentRole {
		l := Look{Accent: string(c.Content)}
		c.Shades = gatewayv1.ColourShades_builder{Fill: l.Fill(), OnFill: l.TextOnFill(), OnLight: l.OnLight(), OnDark: l.OnDark()}.Build()
	}
	return c, nil
}

func readUpload(upload io.Reader, limit int64) ([]byte, error) {
	const small = 1 << 20
	var b bytes.Buffer
	n, err := b.ReadFrom(io.LimitReader(upload, min(limit+1, small)))
	if err == nil && n == small {
		b.Grow(int(limit) + 1 - small + bytes.MinRead) // growing in steps would allocate twice the limit
		_, err = b.ReadFrom(io.LimitReader(upload, limit+1-small))
	}
	switch {
	case err != nil:
		return nil, err
	case b.Len() == 0:
		return nil, InvalidError{errors.New("the file is empty: choose another one")}
	case int64(b.Len()) > limit && limit < small:
		return nil, InvalidError{fmt.Errorf("the text has more than %d bytes: shorten it", limit)}
	case int64(b.Len()) > limit:
		return nil, InvalidError{fmt.Errorf("the file is larger than %d MiB: save a smaller one", limit>>20)}
	}
	return b.Bytes(), nil
}
