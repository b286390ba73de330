// Package world is a deterministic simulation of the whole system. It runs in one process, in virtual time, and injects faults that a seed
// selects. The same seed gives exactly the same run, so every failure can be reproduced and traced step by step. All of its code is in test
// files, because virtual time (testing/synctest) is available only in tests.
//
// # Components
//
// The simulation uses production code for the pins' statements, for two gateways, and for two replicas each of the tap, rewards and steps
// services. The gateways run admission, batched and fenced appends, the writing of TimePassed facts, change notifications to apps, and the
// routing of reads to replicas. The other services run their folds and APIs.
//
// The log is an eventlog.Memory instead of a NATS JetStream stream. Views are in memory too, and calls between processes bypass gRPC's
// transport. Listeners, TLS, sessions, checkpoints, files and the vault are not simulated. Package internal/vault has its own simulation.
//
// The phones are not production code: this package implements them. A phone stores each statement until it receives a response. It delivers
// statements out of order and repeatedly, and also delivers other wearers' halves. After a restore, it redelivers the statements that the
// earlier epoch accepted. Phones also scan QR codes, read the resulting tap requests from a gateway, and accept them.
// Trading commands enter the log directly, and are based on a replica that may be behind.
//
// # Faults
//
// Every call to a disk or to the log blocks until the simulation's scheduler lets it proceed. The scheduler can slow the call, lose its
// request or response, deliver it late, or crash the caller. The scheduler also freezes processes, partitions them from the log, and
// restarts them from their last committed view. In addition, clocks jump, log readers lose their positions, people unfriend and block each
// other, and the log is restored from a truncated copy.
//
// # Checks
//
// The simulation checks the invariants in docs/architecture.md#invariants. During a run, it checks that:
//   - Each acknowledged statement is in the log at the sequence given in the response.
//   - A service's replicas have equal views whenever they have applied the same facts.
//   - No process stops on its own, unless its log has been replaced.
//
// Before each restore and at the end of a run, it checks that:
//   - The log's derived facts are exactly those that a fault-free replay produces, each once and in order.
//   - Every half has exactly one outcome.
//   - Every view and every API response matched the state of that replay at the same sequence.
//   - Every acknowledged statement is in the log.
//   - Each trading pin is issued once, within its limit, and only its owner gives it away.
//
// At the end of a run, it also checks that every QR tap request has been answered and that no QR tap has formed two friendships.
package world
