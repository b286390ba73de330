package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"golang.org/x/mod/sumdb/note"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
)

type auditCheckpointCommand struct {
	Gateway string  `help:"Address of the gateway's gRPC API. Give only one address, because each gateway signs checkpoints with a different key." default:"127.0.0.1:7400" placeholder:"HOST:PORT"`
	Games   string  `help:"ID of the Games, such as tokyo2020. Use 1 to 32 lowercase letters, digits or hyphens." default:"tokyo2020"`
	Key     KeyFlag `name:"checkpoint-key" sep:"none" help:"Public key for verifying a gateway's checkpoints. Give a key that the organisers published, or a file of such keys. Repeatable. Without this flag, the command trusts whichever key the gateway reports." env:"-" placeholder:"KEY"`
	Keep    string  `help:"Append the new checkpoint to this file. The command first uses the file's newest checkpoint to verify that no earlier fact was changed or removed." env:"-" type:"path" placeholder:"FILE"`
	All     bool    `help:"Save more checkpoints to the --keep file: this gateway's periodic checkpoints since your last save, and the newest checkpoint from each other gateway." env:"-"`
	cmdutil.CAFlag
	cmdutil.EventFlag
}

// Validate implements kong.Validatable.
func (c auditCheckpointCommand) Validate() error {
	if c.All && c.Keep == "" {
		return errors.New("--all requires --keep")
	}
	return errors.Join(c.Key.Check(), cmdutil.CheckAddress("--gateway", c.Gateway), eventlog.CheckGames(c.Games))
}

// checkpointTimeout bounds each question to the gateway.
const checkpointTimeout = 15 * time.Second

