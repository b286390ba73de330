package access

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
)

// The deny list has a token id on each line, and comments that begin with #. Earlier releases refuse any other line, so what an id
// cannot express is in a comment that begins with denialPrefix:
//
//	#pinfold: name=desk-1 until=2027-03-01T09:30:00Z imports=void
const denialPrefix = "#pinfold:"

// Denial revokes one operator token, or all tokens that were issued under a name before a time. It also voids the one-time codes
// that those tokens issued.
type Denial struct {
	Token TokenID // zero to revoke by name
	// With a Token, these three are optional. They select the codes of earlier releases, which record a name and no token.
	Name        string
	From, Until time.Time
	Imports     Imports
}

// Imports says what a Denial does to the invitations that its tokens imported from a list.
type Imports string

// The latest choice applies. If no denial makes one, the invitations are kept.
const (
	KeepImports Imports = "keep"
	VoidImports Imports = "void"
)

// Issuer is what a one-time code records about the token that issued it.
type Issuer struct {
	Name  string
	Token TokenID   // zero if an earlier release stored the code
	At    time.Time // when the token was issued; without a Token, when the code was
}

// Covers reports whether the denial applies to the issuer.
func (d Denial) Covers(i Issuer) bool {
	if d.Token != (TokenID{}) && i.Token != (TokenID{}) {
		return d.Token == i.Token
	}
	return d.Name != "" && d.Name == i.Name && !i.At.Before(d.From) && i.At.Before(d.Until)
}

// Denials is the deny list, oldest first.
type Denials []Denial

// Check reports whether the issuer is denied, and whether its imported invitations are void too.
func (list Denials) Check(i Issuer) (denied, imports bool) {
	for _, d := range list {
		if !d.Covers(i) {
			continue
		}
		if denied = true; d.Imports != "" {
			imports = d.Imports == VoidImports
		}
	}
	return denied, imports
}

// lines returns the denial as it appears in the deny list.
func (d Denial) lines() string {
	var id, details string
	if d.Token != (TokenID{}) {
		id = d.Token.String() + "\n"
	}
	if d != (Denial{Token: d.Token}) {
		details = denialPrefix
		for _, field := range [][2]string{
			{"token", strings.TrimSpace(id)}, {"name", d.Name}, {"from", optionalClock(d.From)}, {"until", optionalClock(d.Until)}, {"imports", string(d.Imports)},
		} {
			if field[1] != "" {
				details += " " + field[0] + "=" + field[1]
			}
		}
		details += "\n"
	}
	return id + details
}

func optionalClock(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return clock(t)
}

func parseDenials(text string) (list Denials, err error) {
	n := 0
	for line := range strings.Lines(tidy(text)) {
		n++
		var d Denial
		line = strings.ToLower(strings.TrimSpace(line))
		switch fields, detailed := strings.CutPrefix(line, denialPrefix); {
		case detailed:
			d, err = parseDenial(fields)
		case line == "" || strings.HasPrefix(line, "#"):
			continue
		default:
			d.Token, err = ParseTokenID(line)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		list = append(list, d)
	}
	return list, nil
}

// parseDenial ignores unknown keys, which a later release may add.
func parseDenial(fields string) (d Denial, err error) {
	for field := range strings.FieldsSeq(fields) {
		switch key, value, _ := strings.Cut(field, "="); key {
		case "token":
			d.Token, err = ParseTokenID(value)
		case "name":
			d.Name, err = value, fact.CheckOperator(value)
		case "from":
			d.From, err = parseClock(value)
		case "until":
			d.Until, err = parseClock(value)
		case "imports":
			if d.Imports = Imports(value); d.Imports != KeepImports && d.Imports != VoidImports {
				err = fmt.Errorf("imports %s: want keep or void", quoted(value))
			}
		}
		if err != nil {
			return d, err
		}
	}
	if d.Token == (TokenID{}) && (d.Name == "" || d.Until.IsZero()) {
		return d, errors.New("want token=ID, or name=NAME and until=TIME")
	}
	return d, nil
}

func parseClock(text string) (time.Time, error) {
	t, err := time.Parse("2006-01-02T15:04:05Z", strings.ToUpper(text))
	if err != nil {
		return t, fmt.Errorf("time %s: want a UTC time such as 2027-03-01T09:30:00Z", quoted(text))
	}
	return t.Truncate(time.Second), nil
}

// ReadDenials reads the deny list of a secrets directory.
func ReadDenials(folder string) (Denials, error) {
	_, list, err := readDenials(filepath.Join(folder, deniedFile))
	return list, err
}

func readDenials(path string) (saved string, list Denials, err error) {
	text, err := file.ReadPrivate(path, maxSecret)
	if err != nil {
		return "", nil, err
	}
	if list, err = parseDenials(string(text)); err != nil {
		return "", nil, fmt.Errorf("%s: %w", path, err)
	}
	return string(text), list, nil
}

// Deny adds denials to the deny list of a secrets directory. Gateways apply them within seconds.
func Deny(folder string, denials ...Denial) error {
	path := filepath.Join(folder, deniedFile)
	saved, list, err := readDenials(path)
	if err != nil {
		return err
	}
	added := ""
	for _, d := range denials {
		if d.Imports != "" || !slices.Contains(list, d) { // a repeated choice may override a later one
			added += d.lines()
		}
	}
	switch normal := tidy(saved); {
	case added == "":
		return nil
	case len(normal)+len(added) > maxSecret:
		return fmt.Errorf("%s would exceed %d bytes, and gateways could not read it: delete its oldest lines", path, maxSecret)
	case normal != saved: // an editor has saved it in another form
		return file.Replace(path, 0o600, func(w io.Writer) error { _, err := io.WriteString(w, normal+added); return err })
	}
	return file.Append(path, int64(len(saved)), int64(len(saved)), []byte(added))
}

// issuedFile records the ids and names of the tokens that were signed with the key in a secrets directory. It has the format of the
// deny list. Gateways do not read it.
const issuedFile = "operator.issued"

// Denial returns the denial of this one token.
func (o Operator) Denial() Denial {
	if o.Name == "" {
		return Denial{Token: o.ID}
	}
	return Denial{Token: o.ID, Name: o.Name, From: o.Issued.Add(-ClockTolerance).Truncate(time.Second).UTC(), Until: o.Ends.UTC()}
}

// RecordIssued records a token beside the key that signed it, if that key is in the caller's own secrets directory.
func RecordIssued(keyPath string, o Operator) error {
	folder := filepath.Dir(keyPath)
	if _, err := file.ReadPrivate(filepath.Join(folder, deniedFile), maxSecret); err != nil {
		return nil //nolint:nilerr // the key is kept elsewhere, or belongs to another user
	}
	f, err := os.OpenFile(filepath.Join(folder, issuedFile), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, details, _ := strings.Cut(o.Denial().lines(), "\n")
	_, err = io.WriteString(f, details)
	return errors.Join(err, f.Close())
}

// ReadIssued returns the denials that would revoke the recorded tokens. The record is only an aid, so it may be missing, and
// invalid lines are skipped.
func ReadIssued(folder string) (issued Denials, err error) {
	const maxIssued = 64 << 20
	text, err := file.ReadPrivate(filepath.Join(folder, issuedFile), maxIssued)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	for line := range strings.Lines(string(text)) {
		if one, err := parseDenials(line); err == nil {
			issued = append(issued, one...)
		}
	}
	return issued, nil
}
