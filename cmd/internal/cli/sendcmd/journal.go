package sendcmd

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
)

const journalName = "sent.jsonl"

// journal records what was mailed. Its file has one record on each line, and only grows.
type journal struct {
	file    *os.File
	records int
	history map[string]history // by key
}

type record struct {
	Key    string `json:"key"`
	Round  int    `json:"round"` // 0 for the invitation
	Result string `json:"result"`
}

// The results of a record.
const (
	// trying precedes a message, so that a full disk stops the run before the message and not after it.
	trying   = "trying"
	sent     = "sent"
	rejected = "rejected"
)

// history sums up the records of one key.
type history struct {
	nextRound int // one more than the last round that was sent
	rejected  bool
	tried     int // the number of the last record if that has no result, and otherwise 0
}

// keyOf identifies a link at an address. The link has a random code, so the key reveals nothing once the directory has lost that code.
func keyOf(link, address string) string {
	sum := sha256.Sum256([]byte(link + "\x00" + strings.ToLower(address)))
	return hex.EncodeToString(sum[:16])
}

// openJournal reads or creates a journal. The caller has locked its directory.
func openJournal(path string) (*journal, error) {
	if err := file.New(path, 0o600, func(io.Writer) error { return nil }); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	j := &journal{file: f, history: map[string]history{}}
	if err := j.load(); err != nil {
		_ = f.Close()
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return j, nil
}

// load reads the records, and leaves the file ready for the next one. It drops a last line that a crash has truncated.
func (j *journal) load() error {
	lines, size := bufio.NewReader(j.file), int64(0)
	for number := 1; ; number++ {
		line, err := lines.ReadBytes('\n')
		last := errors.Is(err, io.EOF)
		if err != nil && !last {
			return err
		}
		var r record
		content := bytes.TrimSpace(bytes.TrimPrefix(line, []byte(text.BOM)))
		valid := json.Unmarshal(content, &r) == nil && r.Key != "" && (r.Result == trying || r.Result == sent || r.Result == rejected)
		if valid {
			j.apply(r)
		}
		switch {
		case last && valid:
			_, err := j.file.WriteString("\n")
			return err
		case last:
			if _, err := j.file.Seek(size, io.SeekStart); err != nil {
				return err
			}
			return j.file.Truncate(size)
		case !valid && len(content) > 0:
			return fmt.Errorf("line %d: %w: restore the file from a copy, or delete the line, which may mail one person again", number, cmdutil.ErrCorrupt)
		}
		size += int64(len(line))
	}
}

func (j *journal) apply(r record) {
	j.records++
	h := j.history[r.Key]
	switch r.Result {
	case trying:
		h.tried, h.rejected = j.records, false
	case sent:
		h = history{nextRound: max(h.nextRound, r.Round+1)}
	case rejected:
		h.tried, h.rejected = 0, true
	}
	j.history[r.Key] = h
}

// add appends a record. Results are durable when it returns.
func (j *journal) add(r record) error {
	err := json.NewEncoder(j.file).Encode(r)
	if err == nil && r.Result != trying {
		err = j.file.Sync()
	}
	if err != nil {
		return fmt.Errorf("record who was mailed: %w", err)
	}
	j.apply(r)
	return nil
}

func (j *journal) Close() error { return j.file.Close() }
