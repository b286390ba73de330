package view

import (
	"encoding/binary"
	"math"
)

// arena stores revisions in large blocks without pointers, so the garbage collector's work does not grow with their number.
type arena struct {
	blocks [][]byte
	size   int // bytes allocated
}

// ref locates a revision: the block number, counted from 1, and then 16 bits of offset. Later revisions have higher refs. 0 means none.
type ref uint32

const blockSize = 1 << 16

// revision is the value that one transaction gave a key. An empty value is a deletion. The layout, in bytes:
//
//	0   transaction, 8
//	8   previous revision with the same key hash, 4
//	12  key length, 4
//	16  value length, 4
//	20  key, then value
type revision []byte

const (
	revisionHeader = 20
	// rolledBack replaces the transaction number of a revision that no reader may see.
	rolledBack = math.MaxUint64
)

func (r revision) tx() uint64      { return binary.LittleEndian.Uint64(r) }
func (r revision) setTx(tx uint64) { binary.LittleEndian.PutUint64(r, tx) }
func (r revision) previous() ref   { return ref(binary.LittleEndian.Uint32(r[8:])) }
func (r revision) keyEnd() int     { return revisionHeader + int(binary.LittleEndian.Uint32(r[12:])) }
func (r revision) key() []byte     { return r[revisionHeader:r.keyEnd():r.keyEnd()] }

// value returns nil for a deletion.
func (r revision) value() []byte {
	start, n := r.keyEnd(), int(binary.LittleEndian.Uint32(r[16:]))
	if n == 0 {
		return nil
	}
	return r[start : start+n : start+n]
}

// setValue overwrites the value. The new value must not be longer than the old one.
func (r revision) setValue(value []byte) {
	binary.LittleEndian.PutUint32(r[16:], uint32(len(value)))
	copy(r[r.keyEnd():], value)
}

func (a *arena) at(r ref) revision { return a.blocks[r/blockSize-1][r%blockSize:] }

// add stores a revision. It returns 0 if the arena is full, which takes at least 2 GiB.
func (a *arena) add(tx uint64, previous ref, key, value []byte) ref {
	n, last := revisionHeader+len(key)+len(value), len(a.blocks)-1
	if last < 0 || len(a.blocks[last])+n > blockSize {
		if len(a.blocks) == math.MaxUint32/blockSize {
			return 0
		}
		a.blocks = append(a.blocks, make([]byte, 0, max(n, blockSize)))
		a.size += max(n, blockSize)
		last++
	}
	block := a.blocks[last]
	added := ref(len(a.blocks))*blockSize + ref(len(block))
	block = binary.LittleEndian.AppendUint64(block, tx)
	block = binary.LittleEndian.AppendUint32(block, uint32(previous))
	block = binary.LittleEndian.AppendUint32(block, uint32(len(key)))
	block = binary.LittleEndian.AppendUint32(block, uint32(len(value)))
	a.blocks[last] = append(append(block, key...), value...)
	return added
}
