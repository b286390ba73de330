package cmdutil

import (
	"fmt"

	"pinfold/internal/storage/eventlog"
)

// LogFormat is the value of --log-format. It is empty if the flag is not set.
type LogFormat string

var logFormats = map[LogFormat]eventlog.Format{"": 0, "2": eventlog.Unpacked, "3": eventlog.Packed}

// Validate implements kong.Validatable.
func (f LogFormat) Validate() error {
	if _, known := logFormats[f]; !known {
		return fmt.Errorf("%.80q: want 2 or 3, the storage format of the event log; omit the flag to use the default", string(f))
	}
	return nil
}

// Format returns the selected format, or 0 for the default.
func (f LogFormat) Format() eventlog.Format { return logFormats[f] }
