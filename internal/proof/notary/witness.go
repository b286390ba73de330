package notary

import (
	"context"
	"fmt"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/view"
)

// keyCosigned in bucketNewest holds the newest cosigned checkpoints, as a file of checkpoints.
var keyCosigned = []byte("cosigned")

// useUniqueOrigin makes the notary sign under the origin of this installation and epoch. Each checkpoint then has two signature lines of
// the same key: one under the published name for auditors, and one under the origin for witnesses.
func (n *Notary) useUniqueOrigin(ctx context.Context) error {
	log, err := merkle.Identify(ctx, n.Games, n.Log)
	if err != nil {
		return err
	}
	renamed, err := log.Signer(n.signer, n.public)
	if err != nil {
		return err
	}
	n.logID, n.alsoAs = log.ID, append(n.alsoAs, renamed)
	n.witnessKey, err = log.Key(n.public)
	return err
}

// WitnessKey returns the public key under the name that witnesses expect, or "" without Config.UniqueOrigin.
func (n *Notary) WitnessKey() string { return n.witnessKey }

// Consistency returns the proof that the tree of one size is a prefix of the tree of another.
func (n *Notary) Consistency(from, to fact.Seq) (proof []merkle.Hash, err error) {
	err = n.View(func(r kv.Reader) (err error) {
		proof, err = merkle.Consistency(r, from, to)
		return err
	})
	return proof, err
}

// StoreCosigned durably replaces the cosigned checkpoints, given as a file of checkpoints.
func (n *Notary) StoreCosigned(notes string) error {
	return n.Signed.Update(func(tx kv.Tx) error {
		tx.Put(bucketNewest, keyCosigned, []byte(notes))
		return nil
	})
}

// Cosigned returns the stored cosigned checkpoints that have the current origin.
func (n *Notary) Cosigned() (list []Signed, err error) {
	err = n.Signed.View(func(r view.Reader) error {
		notes, err := merkle.SplitCheckpoints(string(r.Get(bucketNewest, keyCosigned)))
		if err != nil {
			return err
		}
		for _, text := range notes {
			c, err := openNote(n.Games, n.public, text)
			if err != nil {
				return err
			}
			if c.LogID == n.logID {
				list = append(list, Signed{Size: c.Size, Note: text})
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errSigned, err)
	}
	return list, nil
}
