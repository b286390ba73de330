// Package stepsv1 contains the protobuf messages and gRPC stubs of the steps service, which counts each wearer's steps per local day. Only
// gateways may call this service, but the public API reuses its messages. The code is generated from steps.proto.
package stepsv1
