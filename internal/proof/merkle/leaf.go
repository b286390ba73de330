// Package merkle implements the Merkle tree (RFC 6962) over the facts of the log. The root of the tree commits to a prefix of the log:
// changing any fact in that prefix changes the root.
//
// [Leaf] hashes a fact, and [Append] adds leaves to a stored tree. [Inclusion] proves that a tree contains a fact, and [Consistency] proves
// that a tree extends an earlier one. [CheckInclusion] and [CheckConsistency] verify those proofs. A [Checkpoint] is the size and root of a
// tree, and is published as a signed note.
//
// The hashes and their order follow golang.org/x/mod/sumdb/tlog, so the proofs are compatible with Certificate Transparency.
package merkle

import (
	"encoding/binary"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"pinfold/internal/storage/eventlog"
)

// Hash is the SHA-256 of a leaf or of a node.
type Hash = tlog.Hash

// leafHeadSize is the stored time and the family, what stands before the payload, in bytes.
const leafHeadSize = 8 + 1

// Leaf returns the leaf hash (RFC 6962, section 2.1) of a fact of the log: the time at which it was stored (8 bytes,
// big-endian i64 milliseconds since the Unix epoch), the code of its family (1 byte), and the payload. That is a fact as
// an archive holds it, without its sequence: the leaf's place in the tree gives that, sequence n being leaf n-1. The
// error names a family that has no code.
func Leaf(m eventlog.Message) (Hash, error) {
	code, ok := eventlog.FamilyCode(m.Family)
	if !ok {
		return Hash{}, fmt.Errorf("leaf of sequence %d: family %.80q has no code", m.Seq, m.Family)
	}
	data := make([]byte, 0, leafHeadSize+len(m.Payload))
	data = binary.BigEndian.AppendUint64(data, uint64(m.Stored))
	data = append(data, code)
	return tlog.RecordHash(append(data, m.Payload...)), nil
}
