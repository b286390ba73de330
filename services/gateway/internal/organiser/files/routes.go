// Package files serves the file conversions that the board (the operators' web page) needs. It converts an attendee list to JSON,
// invitations to CSV or printable slips, and a badge to an image. The handlers store nothing. They use plain HTTP instead of gRPC, because
// the files can exceed the size limit of an RPC.
package files

import (
	"errors"
	"net/http"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// The limits of a request. web/board/pages/guests/import.js and deploy/proxy/nginx.conf repeat them.
const (
	maxListBytes        = 16 << 20
	maxInvitations      = 25_000
	maxInvitationsBytes = 32 << 20 // enough for maxInvitations with the longest details

	queueTime  = 20 * time.Second
	uploadTime = 2 * time.Minute
)

type routes struct {
	event   func() *brand.Event
	compare CompareFunc
	design  DesignFunc
	turn    chan struct{} // admits one request at a time, which bounds memory
}

// Add adds the routes. They have the access rule and the rate limit of CreateInvitations, or of FindBadges for a badge.
func Add(mux *http.ServeMux, gate serve.Gate, event func() *brand.Event, compare CompareFunc, design DesignFunc) {
	s := &routes{event: event, compare: compare, design: design, turn: make(chan struct{}, 1)}
	add := func(path string, limit int64, handle func(http.ResponseWriter, *http.Request) error) {
		mux.Handle("POST /invitations/"+path, serve.Route(gate, gatewayv1.InvitationService_CreateInvitations_FullMethodName,
			func(w http.ResponseWriter, r *http.Request) error { return s.inTurn(w, r, limit, handle) }))
	}
	add("read", maxListBytes, s.readList)
	add("csv", maxInvitationsBytes, writeCSV)
	add("slips", maxInvitationsBytes, s.writeSlips)
	mux.Handle("POST /invitations/badge", serve.Route(gate, gatewayv1.BadgeService_FindBadges_FullMethodName, s.writeBadge))
}

// inTurn handles a request after the others, with a limited body.
func (s *routes) inTurn(w http.ResponseWriter, r *http.Request, limit int64, handle func(http.ResponseWriter, *http.Request) error) error {
	if r.ContentLength > limit {
		return tooLarge(limit>>20, "MiB")
	}
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
	case <-time.After(queueTime):
		return status.Error(codes.Unavailable, "the gateway is busy with another file: try again shortly")
	case <-r.Context().Done():
		return status.FromContextError(r.Context().Err()).Err()
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(uploadTime)) // if this fails, the shorter default applies
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	return handle(w, r)
}

func tooLarge(limit int64, unit string) error {
	return serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
		`the upload exceeds the limit of %d %s: use "pinfold admin invite" instead`, limit, unit)
}

// badBody returns the error for a body that could not be read or decoded.
func badBody(err error) error {
	if over, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return tooLarge(over.Limit>>20, "MiB")
	}
	return serve.Malformed("request body", err)
}
