package auditcmd

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"text/tabwriter"

	"golang.org/x/text/unicode/norm"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
)

// typedCopy matches an edition with an optional number, such as "110", "110/17", "110 #17" and "edition 110, No. 17 of 40".
var typedCopy = regexp.MustCompile(`^(?:edition\s*)?0*([1-9]\d{0,9})(?:(?:[\s/#:.,-]|no|n°)+0*([1-9]\d{0,9})(?:\s*(?:of|/)\s*\d+)?)?$`)

const copyRemedy = "--wearer WEARER --copy all lists a wearer's copies with their editions"

func normalise(typed string) string {
	return strings.ToLower(strings.TrimSpace(norm.NFKC.String(typed)))
}

// parseCopy reads a typedCopy. The number is 0 if there is only an edition.
func parseCopy(typed string) (c fact.Copy, ok bool) {
	parts := typedCopy.FindStringSubmatch(normalise(typed))
	if parts == nil {
		return c, false
	}
	edition, editionErr := strconv.ParseUint(parts[1], 10, 32)
	number, numberErr := strconv.ParseUint("0"+parts[2], 10, 32)
	return fact.Copy{Edition: fact.EditionID(edition), Number: uint32(number)}, editionErr == nil && numberErr == nil
}

// copyFilter parses --copy and --wearer.
func (c *auditExplainCommand) copyFilter() (filter audit.CopyFilter, err error) {
	if c.Medal != "" || c.Background != "" {
		return filter, errors.New("--copy cannot be used with --medal or --background: give one of them")
	}
	if c.Wearer != "" {
		if filter.Wearer, err = cmdutil.ParseWearerID(c.Wearer); err != nil {
			return filter, fmt.Errorf("--wearer: %w", err)
		}
	}
	if normalise(c.Copy) == "all" && c.Wearer != "" {
		return filter, nil
	}
	if typed, ok := parseCopy(c.Copy); ok {
		filter.Edition, filter.Number = typed.Edition, typed.Number
		return filter, nil
	}
	return filter, fmt.Errorf("--copy %.80q: want an edition and a number, such as 110/17, or an edition alone; %s", c.Copy, copyRemedy)
}

// listOwners prints the owners of the copies that --copy selects.
func (c *auditExplainCommand) listOwners(s *cmdutil.Env) error {
	filter, err := c.copyFilter()
	if err != nil {
		return err
	}
	source, err := c.source(s)
	if err != nil {
		return err
	}
	defer source.close()
	zone := source.followZone()
	copies, err := audit.Owners(s.Ctx, source.folded(s), filter)
	switch {
	case err != nil:
		return ClassifyError(err)
	case len(copies) == 0 && c.Wearer != "":
		return fmt.Errorf("--copy %.80q: wearer %v has never owned such a copy", c.Copy, filter.Wearer)
	case len(copies) == 0:
		return fmt.Errorf("--copy %.80q: the log has no such copy of edition %d; %s", c.Copy, filter.Edition, copyRemedy)
	case s.Output == "json":
		return s.PrintJSON(map[string][]audit.CopyHistory{"copies": copies})
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "copy\tnumber\tstored\tseq\tby\towner")
	for _, h := range copies {
		number := fmt.Sprintf("No. %d", h.Number)
		if h.Limit != 0 {
			number += fmt.Sprintf(" of %d", h.Limit)
		}
		for i, o := range h.Owners {
			state := ""
			switch {
			case i < len(h.Owners)-1:
			case h.Retired:
				state = " (erased: the copy is retired)"
			default:
				state = " (current)"
			}
			fmt.Fprintf(w, "%d/%d\t%s\t%s\t%d\t%s\t%s%s\n", h.Edition, h.Number, number, zone.Convert(o.Stored), o.Seq, o.By, o.Wearer, state)
		}
	}
	return w.Flush()
}
