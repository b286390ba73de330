// Package deploy embeds the NATS configuration templates that `pinfold certs` fills in for a cluster. The rest of this directory contains
// deployment files that are not part of the binary.
package deploy

import "embed"

// NATS contains the text/template sources for a NATS server's configuration files, nats/accounts.conf and nats/nats.conf.
//
//go:embed nats/*.conf
var NATS embed.FS
