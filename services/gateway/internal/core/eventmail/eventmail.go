// Package eventmail sends the event's mail. It has the SMTP settings in force, the saved invitation texts and the gateway's outbox.
package eventmail

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"time"

	"google.golang.org/grpc/codes"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/serve"
	"pinfold/internal/storage/fold"
	"pinfold/internal/vault/staffstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// Options holds the dependencies of a Service.
type Options struct {
	*guestlist.List
	Look   func() brand.Look
	Flags  mailing.Flags
	Staff  func() staffstore.List
	Runner *fold.Runner // of the gateway's fold
}

// Service is one gateway's access to the event's mail server.
type Service struct {
	Options
	// Outbox submits all the mail of this gateway.
	Outbox *mailing.Outbox

	availability availability
}

// New returns a Service.
func New(o Options) *Service {
	return &Service{Options: o, Outbox: &mailing.Outbox{Second: o.Flags.Delay / (2 * 60)}}
}

// PollInterval is how often senders look for changes in the vault.
const PollInterval = 200 * time.Millisecond

var addressPattern = regexp.MustCompile(`[^\s<>]+@[^\s<>]+`)

// WithoutAddresses prepares a problem for storage, where erasure would not remove an address.
func WithoutAddresses(problem *gatewayv1.Notice) *gatewayv1.Notice {
	if problem != nil {
		problem.SetText(addressPattern.ReplaceAllString(problem.GetText(), "address"))
	}
	return problem
}

// TestTimeout leaves time to report a silent SMTP server before the call's deadline.
const TestTimeout = 12 * time.Second

// ProblemOf returns an error about mail in the form that the board shows.
func ProblemOf(err error) *gatewayv1.Notice { return notice.Of(err, "mail_failed").Proto() }

// Invalid returns the error for a value that a form shows beside its field. The metadata also has the code and the values of a notice.
func Invalid(field string, err error) error {
	metadata := map[string]string{"field": field}
	if n, ok := errors.AsType[notice.Notice](err); ok {
		metadata["notice"] = n.Code
		maps.Copy(metadata, n.Proto().GetValues())
	}
	return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%s: %v", field, err)
}

// Mistake is [Invalid] for a text that the board translates by its code.
func Mistake(field, code, format string, args ...any) error {
	return Invalid(field, notice.Notice{Code: code, Text: fmt.Sprintf(format, args...)})
}
