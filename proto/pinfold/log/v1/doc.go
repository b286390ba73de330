// Package logv1 contains the protobuf messages in which the log stores its facts (events). [Fact] is one entry of the log, and [Pack] holds
// several facts in one NATS message. The code is generated from log.proto. See docs/reference/formats/log.md for the format of the log.
package logv1
