// Package proto embeds the .proto source files of Pinfold's APIs and data formats, for generating clients in other languages. The generated
// Go code is in the packages under proto/pinfold.
package proto

import "embed"

// Files contains the .proto source files under their import paths, such as "pinfold/gateway/v1/gateway.proto".
//
//go:embed pinfold/*/v1/*.proto
var Files embed.FS
