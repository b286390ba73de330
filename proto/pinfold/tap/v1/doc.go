// Package tapv1 contains the protobuf messages and gRPC stubs of the tap service, which matches halves and tracks friendships. Only
// gateways may call this service, but the public API reuses its messages. The code is generated from the .proto files in this directory.
package tapv1