// Run fetches a checkpoint, prints it, and holds it against those that were kept.
func (c *auditCheckpointCommand) Run(s *cmdutil.Env) error {
	given, err := c.Key.text()
	if err != nil {
		return err
	}
	gateway, err := c.Dial(c.Gateway)
	if err != nil {
		return err
	}
	defer gateway.Close()
	if c.Games, err = s.GamesAt(gateway, c.Games); err != nil {
		return fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	w := monitor{ctx: s.Ctx, gateway: gatewayv1.NewAuditServiceClient(gateway.Conn()), games: c.Games}
	text, newest, err := w.meet(given)
	if err != nil {
		return fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	if len(c.Key) == 0 {
		fmt.Fprintf(s.Stderr, "Trusting the key that the gateway reports: %s\nCompare it with the key that the organisers published.\n", w.public)
	}
	kept := &keptFile{path: c.Keep, stderr: s.Stderr}
	var last merkle.Checkpoint
	var saved savedCheckpoints
	if c.Keep != "" {
		saved, err = kept.checkpoints(c.Games, w.known)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if last, err = w.last(s, saved.all(), newest); err != nil {
			return err
		}
	}
	if newest.Size < last.Size { // it is signed for all that the log held when it was asked for
		return fmt.Errorf("gateway at %s: its log has %d facts, but the newest saved checkpoint covers %d: the gateway is lagging "+
			"or has lost part of its log. This is not yet proof of tampering: try again later", c.Gateway, newest.Size, last.Size)
	}
	if c.Keep != "" {
		err = c.keep(w, kept, saved, last, text)
	}
	return errors.Join(err, printCheckpoint(s, text, w.public, err))
}

// fetched is a checkpoint in JSON, and, where it does not go with what was kept, that and why.
type fetched struct {
	Checkpoint string `json:"checkpoint"`
	PublicKey  string `json:"public_key"`
	Verdict    string `json:"verdict,omitempty"`
	Why        string `json:"why,omitempty"`
}

// printCheckpoint prints the checkpoint, whatever became of it: two that are signed for two logs are of use together.
func printCheckpoint(s *cmdutil.Env, text, public string, keepErr error) error {
	warnIfUnwitnessed(s, "the checkpoint", text)
	if s.Output == "json" {
		f := fetched{Checkpoint: text, PublicKey: public}
		if errors.Is(keepErr, cmdutil.ErrBroken) {
			f.Verdict, f.Why = audit.Broken, keepErr.Error()
		}
		return s.PrintJSON(f)
	}
	_, err := fmt.Fprint(s.Stdout, text)
	return err
}

// keep adds the checkpoint to the file, if it is consistent with the last one there.
func (c *auditCheckpointCommand) keep(w monitor, kept *keptFile, saved savedCheckpoints, last merkle.Checkpoint, text string) (err error) {
	others, err := w.others(last.Size, text)
	if err != nil {
		return err
	}
	texts := []string{text}
	if c.All {
		if texts, err = w.unasked(last.Size, text); err != nil {
			return err
		}
		if texts, err = w.bySize(append(others, texts...)); err != nil {
			return err
		}
	}
	for _, text := range texts {
		next, err := merkle.OpenCheckpoint(text, c.Games, w.known)
		if err != nil {
			return err
		}
		if next == last && countSignatures(text) <= saved.signatures(next) { // otherwise a witness has cosigned it since
			continue
		}
		if err := w.consistent(last, next); err != nil {
			return showing(text, err)
		}
		if err := kept.add(text); err != nil {
			return err
		}
		last, saved = next, append(saved, savedCheckpoint{next, text})
	}
	return nil
}

// monitor asks a gateway for its checkpoints, and believes only what is signed and proven.
type monitor struct {
	ctx     context.Context //nolint:containedctx // it lives as long as the command
	gateway gatewayv1.AuditServiceClient
	games   string
	known   note.Verifiers
	public  string
	listed  []*gatewayv1.CheckpointKey // the keys of all gateways, as this one says
}

// meet learns the key of the checkpoints: the given one, or with "" the one that the gateway states. It returns the newest
// checkpoint.
func (w *monitor) meet(key string) (text string, newest merkle.Checkpoint, err error) {
	ctx, cancel := context.WithTimeout(w.ctx, checkpointTimeout)
	defer cancel()
	answer, err := w.gateway.GetCheckpoint(ctx, &gatewayv1.GetCheckpointRequest{})
	if err != nil {
		return "", newest, err
	}
	if w.public = answer.GetPublicKey(); key != "" && !slices.Contains(strings.Fields(key), w.public) {
		w.public = key // of several given keys, it is the one that the gateway states
	}
	if w.listed, err = w.list(ctx); err != nil {
		return "", newest, err
	}
	if key == "" {
		key = w.public
		for _, l := range w.listed {
			key += "\n" + l.GetPublicKey()
		}
	}
	if w.known, err = parseKeys(key, w.games); err != nil {
		return "", newest, err
	}
	text = answer.GetCheckpoint()
	newest, err = merkle.OpenCheckpoint(text, w.games, w.known)
	return text, newest, err
}

// list returns the keys of all gateways, as this one says.
func (w *monitor) list(ctx context.Context) ([]*gatewayv1.CheckpointKey, error) {
	answer, err := w.gateway.ListCheckpointKeys(ctx, &gatewayv1.ListCheckpointKeysRequest{})
	if status.Code(err) == codes.Unimplemented { // an older gateway
		return nil, nil
	}
	return answer.GetKeys(), err
}

// last returns the largest of the checkpoints that were kept, by which the newest one is judged; the zero one where there is none. In the first
// one of a new epoch that is the largest which holds: a restore may have lost what later ones were signed for, and says so in the log.
func (w *monitor) last(s *cmdutil.Env, all []merkle.Checkpoint, newest merkle.Checkpoint) (last merkle.Checkpoint, err error) {
	slices.SortFunc(all, func(a, b merkle.Checkpoint) int {
		return cmp.Or(cmp.Compare(a.Epoch, b.Epoch), cmp.Compare(a.Size, b.Size))
	})
	if len(all) == 0 || all[len(all)-1].Epoch >= newest.Epoch {
		return append([]merkle.Checkpoint{{}}, all...)[len(all)], nil
	}
	holds := 0
	for rest := all; len(rest) > 0; {
		epoch := rest[:sort.Search(len(rest), func(i int) bool { return rest[i].Epoch > rest[0].Epoch })]
		rest = rest[len(epoch):]
		n, err := w.countMatching(epoch, newest)
		if err != nil {
			return last, err
		}
		if holds += n; n > 0 && epoch[n-1].Size > last.Size {
			last = epoch[n-1]
		}
	}
	fmt.Fprintf(s.Stderr, "SUSPECT: the log was restored and is now at epoch %d. Of the saved checkpoints, %d still match (up to %d facts) and %d do not. "+
		"To check whether the restore explains the difference, run pinfold audit verify --checkpoint.\n", newest.Epoch, holds, last.Size, len(all)-holds)
	return last, nil
}

// countMatching returns how many checkpoints are consistent with the newest one. They must be from one epoch and sorted by size, so
// that all matches come first.
func (w *monitor) countMatching(epoch []merkle.Checkpoint, newest merkle.Checkpoint) (n int, err error) {
	n = sort.Search(len(epoch), func(i int) bool {
		if err != nil {
			return true
		}
		err = w.consistent(epoch[i], newest)
		_, parted := errors.AsType[*partedError](err)
		if parted {
			err = nil
		}
		return parted
	})
	return n, err
}

// others returns the newest checkpoints of the other known keys in the list that are of more than so many facts, and of
// fewer than the newest one. It is a *partedError if one of any size is not of the log of the newest one.
func (w *monitor) others(after fact.Seq, newest string) (texts []string, err error) {
	end, err := merkle.OpenCheckpoint(newest, w.games, w.known)
	if err != nil {
		return nil, err
	}
	for _, l := range w.listed {
		text := l.GetNewestCheckpoint()
		if text == "" || l.GetRemoved() || l.GetPublicKey() == w.public {
			continue
		}
		c, err := merkle.OpenCheckpoint(text, w.games, w.known)
		if err != nil || c.Size > end.Size || c.Epoch != end.Epoch {
			continue // its key was not published, or it is newer, or of before a restore
		}
		if err := w.consistent(c, end); err != nil {
			return nil, fmt.Errorf("checkpoint key %s: %w", l.GetName(), showing(text, err))
		}
		if c.Size > after && c.Size < end.Size {
			texts = append(texts, text)
		}
	}
	return texts, nil
}

// bySize sorts checkpoints by size, and leaves out those that say what another says.
func (w *monitor) bySize(texts []string) ([]string, error) {
	bySize := map[fact.Seq]string{}
	for _, text := range texts {
		c, err := merkle.OpenCheckpoint(text, w.games, w.known)
		if err != nil {
			return nil, err
		}
		bySize[c.Size] = text
	}
	var sorted []string
	for _, size := range slices.Sorted(maps.Keys(bySize)) {
		sorted = append(sorted, bySize[size])
	}
	return sorted, nil
}

// unasked returns the checkpoints of more than so many facts that the gateway signed unasked, and the newest one, by size.
func (w *monitor) unasked(after fact.Seq, newest string) (texts []string, err error) {
	end, err := merkle.OpenCheckpoint(newest, w.games, w.known)
	if err != nil {
		return nil, err
	}
	for token, size := after.String(), 0; token != ""; {
		page, err := w.page(token)
		if err != nil {
			return nil, err
		}
		for _, text := range page.GetCheckpoints() {
			c, err := merkle.OpenCheckpoint(text, w.games, w.known)
			size += len(text)
			switch {
			case err != nil:
				return nil, err
			case size > merkle.MaxKept:
				return nil, fmt.Errorf("the gateway lists more than %d bytes of checkpoints", merkle.MaxKept)
			case c.Size <= after: // it would never end
				return nil, fmt.Errorf("the gateway lists a checkpoint of %d facts after one of %d: want increasing sizes", c.Size, after)
			case c.Size >= end.Size:
				return append(texts, newest), nil // signed since the newest one was asked for
			}
			texts, after = append(texts, text), c.Size
		}
		if token = page.GetNextPageToken(); token != "" && len(page.GetCheckpoints()) == 0 {
			return nil, errors.New("the gateway returned an empty page of checkpoints with a next page token")
		}
	}
	return append(texts, newest), nil
}

// page asks for one page of what was signed unasked.
func (w *monitor) page(token string) (*gatewayv1.ListCheckpointsResponse, error) {
	ctx, cancel := context.WithTimeout(w.ctx, checkpointTimeout)
	defer cancel()
	return w.gateway.ListCheckpoints(ctx, gatewayv1.ListCheckpointsRequest_builder{PageSize: 500, PageToken: token}.Build())
}

// consistent returns a *partedError unless the log of the later checkpoint begins with the facts of the earlier one.
func (w *monitor) consistent(before, after merkle.Checkpoint) error {
	parted := &partedError{kept: before, found: after}
	switch {
	case before.Size == 0:
		return nil
	case after.Size == before.Size && after.Root == before.Root:
		return nil
	case after.Size <= before.Size:
		return parted
	}
	ctx, cancel := context.WithTimeout(w.ctx, checkpointTimeout)
	defer cancel()
	answer, err := w.gateway.ProveConsistency(ctx, gatewayv1.ProveConsistencyRequest_builder{
		FromSize: uint64(before.Size), ToSize: uint64(after.Size),
	}.Build())
	if err != nil {
		return err
	}
	proof := make([]merkle.Hash, len(answer.GetHashes()))
	for i, h := range answer.GetHashes() {
		if len(h) != len(proof[i]) {
			return fmt.Errorf("invalid consistency proof: a hash has %d bytes: want %d", len(h), len(proof[i]))
		}
		proof[i] = merkle.Hash(h)
	}
	if err := merkle.CheckConsistency(proof, before.Size, before.Root, after.Size, after.Root); err != nil {
		return parted
	}
	return nil
}

// partedError says that a log no longer begins with what was signed for.
type partedError struct {
	kept, found merkle.Checkpoint
	text        string // of one of them that a gateway listed, where nobody else may have it; "" = both were printed or kept
}

// Is gives the error its exit code.
func (*partedError) Is(target error) bool { return target == cmdutil.ErrBroken }

func (e *partedError) Error() string {
	said := fmt.Sprintf("BROKEN: the saved checkpoint of %d facts is inconsistent with the new checkpoint of %d facts: "+
		"they describe different logs. Keep both signed checkpoints as evidence", e.kept.Size, e.found.Size)
	if e.text != "" {
		said += "\n" + strings.TrimSuffix(e.text, "\n")
	}
	return said
}

// showing lets a *partedError show the text of a checkpoint that a gateway listed.
func showing(text string, err error) error {
	if parted, ok := errors.AsType[*partedError](err); ok {
		parted.text = text
	}
	return err
}
