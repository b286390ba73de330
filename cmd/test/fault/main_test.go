package fault

import (
	"testing"

	"pinfold/cmd/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }
