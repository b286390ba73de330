package vault

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"

	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
)

// WithdrawalKind identifies the type of change that a [Withdrawal] records.
type WithdrawalKind string

// The kinds of withdrawals. The values are stored in the withdrawals list.
const (
	// WearerErased records that a wearer was erased.
	WearerErased WithdrawalKind = "erased"
	// PinRetired records that a pin was retired.
	PinRetired WithdrawalKind = "retired"
	// SessionEnded records that a session was ended.
	SessionEnded WithdrawalKind = "ended"
	// Unfriended records that a wearer ended a friendship.
	Unfriended WithdrawalKind = "unfriended"
	// Blocked records that a wearer blocked another wearer.
	Blocked WithdrawalKind = "blocked"
	// Unblocked records that a wearer lifted their block of another wearer.
	Unblocked WithdrawalKind = "unblocked"
	// CodeSpent records that a pin spent a one-time code.
	CodeSpent WithdrawalKind = "spent"
	// CodeRevoked records that a one-time code was revoked.
	CodeRevoked WithdrawalKind = "revoked"

	// InvitationRevoked records that an invitation was permanently removed.
	InvitationRevoked WithdrawalKind = "uninvited"

	// BadgeAssigned records a badge and its owner, if it has one. It is written when a wearer claims a badge, and when an invitation's
	// badge is transferred to the wearer who claimed the invitation. It is also written when a badge is created, unless the badge is part
	// of a batch.
	BadgeAssigned WithdrawalKind = "badge-assigned"
	// BadgeDisabled records that a badge was permanently disabled.
	BadgeDisabled WithdrawalKind = "badge-disabled"
	// BadgeRemoved records that a badge was removed at the end of the Games.
	BadgeRemoved WithdrawalKind = "badge-removed"

	// RestrictionSet records a request to set or lift a wearer's restriction.
	RestrictionSet WithdrawalKind = "restricted"
	// ComplaintClosed records that the help desk closed a complaint.
	ComplaintClosed WithdrawalKind = "complaint-closed"

	// StaffEnrolled records that a browser used a staff link.
	StaffEnrolled WithdrawalKind = "staff-enrolled"
	// StaffEnded records that a staff member signed out, or that a member or a link was revoked.
	StaffEnded WithdrawalKind = "staff-ended"

	// GrantEnded records that a wearer's email address was removed, or may no longer be used for one purpose.
	GrantEnded WithdrawalKind = "grant-ended"

	// AnnouncementWithdrawn records that an organiser withdrew an announcement.
	AnnouncementWithdrawn WithdrawalKind = "announcement-withdrawn"
)

// Withdrawal is a change that a restore must not undo, even if the backup is older than the change. The withdrawals list stores each one as
// a line of JSON. The Kind field determines which of the optional fields are set. The format is permanent: fields may be added, but never
// changed or removed.
type Withdrawal struct {
	// At is the time of the change, by the clock of the gateway that recorded it.
	At fact.UnixMilli `json:"at"`
	// Epoch is the log's epoch at the time of the change. Sequences in the withdrawal refer to the log of that epoch.
	Epoch uint32 `json:"epoch"`
	// Kind is the type of the change.
	Kind WithdrawalKind `json:"kind"`
	// Wearer is the wearer who was erased or restricted, or who unfriended, blocked or unblocked Other. For CodeSpent, it is the wearer
	// that a join code created. For BadgeAssigned, it is the badge's owner. It is zero if that badge is blank, or if the badge belongs to
	// whoever claims Invitation.
	Wearer fact.WearerID `json:"wearer,omitzero"`
	// Other is the wearer who was unfriended, blocked or unblocked.
	Other fact.WearerID `json:"other,omitzero"`
	// Pin is the retired pin for PinRetired, and the pin that spent the code for CodeSpent. For Unfriended and Blocked, it is one of
	// Wearer's pins, or zero if none is known.
	Pin fact.PinID `json:"pin,omitzero"`
	// Counter is the value of Pin's counter at the time of the change. Only a half with a higher counter can make the two wearers friends
	// again. It is set only for Unfriended and Blocked.
	Counter fact.Counter `json:"counter,omitzero"`
	// Reason is why the pin was retired. It is set only for PinRetired.
	Reason fact.Retirement `json:"reason,omitzero"`
	// Session is the ended session for SessionEnded. For PinRetired, it is the one session of the pin that stays valid, or zero if there is
	// none.
	Session fact.SessionID `json:"session,omitzero"`
	// After is the sequence of the earlier fact that the wearer's command applies to. For Unfriended, that fact caused the friendship that
	// ends. For Blocked and Unblocked, that fact is Wearer's previous block or unblock of Other, and After is 0 if there is none.
	After fact.Seq `json:"after,omitzero"`

	// Code is the one-time code that was spent or revoked. It is set only for CodeSpent and CodeRevoked.
	Code ListedCode `json:"code,omitzero"`
	// Join is the signed proof that the pin presented with a join code. It is set only for CodeSpent, and only if the code created a
	// wearer.
	Join Join `json:"join,omitzero"`

	// Invitation is the removed invitation for InvitationRevoked. For BadgeAssigned and BadgeDisabled, it is the invitation for which the
	// badge was printed, if there is one.
	Invitation InvitationID `json:"invitation,omitzero"`

	// Badge is the id of the badge for BadgeAssigned, BadgeDisabled and BadgeRemoved.
	Badge ListedBadge `json:"badge,omitzero"`

	// Restriction is the operator's request to set Wearer's restriction. It is set only for RestrictionSet.
	Restriction ListedRestriction `json:"restriction,omitzero"`
	// Complaint is the id of the closed complaint. It is set only for ComplaintClosed.
	Complaint ComplaintID `json:"complaint,omitzero"`

	// Staff is the record of the staff member or link. It is set only for StaffEnrolled and StaffEnded.
	Staff ListedStaff `json:"staff,omitzero"`

	// Grant is the permission that has ended. It is set only for GrantEnded.
	Grant Grant `json:"grant,omitzero"`

	// Announcement is the withdrawn announcement. It is set only for AnnouncementWithdrawn.
	Announcement AnnouncementID `json:"announcement,omitzero"`
}

// maxLine bounds a line of a list of withdrawals, in bytes.
const maxLine = 1 << 10

// TornError means that the last line of a withdrawals list is truncated, because the writer was killed or its disk was full. The change on
// that line never took effect and was never confirmed to a client.
type TornError struct {
	// Path is the file of the withdrawals list.
	Path string
	// Line is the number of the truncated line, starting at 1.
	Line int
	// Size is the length in bytes of the complete lines before the truncated one.
	Size int64
}

// Error implements the error interface.
func (e *TornError) Error() string {
	return fmt.Sprintf("%s: the last line, %d, is truncated: want a final newline; the first %d bytes are intact", e.Path, e.Line, e.Size)
}

// Withdrawals is one gateway's withdrawals list, an append-only file. Its methods are safe for concurrent use.
type Withdrawals struct {
	path string

	mu   sync.Mutex
	size int64 // of the file, in bytes
	sure bool  // that it has that size, and is whole
}

// OpenWithdrawals opens the withdrawals list at path, and creates the file if it does not exist. It removes a truncated last line and logs
// a warning about it. Any other invalid line is an error.
func OpenWithdrawals(path string, logger *slog.Logger) (*Withdrawals, error) {
	if err := file.New(path, 0o600, func(io.Writer) error { return nil }); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("withdrawals: %w", err)
	}
	w := &Withdrawals{path: path}
	torn, err := w.mend()
	if torn != nil {
		logger.Warn("removed a truncated last line from the withdrawals list", "error", torn)
	}
	return w, err
}

