package e2e

import (
	"testing"

	"pinfold/cmd/internal/cli/servecmd"
	"pinfold/cmd/internal/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }

// withHTTP lets `pinfold up` listen for browsers and scripts.
func withHTTP(c *servecmd.UpCommand) { c.HTTP = "127.0.0.1:0" }
