// Package rewardsv1 contains the protobuf messages and gRPC stubs of the rewards service, which computes awards and the leaderboard by
// friend count. Only gateways may call this service, but the public API reuses its messages. The code is generated from rewards.proto.
package rewardsv1
