package auditcmd

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/input/text"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/proof/witness"
)

// witnessFlags require cosignatures from witnesses that the checker trusts.
type witnessFlags struct {
	WitnessKey    []string `sep:"none" help:"Require a cosignature from this witness. Give the verifier key that the witness's operator published, or a file of such keys. Repeatable." env:"-" placeholder:"KEY"`
	WitnessQuorum *int     `help:"Require cosignatures from only this many of the witnesses given with --witness-key. The default is all of them." env:"-" placeholder:"K"`
}

// checkWitnessFlags validates the flags without reading files, because a pipe can be read only once.
func (f witnessFlags) checkWitnessFlags() error {
	switch {
	case f.WitnessQuorum != nil && len(f.WitnessKey) == 0:
		return errors.New("--witness-quorum requires --witness-key")
	case f.WitnessQuorum != nil && *f.WitnessQuorum < 1:
		return fmt.Errorf("--witness-quorum %d: want 1 or more", *f.WitnessQuorum)
	}
	for _, given := range f.WitnessKey {
		if _, err := os.Stat(given); err == nil {
			continue
		}
		if _, err := readWitnessKeys(given); err != nil {
			return err
		}
	}
	return nil
}

// policy reads the keys. It returns nil if none were given.
func (f witnessFlags) policy() (*witness.Policy, error) {
	if len(f.WitnessKey) == 0 {
		return nil, nil //nolint:nilnil // no witness is required
	}
	var all []witness.Key
	for _, given := range f.WitnessKey {
		keys, err := readWitnessKeys(given)
		if err != nil {
			return nil, err
		}
		all = append(all, keys...)
	}
	quorum := 0
	if f.WitnessQuorum != nil {
		quorum = *f.WitnessQuorum
	}
	p, err := witness.NewPolicy(all, quorum)
	if err != nil {
		return nil, fmt.Errorf("--witness-quorum %w", err)
	}
	return p, nil
}

// readWitnessKeys returns the keys in the named file, or in the value itself if there is no such file.
func readWitnessKeys(given string) ([]witness.Key, error) {
	content, source := given, "the value is neither an existing file nor a witness key"
	if _, err := os.Stat(given); err == nil {
		if content, err = text.ReadFile(given, merkle.MaxKeys); err != nil {
			return nil, fmt.Errorf("--witness-key: %w", err)
		}
		source = given
	}
	keys, err := witness.ParseKeys(string(text.Tidy([]byte(content))))
	if err == nil && len(keys) == 0 {
		err = errors.New("no key: want a witness's verifier key in the form name+hash+key")
	}
	if err != nil {
		return nil, fmt.Errorf("--witness-key: %s: %w", source, err)
	}
	return keys, nil
}

// witnessedCertificate says who cosigned a certificate's checkpoint.
type witnessedCertificate struct {
	Size      fact.Seq `json:"size"`
	Origin    string   `json:"origin"`
	Witnesses []string `json:"witnesses"`
}

// requireWitnesses applies the policy to the checkpoint of a verified certificate, and adds the result to what the certificate proves.
func requireWitnesses(p *witness.Policy, checkpoint string, c *checked) error {
	names, enough := p.Cosigners(checkpoint)
	if !enough {
		return fmt.Errorf("its checkpoint has valid cosignatures from %d of the %d given witnesses: want %d. "+
			"If a witness was unavailable when it was issued, ask for a new certificate", len(names), p.Trusted, p.Quorum)
	}
	origin, _, _ := strings.Cut(checkpoint, "\n")
	c.Witnessed = &witnessedCertificate{Size: c.Size, Origin: origin, Witnesses: names}
	c.Proven = append(c.Proven, fmt.Sprintf("%d of the %d given witnesses cosigned the first %d facts of the log %s: %s",
		len(names), p.Trusted, c.Size, origin, strings.Join(names, ", ")))
	c.NotProven = append(c.NotProven, "that this is the only log of these Games that the witnesses cosign: compare its origin with the published one")
	return nil
}

// warnIfUnwitnessed warns if a checkpoint comes from a gateway that uses witnesses, as its longer origin shows, but none has cosigned it.
func warnIfUnwitnessed(s *cmdutil.Env, what, checkpoint string) {
	origin, _, _ := strings.Cut(checkpoint, "\n")
	own := strings.Count(checkpoint, "\n— "+merkle.Origin("")) // the gateway may sign under both origins
	if strings.Count(origin, "/") > 1 && countSignatures(checkpoint) == own {
		fmt.Fprintf(s.Stderr, "Warning: %s has no cosignatures, although the gateway uses witnesses. They are unavailable, or they reject "+
			"this log as a fork. On the server, pinfold status prints the reason.\n", what)
	}
}

// countSignatures returns the number of signature lines in a checkpoint, without verifying them.
func countSignatures(checkpoint string) int { return strings.Count(checkpoint, "\n— ") }
