package e2e

import (
	"testing"

	"pinfold/cmd/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }
