// Package gate authenticates and authorises calls, using the access rules that each RPC declares in its .proto file. One [Gate] intercepts
// the calls of all protocols. A handler gets the authenticated [Caller] from [CallerOf].
package gate

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/retry"
	"pinfold/internal/security/access"
	"pinfold/internal/security/permit"
	"pinfold/internal/serve"
	accessv1 "pinfold/proto/pinfold/access/v1"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// Caller is who makes a call, as far as it was proved. The zero one has proved nothing.
type Caller struct {
	Token    *access.Token    // of a wearer's session
	LostPin  bool             // the pin of that session was reported lost by it: it may pair another one, export and erase, and nothing else
	Operator *access.Operator // an operator's
	Staff    bool             // the Operator is an enrolled staff member
	Gateway  bool             // a gateway of these Games
}

// Ends returns when the caller's token does, the zero time if there is none.
func (c Caller) Ends() time.Time {
	switch {
	case c.Token != nil:
		return c.Token.Ends
	case c.Operator != nil:
		return c.Operator.Ends
	}
	return time.Time{}
}

type callerKey struct{}

// WithCaller returns a context of a call by this caller.
func WithCaller(ctx context.Context, c Caller) context.Context {
	return context.WithValue(ctx, callerKey{}, c)
}

// CallerOf returns who makes the call with the context. It is the zero Caller where no Gate let it in.
func CallerOf(ctx context.Context) Caller {
	c, _ := ctx.Value(callerKey{}).(Caller)
	return c
}

// Gate lets in calls by the rules that their RPCs state. It implements serve.Gate.
type Gate struct {
	// Now is the clock by which a stream ends with its token. New sets the system clock.
	Now func() time.Time

	identify func(ctx context.Context, token string) (Caller, error)
	limit    func(ctx context.Context, c Caller, method string) (leave func(), err error)
	friends  func(ctx context.Context, wearer, other fact.WearerID, minSeq uint64) error
	methods  sync.Map // string -> method
}

// New returns a gate to which identify says who calls, by the token that the call brings, "" = none, and its context. Its
// errors are those that callers see. So are those of limit, which holds to bounds who may call, and is told when the call is over;
// nil = there are none. friends returns an error unless the two are friends now, as far as the log's sequence that the request names, 0 = any;
// nil = nobody is.
func New(
	identify func(ctx context.Context, token string) (Caller, error), limit func(ctx context.Context, c Caller, method string) (func(), error),
	friends func(ctx context.Context, wearer, other fact.WearerID, minSeq uint64) error,
) *Gate {
	if limit == nil {
		limit = func(context.Context, Caller, string) (func(), error) { return func() {}, nil }
	}
	if friends == nil {
		friends = func(_ context.Context, _, other fact.WearerID, _ uint64) error { return notOwn(other.String()) }
	}
	return &Gate{Now: time.Now, identify: identify, limit: limit, friends: friends}
}

// method is what a Gate goes by.
type method struct {
	rules   []accessv1.Rule
	lostPin bool // also for a session whose pin was reported lost
	streams bool
}

// ownKey is that of what may be asked for.
type ownKey struct{}

// own is the wearer who may ask for nobody else's, but for those of friends.
type own struct {
	wearer  fact.WearerID
	friends bool
}

// Enter implements serve.Gate.
func (g *Gate) Enter(ctx context.Context, name string) (context.Context, func(), error) {
	m, err := g.method(name)
	if err != nil {
		return nil, nil, refuse(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "%v", err)
	}
	token, err := bearer(ctx)
	if err != nil {
		return nil, nil, err
	}
	c, err := g.authorise(ctx, m, token)
	if err != nil {
		return nil, nil, err
	}
	leave, err := g.limit(ctx, c, name)
	if err != nil {
		return nil, nil, err
	}
	ctx = WithCaller(ctx, c)
	if token != "" {
		ctx = permit.With(ctx, func(ctx context.Context) error { _, err := g.authorise(ctx, m, token); return err })
	}
	if friends := m.rules[0] == accessv1.Rule_RULE_FRIEND; c.Operator == nil && (friends || m.rules[0] == accessv1.Rule_RULE_WEARER) {
		ctx = context.WithValue(ctx, ownKey{}, own{c.Token.Wearer, friends})
	}
	if !m.streams || c.Ends().IsZero() {
		return ctx, leave, nil
	}
	ctx, cancel := context.WithTimeoutCause(ctx, c.Ends().Sub(g.Now()), errLasted)
	if c.Operator != nil {
		ctx = g.whileEnrolled(ctx, token)
	}
	return ctx, func() { cancel(); leave() }, nil
}

