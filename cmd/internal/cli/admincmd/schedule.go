package admincmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"google.golang.org/grpc/status"

	"pinfold/client"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

var scheduleWarnings = map[string]string{
	"past":        "its new time has passed",
	"has_copies":  "attendees have copies; change its days on the board",
	"outside":     "outside the new dates",
	"unavailable": "series and places cannot be read; check them on the board afterwards",
}

// printSchedule lists what a change of the dates does to announcements, series and places.
func printSchedule(ctx context.Context, w io.Writer, o *client.Operator, change *gatewayv1.AdoptRulesRequest) {
	preview, err := gatewayv1.NewOperatorServiceClient(o).GetRules(ctx, gatewayv1.GetRulesRequest_builder{Preview: change}.Build())
	if err != nil {
		fmt.Fprintln(w, "Cannot list what depends on the dates:", status.Convert(err).Message())
	}
	items := preview.GetSchedule()
	if len(items) > 0 {
		fmt.Fprintln(w, "Schedule (in local time):")
	}
	for _, item := range items {
		line := item.GetKind()
		if item.GetSeries() != 0 {
			line += fmt.Sprint(" ", item.GetSeries())
		}
		if item.GetName() != "" {
			line += fmt.Sprintf(" %.60q", item.GetName())
		}
		switch {
		case item.GetBefore() == "" && item.GetAfter() == "":
		case item.GetMoves():
			line += ": " + scheduleTime(item.GetBefore()) + " -> " + scheduleTime(item.GetAfter())
		default:
			line += ": stays " + scheduleTime(item.GetAfter())
		}
		if code := item.GetWarning(); code != "" {
			line += " (" + cmp.Or(scheduleWarnings[code], code) + ")"
		}
		fmt.Fprintln(w, " ", line)
	}
}

func scheduleTime(value string) string {
	if first, last, isRange := strings.Cut(value, "/"); isRange {
		return cmp.Or(first, "opening") + " to " + cmp.Or(last, "closing")
	}
	return cmp.Or(value, "none")
}
