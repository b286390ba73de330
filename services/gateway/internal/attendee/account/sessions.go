package account

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/security/access"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault"
	"pinfold/internal/vault/actstore"
	"pinfold/internal/vault/sessionstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway"
	"pinfold/services/gateway/internal/core/auth"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// BeginSession implements GatewayService.
func (h *Handler) BeginSession(ctx context.Context, req *gatewayv1.BeginSessionRequest) (*gatewayv1.Begun, error) {
	pin, app, err := parseBeginner(req.GetPin(), req.GetAppKey())
	if err != nil {
		return nil, err
	}
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error { _, err := gateway.Worn(r, pin); return err }); err != nil {
		return nil, h.explainRetired(ctx, pin, err)
	}
	return h.begin(h.Auth.NewTicket(access.Opening, pin, fact.WearerID{}, app))
}

// OpenSession implements GatewayService.
func (h *Handler) OpenSession(ctx context.Context, req *gatewayv1.ProveRequest) (*gatewayv1.Session, error) {
	one, err := h.Auth.ParseProof(req, access.Opening)
	if err != nil {
		return nil, err
	}
	caller := h.Callers.Tries(ctx)
	var wearer fact.WearerID
	if err := h.Barrier.Check(ctx, func(r kv.Reader) error {
		pin, err := gateway.CheckProof(r, caller, one.Proof, one.Signature)
		wearer = pin.Wearer
		return err
	}); err != nil {
		return nil, h.explainRetired(ctx, one.Pin, err)
	}
	return h.open(ctx, one, wearer)
}

// open opens the session of a verified proof, after finishing any interrupted move to its pin.
func (h *Handler) open(ctx context.Context, one auth.Proven, wearer fact.WearerID) (*gatewayv1.Session, error) {
	if err := h.finishMove(ctx, wearer, one.Pin); err != nil {
		return nil, err
	}
	return h.Auth.OpenSession(ctx, one, wearer)
}

// RenewSession implements GatewayService.
func (h *Handler) RenewSession(ctx context.Context, req *gatewayv1.RenewSessionRequest) (_ *gatewayv1.Session, err error) {
	var session fact.SessionID
	defer func() { err = h.Finish.Explain(ctx, session, err) }()
	tries := h.Callers.Tries(ctx)
	if !tries.Allowed() {
		return nil, serve.Errorf(codes.ResourceExhausted, gatewayv1.Reason_REASON_RATE_LIMITED,
			"renewal: not checked because this caller tried to renew too many unknown sessions: try again later")
	}
	now := h.Now()
	var failed error // to find the session
	renewal, err := access.ReadRenewal(req.GetRenewal(), h.Games, h.Epoch, h.Auth.Time(), func(id fact.SessionID) (access.Thumbprint, error) {
		s, err := sessionstore.Find(ctx, h.Vault, id)
		session, failed = id, err
		return s.Thumbprint, err
	})
	if errors.Is(failed, vault.ErrNone) { // to find that costs a write, and anybody can make such renewals up
		tries.Failed()
		return nil, serve.ErrorTelling(map[string]string{"session": "unknown"}, codes.FailedPrecondition, gatewayv1.Reason_REASON_SESSION_ENDED,
			"session: unknown, possibly because an older backup was restored: open a new session with a pin")
	}
	if failed != nil {
		return nil, rpcerr.FromVault(failed)
	}
	if err != nil {
		return nil, h.Auth.SignedError("renewal", err)
	}
	s, err := sessionstore.Renew(ctx, h.Vault, renewal.Session, renewal.Random, now)
	if err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return h.Auth.IssueToken(s, now)
}

// ListSessions implements GatewayService.
func (h *Handler) ListSessions(ctx context.Context, _ *gatewayv1.ListSessionsRequest) (*gatewayv1.ListSessionsResponse, error) {
	if err := h.Vault.Ready(); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	t := gate.CallerOf(ctx).Token
	return gatewayv1.ListSessionsResponse_builder{Sessions: h.Sessions(ctx, t.Wearer, t.Session)}.Build(), nil
}

// EndSession implements GatewayService.
func (h *Handler) EndSession(ctx context.Context, req *gatewayv1.EndSessionRequest) (*gatewayv1.EndSessionResponse, error) {
	t := gate.CallerOf(ctx).Token
	id := t.Session
	if text := req.GetSession(); text != "" && text != id.String() {
		var err error
		if id, err = fact.ParseSessionID(text); err != nil {
			return nil, serve.Malformed("session", err)
		}
		switch own, err := h.Auth.Owns(ctx, t.Wearer, id); { // before an act may wait for it
		case err != nil:
			return nil, rpcerr.FromVault(err)
		case !own:
			return nil, serve.Errorf(codes.PermissionDenied, gatewayv1.Reason_REASON_NOT_ALLOWED, "session %v: not one of the wearer's sessions", id)
		}
		action := auth.Action{Act: access.EndSession, Kind: actstore.ActEndSession, Text: text, Target: id[:]}
		if err := h.Auth.Consent(ctx, action, req.GetConsent()); err != nil {
			return nil, err
		}
	}
	if err := sessionstore.End(ctx, h.Vault, id, h.Now()); err != nil {
		return nil, rpcerr.FromVault(err)
	}
	return &gatewayv1.EndSessionResponse{}, nil
}
