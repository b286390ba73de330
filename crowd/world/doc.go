// Package world runs the whole system in one process and in virtual time, under faults that a seed chooses: the same seed
// gives the same run, step by step, and so a failure can be had again and told as a story. All of it is in the tests, since
// only they have such a time (testing/synctest).
//
// Real are: two gateways, with admission, committer, clerks, timekeeper, hub and the routing of reads; two replicas each of
// tap, rewards and steps, with their folds, their runner and their APIs; and what pins sign. The log is the twin of
// JetStream (internal/storage/eventlog), a view is in memory, and calls go from process to process without gRPC's transport.
// Phones are courses of action of this package: they keep what they hold until they hear what became of it, bring it out
// of order and again, carry others' halves, and deliver anew what an older epoch of the log had taken. They also scan
// QR codes, find the resulting requests through a gateway, and accept them.
//
// Left out are listeners, TLS, sessions and the vault (internal/vault has a simulation of its own), checkpoints, and files.
//
// Every call to a disk or to the log waits until the schedule picks it. There it may be slow, be lost before it arrives or
// its answer behind it, arrive late, or see the process killed. Beside that, processes are frozen, cut off from the log and
// started on the view of their last commit, clocks jump, readers lose their places, people change their minds, and the log
// is restored from a copy that lacks its end.
//
// What must hold is that of docs/architecture.md#invariants. As it runs: what a phone is told to be stored stands in the log
// where the answer says; views of one core at one sequence are equal; no process stops by itself, but where the log is
// another one. At the end, and before each restore: the log holds what a plain fold over it derives, each once and in
// order; every half has one outcome; all views and all answers that anybody got were the state at their sequence; and what
// phones were told to be stored is there. At the end, no QR request is left unanswered, and no QR tap has formed two
// friendships.
package world
