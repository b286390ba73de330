//go:build browser && long

package browser

import (
	"fmt"
	"testing"

	"pinfold/internal/i18n"
)

// TestEveryLanguageLayout goes through the main screens in every language, with normal and with 200% text.
func TestEveryLanguageLayout(t *testing.T) {
	all := i18n.Languages()
	for _, size := range []int64{16, 32} {
		for i := 0; i < len(all); i += 2 {
			first, second := all[i], all[(i+1)%len(all)]
			t.Run(fmt.Sprint(first, "-", second, "-", size), func(t *testing.T) {
				t.Parallel()
				v := startVenue(t)
				v.checkMainScreens(v.phoneWithText(first, size), v.phoneWithText(second, size))
			})
		}
	}
}
