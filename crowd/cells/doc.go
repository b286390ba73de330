// Package cells simulates the sharding proposal in docs/sharding.md, for Games that are too large for one log. The code calls a shard a
// "cell". Pair shards match halves, and home shards count friends and grant awards. A forwarder ("ferry" in the code) copies friendships
// from the pair shards to a home shard. The simulation uses the production cores and fold runner with in-memory logs. All of its code is in
// test files, so the package exports nothing.
//
// The simulation runs one action at a time, chosen by a seeded random generator:
//   - People meet, end friendships, lose their pins and are erased.
//   - Phones deliver statements late, repeatedly and in any order.
//   - A service runs its fold until it has caught up, or crashes during one of its calls.
//   - A forwarder takes its next step, or crashes before that step.
//   - A log stores an append but its acknowledgement is lost or delayed, or a log loses unacknowledged appends.
//   - A shard is unavailable for a long time, or migrates while people keep meeting.
//
// At the end, the simulation replays all reported facts into a single log and compares the results. Each pair of wearers must have the same
// state in both systems, and each wearer must have the same awards. If friendships ended, awards can depend on order. The awards must then
// match the same changes applied in the order in which they reached the wearer's home shard.
package cells
