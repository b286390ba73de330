package watch

import (
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// ReadTimeout limits one attempt to read watched data from a backend service.
const ReadTimeout = 10 * time.Second

// ErrStopping ends a stream when the gateway shuts down.
var ErrStopping = status.Error(codes.Unavailable, "the gateway is shutting down: start a new watch")
