// Package accessv1 defines the protobuf options with which each Pinfold RPC declares who may call it. [Rule] lists the kinds of caller, and
// [E_Rule] is the method option. Nobody can call an RPC that has no rule. The code is generated from access.proto.
package accessv1
