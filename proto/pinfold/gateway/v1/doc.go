// Package gatewayv1 contains the protobuf messages and gRPC stubs of Pinfold's public API, which the gateway serves. The code is generated
// from the .proto files in this directory.
//
// Apps start with [GatewayServiceClient], and staff tools with [OperatorServiceClient]. Package pinfold/client builds on these stubs, and
// adds software pins and sessions. See docs/reference/api.md for all services.
package gatewayv1
