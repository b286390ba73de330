package serve

import (
	"context"
	"log/slog"
	"regexp"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// pathOrQuoted matches a quoted value, or the start of an absolute path as its group 1.
var pathOrQuoted = regexp.MustCompile(`"(?:\\.|[^"\\])*"|(?:^|[\s(\[='])(/[^\s/]|[A-Za-z]:\\|\\\\\w)`)

// quotedPath matches a quoted value that is an absolute path, as in the errors of NATS.
var quotedPath = regexp.MustCompile(`^"(?:/[^\s/"]|[A-Za-z]:\\|\\\\\\\\\w)`)

// rpcName matches the full name of an RPC, which looks like a path.
var rpcName = regexp.MustCompile(`^/(?:pinfold|grpc)\.[\w.]+/[A-Z]`)

// splitAtPath splits a message before the clause that contains its first server path. Everything from there on is private, because a path
// may contain spaces, and what follows describes the file. private is "" if there is no path. If quotesInput is set, quoted
// values are the caller's own input, and never count as server paths.
func splitAtPath(message string, quotesInput bool) (public, private string) {
	if !strings.ContainsAny(message, `/\`) {
		return message, ""
	}
	for _, match := range pathOrQuoted.FindAllStringSubmatchIndex(message, -1) {
		at := match[2]
		if !quotesInput && quotedPath.MatchString(message[match[0]:]) {
			at = match[0] + 1
		}
		if at >= 0 && !rpcName.MatchString(message[at:]) {
			clause := strings.LastIndex(message[:at], ": ")
			if clause < 0 {
				return "", message
			}
			return message[:clause+2], message[clause+2:]
		}
	}
	return message, ""
}

// WithoutPaths returns a message that may leave the server: it ends before the first server path. Errors of calls, streams and routes get
// this treatment automatically, so use it only for texts inside responses.
func WithoutPaths(message string) string {
	public, private := splitAtPath(message, false)
	if private == "" {
		return message
	}
	return public + seeServer
}

// seeServer replaces the private part of a message.
const seeServer = "details are in the server's log or status"

// outbound prepares errors for callers. All errors of a server's calls, streams and routes pass through it.
type outbound struct {
	logger *slog.Logger
	logged rate.Sometimes // any caller can repeat a call that fails
}

func newOutbound(logger *slog.Logger) *outbound {
	return &outbound{logger: logger, logged: rate.Sometimes{First: 10, Interval: time.Second}}
}

// public returns the error without server paths, and cut to maxErrorText. It logs what it removes.
func (o *outbound) public(method string, err error) error {
	if err == nil {
		return nil
	}
	s := statusOf(err)
	if public, private := splitAtPath(s.Message(), s.Code() == codes.InvalidArgument); private != "" {
		if o != nil { // the public part may name a wearer, so it is not logged
			o.logged.Do(func() { o.logger.Error("a call failed", "method", method, "error", private) })
		}
		p := s.Proto()
		p.Message = public + seeServer
		err = status.FromProto(p).Err()
	}
	return short(err)
}

// outboundKey is the context key by which a Route finds the outbound of the server that it is part of.
type outboundKey struct{}

// outboundOf returns nil outside a server. A nil outbound logs nothing.
func outboundOf(ctx context.Context) *outbound {
	o, _ := ctx.Value(outboundKey{}).(*outbound)
	return o
}
