package client

import (
	"context"
	"errors"
	"io"
	"iter"
	"slices"

	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// GuestPage returns one page of the selected guests, ordered by name. The call requires the organiser permission.
func (o *Operator) GuestPage(ctx context.Context, req *gatewayv1.ListGuestsRequest) (*gatewayv1.ListGuestsResponse, error) {
	r, err := gatewayv1.NewGuestServiceClient(o).ListGuests(ctx, req)
	return r, callError(err)
}

// Guests yields the selected guests, ordered by name. A nil selection selects everyone. An error ends the iteration. The call requires the
// organiser permission.
func (o *Operator) Guests(ctx context.Context, selection *gatewayv1.GuestSelection) iter.Seq2[*gatewayv1.Guest, error] {
	const pageSize = 500
	return func(yield func(*gatewayv1.Guest, error) bool) {
		for req := (gatewayv1.ListGuestsRequest_builder{Selection: selection, PageSize: pageSize}).Build(); ; {
			page, err := o.GuestPage(ctx, req)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, g := range page.GetGuests() {
				if !yield(g, nil) {
					return
				}
			}
			if req.SetPageToken(page.GetNextPageToken()); req.GetPageToken() == "" {
				return
			}
		}
	}
}

// GuestLists returns the named lists. The call requires the organiser permission.
func (o *Operator) GuestLists(ctx context.Context) ([]*gatewayv1.GuestList, error) {
	r, err := gatewayv1.NewGuestServiceClient(o).ListGuestLists(ctx, &gatewayv1.ListGuestListsRequest{})
	return r.GetLists(), callError(err)
}

// DeleteGuestList deletes a named list. Its guests stay invited. The call requires the organiser permission.
func (o *Operator) DeleteGuestList(ctx context.Context, name string) error {
	_, err := gatewayv1.NewGuestServiceClient(o).DeleteGuestList(ctx, gatewayv1.DeleteGuestListRequest_builder{Name: name}.Build())
	return callError(err)
}

// PreviewImport reports what importing a CSV, TSV or xlsx file would do, and stores nothing. If the file cannot be imported, the result
// has a problem instead of a token. The call requires the organiser permission.
func (o *Operator) PreviewImport(ctx context.Context, file []byte, options *gatewayv1.ImportOptions) (*gatewayv1.ImportGuestsResponse, error) {
	return o.importGuests(ctx, file, options, "")
}

// ApplyImport applies a preview, given the same file and options and the preview's token. It is safe to repeat. It fails with the reason
// STALE if the guest list has changed since the preview. The call requires the organiser permission.
func (o *Operator) ApplyImport(ctx context.Context, file []byte, options *gatewayv1.ImportOptions, token string) (*gatewayv1.ImportGuestsResponse, error) {
	if token == "" {
		return nil, errors.New("apply an import: the token is empty: resolve the preview's problem first")
	}
	return o.importGuests(ctx, file, options, token)
}

func (o *Operator) importGuests(ctx context.Context, file []byte, options *gatewayv1.ImportOptions, token string) (*gatewayv1.ImportGuestsResponse, error) {
	const partSize = 64 << 10
	stream, err := gatewayv1.NewGuestServiceClient(o).ImportGuests(ctx)
	if err != nil {
		return nil, callError(err)
	}
	err = stream.Send(gatewayv1.ImportGuestsRequest_builder{Options: options, Apply: token}.Build())
	for part := range slices.Chunk(file, partSize) {
		if err == nil {
			err = stream.Send(gatewayv1.ImportGuestsRequest_builder{Data: part}.Build())
		}
	}
	if err != nil && !errors.Is(err, io.EOF) { // after EOF, the response has the gateway's error
		return nil, callError(err)
	}
	r, err := stream.CloseAndRecv()
	return r, callError(err)
}

// AddGuest invites one person, who is on no list, and returns the guest. The call requires the organiser permission.
func (o *Operator) AddGuest(ctx context.Context, details *gatewayv1.Attendee) (*gatewayv1.Guest, error) {
	r, err := gatewayv1.NewGuestServiceClient(o).AddGuest(ctx, gatewayv1.AddGuestRequest_builder{Attendee: details}.Build())
	return r.GetGuest(), callError(err)
}

// EditGuest replaces the details of a guest who has not joined, and returns the guest. The call requires the organiser permission.
func (o *Operator) EditGuest(ctx context.Context, req *gatewayv1.EditGuestRequest) (*gatewayv1.Guest, error) {
	r, err := gatewayv1.NewGuestServiceClient(o).EditGuest(ctx, req)
	return r.GetGuest(), callError(err)
}

// ChangeGuests cancels, reinstates, confirms or replaces the links of the selected guests, and returns how many it changed. The selection
// must not be nil. The call requires the organiser permission.
func (o *Operator) ChangeGuests(ctx context.Context, selection *gatewayv1.GuestSelection, action gatewayv1.GuestAction) (changed int, err error) {
	r, err := gatewayv1.NewGuestServiceClient(o).ChangeGuests(ctx, gatewayv1.ChangeGuestsRequest_builder{Selection: selection, Action: action}.Build())
	return int(r.GetChanged()), callError(err)
}

// PrintGuests fetches slips, badges, buttons or the table of links for the selected guests. It passes each part of each file to write, in
// order, and returns the summary. The call requires the organiser permission.
func (o *Operator) PrintGuests(
	ctx context.Context, req *gatewayv1.PrintGuestsRequest, write func(file string, data []byte) error,
) (*gatewayv1.PrintGuestsResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := gatewayv1.NewGuestServiceClient(o).PrintGuests(ctx, req)
	if err != nil {
		return nil, callError(err)
	}
	summary, err := stream.Recv()
	for err == nil {
		var part *gatewayv1.PrintGuestsResponse
		if part, err = stream.Recv(); err == nil {
			if err := write(part.GetFile(), part.GetData()); err != nil {
				return nil, err
			}
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, callError(err)
	}
	return summary, nil
}