// authorise returns the token's caller, or an error if they may not call the method now.
func (g *Gate) authorise(ctx context.Context, m method, token string) (Caller, error) {
	c, err := g.identify(ctx, token)
	if err != nil {
		return c, err
	}
	if c.LostPin && m.rules[0] != accessv1.Rule_RULE_ANYONE && !m.lostPin {
		return c, refuse(codes.PermissionDenied, gatewayv1.Reason_REASON_SESSION_ENDED,
			"session: its pin was reported lost: this session can only pair another pin, export or erase")
	}
	if !c.meets(m.rules) {
		if token == "" {
			return c, refuse(codes.Unauthenticated, gatewayv1.Reason_REASON_NO_TOKEN,
				"authorization: missing: want Bearer and the token of %s", wanted(m.rules))
		}
		return c, refuse(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "permission denied: %s", c.lacks(m.rules))
	}
	return c, nil
}

// RecheckInterval is how often the gate checks that the operator or staff member of an open stream has not been revoked.
const RecheckInterval = 250 * time.Millisecond

// whileEnrolled returns a context that also ends when the token is refused.
func (g *Gate) whileEnrolled(ctx context.Context, token string) context.Context {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		var refusal error
		for refusal == nil && retry.Sleep(ctx, RecheckInterval) {
			_, refusal = g.identify(ctx, token)
		}
		cancel(refusal)
	}()
	return ctx
}

// errLasted ends a stream. All have the same, since there are many.
var errLasted = refuse(codes.Unauthenticated, gatewayv1.Reason_REASON_TOKEN_EXPIRED,
	"the stream's token expired: call again with a new token")

func (g *Gate) method(name string) (method, error) {
	if known, ok := g.methods.Load(name); ok {
		return known.(method), nil
	}
	rules, err := access.RulesOf(name)
	if err != nil {
		return method{}, err
	}
	m := method{rules: rules}
	full := protoreflect.FullName(strings.Replace(strings.TrimPrefix(name, "/"), "/", ".", 1))
	if d, err := protoregistry.GlobalFiles.FindDescriptorByName(full); err == nil {
		if d, ok := d.(protoreflect.MethodDescriptor); ok {
			m.streams = d.IsStreamingServer() || d.IsStreamingClient()
			m.lostPin, _ = proto.GetExtension(d.Options(), accessv1.E_WithLostPin).(bool)
		}
	}
	g.methods.Store(name, m) // servers pass on those only that they have
	return m, nil
}

// meets reports whether the caller is one of those whom the rules let in. Whether what it asks for is its own, Ask checks.
func (c Caller) meets(rules []accessv1.Rule) bool {
	switch {
	case rules[0] == accessv1.Rule_RULE_ANYONE:
		return true
	case c.Token != nil:
		return rules[0] == accessv1.Rule_RULE_SESSION || rules[0] == accessv1.Rule_RULE_WEARER || rules[0] == accessv1.Rule_RULE_FRIEND
	case c.Gateway:
		return rules[0] == accessv1.Rule_RULE_GATEWAY
	}
	return c.Operator != nil && c.Operator.Meets(rules) // and nobody by a rule that is not known here
}

// lacks explains why the rules refuse the caller. It tells an operator which role is missing and how to get it.
func (c Caller) lacks(rules []accessv1.Rule) string {
	var missing []access.Role
	for _, rule := range rules {
		if slices.Contains(access.Roles(), access.Role(rule)) {
			missing = append(missing, access.Role(rule))
		}
	}
	if c.Staff {
		return "only " + wanted(rules) + " may do this: ask an organiser"
	}
	if c.Operator != nil && rules[0] == accessv1.Rule_RULE_ORGANISER {
		return fmt.Sprintf("want the token of %s; create one with: pinfold admin token --organiser --role %s --name %s",
			wanted(rules), joinRoles(c.Operator.Roles, ","), c.Operator.Name)
	}
	if c.Operator == nil || len(missing) == 0 {
		return "want the token of " + wanted(rules)
	}
	return fmt.Sprintf("want the token of an operator with the role %s, but this token has only %s; create one with: pinfold admin token --role %s --name %s",
		joinRoles(missing, " or "), joinRoles(c.Operator.Roles, " and "), joinRoles(append(slices.Clone(c.Operator.Roles), missing[0]), ","), c.Operator.Name)
}

