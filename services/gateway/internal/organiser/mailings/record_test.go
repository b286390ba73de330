package mailings

import (
	"testing"

	"google.golang.org/protobuf/proto"

	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// TestEarlierReleaseSeesNoMailing checks the fields that an earlier release reads.
func TestEarlierReleaseSeesNoMailing(t *testing.T) {
	invitations := vaultv1.Mailing_builder{Id: 1, State: paused, Epoch: 1}.Build()
	announcement := vaultv1.Mailing_builder{Id: 3, State: running, Epoch: 2, Announcement: "a"}.Build()
	record := nest(announcement, invitations)
	if !proto.Equal(unnest(record), announcement) || !proto.Equal(nest(invitations, record), invitations) {
		t.Errorf("got %v", record)
	}
	if record.ClearNested(); !proto.Equal(record, vaultv1.Mailing_builder{Epoch: 1}.Build()) {
		t.Errorf("an earlier release sees %v", record)
	}
}
