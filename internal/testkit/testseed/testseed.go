// Package testseed provides the seed for randomised tests. [Default] reads the seed from the PINFOLD_TEST_SEED environment variable.
package testseed

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
)

// Default returns the value of PINFOLD_TEST_SEED, which `make SEED=n` sets, or 1 if it is unset.
// It panics if the value is not a number.
func Default() uint64 {
	text := cmp.Or(os.Getenv("PINFOLD_TEST_SEED"), "1")
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		panic(fmt.Sprintf("parse PINFOLD_TEST_SEED=%q: use a positive whole number", text))
	}
	return seed
}
