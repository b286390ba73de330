// Package audit checks the log of one Games without trusting its operators or services.
//
// [Verify] is the main entry point. It verifies the pins' signatures and replays the log: it runs the services' folds over the recorded
// facts again. It compares the results with the derived facts in the log, and returns a [Report]. Its input is an iterator over messages,
// each of which holds one encoded fact. The messages come from a live log ([FromLog]) or an archive ([Reader.Messages]).
//
// The package also provides:
//
//   - [Writer], [Reader] and [Archive], which write and read the archive format of docs/reference/formats/archive.md.
//   - [Compare], which finds the first difference between two archives.
//   - [LeaderboardAt] and [WearerAt], which reconstruct the leaderboard or one wearer's state at an earlier point in the log.
//   - [WhatIf], which replays the log under different rules.
package audit
