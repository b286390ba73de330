// Package audit checks the log of one Games without trusting its operators or services.
//
// [Verify] is the main entry point. It verifies the pins' signatures, replays the folds, compares the results with the derived facts in the
// log, and returns a [Report]. Its input is an iterator over the log's messages, from a live log ([FromLog]) or an archive
// ([Reader.Messages]).
//
// The package also provides:
//
//   - [Writer], [Reader] and [Archive], which write and read the archive format of docs/reference/formats/archive.md.
//   - [Compare], which finds the first difference between two archives.
//   - [LeaderboardAt] and [WearerAt], which reconstruct the state at an earlier point in the log.
//   - [WhatIf], which replays the log under different rules.
package audit
