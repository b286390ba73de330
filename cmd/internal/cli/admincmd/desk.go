package admincmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/cmd/internal/cli/invitecmd"
	"pinfold/internal/input/typed"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// whoFlags name a wearer, or somebody by a pin.
type whoFlags struct {
	Who string `arg:"" name:"pin-or-wearer" help:"Pin ID (16 hex digits), wearer ID (26 base32 characters), or the support ID shown in the wearer's app. The pin may be retired." placeholder:"PIN|WEARER"`
	operatorFlags
}

// Validate implements kong.Validatable.
func (f whoFlags) Validate() error {
	if !isWearerOrPin(f.Who) {
		return fmt.Errorf("%.80q: want a pin or support ID (16 hex digits), or a wearer ID (26 base32 characters)", f.Who)
	}
	return nil
}

func isWearerOrPin(text string) bool {
	_, wearerErr := cmdutil.ParseWearerID(text)
	_, pinErr := client.ParseSupportID(text)
	return wearerErr == nil || pinErr == nil
}

type adminFindCommand struct {
	Who []string `arg:"" help:"Pin ID, wearer ID or support ID. With the 'support' role, also words from a public name or organisation, or from the name, email address or ticket reference on an invitation."`
	operatorFlags
}

// Validate implements kong.Validatable.
func (c *adminFindCommand) Validate() error { return checkWords(c.Who) }

// foundReport is what there is of a wearer. Times are in milliseconds since the Unix epoch.
type foundReport struct {
	Wearer   string         `json:"wearer"` // empty = the pin is paired with nobody
	Erased   bool           `json:"erased"`
	Friends  uint32         `json:"friends"`
	Pins     []foundPin     `json:"pins"`
	Sessions []foundSession `json:"sessions"`

	Invitation *foundInvitation `json:"invitation,omitempty"` // only for the 'support' role
	Moderation *foundAccount    `json:"moderation,omitempty"` // likewise
}

// foundPin names the sequences of a pin's facts; 0 = there is none.
type foundPin struct {
	Pin        string `json:"pin"`
	Kind       string `json:"kind"` // hardware or software
	Registered uint64 `json:"registered"`
	Paired     uint64 `json:"paired"`
	Retired    uint64 `json:"retired"`
}

// state says in a word what the pin is good for.
func (p foundPin) state() string {
	switch {
	case p.Retired != 0:
		return "retired"
	case p.Paired == 0:
		return "paired with nobody"
	}
	return "worn"
}

type foundSession struct {
	Session string `json:"session"`
	Pin     string `json:"pin"`
	Made    int64  `json:"made_ms"`
	Used    int64  `json:"used_ms"`
}

// Run prints the wearer that an id names, or else the accounts and invitations that match the words.
func (c *adminFindCommand) Run(s *cmdutil.Env) error {
	who := strings.Join(c.Who, " ")
	var idErr error
	if isWearerOrPin(who) {
		idErr = c.showWearer(s, who)
		// A ticket reference can look like an id.
		if refused, ok := errors.AsType[*client.Error](idErr); !ok || !slices.Contains(unknownID, refused.Reason) {
			return idErr
		}
	}
	found, err := c.searchPeople(s, c.Who)
	switch {
	case err != nil:
		return cmp.Or(idErr, err)
	case s.Output == "json":
		return s.PrintJSON(found)
	}
	return found.print(s.Stdout)
}

// unknownID has the reasons for which FindWearer refuses an id that names nobody.
var unknownID = []gatewayv1.Reason{gatewayv1.Reason_REASON_UNKNOWN_PIN, gatewayv1.Reason_REASON_UNPAIRED_PIN}

func (c *adminFindCommand) showWearer(s *cmdutil.Env, who string) error {
	r := foundReport{Pins: []foundPin{}, Sessions: []foundSession{}}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		found, err := o.Find(ctx, who)
		r.Wearer, r.Erased, r.Friends = found.GetWearer(), found.GetErased(), found.GetFriends()
		for _, p := range found.GetPins() {
			kind := "hardware"
			if p.GetKind() == logv1.PinKind_PIN_KIND_SOFTWARE {
				kind = "software"
			}
			r.Pins = append(r.Pins, foundPin{p.GetPin(), kind, p.GetRegistered(), p.GetPaired(), p.GetRetired()})
		}
		for _, one := range found.GetSessions() {
			r.Sessions = append(r.Sessions, foundSession{one.GetId(), one.GetPin(), one.GetMadeMs(), one.GetUsedMs()})
		}
		if r.Wearer != "" && !r.Erased {
			r.Invitation, r.Moderation = invitationOf(ctx, s, o, r.Wearer), moderationOf(ctx, s, o, r.Wearer)
		}
		return err
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(r)
	}
	return printFound(s, r, c.outputZone(s))
}

