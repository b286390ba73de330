package picture

import (
	"cmp"
	"slices"
)

// codeLengths holds the length of each symbol's code word in bits, or 0 for an unused symbol.
type codeLengths [symbols]uint8

// A word is a code word, with a 1 bit in front that marks its length.
type word uint32

// huffman returns the code lengths for these symbol counts. If a word would exceed maxBits, it flattens the counts and tries again.
func huffman(counts [symbols]int) codeLengths {
	type tree struct {
		count   int
		symbols []int
	}
	var trees []tree
	insert := func(t tree) {
		i, _ := slices.BinarySearchFunc(trees, t.count+1, func(t tree, count int) int { return cmp.Compare(t.count, count) })
		trees = slices.Insert(trees, i, t)
	}
	for symbol, count := range counts {
		if count > 0 {
			insert(tree{count, []int{symbol}})
		}
	}
	var lengths codeLengths
	if len(trees) == 1 {
		lengths[trees[0].symbols[0]] = 1
	}
	for len(trees) > 1 {
		joined := tree{trees[0].count + trees[1].count, slices.Concat(trees[0].symbols, trees[1].symbols)}
		for _, symbol := range joined.symbols {
			lengths[symbol]++
		}
		trees = trees[2:]
		insert(joined)
	}
	if slices.Max(lengths[:]) <= maxBits {
		return lengths
	}
	for symbol, count := range counts {
		counts[symbol] = (count + 1) / 2
	}
	return huffman(counts)
}

// words assigns the canonical code words. It returns false if there are too few words for the symbols.
func (lengths *codeLengths) words() (words [symbols]word, ok bool) {
	next := word(1)
	for bits := uint8(1); bits <= maxBits; bits++ {
		next <<= 1
		for symbol, length := range lengths {
			if length == bits {
				words[symbol] = next
				next++
			}
		}
	}
	return words, next <= 2<<maxBits
}
