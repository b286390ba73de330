// Command pinfold is the single binary: the services, the admin and audit tools, and the simulators. See cmd/internal/cli.
package main

import (
	"os"

	"pinfold/cmd/internal/cli"
)

func main() { os.Exit(cli.Main()) }
