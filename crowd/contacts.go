package crowd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinfold/internal/input/table"
)

// SlotLength is the time resolution of the files that [ReadContacts] reads. A line with time t means that two people faced each other
// during the 20 seconds that end at t.
const SlotLength = 20 * time.Second

// Encounter is one uninterrupted meeting of two people. [ReadContacts] merges the consecutive [SlotLength] intervals of one pair into a
// single Encounter.
type Encounter struct {
	Begin time.Duration // start of the meeting, measured from the midnight that starts the first day
	A, B  int           // the two people's numbers, counting from 0, with A < B
}

// Walk holds the steps that one person's pin counts in consecutive quarter hours.
type Walk struct {
	Begin  time.Duration // start of the first quarter hour, measured from the midnight that starts the first day
	Person int           // the person's number, counting from 0
	Steps  []uint16      // step count for each quarter hour
}

// Contacts is the script for a [Crowd]: who meets whom and when, and how many steps each person walks.
type Contacts struct {
	People     int         // number of people, who are numbered from 0
	Encounters []Encounter // all meetings, sorted by Begin, then A, then B
	Walks      []Walk      // all step counts, sorted by Begin; ReadContacts leaves it empty

	SelfContacts int // number of lines that ReadContacts skipped because they named the same person twice
}

// These constants limit the input of [ReadContacts]. The largest published data sets have a few hundred thousand lines.
const (
	MaxContactLines = 10_000_000 // maximum number of lines
	MaxContactLine  = 1 << 12    // limit on the length of a line, in bytes
	MaxBadges       = 100_000    // maximum number of people; contact studies identify each by a wearable sensor ("badge")
	MaxEncounters   = 2_000_000  // maximum number of encounters
)

// ReadContacts reads a file of face-to-face contacts in the format of the SocioPatterns research data sets. The file may be plain text,
// gzip or xlsx. Each line has the columns "t i j", in that order unless a header gives another. Columns are separated by white space,
// commas or semicolons. Other columns, empty rows, lines that begin with # and a title above the header are skipped.
//
// Column t is a time in seconds, either since the midnight that starts the first day or since the Unix epoch. For Unix times, days start at
// midnight in Tokyo. Columns i and j identify two people, normally by the numbers of the sensors that they wore. If i or j is not a number
// in the first data line, both columns are read as names throughout the file. A line with equal i and j is skipped and counted in
// [Contacts.SelfContacts].
//
// Memory use depends on the number of encounters and not on the size of the file. ReadContacts fails if a line is invalid or the file
// exceeds a limit such as [MaxContactLines]. The error gives the file name and line number.
func ReadContacts(path string) (Contacts, error) {
	f, err := os.Open(path)
	if err != nil {
		return Contacts{}, fmt.Errorf("contacts: %w", err)
	}
	defer f.Close()
	in := bufio.NewReader(f)
	mark, _ := in.Peek(6) // an error comes again at the first line
	if kind := foreign(mark); kind != "" {
		return Contacts{}, fmt.Errorf("contacts: %s: file is %s: want plain or gzip-compressed text", path, kind)
	}
	zipped := strings.HasPrefix(string(mark), "PK\x03\x04")
	text, err := table.Lines(in)
	if err != nil && zipped {
		return Contacts{}, fmt.Errorf("contacts: %s: file is a zip archive, but no usable workbook: %w", path, err)
	} else if err != nil {
		return Contacts{}, fmt.Errorf("contacts: %s: %w", path, cutOff(err))
	}
	return parseContacts(text, path)
}

// foreign names what a file is that begins so, and that ReadContacts does not read; "" = it may be text.
func foreign(mark []byte) string {
	for _, f := range []struct{ mark, kind string }{
		{"PK\x05\x06", "an empty zip archive"},
		{"\xfd7zXZ", "an xz file"},
		{"BZh", "a bzip2 file"},
		{"\x28\xb5\x2f\xfd", "a zstd file"},
		{"7z\xbc\xaf", "a 7z archive"},
		{"Rar!", "a rar archive"},
		{"%PDF", "a PDF"},
	} {
		if strings.HasPrefix(string(mark), f.mark) {
			return f.kind
		}
	}
	return ""
}

// cutOff says in words that a compressed file has no end.
func cutOff(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("compressed file is truncated")
	}
	return err
}

// maxTitleLines is how many lines may precede a header.
const maxTitleLines = 50

