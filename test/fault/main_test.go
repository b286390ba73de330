package fault

import (
	"testing"

	"pinfold/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }
