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

// WithdrawalKind is what was withdrawn.
type WithdrawalKind string

// The kinds of withdrawals, as they stand in files.
const (
	WearerErased WithdrawalKind = "erased"
	PinRetired   WithdrawalKind = "retired"
	SessionEnded WithdrawalKind = "ended"
	Unfriended   WithdrawalKind = "unfriended"
	Blocked      WithdrawalKind = "blocked"
	Unblocked    WithdrawalKind = "unblocked"
	CodeSpent    WithdrawalKind = "spent"
	CodeRevoked  WithdrawalKind = "revoked"

	InvitationRevoked WithdrawalKind = "uninvited"

	BadgeAssigned WithdrawalKind = "badge-assigned" // claimed, or created outside a batch
	BadgeDisabled WithdrawalKind = "badge-disabled"
	BadgeRemoved  WithdrawalKind = "badge-removed" // when the Games were finished

	RestrictionSet  WithdrawalKind = "restricted" // also when a restriction is lifted
	ComplaintClosed WithdrawalKind = "complaint-closed"
)

// Withdrawal is what must not come back, whatever backup a restore begins with: a line of JSON. Sequences are those of its
// epoch. Fields are only added.
type Withdrawal struct {
	At      fact.UnixMilli  `json:"at"` // by the clock of the gateway that writes it
	Epoch   uint32          `json:"epoch"`
	Kind    WithdrawalKind  `json:"kind"`
	Wearer  fact.WearerID   `json:"wearer,omitzero"`  // who is erased, or ends the friendship, blocks or unblocks
	Other   fact.WearerID   `json:"other,omitzero"`   // of Unfriended, Blocked and Unblocked
	Pin     fact.PinID      `json:"pin,omitzero"`     // of PinRetired; of Unfriended and Blocked, a pin of the wearer, zero = not known
	Counter fact.Counter    `json:"counter,omitzero"` // of that pin then
	Reason  fact.Retirement `json:"reason,omitzero"`  // of PinRetired
	Session fact.SessionID  `json:"session,omitzero"` // of SessionEnded; of PinRetired, the session that lives on, zero = none
	After   fact.Seq        `json:"after,omitzero"`   // the friendship's cause, or the last Blocked or Unblocked, as the fact names it

	// A CodeSpent also has the Pin that spent the code. If that created a wearer, it has the Wearer and the Join.
	Code ListedCode `json:"code,omitzero"` // of CodeSpent and CodeRevoked
	Join Join       `json:"join,omitzero"`

	Invitation InvitationID `json:"invitation,omitzero"` // of InvitationRevoked, and of a badge that has one

	Badge ListedBadge `json:"badge,omitzero"` // a BadgeAssigned also has the Wearer, unless the invitation names the owner

	Restriction ListedRestriction `json:"restriction,omitzero"` // of RestrictionSet, with the Wearer
	Complaint   ComplaintID       `json:"complaint,omitzero"`   // of ComplaintClosed
}

// maxLine bounds a line of a list of withdrawals, in bytes.
const maxLine = 1 << 10

// TornError says that the last line of a list is not whole: whoever wrote it was killed, or its disk was full. What it said
// had no effect, and was answered to nobody.
type TornError struct {
	Path string
	Line int   // from 1
	Size int64 // of what is whole, in bytes
}

func (e *TornError) Error() string {
	return fmt.Sprintf("%s: the last line, %d, is truncated: want a final newline; the first %d bytes are intact", e.Path, e.Line, e.Size)
}

// Withdrawals is a gateway's own list of withdrawals, a file that is only added to. All methods may be called by any number of
// goroutines.
type Withdrawals struct {
	path string

	mu   sync.Mutex
	size int64 // of the file, in bytes
	sure bool  // that it has that size, and is whole
}

// OpenWithdrawals opens the list, and makes it where there is none. A torn last line is cut off; anything else that is no
// withdrawal is an error.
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
		return nil, fmt.Errorf("withdrawals: %s: has %d intact bytes, but had %d: the file was deleted or truncated; restore its contents", w.path, size, w.size)
	}
	w.size, w.sure = size, true
	return torn, nil
}

// Append writes withdrawals down, durably: only then may they have any other effect. After an error some may stand in the
// list, which is no harm, as whoever asked for them may ask again.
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

// ReadWithdrawals returns the union of several lists, such as those of all gateways and their copies in backups: each
// withdrawal once, in the order of their times. With a *TornError it returns all that is whole, in all the lists.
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

// MergeWithdrawals appends to the list at path every entry of the other lists that it lacks. It skips their torn last lines.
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
		"code": w.Code != ListedCode{}, "join": w.Join != Join{}, "invitation": w.Invitation != InvitationID{}, "badge": w.Badge != ListedBadge{},
		"restriction": w.Restriction.To != "", "complaint": w.Complaint != ComplaintID{},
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
