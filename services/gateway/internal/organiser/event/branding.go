package event

import (
	"context"
	"errors"
	"io"
	"strconv"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/brand"
	"pinfold/internal/serve"
	"pinfold/internal/serve/gate"
	"pinfold/internal/vault/settingstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core"
	"pinfold/services/gateway/internal/core/rpcerr"
)

// uploadTime limits how long one upload keeps other images waiting.
const uploadTime = time.Minute

type saveStream = grpc.ClientStreamingServer[gatewayv1.SaveBrandingRequest, gatewayv1.SaveBrandingResponse]

// GetBranding implements BrandingService.
func (h *Handler) GetBranding(ctx context.Context, _ *gatewayv1.GetBrandingRequest) (*gatewayv1.GetBrandingResponse, error) {
	if err := h.Vault.CatchUp(ctx); err != nil { // the caller may have just saved through another gateway
		return nil, rpcerr.FromVault(err)
	}
	return h.Brand.Describe(), nil
}

// SaveBranding implements BrandingService.
func (h *Handler) SaveBranding(stream saveStream) error {
	ctx := stream.Context()
	req, err := stream.Recv()
	if errors.Is(err, io.EOF) {
		return serve.Malformed("item", errors.New("the stream has no message"))
	} else if err != nil {
		return err
	}
	item, err := brand.ParseItem(req.GetItem())
	if err != nil {
		return serve.Malformed("item", err)
	}
	data := &upload{stream: stream, rest: req.GetData(), deadline: time.Now().Add(uploadTime)}
	var response *gatewayv1.SaveBrandingResponse
	switch {
	case !req.HasTable():
		response, err = h.save(ctx, item, req, data)
	case item == brand.Teams && req.GetDryRun():
		response, err = h.readTable(ctx, req.GetTable(), data)
	default:
		return serve.Malformed("table", errors.New("a table needs the item teams and a dry run: then save the teams of the response"))
	}
	if err != nil {
		return saveError(ctx, item, err)
	}
	return stream.SendAndClose(response)
}

func (h *Handler) readTable(ctx context.Context, choices *gatewayv1.ListChoices, data io.Reader) (*gatewayv1.SaveBrandingResponse, error) {
	select {
	case h.table <- struct{}{}:
		defer func() { <-h.table }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	invited, err := countInvited(ctx, h.Vault)
	if err != nil {
		return nil, err
	}
	return brand.ReadTeamTable(ctx, data, attendees.ChoicesOf(choices), invited)
}

func (h *Handler) save(ctx context.Context, item brand.Item, req *gatewayv1.SaveBrandingRequest, data io.Reader) (*gatewayv1.SaveBrandingResponse, error) {
	var c brand.Converted
	var err error
	switch req.GetChange() {
	case gatewayv1.BrandingChange_BRANDING_CHANGE_UNSPECIFIED:
		c, err = item.Convert(ctx, data, req.GetFitted())
	case gatewayv1.BrandingChange_BRANDING_CHANGE_NONE, gatewayv1.BrandingChange_BRANDING_CHANGE_RESET:
	default:
		err = serve.Malformed("change", errors.New("unknown value"))
	}
	if err != nil {
		return nil, err
	}
	response := gatewayv1.SaveBrandingResponse_builder{Shades: c.Shades, Teams: c.Teams, LogoHasName: c.Wordmark}.Build()
	if req.GetDryRun() {
		if item.IsImage() {
			response.SetImage(c.Content)
		}
		if item != brand.Teams {
			return response, nil
		}
		next := brand.WithTeams(c)
		if req.GetChange() == gatewayv1.BrandingChange_BRANDING_CHANGE_RESET {
			next = h.Brand.WithFileTeams()
		}
		losses, err := h.teamLosses(ctx, next)
		response.SetLosses(losses)
		return response, err
	}
	if item.Edition() != 0 {
		if err := h.checkEditionPicture(ctx, item.Edition(), c.Content); err != nil {
			return nil, err
		}
	}
	s := settingstore.Setting{
		Name: core.BrandingPrefix + string(item), Version: req.GetVersion(), Saved: req.GetChange() != gatewayv1.BrandingChange_BRANDING_CHANGE_RESET,
		Value: c.Content, By: gate.CallerOf(ctx).Operator.Name, At: h.Now(),
	}
	stored, err := settingstore.Put(ctx, h.Vault, s)
	if errors.Is(err, settingstore.ErrFull) {
		if err = h.resetUnused(ctx, item, s.By); err == nil {
			stored, err = settingstore.Put(ctx, h.Vault, s)
		}
	}
	if err != nil {
		return nil, err
	}
	if stored.Version != s.Version {
		h.Logger.Info("an organiser changed the branding", "operator", s.By, "item", item, "reset", !s.Saved, "bytes", len(s.Value))
	}
	if item.Edition() != 0 {
		h.recordEditionPicture(ctx, item.Edition())
	}
	response.SetVersion(stored.Version)
	return response, nil
}

// resetUnused deletes the pictures of removed teams and collectibles. They stay until the space is needed, so that a team that was removed
// by mistake gets its picture back.
func (h *Handler) resetUnused(ctx context.Context, except brand.Item, operator string) error {
	event := h.Brand.Event()
	for _, one := range h.Brand.Describe().GetItems() {
		if item := brand.Item(one.GetName()); one.GetSaved() && item != except && !event.Uses(item) {
			s := settingstore.Setting{Name: core.BrandingPrefix + one.GetName(), Version: one.GetVersion(), By: operator, At: h.Now()}
			if _, err := settingstore.Put(ctx, h.Vault, s); err != nil && !errors.Is(err, settingstore.ErrStale) {
				return err
			}
		}
	}
	return nil
}

func saveError(ctx context.Context, item brand.Item, err error) error {
	metadata := map[string]string{"field": string(item)}
	if team, ok := errors.AsType[brand.TeamError](err); ok {
		metadata["team"], metadata["problem"], metadata["other"] = strconv.Itoa(team.Index), team.Problem, team.Other
	}
	if link, ok := errors.AsType[brand.LinkError](err); ok {
		metadata["link"], metadata["problem"] = strconv.Itoa(link.Index), link.Problem
	}
	switch {
	case errors.As(err, new(brand.InvalidError)):
		return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_MALFORMED, "%s: %v", item, err)
	case errors.Is(err, settingstore.ErrFull):
		return serve.ErrorTelling(metadata, codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE, "%s: %v", item, err)
	case errors.Is(err, settingstore.ErrStale):
		return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "%s: someone else has changed it: check it, then save again", item)
	case ctx.Err() != nil:
		return status.FromContextError(ctx.Err()).Err()
	}
	return rpcerr.FromVault(err)
}

// upload reads the data of a stream's messages.
type upload struct {
	stream   saveStream
	rest     []byte
	deadline time.Time
}

// Read implements io.Reader.
func (u *upload) Read(p []byte) (int, error) {
	for len(u.rest) == 0 {
		if time.Now().After(u.deadline) {
			return 0, status.Errorf(codes.DeadlineExceeded, "the upload took more than %v: try again, or send a smaller file", uploadTime)
		}
		m, err := u.stream.Recv()
		if err != nil {
			return 0, err
		}
		u.rest = m.GetData()
	}
	n := copy(p, u.rest)
	u.rest = u.rest[n:]
	return n, nil
}
