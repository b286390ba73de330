package witness

import (
	"fmt"
	"slices"
)

// Policy requires cosignatures from some of the witnesses that a checker trusts.
type Policy struct {
	keys []Key

	Trusted int // number of distinct keys
	Quorum  int // how many of them must have cosigned the same checkpoint
}

// NewPolicy returns the policy that requires quorum of the keys. A quorum of 0 requires all of them.
func NewPolicy(keys []Key, quorum int) (*Policy, error) {
	p := &Policy{keys: keys, Trusted: len(distinct(keys)), Quorum: quorum}
	if quorum == 0 {
		p.Quorum = p.Trusted
	}
	if p.Quorum < 1 || p.Quorum > p.Trusted {
		return nil, fmt.Errorf("%d: want 1 to %d, the number of distinct witness keys", quorum, p.Trusted)
	}
	return p, nil
}

// Cosigners returns the names of the trusted witnesses whose cosignatures on a signed checkpoint verify, and whether they are a quorum.
// It does not verify the gateway's signature.
func (p *Policy) Cosigners(checkpoint string) (names []string, enough bool) {
	for _, k := range distinct(slices.DeleteFunc(slices.Clone(p.keys), func(k Key) bool { return k.cosignature(checkpoint) == "" })) {
		names = append(names, k.Name())
	}
	return names, len(names) >= p.Quorum
}
