// Pinfold runs the services of a Pinfold event, and provides the admin tools, audit tools and simulators in the same binary. Run "pinfold
// --help" for the list of commands. Package pinfold/cmd/internal/cli implements them.
package main

import (
	"os"
	"runtime"

	_ "golang.org/x/crypto/x509roots/fallback" // public CAs for systems that have none, such as the container image

	"pinfold/cmd/internal/cli"
)

// Linux prefers the main thread for signals, even while it is blocked on a hanging disk. Reserve it for cli.Main, which only waits.
func init() { runtime.LockOSThread() }

func main() { os.Exit(cli.Main()) }
