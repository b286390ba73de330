package admincmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"text/tabwriter"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"

	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/rules"
	"pinfold/internal/input/typed"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type adminRulesCommand struct {
	File         cmdutil.RulesFile `arg:"" optional:"" help:"Rules file to apply from now on (see docs/reference/rules.md). If omitted, the current rules are shown."`
	KeepSchedule bool              `help:"Leave scheduled announcements, series and places as they are. By default, they move with the opening." env:"-"`
	operatorFlags
	cmdutil.YesFlag
}

func (c *adminRulesCommand) Run(s *cmdutil.Env) error {
	if c.File == "" {
		var now *gatewayv1.GetRulesResponse
		if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
			now, err = o.Rules(ctx)
			return err
		}); err != nil {
			return err
		}
		return printRulesInForce(s, now)
	}
	next, err := cmdutil.ReadRules(string(c.File))
	if err != nil {
		return err
	}
	return adopt(s, c.operatorFlags, c.YesFlag, c.KeepSchedule, func(*gatewayv1.GetRulesResponse, fact.Rules) (fact.Rules, error) { return next, nil })
}

// adopt puts the rules into force that next makes of those in force, once it was shown what differs.
func adopt(s *cmdutil.Env, f operatorFlags, yes cmdutil.YesFlag, keepSchedule bool, next func(*gatewayv1.GetRulesResponse, fact.Rules) (fact.Rules, error)) error {
	var done *gatewayv1.ActResponse
	if err := f.call(s, func(ctx context.Context, o *client.Operator) error {
		now, err := o.Rules(ctx)
		if err != nil {
			return err
		}
		inForce, err := eventlog.RulesFromProto(now.GetRules())
		if err != nil {
			return err
		}
		to, err := next(now, inForce)
		if err != nil {
			return err
		}
		if differ := rules.Differences(inForce, to, math.MaxInt64); len(differ) > 0 {
			fmt.Fprintf(s.Stderr, "Changes (rule: current value, new value):\n  %s\n", strings.Join(differ, "\n  "))
			printSchedule(ctx, s.Stderr, o, gatewayv1.AdoptRulesRequest_builder{Rules: eventlog.RulesToProto(to), KeepSchedule: keepSchedule}.Build())
			if err := yes.Confirm(s, "These rules will apply from now on. Results decided under them cannot be undone.", "yes"); err != nil {
				return err
			}
		}
		apply := o.AdoptRules
		if keepSchedule {
			apply = o.AdoptRulesKeepingSchedule
		}
		done, err = apply(ctx, eventlog.RulesToProto(to), now.GetSeq())
		return err
	}); err != nil {
		return err
	}
	return printAct(s, done)
}

func printRulesInForce(s *cmdutil.Env, now *gatewayv1.GetRulesResponse) error {
	if s.Output == "json" {
		text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(now)
		if err != nil {
			return err
		}
		return s.PrintJSON(json.RawMessage(text))
	}
	r, err := eventlog.RulesFromProto(now.GetRules())
	if err != nil {
		return err
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "adopted\tat sequence %d\n", now.GetSeq())
	fmt.Fprintf(w, "log's time\t%s\n", cmdutil.Zone(r.Zone).Format(now.GetLogTimeMs()))
	fmt.Fprintf(w, "gateway's time\t%s\n", cmdutil.Zone(r.Zone).Format(now.GetTimeMs()))
	printRules(w, r, "")
	return w.Flush()
}

type adminWindDownCommand struct {
	Finish bool `help:"End all sessions, and destroy all contact cards and invitations, and their encryption keys. The Games must be closed, and the grace period for late uploads must be over." env:"-"`
	operatorFlags
	cmdutil.YesFlag
}

func (c *adminWindDownCommand) Run(s *cmdutil.Env) error {
	if c.Finish {
		return c.finish(s)
	}
	return adopt(s, c.operatorFlags, c.YesFlag, false, func(now *gatewayv1.GetRulesResponse, r fact.Rules) (fact.Rules, error) {
		at := fact.UnixMilli(now.GetTimeMs())
		if r.Closes != 0 && r.Closes <= at {
			return r, fmt.Errorf("the Games already closed at %s: run this command with --finish after %s", rules.FormatTime(r.Zone, r.Closes), graceEnd(r))
		}
		r.Closes = at
		return r, rules.Check(r)
	})
}