// mend makes sure that the list is whole, and of which size it is.
func (w *Withdrawals) mend() (torn, err error) {
	_, size, err := readList(w.path)
	if t, ok := errors.AsType[*TornError](err); ok {
		info, err := os.Stat(w.path)
		if err == nil {
			err = file.Append(w.path, t.Size, info.Size(), nil)
		}
		if err != nil {
			return nil, fmt.Errorf("withdrawals: %w", err)
		}
		torn = t
	} else if err != nil {
		return nil, fmt.Errorf("withdrawals: %w", err)
	}
	if size < w.size {
		return nil, fmt.Errorf("withdrawals: %s: has %d intact bytes, but had %d: the file was deleted or truncated; restore its contents",
			w.path, size, w.size)
	}
	w.size, w.sure = size, true
	return torn, nil
}

// Append validates the entries and durably appends them to the list. Call it before applying the changes that the entries describe, and
// apply them only if it succeeds. If Append fails, some of the entries may still be in the list. That is harmless: they describe changes
// that a client requested, and the client may repeat its request.
func (w *Withdrawals) Append(entries ...Withdrawal) error {
	var lines []byte
	for _, entry := range entries {
		line, err := entry.line()
		if err != nil {
			return fmt.Errorf("withdrawals: %w", err)
		}
		lines = append(lines, line...)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.sure {
		if _, err := w.mend(); err != nil {
			return err
		}
	}
	if err := file.Append(w.path, w.size, w.size, lines); err != nil {
		w.sure = false
		return fmt.Errorf("withdrawals: %w", err)
	}
	w.size += int64(len(lines))
	return nil
}

// ReadWithdrawals returns the union of the withdrawals lists at the given paths, such as the lists of all gateways and their copies in
// backups. The result has no duplicates and is sorted by time. If a list ends in a truncated line, ReadWithdrawals returns a [*TornError]
// together with the complete entries of all lists.
func ReadWithdrawals(paths ...string) ([]Withdrawal, error) {
	var union []Withdrawal
	var torn []error
	known := map[Withdrawal]bool{}
	for _, path := range paths {
		list, _, err := readList(path)
		if _, ok := errors.AsType[*TornError](err); ok {
			torn = append(torn, err)
		} else if err != nil {
			return nil, fmt.Errorf("withdrawals: %w", err)
		}
		for _, entry := range list {
			if !known[entry] {
				known[entry] = true
				union = append(union, entry)
			}
		}
	}
	slices.SortStableFunc(union, func(a, b Withdrawal) int { return cmp.Compare(a.At, b.At) })
	return union, errors.Join(torn...)
}

// MergeWithdrawals merges withdrawals lists into the list at path. The argument others holds the paths of the source lists. Only the
// entries that the destination lacks are appended. MergeWithdrawals creates the destination if necessary, and ignores a truncated last line
// in a source list.
func MergeWithdrawals(path string, others []string, logger *slog.Logger) error {
	list, err := OpenWithdrawals(path, logger)
	if err != nil {
		return err
	}
	own, err := ReadWithdrawals(path)
	if err != nil {
		return err
	}
	entries, err := ReadWithdrawals(others...)
	if _, torn := errors.AsType[*TornError](err); err != nil && !torn {
		return err
	}
	present := map[Withdrawal]bool{}
	for _, entry := range own {
		present[entry] = true
	}
	return list.Append(slices.DeleteFunc(entries, func(entry Withdrawal) bool { return present[entry] })...)
}

// readList returns what the list holds, and the size of what is whole; also with a *TornError.
func readList(path string) (list []Withdrawal, size int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, 0, err
	}
	defer f.Close()
	r := bufio.NewReaderSize(f, maxLine)
	for n := 1; ; n++ {
		line, err := r.ReadSlice('\n')
		switch {
		case errors.Is(err, io.EOF) && len(line) == 0:
			return list, size, nil
		case errors.Is(err, io.EOF):
			return list, size, &TornError{Path: path, Line: n, Size: size}
		case errors.Is(err, bufio.ErrBufferFull):
			return nil, 0, fmt.Errorf("%s: line %d: want at most %d bytes", path, n, maxLine)
		case err != nil:
			return nil, 0, err
		}
		entry, err := parseWithdrawal(line)
		if err != nil {
			return nil, 0, fmt.Errorf("%s: line %d: %w", path, n, err)
		}
		list = append(list, entry)
		size += int64(len(line))
	}
}

