package vault

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"pinfold/internal/domain/fact"
)

// The design of a wearer's enamel pin is the record design.<wearer>. It has a card's format and follows a card's write and rotation
// protocol. It is a separate record so that setting the card cannot clear it.

// maxDesign limits the content of a design, in bytes.
const maxDesign = 1 << 10

func designSlot(w fact.WearerID) slot { return slot{wearer: w, name: designPrefix + idText(w)} }

func (s slot) isDesign() bool { return strings.HasPrefix(s.name, designPrefix) }

// Design returns the wearer's design, or nil if they have none. It does no I/O. Call Ready first. It may fail with ErrRetry.
func (v *Vault) Design(w fact.WearerID) ([]byte, error) {
	at := designSlot(w)
	if v.orphaned(at) {
		return nil, nil
	}
	design, err := v.decrypt(at)
	if errors.Is(err, ErrEnded) {
		return nil, nil
	}
	return design.Content, err
}

// SetDesign replaces the wearer's design, and returns once this gateway shows it. The last write wins. It fails with ErrEnded if the
// wearer was erased, or with ErrRetry.
func (v *Vault) SetDesign(ctx context.Context, w fact.WearerID, content []byte) error {
	if len(content) > maxDesign {
		return fmt.Errorf("vault: design: %d bytes: want at most %d", len(content), maxDesign)
	}
	at := designSlot(w)
	s := setting{v: v, slot: at, key: at.key(), content: content, overwrite: true}
	_, err := s.run(ctx)
	return err
}