func joinRoles(roles []access.Role, separator string) string {
	names := make([]string, len(roles))
	for i, role := range roles {
		names[i] = role.String()
	}
	return strings.Join(names, separator)
}

// wanted says whose token the rules want.
func wanted(rules []accessv1.Rule) string {
	switch rules[0] {
	case accessv1.Rule_RULE_SESSION, accessv1.Rule_RULE_WEARER, accessv1.Rule_RULE_FRIEND:
		return "a wearer's session"
	case accessv1.Rule_RULE_GATEWAY:
		return "a gateway"
	case accessv1.Rule_RULE_ORGANISER:
		return "an operator with the organiser permission"
	}
	var roles []string
	for _, r := range rules {
		roles = append(roles, access.Role(r).String())
	}
	return "an operator with the role " + strings.Join(roles, " or ")
}

// Ask implements serve.Gate. A request of a session that names no wearer asks for its own.
func (g *Gate) Ask(ctx context.Context, request any) error {
	asks, bound := ctx.Value(ownKey{}).(own)
	if !bound {
		return nil
	}
	r, ok := request.(interface {
		GetWearer() string
		SetWearer(wearer string)
	})
	if !ok {
		return refuse(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "%T has no wearer field to authorize against", request)
	}
	wearer := asks.wearer.String()
	if r.GetWearer() == "" {
		r.SetWearer(wearer)
	}
	switch {
	case r.GetWearer() == wearer:
		return nil
	case !asks.friends:
		return notOwn(r.GetWearer())
	}
	other, err := serve.Wearer("wearer", r.GetWearer())
	if err != nil {
		return err
	}
	var minSeq uint64
	if r, ok := request.(interface{ GetMinSeq() uint64 }); ok {
		minSeq = r.GetMinSeq()
	}
	return g.friends(ctx, asks.wearer, other, minSeq)
}

func notOwn(wearer string) error {
	return refuse(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED,
		"wearer %.80q: want the session's own wearer, or omit the field", wearer)
}

const scheme = "bearer "

// bearer returns the token that a call brings, or "".
func bearer(ctx context.Context) (string, error) {
	said := metadata.ValueFromIncomingContext(ctx, "authorization")
	if len(said) == 0 {
		return "", nil
	}
	if len(said) > 1 || len(said[0]) <= len(scheme) || !strings.EqualFold(said[0][:len(scheme)], scheme) {
		return "", refuse(codes.Unauthenticated, gatewayv1.Reason_REASON_NO_TOKEN, "authorization: want exactly one header, with Bearer and a token")
	}
	return said[0][len(scheme):], nil
}

func refuse(code codes.Code, reason gatewayv1.Reason, format string, args ...any) error {
	return serve.Errorf(code, reason, format, args...)
}

// Open returns who brings a token: a wearer's session, an operator or a staff member. For a staff member, Operator has only ID and Ends,
// and the caller must look up the enrolment. The error is an *access.Error.
func Open(s access.Secrets, token, games string, epoch uint32, now time.Time) (Caller, error) {
	t, err := s.Tokens.Verify(token, games, epoch, now)
	if err == nil {
		return Caller{Token: &t}, nil
	}
	e, ok := errors.AsType[*access.Error](err)
	if ok && e.Field == "aud" {
		staff, err := s.Tokens.VerifyStaff(token, games, now)
		if err != nil {
			return Caller{}, err
		}
		return Caller{Operator: &access.Operator{ID: staff.Member, Ends: staff.Ends}, Staff: true}, nil
	}
	if !ok || e.Field != "kid" {
		return Caller{}, err
	}
	o, err := s.Operators.Verify(token, games, now)
	if err != nil {
		return Caller{}, err
	}
	return Caller{Operator: &o}, nil
}

// GatewaysOnly returns the gate of a service that takes calls of gateways: of those who bring the secret, "" = nobody does, or
// whom the connection itself shows to be one.
func GatewaysOnly(secret string, shown func(context.Context) bool) *Gate {
	return New(func(ctx context.Context, token string) (Caller, error) {
		known := secret != "" && subtle.ConstantTimeCompare([]byte(token), []byte(secret)) == 1
		return Caller{Gateway: known || shown != nil && shown(ctx)}, nil
	}, nil, nil)
}
