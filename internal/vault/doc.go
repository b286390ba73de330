// Package vault is the encrypted store for data that all gateways share and that the log must not hold, such as cards and sessions.
// It is a JetStream key-value bucket, which each gateway copies into memory with a watch.
//
// The store does not interpret records. Each kind of record has its own package, such as [pinfold/internal/vault/cardstore], which
// declares a [Kind] and provides functions that take a [Vault]. From those declarations the store does key rotation, backup, restore,
// erasure and the wind-down at the end of the Games. [pinfold/internal/vault/kinds] lists all kinds.
//
// Correctness depends on each of these rules:
//
//  1. A NATS server that has lost its quorum keeps responding for 10 s, so only a conditional write decides anything. A create expects
//     that the key was never written. An update expects the revision that it read. A removal has no condition, and its tombstone is
//     permanent.
//  2. A write without a response may or may not be stored. Read the record, or return [ErrRetry]. A tombstone is a final result, but a
//     missing record is not.
//  3. The watch is exact when its server has no further records to send. Only an exact watch shows a consistent state, because the
//     bucket keeps one revision per key and the watch skips overwritten ones. The watch has reached a revision when it is exact at that
//     revision or a later one.
//  4. Each gateway writes a status report every second. It is fresh while its own watch has reached a report that it sent less than 5 s
//     ago. It serves data only while it is fresh and has folded the log as far as any gateway's responses have.
//  5. A change that a restore must not undo is durably appended to the [Withdrawals] list before it has any other effect.
//  6. Each encrypted record has its own key, which is encrypted with the daily key-encryption key. A rotation waits until all gateways
//     have the next daily key, re-encrypts the record keys and destroys the old daily key. After that, nobody can decrypt a removed
//     record from any file or backup.
//  7. The tombstone of a wearer's card also applies to the wearer's other encrypted records. See [ErasureMarker].
//  8. Spending a code and claiming a badge are exceptions to rule 5: they write to the bucket first. In the other order, the loser of a
//     race would be listed too, and could use the code or badge after a restore.
package vault
