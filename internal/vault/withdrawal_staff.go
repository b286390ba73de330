package vault

import (
	"encoding/base64"
	"fmt"

	"google.golang.org/protobuf/proto"

	vaultv1 "pinfold/proto/pinfold/vault/v1"
)

// ListedStaff is a copy of a staff member's record in the withdrawals list: an encoded vaultv1.Staff message without the label. A restore
// uses it to recreate an enrolment that is newer than the backup. It contains neither the link nor a private key.
type ListedStaff string

// MarshalText encodes the record in base64.
func (s ListedStaff) MarshalText() ([]byte, error) {
	return base64.StdEncoding.AppendEncode(nil, []byte(s)), nil
}

// UnmarshalText parses the format of [ListedStaff.MarshalText]. It fails if the record is invalid.
func (s *ListedStaff) UnmarshalText(text []byte) error {
	record, err := base64.StdEncoding.AppendDecode(nil, text)
	if err == nil {
		_, err = DecodeStaff(record)
	}
	if err != nil {
		return fmt.Errorf("staff: %w", err)
	}
	*s = ListedStaff(record)
	return nil
}

// DecodeStaff parses a staff member's record. It is in this package because [OpenWithdrawals] validates the copies in the list.
func DecodeStaff(value []byte) (*vaultv1.Staff, error) {
	r := &vaultv1.Staff{}
	if err := proto.Unmarshal(value, r); err != nil {
		return nil, Unreadable(err)
	}
	return r, CopyField(make([]byte, 16), r.GetId(), "id")
}
