package host

import (
	"bufio"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinfold/internal/input/table"
)

// Command is an encoded input for an emulated pin, such as a button press or sensor readings. Send it with [Folder.Do].
// firmware/hal/inject.h defines the encoding.
type Command []byte

// Press returns a command that presses the pin's button once.
func Press() Command { return Command{'B'} }

// Near returns a command that tells the pin's proximity sensor whether another pin is near.
func Near(near bool) Command {
	if near {
		return Command{'N', 1}
	}
	return Command{'N', 0}
}

// Redraw returns a command that makes the pin redraw its whole display.
func Redraw() Command { return Command{'R'} }

// Skip returns a command that advances the pin's uptime, and therefore its clock, by d. The duration is truncated to whole milliseconds.
func Skip(d time.Duration) Command {
	return binary.BigEndian.AppendUint32(Command{'T'}, uint32(d.Milliseconds()))
}

// Identify returns a command that simulates a radio connection from the phone with the given identity. By default, the pin trusts any
// connection to its phone socket. After this command, the pin trusts the connection only once the wearer has approved that phone with a
// button press (docs/reference/phone-link.md#bonding).
//
// The setting lasts until the next Identify command or a restart. Send the command while no phone is connected.
func Identify(phone [16]byte) Command { return append(Command{'P'}, phone[:]...) }

// Sample is one accelerometer reading.
type Sample struct {
	Time    uint32 // milliseconds since an arbitrary starting point
	X, Y, Z int16  // acceleration along each axis, in thousandths of g
}

// maxSamples is the most in one command.
const maxSamples = 24

// Accelerometer returns the commands that feed samples to the pin's accelerometer, in order.
func Accelerometer(samples []Sample) []Command {
	var list []Command
	for len(samples) > 0 {
		n := min(len(samples), maxSamples)
		c := Command{'A'}
		for _, s := range samples[:n] {
			c = binary.BigEndian.AppendUint32(c, s.Time)
			for _, v := range [...]int16{s.X, s.Y, s.Z} {
				c = binary.BigEndian.AppendUint16(c, uint16(v))
			}
		}
		list, samples = append(list, c), samples[n:]
	}
	return list
}

// These constants limit the input of [ReadSamples].
const (
	MaxSamples = 4_000_000 // maximum number of samples in a file, about 11 hours at 100 Hz
	maxRecord  = 1 << 20   // bytes from one sample to the next, with comments between
)

const (
	standardGravity = 9.80665 // m/s², of one g
	oxfordColumns   = 7
)

// ReadSamples reads accelerometer samples from a plain text, gzip or xlsx file. It accepts two layouts:
//   - A table whose header names the columns t_ms, x_mg, y_mg and z_mg.
//   - A file from the Oxford step counter data set. Its columns are a time in nanoseconds, three accelerations in m/s², and three step
//     counts, which are ignored.
//
// Times are shifted so that the first sample is at 0. A sample that is older than the previous one is skipped. A file with more than
// [MaxSamples] samples is an error. Parse errors give the line number.
func ReadSamples(r io.Reader) ([]Sample, error) { return readSamples(r, MaxSamples) }

func readSamples(r io.Reader, limit int) ([]Sample, error) {
	text, err := table.Lines(r)
	if err != nil {
		return nil, err
	}
	pace := &paced{r: text}
	in := bufio.NewReader(pace)
	format := sampleFormat{columns: oxfordColumns, at: [4]int{0, 1, 2, 3}, perMilli: 1e6, perMilliG: standardGravity / 1000}
	var list []Sample
	var begin, last float64
	var title error // of the first line that is wrong unless a header follows
	for line, lastSample, more := 1, 0, true; more; line++ {
		row, err := in.ReadString('\n')
		if errors.Is(err, errEndless) {
			return nil, fmt.Errorf("after line %d: %w", lastSample, err)
		} else if more = err == nil; !more && !errors.Is(err, io.EOF) {
			return nil, err
		}
		fields, separator, err := table.Split(row)
		if err == nil && fields == nil {
			continue
		}
		if list == nil && !format.named && format.learn(fields) {
			title = nil
			continue
		}
		var v [4]float64
		if err == nil {
			v, err = format.numbers(fields, separator)
		}
		switch {
		case err != nil && line == 1 && len(fields) == oxfordColumns:
			continue // a header
		case err != nil && list == nil && !format.named:
			title = cmp.Or(title, fmt.Errorf("line %d: %w", line, err))
			continue
		case title != nil:
			return nil, title
		case err != nil:
			return nil, fmt.Errorf("line %d: %w", line, err)
		case len(list) == limit:
			return nil, fmt.Errorf("line %d: want at most %d samples", line, limit)
		}
		pace.since, lastSample = 0, line
		t := v[0] / format.perMilli
		if len(list) == 0 {
			begin, last = t, t
		}
		if t < last {
			continue
		}
		if t-begin > math.MaxUint32 {
			return nil, fmt.Errorf("line %d: time %s: want less than 49 days after the first", line, fields[format.at[0]])
		}
		last = t
		g := format.perMilliG
		list = append(list, Sample{Time: uint32(t - begin), X: milliG(v[1] / g), Y: milliG(v[2] / g), Z: milliG(v[3] / g)})
	}
	return list, title
}