func parseContacts(text io.Reader, path string) (Contacts, error) {
	m := meetings{of: map[pair]*spans{}, badges: map[int64]bool{}}
	format := lineFormat{at: [3]int{0, 1, 2}}
	var title error // of the first line that is wrong unless a header follows
	lines := bufio.NewScanner(text)
	lines.Buffer(nil, MaxContactLine)
	number := 0
	for lines.Scan() {
		number++
		slot, p, found, err := format.parse(lines.Text())
		if err != nil && !format.known && !format.named && number <= maxTitleLines {
			title = cmp.Or(title, fmt.Errorf("contacts: %s:%d: %w", path, number, err))
			continue
		}
		if format.named {
			title = nil
		}
		if title != nil && (found || err != nil) {
			return Contacts{}, title
		}
		if err == nil && found {
			err = m.add(p, slot)
		}
		if err == nil && number > MaxContactLines {
			err = fmt.Errorf("want at most %d lines", MaxContactLines)
		}
		if err != nil {
			return Contacts{}, fmt.Errorf("contacts: %s:%d: %w", path, number, err)
		}
	}
	if title != nil {
		return Contacts{}, title
	}
	err := lines.Err()
	if errors.Is(err, bufio.ErrTooLong) {
		err = fmt.Errorf("want lines of less than %d bytes", MaxContactLine)
	}
	if err != nil {
		return Contacts{}, fmt.Errorf("contacts: %s:%d: %w", path, number+1, cutOff(err))
	}
	if len(m.of) == 0 {
		return Contacts{}, fmt.Errorf("contacts: %s: no line records a contact between two people", path)
	}
	c := m.contacts(format)
	c.SelfContacts = m.self
	return c, nil
}

// pair is two badges, the lower number first.
type pair [2]int64

// span is a run of slots, all of them.
type span struct{ first, last int32 }

// spans are the runs of slots of one pair, in the order of the lines, which is mostly that of time. They are put in order
// and joined each time that they have doubled, so that lines that say nothing new take no room.
type spans struct {
	list   []span
	joined int // how many there were when they were last joined
}

// add adds a slot, and returns by how much the number of runs has changed.
func (s *spans) add(slot int32) (more int) {
	if n := len(s.list); n > 0 {
		switch newest := &s.list[n-1]; {
		case newest.first <= slot && slot <= newest.last:
			return 0
		case slot == newest.last+1:
			newest.last = slot
			return 0
		}
	}
	before := len(s.list)
	s.list = append(s.list, span{slot, slot})
	if len(s.list) >= 2*max(s.joined, 4) {
		s.join()
	}
	return len(s.list) - before
}

// join puts the runs in order, and joins those that touch.
func (s *spans) join() {
	slices.SortFunc(s.list, func(a, b span) int { return cmp.Compare(a.first, b.first) })
	joined := s.list[:1]
	for _, next := range s.list[1:] {
		if last := &joined[len(joined)-1]; next.first <= last.last+1 {
			last.last = max(last.last, next.last)
			continue
		}
		joined = append(joined, next)
	}
	s.list, s.joined = joined, len(joined)
}

// meetings are who met whom, while they are read.
type meetings struct {
	of     map[pair]*spans
	badges map[int64]bool
	spans  int // of all pairs
	self   int // lines in which a badge met itself
}

// add adds a slot of two badges. The error names the bound that is passed.
func (m *meetings) add(p pair, slot int64) error {
	if p[0] == p[1] {
		m.self++
		return nil
	}
	s := m.of[p]
	if s == nil {
		s = &spans{}
		m.of[p] = s
		m.badges[p[0]], m.badges[p[1]] = true, true
	}
	m.spans += s.add(int32(slot))
	switch {
	case len(m.badges) > MaxBadges:
		return fmt.Errorf("want at most %d badges", MaxBadges)
	case m.spans > MaxEncounters:
		return fmt.Errorf("want at most %d encounters", MaxEncounters)
	}
	return nil
}

// contacts numbers the badges in ascending order, by number or by name: each run of a pair is an encounter.
func (m *meetings) contacts(f lineFormat) Contacts {
	badges := slices.SortedFunc(maps.Keys(m.badges), f.compare)
	number := make(map[int64]int, len(badges))
	for i, b := range badges {
		number[b] = i
	}
	c := Contacts{People: len(badges)}
	for p, s := range m.of {
		s.join()
		a, b := number[p[0]], number[p[1]]
		for _, run := range s.list {
			begin := max(0, time.Duration(run.first)*SlotLength+f.phase-SlotLength)
			c.Encounters = append(c.Encounters, Encounter{Begin: begin, A: min(a, b), B: max(a, b)})
		}
	}
	slices.SortFunc(c.Encounters, compareEncounters)
	return c
}

// lineFormat is what the first lines say of all.
type lineFormat struct {
	header   []string         // nil if there was none
	named    bool             // the header names all three columns
	at       [3]int           // the columns of t, i and j
	known    bool             // a line with a time has
	midnight int64            // before the first day, in seconds as the lines count them
	phase    time.Duration    // of the first line's time against the grid of SlotLength
	names    map[string]int64 // of badges, numbered as they come; nil = badges have numbers
	sorted   []string         // of names, by that number
}

