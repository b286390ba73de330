package destination

import (
	"path/filepath"
	"time"
)

// Job is a kind of write to a destination. Its value is the name of its status file in the key directory.
type Job string

// The jobs whose outcome is recorded.
const (
	BackupJob  Job = "backup-status.json"
	KeyCopyJob Job = "key-copy-status.json"
)

// Status is the recorded outcome of a job. It is zero if the job never ran.
type Status struct {
	Succeeded time.Time `json:"succeeded,omitzero"`
	Error     string    `json:"error,omitempty"` // of the last attempt
}

// Status reads the job's status. An unreadable status counts as a failure.
func (j Job) Status(keys string) (s Status) {
	if err := load(filepath.Join(keys, string(j)), &s); err != nil {
		return Status{Error: err.Error()}
	}
	return s
}

// Report records the outcome of an attempt. A nil failure is a success.
func (j Job) Report(keys string, failure error) error {
	before := j.Status(keys)
	next := Status{Succeeded: time.Now().UTC()}
	if failure != nil {
		next = Status{Succeeded: before.Succeeded, Error: failure.Error()}
	}
	if next == before {
		return nil
	}
	return store(filepath.Join(keys, string(j)), next)
}
