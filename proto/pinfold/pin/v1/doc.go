// Package pinv1 contains the protobuf messages that a phone and its pin exchange. The code is generated from pin.proto. Package
// pinfold/client/link implements the phone's side of the protocol, and docs/reference/phone-link.md specifies it.
package pinv1
