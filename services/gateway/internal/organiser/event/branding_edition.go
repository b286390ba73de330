package event

import (
	"context"
	"maps"

	"pinfold/services/gateway/internal/core/editions"
)

// checkEditionPicture returns an error if an edition may not get this picture, which is nil for none.
func (h *Handler) checkEditionPicture(ctx context.Context, edition uint32, picture []byte) error {
	if finished, err := h.Vault.Finished(); err == nil && !finished && h.Editions.KnownUnhashed() {
		return nil
	}
	c, ev, err := h.Schedule.Snapshot(ctx)
	switch {
	case err != nil:
		return err
	case ev.Finished:
		return editions.ErrFinished
	case !c.Hashed():
		return nil
	}
	pictures := map[uint32][]byte{}
	maps.Copy(pictures, ev.Pictures)
	pictures[edition] = picture
	return editions.CheckTwins(c.Looks(ev.Pictures), c.Looks(pictures))
}

// recordEditionPicture writes the hash of a saved picture to the log. After a failure, a background job does so.
func (h *Handler) recordEditionPicture(ctx context.Context, edition uint32) {
	if h.Editions.KnownUnhashed() {
		return
	}
	if err := h.Schedule.Follow(ctx); err != nil {
		h.Logger.Warn("the log lacks a pin's new picture until the schedule job records it", "edition", edition, "error", err)
	}
}