func (w Withdrawal) line() ([]byte, error) {
	if err := w.check(); err != nil {
		return nil, err
	}
	line, err := json.Marshal(w)
	return append(line, '\n'), err
}

func parseWithdrawal(line []byte) (w Withdrawal, err error) {
	d := json.NewDecoder(bytes.NewReader(line))
	d.DisallowUnknownFields()
	if err := d.Decode(&w); err != nil {
		return w, fmt.Errorf("invalid withdrawal: %w", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return w, errors.New("invalid withdrawal: want one object per line")
	}
	return w, w.check()
}

// withdrawalFields are the fields that a withdrawal of a kind has, and those that it may have.
var withdrawalFields = map[WithdrawalKind]struct{ must, may []string }{
	WearerErased: {must: []string{"wearer"}},
	PinRetired:   {must: []string{"pin", "reason"}, may: []string{"session"}},
	SessionEnded: {must: []string{"session"}},
	Unfriended:   {must: []string{"wearer", "other", "after"}, may: []string{"pin", "counter"}},
	Blocked:      {must: []string{"wearer", "other"}, may: []string{"pin", "counter", "after"}},
	Unblocked:    {must: []string{"wearer", "other", "after"}},
	CodeSpent:    {must: []string{"code", "pin"}, may: []string{"wearer", "join"}},
	CodeRevoked:  {must: []string{"code"}},

	InvitationRevoked: {must: []string{"invitation"}},

	BadgeAssigned: {must: []string{"badge"}, may: []string{"wearer", "invitation"}},
	BadgeDisabled: {must: []string{"badge"}, may: []string{"invitation"}},
	BadgeRemoved:  {must: []string{"badge"}},

	RestrictionSet:  {must: []string{"wearer", "restriction"}},
	ComplaintClosed: {must: []string{"complaint"}},

	StaffEnrolled: {must: []string{"staff"}},
	StaffEnded:    {must: []string{"staff"}},

	GrantEnded: {must: []string{"grant"}},

	AnnouncementWithdrawn: {must: []string{"announcement"}},
}

// check returns an error unless the withdrawal has the fields of its kind, and no others.
func (w Withdrawal) check() error {
	fields, known := withdrawalFields[w.Kind]
	if !known {
		return fmt.Errorf("kind %.80q: want one of %q", w.Kind, slices.Sorted(maps.Keys(withdrawalFields)))
	}
	if w.At <= 0 || w.Epoch == 0 {
		return fmt.Errorf("%s: want a time and an epoch", w.Kind)
	}
	for name, has := range map[string]bool{
		"wearer": w.Wearer != fact.WearerID{}, "other": w.Other != fact.WearerID{}, "pin": w.Pin != fact.PinID{}, "counter": w.Counter != 0,
		"reason": w.Reason != 0, "session": w.Session != fact.SessionID{}, "after": w.After != 0,
		"code": w.Code != ListedCode{}, "join": w.Join != Join{}, "invitation": w.Invitation != InvitationID{},
		"badge": w.Badge != ListedBadge{}, "restriction": w.Restriction.To != "", "complaint": w.Complaint != ComplaintID{},
		"staff": w.Staff != "", "grant": w.Grant != Grant{}, "announcement": w.Announcement != AnnouncementID{},
	} {
		switch must := slices.Contains(fields.must, name); {
		case must && !has:
			return fmt.Errorf("%s: %s: is required", w.Kind, name)
		case has && !must && !slices.Contains(fields.may, name):
			return fmt.Errorf("%s: %s: is not allowed", w.Kind, name)
		}
	}
	return nil
}