var errEndless = fmt.Errorf("want at most %d bytes between samples", maxRecord)

// paced fails where one sample takes no end: a quoted field may be as long as it likes.
type paced struct {
	r     io.Reader
	since int // bytes since the last sample
}

// Read implements io.Reader.
func (p *paced) Read(b []byte) (int, error) {
	if p.since > maxRecord {
		return 0, errEndless
	}
	n, err := p.r.Read(b)
	p.since += n
	return n, err
}

// sampleFormat describes the columns of an accelerometer file.
type sampleFormat struct {
	named               bool // by a header
	columns             int
	at                  [4]int // the columns of the time, x, y and z
	perMilli, perMilliG float64
	points              bool // a number has shown that the point is the decimal mark
}

var maybeThousands = regexp.MustCompile(`^-?[1-9]\d{0,2}\.\d{3}$`)

// learn reports whether the fields are a header with the four names, and then adopts its columns.
func (f *sampleFormat) learn(fields []string) bool {
	named := sampleFormat{named: true, columns: len(fields), perMilli: 1, perMilliG: 1}
	for named.columns > 0 && fields[named.columns-1] == "" {
		named.columns--
	}
	plain := strings.NewReplacer("_", "", "-", "", " ", "", "(", "", ")", "")
	for i, name := range []string{"tms", "xmg", "ymg", "zmg"} {
		if named.at[i] = slices.IndexFunc(fields, func(field string) bool { return strings.EqualFold(plain.Replace(field), name) }); named.at[i] < 0 {
			return false
		}
	}
	*f = named
	return true
}

func (f *sampleFormat) numbers(fields []string, separator byte) (v [4]float64, err error) {
	if len(fields) < f.columns && (!f.named || len(fields) <= slices.Max(f.at[:])) || strings.Join(fields[min(f.columns, len(fields)):], "") != "" {
		return v, fmt.Errorf("wrong number of fields, %d: want those of a header with t_ms, x_mg, y_mg and z_mg, or the %d of an Oxford file", len(fields), oxfordColumns)
	}
	for i, column := range f.at {
		number := strings.Replace(fields[column], "−", "-", 1)
		if separator == ';' && !f.points && strings.Contains(number, ".") {
			if f.points = !maybeThousands.MatchString(number); !f.points {
				return v, fmt.Errorf("column %d is %.80q, which could be thousands or a fraction: save the file with commas as separators, and without thousands separators", column+1, number)
			}
		}
		if whole, fraction, ok := strings.Cut(number, ","); ok && separator != ',' {
			// 1,000 could be one or a thousand, unless the separator shows that the comma is the decimal mark.
			if separator == ';' || len(fraction) != 3 || strings.TrimLeft(whole, "-") == "0" {
				number = whole + "." + fraction
			}
		}
		if v[i], err = strconv.ParseFloat(number, 64); err != nil || math.IsNaN(v[i]) || math.IsInf(v[i], 0) {
			return v, fmt.Errorf("column %d is %.80q: want a plain number, such as -1234.5", column+1, fields[column])
		}
	}
	return v, nil
}

// milliG is what the sensor would say, which ends at the range of its numbers.
func milliG(v float64) int16 {
	return int16(math.Round(min(max(v, math.MinInt16), math.MaxInt16)))
}
