package brand

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"pinfold/internal/domain/fact"
)

// A role is what a file is used for: the logo, the accent colour, the team list, a team's picture, or the picture of the
// collectible with this id.
type role string

// No collectible's id contains a space.
const logoRole, accentRole role = "the logo", "the accent"

var (
	// readable lists the extensions of supported images. If two files have the same role, the earlier extension wins.
	readable = []string{".png", ".webp", ".jpg", ".jpeg", ".jfif", ".gif"}
	// imageExtensions adds formats that are unsupported. Such a file gets an error if it has a role and no readable file has the same.
	imageExtensions = slices.Concat(readable, []string{".svg", ".pdf", ".eps", ".ai", ".psd", ".heic", ".heif", ".avif", ".tif", ".tiff", ".bmp"})
	accentNames     = []string{"accent", "colour", "color"}
)

// entry is a file in a branding directory.
type entry struct {
	fs.FileInfo
	path string
}

func (e entry) extension() string { return strings.ToLower(filepath.Ext(e.path)) }

// stem returns the name without its extension. Windows hides extensions, so people often type a second one.
func (e entry) stem() string {
	name := strings.TrimSuffix(e.Name(), filepath.Ext(e.Name()))
	if second := filepath.Ext(name); strings.EqualFold(second, ".txt") || slices.Contains(readable, strings.ToLower(second)) {
		return strings.TrimSuffix(name, second)
	}
	return name
}

// assign finds the file for each role. It returns a warning for each image or directory that stays unused, and ignores other files.
func (l Listing) assign(collectibles []fact.Sport) (files map[role]entry, warnings []string) {
	files = map[role]entry{}
	for _, e := range l.entries {
		r, isImage := roleOf(e, collectibles), slices.Contains(readable, e.extension())
		switch first, taken := files[r]; {
		case isTeamDirectory(e): // assignTeamPictures reads it
		case e.IsDir():
			warnings = append(warnings, fmt.Sprintf("%s: subdirectories are not read: move its images to %s", e.path, l.dir))
		case r == "" && isImage:
			warnings = append(warnings, fmt.Sprintf("%s matches no background: name it logo, or after an id in the rules (%s)", e.path, someIDs(collectibles)))
		case taken && (isImage || !r.isImage()):
			warnings = append(warnings, fmt.Sprintf("%s is ignored because %s is used for %s: remove one of them", e.path, first.Name(), r))
		case r != "" && !taken:
			files[r] = e
		}
	}
	return files, warnings
}

// list returns the visible files and directories, in the order of imageExtensions. It follows symbolic links.
func list(dir string) ([]entry, error) {
	found, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("read the branding directory: %w: create it, or correct --branding", err)
	}
	var entries []entry
	for _, f := range found {
		if strings.HasPrefix(f.Name(), ".") || f.Name() == "__MACOSX" {
			continue
		}
		path := filepath.Join(dir, f.Name())
		info, err := os.Stat(path)
		if err != nil {
			info, err = f.Info() // a broken link, which is reported if it has a role
		}
		if err == nil {
			entries = append(entries, entry{info, path})
		}
	}
	slices.SortStableFunc(entries, func(a, b entry) int {
		return cmp.Compare(slices.Index(imageExtensions, a.extension()), slices.Index(imageExtensions, b.extension()))
	})
	return entries, nil
}

// roleOf returns the role that a file's name gives it, or "". An exact id takes precedence over an exact name, and that over a similar one.
func roleOf(e entry, collectibles []fact.Sport) role {
	stem := e.stem()
	isText := e.extension() == ".txt" || e.extension() == ""
	if isText && simplified(stem) == simplified(linksFile) {
		return linksRole
	}
	if isText && slices.Contains(accentNames, simplified(stem)) {
		return accentRole
	}
	if isTeamList(e) {
		return teamsRole
	}
	if !slices.Contains(imageExtensions, e.extension()) {
		return ""
	}
	if simplified(stem) == "logo" {
		return logoRole
	}
	exact := func(name string) bool { return strings.EqualFold(norm.NFC.String(name), norm.NFC.String(stem)) }
	similar := func(name string) bool { return simplified(name) == simplified(stem) }
	for _, matches := range []func(fact.Sport) bool{
		func(s fact.Sport) bool { return exact(s.ID) },
		func(s fact.Sport) bool { return slices.ContainsFunc([]string{s.English, s.Japanese, s.French}, exact) },
		func(s fact.Sport) bool {
			return slices.ContainsFunc([]string{s.ID, s.English, s.Japanese, s.French}, similar)
		},
	} {
		if i := slices.IndexFunc(collectibles, matches); i >= 0 && !slices.ContainsFunc(collectibles[i+1:], matches) {
			return role(collectibles[i].ID)
		}
	}
	return ""
}

// simplified drops case, accents, spaces and punctuation. A name without letters or digits stays as it is.
func simplified(name string) string {
	return cmp.Or(strings.Map(func(r rune) rune {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFKD.String(name)), name)
}

func someIDs(collectibles []fact.Sport) string {
	const limit = 10
	var ids []string
	for _, c := range collectibles {
		if len(ids) == limit {
			return strings.Join(ids, ", ") + ", ..."
		}
		ids = append(ids, c.ID)
	}
	return strings.Join(ids, ", ")
}
