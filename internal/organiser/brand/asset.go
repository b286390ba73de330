package brand

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"pinfold/internal/input/text"
	"pinfold/internal/platform/destination"
	"pinfold/internal/platform/file"
)

const maxAccentSize, maxTeamsSize = 1024, 1 << 20

// asset is the converted content of the file for one role.
type asset struct {
	from    entry
	content []byte // if err is set, the last valid content
	err     error
}

// updated converts the file, unless it is the one that the asset was made from.
func (a asset) updated(r role, e entry) asset {
	same := a.from.path == e.path && a.from.Size() == e.Size() && a.from.ModTime().Equal(e.ModTime()) && a.from.Mode() == e.Mode()
	if same && !errors.Is(a.err, destination.ErrHung) {
		return a
	}
	content, err := convert(r, e)
	if err != nil {
		return asset{from: e, content: a.content, err: err}
	}
	return asset{from: e, content: content}
}

func convert(r role, e entry) ([]byte, error) {
	if !e.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file, or a broken link: replace it with a copy of the file", e.path)
	}
	if r.isImage() {
		converting <- struct{}{}
		defer func() { <-converting }()
	}
	limit, converter := r.converter()
	var data []byte
	err := destination.Call(context.Background(), filepath.Dir(e.path), func(context.Context) (err error) {
		data, err = file.Read(e.path, limit)
		return err
	})
	if _, tooLarge := errors.AsType[*file.TooLargeError](err); tooLarge {
		return nil, fmt.Errorf("%w: save a smaller file", err)
	} else if err != nil {
		return nil, err
	}
	if data, err = converter(context.Background(), data); err != nil {
		return nil, fmt.Errorf("%s: %w", e.path, err)
	}
	return data, nil
}

func (r role) isImage() bool {
	return r != accentRole && r != teamsRole && r != logoNameRole && r != linksRole
}

// converter returns the largest file for a role, and the function that converts it.
func (r role) converter() (limit int64, convert func(context.Context, []byte) ([]byte, error)) {
	switch {
	case r == logoRole:
		return maxFileSize, makeLogo
	case r == logoNameRole:
		return maxAccentSize, checkLogoName
	case r == accentRole:
		return maxAccentSize, makeAccent
	case r == linksRole:
		return maxLinksSize, convertLinksFile
	case r == teamsRole:
		return maxTeamsSize, checkTeams
	case r.isForTeams(), r.edition() != 0:
		return maxFileSize, makeTeamPicture
	}
	return maxFileSize, makePicture
}

// makeAccent converts a text file to "#rrggbb". An empty file sets no colour.
func makeAccent(_ context.Context, data []byte) ([]byte, error) {
	value, err := text.Decode(data)
	if value = strings.Trim(strings.TrimSpace(value), `"'; `); err != nil || value == "" {
		return nil, err
	}
	c, err := parseColour(value)
	return []byte(c.String()), err
}
