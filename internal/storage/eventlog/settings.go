package eventlog

import (
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"
)

// checkStream returns an error if a setting of the stream breaks a guarantee of the log. Counters, schedules and delete markers
// need no rule, because the server does not combine them with the required settings.
func checkStream(games string, c jetstream.StreamConfig) error {
	const (
		edit    = `change the setting with "nats stream edit"`
		replace = "NATS cannot change this setting: delete the stream if it is empty, or else back it up with the Pinfold version " +
			`that last served it and run "pinfold restore" on an empty cluster`

		lost    = "facts could be lost"
		foreign = "other messages could enter the log"
	)
	for _, rule := range []struct {
		ok                 bool
		want, risk, remedy string
	}{
		// Settings that need a new stream come first, so that nobody edits a stream in vain.
		{c.Storage == jetstream.FileStorage, "storage file", lost, replace},
		{c.PersistMode == jetstream.DefaultPersistMode, "persist_mode default", lost, replace},
		{c.Retention != jetstream.WorkQueuePolicy, "retention limits", lost, replace},
		{!c.AllowMsgTTL, "allow_msg_ttl off", "facts could expire", replace},
		{c.FirstSeq <= 1, "first_seq 1", "the log would start with a gap", replace},

		{c.Retention == jetstream.LimitsPolicy, "retention limits", lost, edit},
		{c.Discard == jetstream.DiscardNew, "discard new", lost, edit},
		{c.MaxMsgs <= 0 && c.MaxMsgsPerSubject <= 0 && c.MaxMsgSize <= 0 && c.MaxAge == 0, "no limit on message count, size or age", lost, edit},
		{c.DenyDelete, "deny_delete", lost, edit},
		{c.DenyPurge && !c.AllowRollup, "deny_purge and allow_rollup_hdrs off", lost, edit},
		{c.AllowAtomicPublish, "allow_atomic", "batches would be refused", edit},
		{!c.NoAck, "no_ack off", "writes would never be acknowledged", edit},
		{!c.AllowDirect, "allow_direct off", "a lagging replica could answer reads", edit},
		{slices.Equal(c.Subjects, []string{subjects(games)}), "only the subject " + subjects(games), foreign, edit},
		{len(c.Sources) == 0, "no sources", foreign, edit},
		{c.SubjectTransform == nil, "no subject_transform", "facts could be stored in the wrong family", edit},
	} {
		if !rule.ok {
			return fmt.Errorf("log: stream %s: unsafe configuration: want %s, or %s; %s", c.Name, rule.want, rule.risk, rule.remedy)
		}
	}
	return nil
}
