// Package vaultv1 contains the protobuf messages in which gateways store the records of the vault, such as [Card], [Session] and [Code].
// The vault is the key-value store for data that must be erasable and therefore stays out of the log. The code is generated from the .proto
// files in this directory.
package vaultv1
