package files

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"google.golang.org/grpc/codes"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// list is the response of /invitations/read.
type list struct {
	Sheet     string              `json:"sheet,omitempty"`
	Labels    []string            `json:"labels,omitempty"`
	Columns   []attendees.Column  `json:"columns,omitempty"`
	Attendees []ticket            `json:"attendees,omitempty"`
	Cancelled []ticket            `json:"cancelled,omitempty"`
	Skipped   []attendees.Skipped `json:"skipped,omitempty"`
	Warnings  []string            `json:"warnings,omitempty"`
}

type ticket struct {
	Line     int               `json:"line"`
	Identity string            `json:"identity"`
	Alias    string            `json:"alias,omitempty"`
	Attendee attendees.Details `json:"attendee"`

	Comparison *comparison `json:"comparison,omitempty"`
}

func tickets(rows []attendees.Attendee) []ticket {
	converted := make([]ticket, len(rows))
	for i, a := range rows {
		converted[i] = ticket{Line: a.Line, Identity: a.Identity, Alias: a.Alias, Attendee: a.Details}
	}
	return converted
}

// readList parses the attendee list in the body. If the query asks for it, it also compares the list with the invitations.
func (s *routes) readList(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	overrides, err := attendees.ParseOverrides(query["column"])
	if err != nil {
		return serve.Malformed("query", err)
	}
	statuses, err := attendees.ParseStatuses(query["status"])
	if err != nil {
		return serve.Malformed("query", err)
	}
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return badBody(err)
	}
	ctx, cancel := serve.ForUpload(r.Context())
	defer cancel()
	options := attendees.Options{
		Columns: overrides, Statuses: statuses, Sheet: query.Get("sheet"), MaxRows: maxInvitations, MaxBytes: maxListBytes, Stop: serve.Stop(ctx),
	}
	read, err := attendees.Parse(data, options)
	if errors.Is(err, attendees.ErrTooManyRows) {
		return tooLarge(maxInvitations, "rows")
	}
	labels := attendees.Labels(data, options)
	if err := options.Stop(); err != nil {
		return err
	}
	if err != nil {
		// With the labels, the operator can choose the columns that were not detected.
		encoded, _ := json.Marshal(labels) // strings always marshal
		return serve.ErrorTelling(map[string]string{"labels": string(encoded)}, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%v", err)
	}
	response := list{
		Sheet: read.Sheet, Labels: labels, Columns: read.Columns, Attendees: tickets(read.Attendees), Cancelled: tickets(read.Cancelled),
		Skipped: read.Skipped, Warnings: notice.Strings(read.Notices),
	}
	if query.Get("compare") == "true" {
		compared, err := s.compare(ctx, read)
		if err != nil {
			return err
		}
		response.addComparison(compared)
	}
	w.Header().Set("Content-Type", "application/json")
	return started(json.NewEncoder(w).Encode(response))
}
