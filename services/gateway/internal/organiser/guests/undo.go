package guests

import (
	"context"
	"errors"

	"google.golang.org/grpc/codes"

	"pinfold/internal/platform/heap"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	vaultv1 "pinfold/proto/pinfold/vault/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// undoHolder holds the import lease during an undo. Every undo has the same name, so that a repeated call resumes at once after a crash.
const undoHolder = "undo"

func notLatest() error {
	return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
		"started_ms: this is not the latest import, so it cannot be undone: delete its guests instead")
}

// importState returns whether an import is running, and the import that can be undone, if there is one.
func (h *Handler) importState() (importing bool, latest *gatewayv1.LatestImport, err error) {
	holder := jobstore.Import.Holder(h.Vault)
	u, err := gueststore.LatestImport(h.Vault)
	if errors.Is(err, vault.ErrEnded) {
		err = nil
	}
	if u.GetList() != "" {
		latest = gatewayv1.LatestImport_builder{
			StartedMs: u.GetStarted(), List: u.GetList(), Undoing: holder == undoHolder, PartlyUndone: u.GetUndoing() && holder != undoHolder,
		}.Build()
	}
	return holder != "" && holder != undoHolder, latest, guestlist.Error(err)
}

// UndoImport implements OrganiserService.
func (h *Handler) UndoImport(ctx context.Context, req *gatewayv1.UndoImportRequest) (*gatewayv1.UndoImportResponse, error) {
	if req.GetStartedMs() <= 0 {
		return nil, serve.Malformed("started_ms", errors.New("missing: want the value of latest_import from ListGuestLists"))
	}
	release, err := h.takeTurn(ctx)
	if err != nil {
		return nil, err
	}
	defer release()
	defer heap.CollectOften()()
	if err := h.CheckOpen(ctx); err != nil {
		return nil, err
	}
	latest, err := gueststore.LatestImport(h.Vault)
	switch {
	case err != nil:
		return nil, guestlist.Error(err)
	case latest.GetStarted() != req.GetStartedMs():
		return nil, notLatest()
	case latest.GetList() == "" && req.GetDryRun():
		return &gatewayv1.UndoImportResponse{}, nil
	case latest.GetList() == "": // it is already undone, but a crash may have left the lease, which would block imports
		return &gatewayv1.UndoImportResponse{}, guestlist.Error(jobstore.Import.Release(ctx, h.Vault, undoHolder))
	case req.GetDryRun():
		return h.undoGuests(ctx, latest, true)
	}
	return h.undo(context.WithoutCancel(ctx), latest)
}

func (h *Handler) undo(ctx context.Context, latest *vaultv1.ImportUndo) (*gatewayv1.UndoImportResponse, error) {
	limited, cancel := context.WithTimeout(ctx, importTime)
	defer cancel()
	switch err := jobstore.Import.Acquire(ctx, h.Vault, undoHolder, importTime); {
	case errors.Is(err, jobstore.ErrBusy):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE, "undo: an import is running: try again in a minute")
	case err != nil:
		return nil, guestlist.Error(err)
	}
	defer func() { _ = jobstore.Import.Release(ctx, h.Vault, undoHolder) }() // otherwise it expires

	if err := h.CatchUp(limited); err != nil { // another gateway may have just released the lease
		return nil, err
	}
	if err := gueststore.UpdateLatestImport(limited, h.Vault, func(u *vaultv1.ImportUndo) error {
		if u.GetStarted() != latest.GetStarted() {
			return notLatest()
		}
		u.SetUndoing(u.GetList() != "")
		return nil
	}); err != nil {
		return nil, guestlist.Error(err)
	}
	response, err := h.undoGuests(limited, latest, false)
	if err == nil {
		err = h.undoList(limited, latest)
	}
	if err == nil {
		err = h.forgetImport(limited, latest.GetStarted())
	}
	if err != nil {
		return nil, err
	}
	_, _ = h.Select(nil) // drops the deleted guests from the cache
	h.Logger.Info("an organiser undid an import", "operator", operatorOf(ctx), "deleted", response.GetDeleted(), "restored", response.GetRestored())
	return response, nil
}

// undoList deletes a list that the import has created. Another list gets back its size and choices, unless it was deleted since.
func (h *Handler) undoList(ctx context.Context, latest *vaultv1.ImportUndo) error {
	if !latest.HasBefore() {
		return guestlist.Error(gueststore.DeleteList(ctx, h.Vault, latest.GetList()))
	}
	list, err := gueststore.List(h.Vault, latest.GetList())
	if list != nil {
		_, err = gueststore.SaveList(ctx, h.Vault, latest.GetBefore(), "")
	}
	return guestlist.Error(err)
}

// forgetImport records that an import has nothing left to undo.
func (h *Handler) forgetImport(ctx context.Context, started int64) error {
	return guestlist.Error(gueststore.UpdateLatestImport(ctx, h.Vault, func(u *vaultv1.ImportUndo) error {
		if u.GetStarted() == started {
			u.Reset()
			u.SetStarted(started)
		}
		return nil
	}))
}

// supersedeImport records that a command is importing. Undoing an earlier import could then delete people whom the command has invited too.
func (h *Handler) supersedeImport(ctx context.Context) error {
	if latest, err := gueststore.LatestImport(h.Vault); latest.GetList() == "" {
		return guestlist.Error(err)
	}
	return guestlist.Error(gueststore.UpdateLatestImport(ctx, h.Vault, func(u *vaultv1.ImportUndo) error {
		if u.GetUndoing() && jobstore.Import.Holder(h.Vault) == undoHolder {
			return serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
				"list: an organiser is undoing an import: run the command again in a minute")
		}
		if started := u.GetStarted(); u.GetList() != "" {
			u.Reset()
			u.SetStarted(started + 1)
		}
		return nil
	}))
}
