package admincmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/input/typed"
	"pinfold/internal/platform/file"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
)

type adminDenyCommand struct {
	Target  string `arg:"" name:"token" help:"What to revoke: a desk's name, its sign-in link, a token, a token's ID, or a file containing a token or link. A name revokes all of that desk's tokens so far."`
	Secrets string `help:"Secrets directory that the gateways share." default:"pinfold-data/keys" type:"path" placeholder:"DIR"`
	Imports string `help:"What happens to the unused invitations that the desk imported from a list: 'keep' or 'void'. They are kept unless you void them. Repeat the command to change the choice." enum:",keep,void" default:"" env:"-" placeholder:"keep|void"`
	operatorFlags
}

// denyResult is the JSON output of "admin deny".
type denyResult struct {
	Denied string        `json:"denied"` // the token's id or the desk's name
	Codes  *revokedCodes `json:"codes,omitempty"`
}

func (c *adminDenyCommand) Run(s *cmdutil.Env) error {
	d, err := parseDenyTarget(c.Target)
	if err != nil {
		return err
	}
	issued, unread := access.ReadIssued(c.Secrets)
	if err := c.deny(s.Ctx, d, issued); err != nil {
		return err
	}
	if unread != nil {
		fmt.Fprintf(s.Stderr, "Warning: could not read the record of issued tokens: %v\n"+
			"Gateways and codes of earlier releases may not be covered. Fix the file, and repeat this command.\n", unread)
	}
	result := denyResult{Denied: d.Name}
	if d.Token != (access.TokenID{}) {
		result.Denied = d.Token.String()
	}
	if s.Output != "json" {
		if _, err := fmt.Fprintln(s.Stdout, result.Denied); err != nil {
			return err
		}
	}
	if result.Codes, err = c.listCodes(s, d); err == nil {
		result.Codes.print(s.Stderr, result.Denied)
	} else {
		c.printUnlisted(s.Stderr, result.Denied, err)
	}
	if d.Token == (access.TokenID{}) {
		warnOfUnknownName(s, d.Name, issued, result.Codes)
	}
	if s.Output == "json" {
		return s.PrintJSON(result)
	}
	return nil
}

// deny adds the denial to the deny list, with what the record of issued tokens knows about it.
func (c *adminDenyCommand) deny(ctx context.Context, d access.Denial, issued access.Denials) error {
	// Tokens record whole seconds. The denial includes the current second, and the command outlasts it, so that the next link works.
	now := time.Now()
	until := now.Truncate(time.Second).Add(time.Second).UTC()
	byName := d.Token == access.TokenID{}
	var tokens []access.Denial
	for _, one := range issued {
		switch {
		case one.Token == d.Token:
			d = one
		case byName && one.Name == d.Name && one.Until.After(now): // earlier releases refuse a token only by its id
			tokens = append(tokens, access.Denial{Token: one.Token})
		}
	}
	if d.Imports = access.Imports(c.Imports); byName {
		d.Until = until
		defer func() { retry.Sleep(ctx, time.Until(until)) }()
	}
	return access.Deny(c.Secrets, append(tokens, d)...)
}

var (
	// brokenID matches a token id with a digit missing, added or mistyped, which would otherwise pass for a name.
	brokenID = regexp.MustCompile(`^[0-9a-f]{24,}$|^[0-9a-z]{32}$`)
	// brokenToken matches text that must not be echoed in an error.
	brokenToken = regexp.MustCompile(`eyJ|://|token=|staff=`)
)

// parseDenyTarget returns the denial of the token that the text identifies, or a denial with only a name.
func parseDenyTarget(text string) (access.Denial, error) {
	const maxFile = 1 << 20
	if o, found := access.FindOperator(text); found {
		return o.Denial(), nil
	}
	if link, err := access.ParseStaffLink(text); err == nil && strings.Contains(text, access.StaffLinkPath) {
		return access.Denial{Token: link.ID()}, nil
	}
	id, notID := access.ParseTokenID(typed.ID(text))
	if notID == nil && id != (access.TokenID{}) {
		return access.Denial{Token: id}, nil
	}
	name := strings.Join(strings.Fields(strings.ToLower(norm.NFKC.String(text))), "-")
	isName := fact.CheckOperator(name) == nil && !brokenID.MatchString(name)
	saved, err := file.Read(text, maxFile)
	if o, found := access.FindOperator(string(saved)); found {
		return o.Denial(), nil
	}
	switch {
	case isName && !errors.Is(err, os.ErrPermission):
		return access.Denial{Name: name}, nil
	case err == nil:
		return access.Denial{}, fmt.Errorf("%s: the file contains no operator token or sign-in link", text)
	case brokenToken.MatchString(text):
		return access.Denial{}, errors.New("the link or token is incomplete: paste all of it in quotes, or give the desk's name")
	}
	return access.Denial{}, fmt.Errorf("want a desk's name, a sign-in link, a token, or a token id of 32 hex digits; reading it as a token file also failed: %w", err)
}

// warnOfUnknownName warns unless the record of issued tokens or the server's codes have the name.
func warnOfUnknownName(s *cmdutil.Env, name string, issued access.Denials, codes *revokedCodes) {
	var known []string
	for _, one := range issued {
		known = append(known, one.Name)
	}
	if codes != nil {
		known = append(known, codes.desks...)
	}
	if slices.Contains(known, name) {
		fmt.Fprintf(s.Stderr, "\nTo sign the desk in again, run: pinfold admin desk-link %s\nDo that last, because denying the name again also revokes the new link.\n", name)
		return
	}
	fmt.Fprintf(s.Stderr, "\nWarning: found no link or code of a desk named %q. If the name is mistyped, the desk still has access.\n", name)
	if slices.Sort(known); len(known) > 0 {
		fmt.Fprintln(s.Stderr, "Known desks:", strings.Join(slices.Compact(known), ", "))
	}
}
