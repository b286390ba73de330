package auditcmd

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"os"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/storage/eventlog"
)

// sourceFlags say which log a command reads: an archive, or the log itself.
type sourceFlags struct {
	cmdutil.LogFlags
	File string `arg:"" optional:"" help:"Archive to read. If omitted, the log is read from --data or --nats." type:"existingfile"`
}

// Validate implements kong.Validatable.
func (f sourceFlags) Validate() error {
	if f.File != "" && f.NATS != "" {
		return errors.New("an archive FILE and --nats cannot be used together: give one of them")
	}
	return f.LogFlags.Validate()
}

// ScratchFlags choose the directory for the temporary files of a command that reads a whole log.
type ScratchFlags struct {
	Scratch string `help:"Directory for temporary files. Allow a few hundred bytes for each fact in the log. The default is the system's temporary directory, which on some systems uses RAM." type:"existingdir" placeholder:"DIR"`
}

// logSource is a log that is read from its first fact, until it is closed. It can be read again, but for an archive that
// comes out of a pipe.
type logSource struct {
	games    string
	epoch    uint32
	kept     fact.Seq // as in audit.Header
	legacy   bool     // as LegacySteps in eventlog.Head; an archive does not record it
	last     fact.Seq // 0 = not known beforehand
	messages iter.Seq2[eventlog.Message, error]
	log      eventlog.Log // nil = it is an archive
	close    func()
}

// source opens the log.
func (f sourceFlags) source(s *cmdutil.Env) (logSource, error) {
	if f.File != "" {
		return f.archive()
	}
	log, closeLog, err := f.Open(s)
	if err != nil {
		return logSource{}, err
	}
	head, messages, err := audit.FromLog(s.Ctx, log)
	if err != nil {
		closeLog()
		return logSource{}, cmdutil.Interrupted(err)
	}
	return logSource{games: f.Games, epoch: head.Epoch, kept: head.Kept, legacy: head.LegacySteps, last: head.Last, messages: messages, log: log, close: closeLog}, nil
}

// archive opens the archive. Of which Games it is, it says itself.
func (f sourceFlags) archive() (logSource, error) {
	reader, file, err := openArchive(f.File)
	if err != nil {
		return logSource{}, err
	}
	closeFile := func() { file.Close() } //nolint:errcheck // it was only read
	head := reader.Header()
	return logSource{games: head.Games, epoch: head.Epoch, kept: head.Kept, last: lastOf(file), messages: rereadable(file, reader), close: closeFile}, nil
}

// lastOf returns the number of facts in an archive, or 0 for a pipe or a corrupt file. It leaves the file's offset unchanged.
func lastOf(file *os.File) fact.Seq {
	info, err := file.Stat()
	if err != nil {
		return 0
	}
	archive, err := audit.OpenArchive(file, info.Size())
	if err != nil {
		return 0
	}
	return archive.Last()
}

// rereadable goes through the facts of the archive, of which nothing but the header was read, and each time anew.
func rereadable(file *os.File, reader *audit.Reader) iter.Seq2[eventlog.Message, error] {
	first := true
	return func(yield func(eventlog.Message, error) bool) {
		if !first {
			again, err := rewind(file)
			if err != nil {
				yield(eventlog.Message{}, fmt.Errorf("%s: rewind for a second pass: %w", file.Name(), err))
				return
			}
			reader = again
		}
		first = false
		reader.Messages()(yield)
	}
}

func rewind(file *os.File) (*audit.Reader, error) {
	if _, err := file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	return audit.NewReader(file)
}

// openArchive opens an archive, which is only read, and reads its header.
func openArchive(path string) (reader *audit.Reader, file *os.File, err error) {
	file, err = os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	reader, err = audit.NewReader(file)
	if err != nil {
		file.Close() //nolint:errcheck // it was only read
		return nil, nil, ClassifyError(fmt.Errorf("%s: %w", path, err))
	}
	return reader, file, nil
}

// folded returns the messages, and shows the progress of reading them.
func (l logSource) folded(s *cmdutil.Env) iter.Seq2[eventlog.Message, error] {
	return withProgress(l.messages, s.FactsProgress("replayed", l.last))
}