// The largest times since a midnight and since the Unix epoch. What is larger was counted in milliseconds.
const (
	lastSecond = int64(366 * 24 * time.Hour / time.Second)
	lastEpoch  = 99_999_999_999
)

// parse returns the slot and the badges of a line; found is false where the line has none.
func (f *lineFormat) parse(line string) (slot int64, p pair, found bool, err error) {
	line = strings.TrimPrefix(line, "\ufeff")
	if strings.IndexByte(line, 0) >= 0 {
		return 0, p, false, errors.New("line contains a NUL byte: want text")
	}
	if comment, ok := strings.CutPrefix(strings.TrimSpace(line), "#"); ok && !f.known {
		if names, _ := columnsOf(comment); len(names) >= 3 && f.header == nil && slices.IndexFunc(names[:3], isOtherHeading) < 0 {
			f.at, _ = headerColumns(names)
		}
	}
	all, err := columnsOf(line)
	if len(all) == 0 || f.isHeader(all) {
		return 0, p, false, err
	}
	if len(all) <= slices.Max(f.at[:]) {
		return 0, p, false, fmt.Errorf("%.80q: want three columns or more: t i j", line)
	}
	columns := []string{wholeNumber(all[f.at[0]]), all[f.at[1]], all[f.at[2]]}
	t, err := strconv.ParseInt(columns[0], 10, 64)
	if err != nil || t < 0 || t > lastEpoch {
		return 0, p, false, fmt.Errorf("t: %.80q: want a number of seconds, from 0 to %d", columns[0], lastEpoch)
	}
	if !f.known {
		f.learn(t, columns)
	}
	if slot, err = f.slot(t); err != nil {
		return 0, p, false, err
	}
	for i, name := range []string{"i", "j"} {
		if p[i], err = f.badge(columns[1+i]); err != nil {
			return 0, p, false, fmt.Errorf("%s: %w", name, err)
		}
	}
	return slot, pair{min(p[0], p[1]), max(p[0], p[1])}, true, nil
}

// isHeader reports whether the columns are a header or repeat it, and learns their order. A header with known names replaces a title
// that looked like a header.
func (f *lineFormat) isHeader(columns []string) bool {
	if repeated := slices.Equal(columns, f.header); repeated || f.known || len(columns) < 3 {
		return repeated
	}
	at, named := headerColumns(columns)
	if !named && (f.header != nil || columns[0] != "" && numeric(columns[0]) || slices.ContainsFunc(columns[1:3], numeric)) {
		return false
	}
	f.header, f.at, f.named = columns, at, named
	return true
}

// numeric says that a text begins as a number.
func numeric(text string) bool { return text == "" || strings.ContainsAny(text[:1], "-+.0123456789") }

// learn takes from the first line what holds for all.
func (f *lineFormat) learn(t int64, columns []string) {
	f.known = true
	if t > lastSecond { // since the Unix epoch
		const ahead = 9 * 3600 // Tokyo
		f.midnight = (t+ahead)/86400*86400 - ahead
	}
	f.phase = time.Duration(t-f.midnight) * time.Second % SlotLength
	for _, c := range columns[1:3] {
		if !numeric(c) {
			f.names = map[string]int64{}
		}
	}
}

func (f *lineFormat) slot(t int64) (int64, error) {
	since := t - f.midnight
	switch {
	case since < 0:
		return 0, fmt.Errorf("t: %d: earlier than the midnight that starts the first line's day, %d", t, f.midnight)
	case since > lastSecond && f.midnight == 0:
		return 0, fmt.Errorf("t: %d: want less than a year", t)
	case since > lastSecond:
		return 0, fmt.Errorf("t: %d: want less than a year after the first line", t)
	}
	at := time.Duration(since)*time.Second - f.phase
	if at < 0 { // a line before the first one, on its day
		return int64((at - SlotLength + 1) / SlotLength), nil
	}
	return int64(at / SlotLength), nil
}

func (f *lineFormat) badge(text string) (int64, error) {
	if f.names != nil && text != "" {
		id, ok := f.names[text]
		if !ok {
			id = int64(len(f.sorted))
			f.names[text], f.sorted = id, append(f.sorted, text)
		}
		return id, nil
	}
	n, err := strconv.ParseInt(wholeNumber(text), 10, 64)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%.80q: want a number of 0 or more", text)
	}
	return n, nil
}

// compare orders badges by number, or by name.
func (f *lineFormat) compare(a, b int64) int {
	if f.names != nil {
		return strings.Compare(f.sorted[a], f.sorted[b])
	}
	return cmp.Compare(a, b)
}