func (c *adminWindDownCommand) finish(s *cmdutil.Env) error {
	c.warnOfUnsentMail(s)
	if err := c.Confirm(s, "All sessions will end, and all cards and invitations, and their keys, will be destroyed.", "yes"); err != nil {
		return err
	}
	var sessions, cards int
	var tooEarly error
	if err := c.call(s, func(ctx context.Context, o *client.Operator) (err error) {
		if sessions, cards, err = o.Finish(ctx); status.Code(err) == codes.FailedPrecondition {
			tooEarly = explainWait(ctx, o)
		}
		return err
	}); err != nil {
		return cmp.Or(tooEarly, err)
	}
	c.warnOfKeyCopy(s)
	if s.Output == "json" {
		return s.PrintJSON(map[string]int{"sessions": sessions, "cards": cards})
	}
	_, err := fmt.Fprintf(s.Stdout, "%d sessions ended, %d cards destroyed\n", sessions, cards)
	return err
}

// warnOfUnsentMail ignores errors: an older gateway lacks the call, and the finish reports the others.
func (c *adminWindDownCommand) warnOfUnsentMail(s *cmdutil.Env) {
	_ = c.call(s, func(ctx context.Context, o *client.Operator) error {
		mail, err := gatewayv1.NewAttendeeMailServiceClient(o).GetAttendeeMail(ctx, &gatewayv1.GetAttendeeMailRequest{})
		if n := mail.GetContactsWaiting(); n > 0 {
			fmt.Fprintf(s.Stderr, "Warning: attendees who are still waiting for their contacts by mail: %d. After the finish, they will not get them. %s\n",
				n, cmp.Or(mail.GetProblem().GetText(), "The board's Mail page shows the progress."))
		}
		return err
	})
}

// warnOfKeyCopy ignores errors, because the finish has succeeded.
func (c *adminWindDownCommand) warnOfKeyCopy(s *cmdutil.Env) {
	_ = c.call(s, func(ctx context.Context, o *client.Operator) error {
		life, err := gatewayv1.NewResultServiceClient(o).GetLifecycle(ctx, &gatewayv1.GetLifecycleRequest{})
		if life.GetKeyCopySurvives() {
			fmt.Fprintln(s.Stderr, "Warning: the key copy was unavailable, so it still decrypts the names, cards and mail password in earlier backups. "+
				`Mount its disk. In a cluster, then run "pinfold vault turn".`)
		}
		return err
	})
}

// explainWait returns an error that says until when to wait if the Games are in their grace period, and otherwise nil.
func explainWait(ctx context.Context, o *client.Operator) error {
	if now, err := o.Rules(ctx); err == nil {
		at := fact.UnixMilli(now.GetTimeMs())
		if r, err := eventlog.RulesFromProto(now.GetRules()); err == nil && r.Closes != 0 && r.Closes <= at && at <= r.Closes.Add(r.UploadGrace) {
			return fmt.Errorf("nothing was done, because phones may still upload taps: wait until %s, then repeat this command", graceEnd(r))
		}
	}
	return nil
}

// graceEnd returns a time by which the grace period is over in the log too, whose time advances once a minute.
func graceEnd(r fact.Rules) string {
	const minute = 60_000
	return rules.FormatTime(r.Zone, (r.Closes.Add(r.UploadGrace)/minute+2)*minute)
}

type adminCorrectTimeCommand struct {
	Time instant `arg:"" help:"Time to set, such as 2021-07-23T11:00:00Z. Give 'now' to use the gateway's clock." placeholder:"TIME|now"`
	operatorFlags
	cmdutil.YesFlag
}

// instant is a moment; the zero one is now.
type instant client.UnixMilli

// UnmarshalText reads a time, or now. A date without a time of day is refused.
func (i *instant) UnmarshalText(text []byte) error {
	if string(text) == "now" {
		return nil
	}
	t, err := typed.Start(string(text), time.Local)
	if _, notDate := typed.Date(string(text)); err != nil || notDate == nil || t.UnixMilli() <= 0 {
		return fmt.Errorf("%.80q: want a time such as 2021-07-23T11:00:00Z, or now", text)
	}
	*i = instant(t.UnixMilli())
	return nil
}

func (c *adminCorrectTimeCommand) Run(s *cmdutil.Env) error {
	zone := c.outputZone(s)
	var before, now client.UnixMilli
	if err := c.call(s, func(ctx context.Context, o *client.Operator) error {
		is, err := o.Rules(ctx)
		if err != nil {
			return err
		}
		to := client.UnixMilli(c.Time)
		if to == 0 {
			to = client.UnixMilli(is.GetTimeMs())
		}
		what := fmt.Sprintf("The log's time will be set to %s (currently %s). Anything that has already expired stays expired.",
			zone.Format(int64(to)), zone.Format(is.GetLogTimeMs()))
		if err := c.Confirm(s, what, "yes"); err != nil {
			return err
		}
		before, now, err = o.CorrectTime(ctx, to)
		return err
	}); err != nil {
		return err
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]string{"before": before.String(), "now": now.String()})
	}
	_, err := fmt.Fprintf(s.Stdout, "before  %s\nnow     %s\n", zone.Format(int64(before)), zone.Format(int64(now)))
	return err
}
