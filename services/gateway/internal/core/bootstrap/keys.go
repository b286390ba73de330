package bootstrap

import (
	"context"

	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/notary"
	"pinfold/internal/storage/view"
)

// Keys is the directory that holds this gateway's checkpoint key and the checkpoints signed with it.
type Keys struct {
	path, games string
	key         string // private; "" = there is none
	hasSigned   bool
	signed      *view.Bolt // of the log's epoch; nil = it is not open yet
}

// OpenKeys reads the key directory. A missing key is not an error, because OpenLog may create it.
func OpenKeys(dir, games string) (k *Keys, err error) {
	k = &Keys{path: dir, games: games}
	if k.key, err = notary.ReadKey(k.path, games); err != nil {
		return nil, err
	}
	k.hasSigned, err = notary.HasSigned(k.path)
	return k, err
}

// Reopen is OpenKeys after Close, without reading the private key again.
func (k *Keys) Reopen() (*Keys, error) {
	hasSigned, err := notary.HasSigned(k.path)
	return &Keys{path: k.path, games: k.games, key: k.key, hasSigned: hasSigned}, err
}

// openSigned opens the file of signed checkpoints for the given epoch. It returns the value for notary.Config.Before.
func (k *Keys) openSigned(epoch uint32) (before func(merkle.Lineage) ([]merkle.Checkpoint, error), err error) {
	if k.signed, err = notary.OpenSigned(k.path, k.games, k.key, epoch); err != nil || epoch == 1 {
		return nil, err
	}
	before = func(lineage merkle.Lineage) ([]merkle.Checkpoint, error) {
		return notary.SignedBefore(k.path, k.games, k.key, epoch, lineage)
	}
	_, err = before(nil) // reports a corrupt file before the gateway serves
	return before, err
}

// Close closes the file of signed checkpoints.
func (k *Keys) Close() {
	if k.signed != nil {
		_ = k.signed.Close() // every commit is durable
	}
}

func (k *Keys) makeKey() (err error) {
	k.key, err = notary.MakeKey(k.path, k.games)
	return err
}

// Watch checks the file of signed checkpoints for corruption until the context ends. Call it after OpenNotary.
func (k *Keys) Watch(ctx context.Context) error { return k.signed.Watch(ctx) }
