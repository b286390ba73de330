package vault

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/statement"
	"pinfold/internal/security/access"
)

// ListedCode is a code in the withdrawals list. It holds the hash of the code and its vault record, so that a restore can recreate
// a code that is newer than the backup. Neither can be redeemed.
type ListedCode struct{ key, record string }

// Wearer returns whose account the code opens. It is zero for a join code.
func (c ListedCode) Wearer() fact.WearerID {
	wearer, _, _ := concerns(c.key, []byte(c.record))
	return wearer
}

// MarshalText writes the hash in hex, a colon, and the record in base64.
func (c ListedCode) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode([]byte(strings.TrimPrefix(c.key, codePrefix)+":"), []byte(c.record)), nil
}

// UnmarshalText reads what MarshalText writes.
func (c *ListedCode) UnmarshalText(text []byte) error {
	hash, encoded, _ := strings.Cut(string(text), ":")
	if err := idOf(make([]byte, 16), codePrefix+hash, codePrefix); err != nil {
		return fmt.Errorf("code: %w", err)
	}
	record, err := base64.StdEncoding.DecodeString(encoded)
	if err == nil {
		_, _, err = decodeCode(record)
	}
	if err != nil {
		return fmt.Errorf("code %s: %w", hash, err)
	}
	*c = ListedCode{key: codePrefix + hash, record: string(record)}
	return nil
}

// Join is the signed proof with which a join code created a wearer. The log holds the same values, and none of them is secret.
type Join struct {
	Key       fact.PublicKey
	Signature fact.Signature
	Random    [16]byte
	Proof     fact.Proof
}

// MarshalText writes the fields in their order, in base64.
func (j Join) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, statement.AppendProof(slices.Concat(j.Key[:], j.Signature[:], j.Random[:]), j.Proof)), nil
}

// UnmarshalText reads what MarshalText writes.
func (j *Join) UnmarshalText(text []byte) error {
	raw, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		for _, field := range [][]byte{j.Key[:], j.Signature[:], j.Random[:]} {
			raw = raw[copy(field, raw):]
		}
		j.Proof, err = statement.ParseProof(raw)
	}
	if err != nil {
		return fmt.Errorf("join: %w", err)
	}
	return nil
}

// JoinFacts returns the facts that a CodeSpent with a Join led to. It fails unless the pin signed the proof for this wearer in
// these Games.
func (w Withdrawal) JoinFacts(games string) ([]fact.Fact, error) {
	code, _, err := decodeCode([]byte(w.Code.record))
	if err != nil {
		return nil, err
	}
	j := w.Join
	switch {
	case j.Proof.Challenge != statement.Challenge(games, w.Wearer, j.Random):
		return nil, fmt.Errorf("the proof is not for this wearer in the Games %s", games)
	case j.Key.PinID() != w.Pin || j.Proof.Pin != w.Pin || !statement.Verify(j.Key, statement.AppendProof(nil, j.Proof), j.Signature):
		return nil, errors.New("the proof is not signed by this pin")
	}
	by := fact.Order{Session: access.SessionOf(j.Proof.Challenge)}
	return []fact.Fact{
		fact.PinRegistered{Key: j.Key, Kind: fact.SoftwarePin, Order: fact.Order{Operator: code.Operator}},
		fact.PinPaired{Wearer: w.Wearer, Proof: j.Proof, Signature: j.Signature, Random: j.Random, Order: by},
	}, nil
}

// listedSpend identifies a CodeSpent that this process has listed. A join code can first register a pin, and later pair it.
type listedSpend struct {
	key    string
	joined bool
}

// listSpend adds a spent code to the withdrawals list. It does so once per process, so that repeated calls cannot fill the disk.
func (v *Vault) listSpend(key string, record []byte, by Spender, at fact.UnixMilli) error {
	spend := listedSpend{key: key, joined: by.Join != Join{}}
	if _, listed := v.spends.Load(spend); listed {
		return nil
	}
	err := v.listCodes(Withdrawal{
		At: at, Epoch: v.Epoch, Kind: CodeSpent, Code: ListedCode{key: key, record: string(record)}, Pin: by.Pin, Wearer: by.Wearer, Join: by.Join,
	})
	if err == nil {
		v.spends.Store(spend, true)
	}
	return err
}

// listCodes appends to the withdrawals list. A failure is transient: another gateway may have a working disk.
func (v *Vault) listCodes(entries ...Withdrawal) error {
	if err := v.Withdrawals.Append(entries...); err != nil {
		return fmt.Errorf("%w: %w", ErrRetry, err)
	}
	return nil
}
