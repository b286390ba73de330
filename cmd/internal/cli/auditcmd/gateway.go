package auditcmd

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"pinfold/audit"
	"pinfold/client"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/platform/file"
	"pinfold/internal/platform/retry"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

// throughGateway makes the archive of what a gateway sends.
func (c *auditExportCommand) throughGateway(s *cmdutil.Env) (ExportResult, error) {
	g, err := c.Dial(c.Gateway)
	if err != nil {
		return ExportResult{}, err
	}
	defer g.Close()
	games, err := g.Games(s.Ctx)
	if err != nil {
		return ExportResult{}, fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	if s.Source("games") == "default" && eventlog.CheckGames(games.GetGames()) == nil {
		c.Games = games.GetGames()
	}
	if games.GetGames() != c.Games {
		return ExportResult{}, fmt.Errorf("gateway at %s: it serves the Games %.80q, not %s: check --games", c.Gateway, games.GetGames(), c.Games)
	}
	part, err := file.OpenPart(c.Out + ".part")
	if err != nil {
		return ExportResult{}, err
	}
	defer part.Close()
	f := &fetching{Env: s, operator: c.Operator(g), part: part, games: c.Games}
	if err := f.resume(); err != nil {
		return ExportResult{}, err
	}
	if err := f.fetch(); err != nil {
		err = fmt.Errorf("gateway at %s: %w", c.Gateway, err)
		if f.w == nil { // nothing has come, now or before
			err = errors.Join(err, os.Remove(part.Name()))
		}
		return ExportResult{}, err
	}
	result, err := f.measure()
	if err != nil {
		return ExportResult{}, err
	}
	result.File = c.Out
	if err := part.Close(); err != nil {
		return ExportResult{}, err
	}
	return result, c.Commit(part.Name())
}

// fetching is an archive that is made of what a gateway sends.
type fetching struct {
	*cmdutil.Env
	operator *client.Operator
	part     *os.File
	games    string

	header audit.Header // the zero one = nothing is there yet
	w      *audit.Writer
	last   eventlog.Message // that was written
	bar    func(done int)
}

// resume takes up what is there from before.
func (f *fetching) resume() error {
	info, err := f.part.Stat()
	if err != nil || info.Size() == 0 {
		return err
	}
	torn, err := audit.ReadTorn(f.part)
	if err != nil {
		return fmt.Errorf("resume export from %s: %w: delete the file to start again", f.part.Name(), err)
	}
	f.header, f.last = torn.Header, torn.Last
	f.w, err = torn.Resume(f.part)
	return err
}

// fetch writes the whole log. It continues after transient errors, unless several attempts in a row receive nothing new.
func (f *fetching) fetch() error {
	const maxFruitless = 3
	backoff := retry.Backoff{First: 200 * time.Millisecond, Max: time.Second}
	for fruitless := 0; ; {
		before := f.last.Seq
		err := f.receive(f.Ctx)
		switch {
		case err == nil:
			return f.w.Close()
		case f.Ctx.Err() != nil:
			return f.Ctx.Err()
		case !client.Passes(err) || f.last.Seq == before && fruitless == maxFruitless:
			return fmt.Errorf("export stopped after sequence %d: %w", f.last.Seq, err)
		case f.last.Seq == before:
			backoff.Wait(f.Ctx, fruitless)
			fruitless++
		default:
			fruitless = 0
		}
	}
}

// receive writes what comes over one stream, which begins with the last fact that is there: so it is seen whether it is the same log.
func (f *fetching) receive(ctx context.Context) error {
	end := fact.Seq(0)
	for piece, err := range f.operator.Export(ctx, uint64(f.last.Seq)) {
		if err == nil {
			err = f.begin(piece)
		}
		if err == nil {
			err = f.write(piece.GetFacts())
		}
		if err != nil {
			return err
		}
		end = fact.Seq(piece.GetEnd())
	}
	if f.w == nil || f.last.Seq != end {
		return fmt.Errorf("the export ended at sequence %d, but the gateway announced %d facts", f.last.Seq, end)
	}
	return nil
}

// begin writes the header, or holds what comes against the one that is there.
func (f *fetching) begin(piece *gatewayv1.ExportResponse) (err error) {
	h := audit.Header{Games: f.games, Epoch: piece.GetEpoch(), First: 1, Kept: fact.Seq(piece.GetKept()), CreatedBy: cmdutil.Version()}
	if f.bar == nil {
		f.bar = f.FactsProgress("exported", fact.Seq(piece.GetEnd()))
	}
	if f.w == nil {
		f.header = h
		f.w, err = audit.NewWriter(f.part, h)
		return err
	}
	if h != f.header {
		return fmt.Errorf("cannot resume %s (epoch %d, written by %s) at epoch %d with %s: delete the file to start again",
			f.part.Name(), f.header.Epoch, f.header.CreatedBy, h.Epoch, h.CreatedBy)
	}
	return nil
}

func (f *fetching) write(facts []*gatewayv1.StoredFact) error {
	for _, one := range facts {
		m := eventlog.Message{
			Seq: fact.Seq(one.GetSeq()), Stored: fact.UnixMilli(one.GetStoredMs()), Family: fact.Family(one.GetFamily()), Payload: one.GetPayload(),
		}
		if m.Seq == f.last.Seq {
			if m.Stored != f.last.Stored || m.Family != f.last.Family || !bytes.Equal(m.Payload, f.last.Payload) {
				return fmt.Errorf("%s differs from the log at sequence %d: delete the file to start again", f.part.Name(), m.Seq)
			}
			continue
		}
		if err := f.w.Write(m); err != nil {
			return err
		}
		f.last = m
	}
	f.bar(int(f.last.Seq))
	return nil
}

// measure makes the archive durable, and says what it is.
func (f *fetching) measure() (ExportResult, error) {
	sum := sha256.New()
	_, err := f.part.Seek(0, io.SeekStart)
	if err = errors.Join(err, f.part.Sync()); err != nil {
		return ExportResult{}, err
	}
	size, err := io.Copy(sum, f.part)
	return ExportResult{
		Games: f.games, Epoch: f.header.Epoch, Facts: uint64(f.last.Seq), LastSeq: f.last.Seq, Bytes: size, SHA256: hex.EncodeToString(sum.Sum(nil)),
	}, err
}