// invitationOf returns the invitation with which a wearer joined, or nil. The lookup of the wearer succeeds without it: the token may
// have only the 'audit' role, and the gateway may be older or its vault unavailable.
func invitationOf(ctx context.Context, s *cmdutil.Env, o *client.Operator, wearer string) *foundInvitation {
	found, err := findInvitations(ctx, o, gatewayv1.FindInvitationsRequest_builder{Wearer: wearer})
	if code := status.Code(err); code != codes.OK && code != codes.PermissionDenied && code != codes.Unimplemented {
		fmt.Fprintf(s.Stderr, "The wearer's invitation cannot be shown: %v\n", invitecmd.CallError(err))
	}
	if len(found.Invitations) == 0 {
		return nil
	}
	return &found.Invitations[0]
}

func printFound(s *cmdutil.Env, r foundReport, zone cmdutil.Zone) error {
	switch {
	case r.Wearer == "":
		fmt.Fprint(s.Stdout, "No wearer: the pin is paired with nobody.\n\n")
	case r.Erased:
		fmt.Fprintf(s.Stdout, "Wearer %s, who was erased.\n\n", r.Wearer)
	default:
		fmt.Fprintf(s.Stdout, "Wearer %s, friends: %d.\n\n", r.Wearer, r.Friends)
	}
	if r.Invitation != nil {
		fmt.Fprintf(s.Stdout, "Joined with invitation %s.\n\n", r.Invitation)
	}
	if r.Moderation != nil {
		r.Moderation.printDetails(s.Stdout, zone)
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "pin\tkind\tstate")
	for _, p := range r.Pins {
		fmt.Fprintf(w, "%s\t%s\t%s\n", p.Pin, p.Kind, p.state())
	}
	if len(r.Sessions) > 0 {
		fmt.Fprintln(w, "\nsession\tpin\tmade\tlast used")
	}
	for _, one := range r.Sessions {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\n", one.Session, one.Pin, zone.Format(one.Made), zone.Format(one.Used))
	}
	return w.Flush()
}

type adminTimelineCommand struct {
	whoFlags
	Since string `help:"Show only recent history. Give a duration, such as 2d, or a date or time, such as '2021-07-23 20:00' in this machine's time zone." env:"-" placeholder:"DURATION|TIME"`
	Last  int    `help:"Maximum number of entries to show. The newest entry comes first." env:"-" default:"50"`
}

// Validate implements kong.Validatable.
func (c *adminTimelineCommand) Validate() error {
	_, err := c.since(time.Now())
	if c.Last < 1 {
		err = errors.Join(err, fmt.Errorf("--last=%d: want at least 1", c.Last))
	}
	return errors.Join(err, c.whoFlags.Validate())
}

// since returns from when on events are shown.
func (c *adminTimelineCommand) since(now time.Time) (time.Time, error) {
	if c.Since == "" {
		return time.Time{}, nil
	}
	t, err := typed.Since(c.Since, now)
	if err != nil {
		return t, fmt.Errorf("--since=%w", err)
	}
	return t, nil
}

// deskEvent is one line of a timeline.
type deskEvent struct {
	Seq        uint64 `json:"seq"`
	Stored     int64  `json:"stored_ms"` // milliseconds since the Unix epoch
	Kind       string `json:"kind"`      // tap, friendship, award, steps, pin or trading
	Text       string `json:"text"`
	Pin        string `json:"pin,omitempty"`
	Other      string `json:"other,omitempty"`
	Friendship uint64 `json:"friendship,omitempty"`
	Operator   string `json:"operator,omitempty"`
	Session    string `json:"session,omitempty"`
}

// Run prints what happened to a wearer, the newest first.
func (c *adminTimelineCommand) Run(s *cmdutil.Env) error {
	since, err := c.since(time.Now())
	if err != nil {
		return err
	}
	events := []deskEvent{}
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		for e, err := range o.Timeline(ctx, c.Who) {
			if err != nil {
				return err
			}
			if len(events) == c.Last || time.UnixMilli(e.GetStoredMs()).Before(since) {
				break
			}
			events = append(events, deskEventOf(e))
		}
		return nil
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string][]deskEvent{"events": events})
	}
	zone := c.outputZone(s)
	if !since.IsZero() { // it was typed in this machine's time zone
		fmt.Fprintf(s.Stderr, "Since %s\n", zone.Format(since.UnixMilli()))
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "stored\tseq\tabout\tpin\tother wearer\twhat happened")
	for _, e := range events {
		by := ""
		if e.Operator != "" {
			by = " (By " + e.Operator + ".)"
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\t%s%s\n", zone.Format(e.Stored), e.Seq, e.Kind, e.Pin, e.Other, e.Text, by)
	}
	return w.Flush()
}

func deskEventOf(e *gatewayv1.Event) deskEvent {
	return deskEvent{
		Seq: e.GetSeq(), Stored: e.GetStoredMs(), Kind: strings.ToLower(strings.TrimPrefix(e.GetKind().String(), "EVENT_KIND_")), Text: e.GetText(),
		Pin: e.GetPin(), Other: e.GetOther(), Friendship: e.GetFriendship(), Operator: e.GetOperator(), Session: e.GetSession(),
	}
}
