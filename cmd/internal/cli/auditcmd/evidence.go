package auditcmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"strings"
	"text/tabwriter"

	"golang.org/x/mod/sumdb/note"

	"pinfold/audit"
	"pinfold/cmd/internal/cli/cmdutil"
	"pinfold/internal/domain/fact"
	"pinfold/internal/domain/kv"
	"pinfold/internal/input/text"
	"pinfold/internal/platform/file"
	"pinfold/internal/proof/evidence"
	"pinfold/internal/proof/merkle"
	"pinfold/internal/storage/eventlog"
	"pinfold/internal/storage/view"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	logv1 "pinfold/proto/pinfold/log/v1"
)

// awardFlags name an award of a wearer.
type awardFlags struct {
	Wearer     string `help:"ID of the wearer who has the award (26 base32 characters)." env:"-" required:"" placeholder:"WEARER"`
	Medal      string `help:"Medal to prove: bronze, silver or gold." env:"-" placeholder:"MEDAL"`
	Background string `help:"Prove that the wearer unlocked the background with this ID. Use this flag instead of --medal." env:"-" placeholder:"SPORT"`
	Copy       string `help:"Prove that the wearer received this rare trading pin, such as 110/17. The wearer must own it now. With --archive, the certificate has no name or artwork." env:"-" placeholder:"EDITION/NUMBER"`
}

// award returns the wearer and the award.
func (f awardFlags) award() (w fact.WearerID, what evidence.Award, err error) {
	if w, err = cmdutil.ParseWearerID(f.Wearer); err != nil {
		return w, what, fmt.Errorf("--wearer: %w", err)
	}
	if f.Copy != "" && f.Medal+f.Background == "" {
		typed, ok := parseCopy(f.Copy)
		if !ok || typed.Number == 0 {
			return w, what, fmt.Errorf("--copy %.80q: want an edition and a number, such as 110/17; pinfold audit explain %s", f.Copy, copyRemedy)
		}
		return w, evidence.Award{Copy: typed}, nil
	}
	if f.Copy != "" || (f.Medal == "") == (f.Background == "") {
		return w, what, errors.New("want exactly one of --medal, --background and --copy")
	}
	if what, err = evidence.ParseAward(strings.ToLower(f.Medal + f.Background)); err != nil {
		return w, what, err
	}
	if f.Medal != "" && what.Medal == 0 {
		return w, what, fmt.Errorf("--medal %.80q: want bronze, silver or gold", f.Medal)
	}
	return w, what, nil
}

// errNotAwarded says so in the words of the command line.
func (f awardFlags) notAwarded() error {
	if f.Copy != "" {
		return fmt.Errorf("wearer %s does not own copy %s: 'pinfold audit explain --copy' lists its owners", f.Wearer, f.Copy)
	}
	return fmt.Errorf("wearer %s was not given %s%s", f.Wearer, f.Medal, f.Background)
}

type auditExplainCommand struct {
	sourceFlags
	Wearer     string `help:"ID of the wearer who has the award (26 base32 characters). With --copy, list only copies that this wearer has owned." env:"-" placeholder:"WEARER"`
	Medal      string `help:"Medal to prove: bronze, silver or gold." env:"-" placeholder:"MEDAL"`
	Background string `help:"Prove that the wearer unlocked the background with this ID. Use this flag instead of --medal." env:"-" placeholder:"SPORT"`
	Copy       string `help:"List the owners of a trading pin, such as 110/17, or of every copy of an edition, such as 110. With --wearer, 'all' selects every edition." env:"-" placeholder:"EDITION[/NUMBER]"`
	ScratchFlags
}

func (c *auditExplainCommand) awardFlags() awardFlags {
	return awardFlags{Wearer: c.Wearer, Medal: c.Medal, Background: c.Background}
}

// Validate implements kong.Validatable.
func (c *auditExplainCommand) Validate() error {
	var err error
	switch {
	case c.Copy != "":
		_, err = c.copyFilter()
	case c.Wearer == "":
		err = errors.New("want --wearer with --medal or --background, or --copy")
	default:
		_, _, err = c.awardFlags().award()
	}
	return errors.Join(err, c.sourceFlags.Validate())
}

// Run prints how the award was earned, or who has owned the copies.
func (c *auditExplainCommand) Run(s *cmdutil.Env) error {
	if c.Copy != "" {
		return c.listOwners(s)
	}
	w, what, err := c.awardFlags().award()
	if err != nil {
		return err
	}
	x, err := c.index(s, c.Scratch)
	if err != nil {
		return err
	}
	defer x.close()
	found, err := evidence.Collect(s.Ctx, x.view, x.at, w, what)
	if errors.Is(err, evidence.ErrNotAwarded) {
		return c.awardFlags().notAwarded()
	}
	if err != nil {
		return ClassifyError(err)
	}
	story := evidence.Explain(found)
	if s.Output == "json" {
		return s.PrintJSON(story)
	}
	return story.Write(s.Stdout)
}

type auditCertificateCommand struct {
	cmdutil.EventFlag
	awardFlags
	cmdutil.NewFile
	ScratchFlags
	Short bool `help:"Omit the taps that earned the award, so that the certificate reveals nothing about the wearer's friends." env:"-"`

	Gateway    string  `help:"Address of the gateway's gRPC API. Separate several gateways with commas." default:"127.0.0.1:7400" placeholder:"HOST:PORT,..."`
	Token      string  `help:"File containing the wearer's access token, or an operator token with the 'audit' role." env:"-" type:"path" placeholder:"FILE"`
	Archive    string  `help:"Create the award certificate from this archive instead of requesting it from a gateway. Requires --checkpoint and --checkpoint-key." env:"-" type:"existingfile" placeholder:"FILE"`
	Checkpoint string  `help:"With --archive, a file of checkpoints that were saved from the same log." env:"-" type:"existingfile" placeholder:"FILE"`
	Key        KeyFlag `name:"checkpoint-key" sep:"none" help:"With --archive, the public key for verifying a gateway's checkpoints. Give the key itself or a file of keys. Repeatable." env:"-" placeholder:"KEY"`
	cmdutil.CAFlag
}

// Validate implements kong.Validatable.
func (c *auditCertificateCommand) Validate() error {
	switch given := c.Checkpoint != "" && len(c.Key) > 0; {
	case c.Archive == "" && c.Checkpoint != "":
		return errors.New("--checkpoint requires --archive: a gateway uses its own checkpoint")
	case c.Archive != "" && !given:
		return errors.New("--archive requires --checkpoint and --checkpoint-key: a certificate needs a signed checkpoint")
	}
	_, _, err := c.award()
	return errors.Join(err, c.Key.Check())
}

// Run writes the certificate.
func (c *auditCertificateCommand) Run(s *cmdutil.Env) error {
	w, what, err := c.award()
	if err != nil {
		return err
	}
	if err := c.CheckFree(); err != nil {
		return err
	}
	issue := c.fromGateway
	if c.Archive != "" {
		issue = c.fromArchive
	}
	certificate, err := issue(s, w, what)
	if err != nil {
		return ClassifyError(err)
	}
	if err := c.Create(func(w io.Writer) error { _, err := w.Write(certificate); return err }); err != nil {
		return err
	}
	if parsed, err := evidence.Parse(certificate); err == nil {
		warnIfUnwitnessed(s, "the certificate", parsed.Checkpoint)
	}
	if s.Output == "json" {
		return s.PrintJSON(map[string]any{"file": c.Out, "bytes": len(certificate)})
	}
	_, err = fmt.Fprintf(s.Stdout, "%s  %d bytes\n", c.Out, len(certificate))
	return err
}

func (c *auditCertificateCommand) fromGateway(s *cmdutil.Env, w fact.WearerID, what evidence.Award) ([]byte, error) {
	gateway, err := c.Dial(c.Gateway)
	if err != nil {
		return nil, err
	}
	defer gateway.Close()
	request := gatewayv1.GetCertificateRequest_builder{Wearer: w.String(), ShortForm: c.Short}
	switch {
	case what.IsCopy():
		request.Copy = eventlog.CopyToProto(what.Copy)
	case what.Medal != 0:
		request.Medal = logv1.Medal(what.Medal).Enum()
	default:
		request.Background = &what.Background
	}
	auditor := gateway.Operator(cmdutil.TokenSource(c.Token))
	answer, err := gatewayv1.NewAuditServiceClient(auditor).GetCertificate(s.Ctx, request.Build())
	if err != nil {
		return nil, fmt.Errorf("gateway at %s: %w", c.Gateway, err)
	}
	return answer.GetCertificate(), nil
}

func (c *auditCertificateCommand) fromArchive(s *cmdutil.Env, w fact.WearerID, what evidence.Award) ([]byte, error) {
	x, err := sourceFlags{File: c.Archive}.index(s, c.Scratch)
	if err != nil {
		return nil, err
	}
	defer x.close()
	found, err := evidence.Collect(s.Ctx, x.view, x.at, w, what)
	if errors.Is(err, evidence.ErrNotAwarded) {
		return nil, c.notAwarded()
	}
	if err != nil {
		return nil, err
	}
	known, err := c.Key.Verifiers(x.games)
	if err != nil {
		return nil, err
	}
	cp, text, err := x.checkpoint(s, c.Checkpoint, known, found.Award.Seq)
	if err != nil {
		return nil, err
	}
	var certificate []byte
	err = x.view(func(r kv.Reader) (err error) {
		certificate, err = evidence.Issue(found, c.Short, cp, text, r)
		return err
	})
	return certificate, err
}

type auditCheckCommand struct {
	File string  `arg:"" help:"Certificate file to verify." type:"existingfile"`
	Key  KeyFlag `name:"checkpoint-key" sep:"none" help:"Public key for verifying a gateway's checkpoints. Give a key that the organisers published, or a file of such keys. Repeatable." env:"-" required:"" placeholder:"KEY"`
	witnessFlags
	Gateway string `help:"Also ask the event's gateway whether its log still has the award. A restore from a backup can lose it." env:"-" placeholder:"HOST:PORT,..."`
	cmdutil.CAFlag
}

// Validate implements kong.Validatable.
func (c *auditCheckCommand) Validate() error {
	return errors.Join(c.Key.Check(), c.checkWitnessFlags())
}

// checked is a certificate that holds, in JSON.
type checked struct {
	Verdict string `json:"verdict"` // holds
	evidence.Checked
	Witnessed    *witnessedCertificate `json:"witnessed,omitempty"`
	GatewayEpoch uint32                `json:"gateway_epoch,omitempty"` // with --gateway
}

// Run checks the certificate, and prints what it proves.
func (c *auditCheckCommand) Run(s *cmdutil.Env) error {
	saved, err := file.Read(c.File, evidence.MaxCertificate)
	if _, ok := errors.AsType[*file.TooLargeError](err); ok {
		return &unprovenError{file: c.File, err: err}
	}
	if err != nil {
		return err
	}
	known, err := c.Key.Verifiers("")
	if err != nil {
		return err
	}
	policy, err := c.policy()
	if err != nil {
		return err
	}
	certificate, err := evidence.Parse(text.Tidy(saved))
	result := checked{Verdict: "holds"}
	if err == nil {
		result.Checked, err = certificate.Check(known)
	}
	if err == nil && policy != nil {
		err = requireWitnesses(policy, certificate.Checkpoint, &result)
	}
	if err != nil {
		return &unprovenError{file: c.File, err: err}
	}
	if err := c.compareWithGateway(s, certificate, &result); err != nil {
		return err
	}
	warnIfUnwitnessed(s, "the certificate", certificate.Checkpoint)
	if s.Output == "json" {
		return s.PrintJSON(result)
	}
	return printChecked(s, result.Checked)
}

func printChecked(s *cmdutil.Env, c evidence.Checked) error {
	form := "full"
	if c.Short {
		form = "short"
	}
	w := tabwriter.NewWriter(s.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "certificate\tholds, %s form\n", form)
	fmt.Fprintf(w, "games\t%s\n", c.Games)
	fmt.Fprintf(w, "wearer\t%s\n", c.Wearer)
	if c.Copy != nil {
		printCopy(w, c)
	} else {
		fmt.Fprintf(w, "award\t%s, with %d friends\n", c.Award, c.Friends)
	}
	fmt.Fprintf(w, "in the log\tat sequence %d, stored %v, under the checkpoint of %d facts\n", c.Seq, c.Stored, c.Size)
	for i, p := range c.Proven {
		fmt.Fprintf(w, "%s\t%s\n", first(i, "proven"), p)
	}
	for i, p := range c.NotProven {
		fmt.Fprintf(w, "%s\t%s\n", first(i, "not proven"), p)
	}
	return w.Flush()
}

func printCopy(w io.Writer, c evidence.Checked) {
	fmt.Fprintf(w, "copy\tedition %d, No. %d of %d\n", c.Copy.Edition, c.Copy.Number, c.Copy.Limit)
	if c.Copy.Name != "" {
		fmt.Fprintf(w, "name\t%q\n", c.Copy.Name)
	}
	if d := c.Copy.Design; d != (evidence.Design{}) {
		fmt.Fprintf(w, "artwork\t%s, %s, %s, %s, %s\n", d.Shape, d.Metal, d.Palette, d.Pattern, cmp.Or(d.Motif, "a picture"))
	}
	fmt.Fprintf(w, "received on\t%v\n", c.Stored)
	if c.Copy.Epoch > 1 {
		fmt.Fprintf(w, "restored\tthe log was restored from a backup, and this certificate is from epoch %d\n", c.Copy.Epoch)
	}
}

// first returns the label of a list's first line, and no label for the others.
func first(i int, label string) string {
	if i > 0 {
		return ""
	}
	return label
}

// unprovenError says that a certificate does not prove what it says.
type unprovenError struct {
	file string
	err  error
}

// Is gives the error its exit code.
func (*unprovenError) Is(target error) bool { return target == cmdutil.ErrBroken }

func (e *unprovenError) Error() string {
	return fmt.Sprintf("BROKEN: %s is not a valid certificate: %v", e.file, e.err)
}

func (e *unprovenError) Unwrap() error { return e.err }

// indexed is a log with its tree and the index of its evidence, in a file that is gone once it is closed.
type indexed struct {
	games string
	at    evidence.Source
	store *view.Bolt
	close func()
}

func (x *indexed) view(f func(kv.Reader) error) error {
	return x.store.View(func(r view.Reader) error { return f(r) })
}

// index reads the log once, into a file in the scratch folder.
func (f sourceFlags) index(s *cmdutil.Env, scratch string) (*indexed, error) {
	open := f.openLog
	if f.File != "" {
		open = f.openArchive
	}
	x := &indexed{}
	messages, last, err := open(s, x)
	if err != nil {
		return nil, cmdutil.Interrupted(err)
	}
	closeLog := x.close
	if x.store, err = view.OpenScratch(scratch); err != nil {
		closeLog()
		return nil, err
	}
	x.close = func() { x.store.Close(); closeLog() } //nolint:errcheck // it is not kept
	if err := x.enter(withProgress(messages, s.FactsProgress("indexed", last))); err != nil {
		x.close()
		return nil, ClassifyError(err)
	}
	return x, nil
}

func (f sourceFlags) openLog(s *cmdutil.Env, x *indexed) (iter.Seq2[eventlog.Message, error], fact.Seq, error) {
	source, err := f.source(s)
	if err != nil {
		return nil, 0, err
	}
	x.games, x.at, x.close = source.games, source.log, source.close
	return source.messages, source.last, nil
}

func (f sourceFlags) openArchive(s *cmdutil.Env, x *indexed) (iter.Seq2[eventlog.Message, error], fact.Seq, error) {
	file, err := os.Open(f.File)
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	var archive *audit.Archive
	if err == nil {
		archive, err = audit.OpenArchive(file, info.Size())
	}
	if err != nil {
		file.Close() //nolint:errcheck // it was only read
		return nil, 0, ClassifyError(fmt.Errorf("%s: %w", f.File, err))
	}
	x.games, x.at, x.close = archive.Header().Games, archive, func() { file.Close() } //nolint:errcheck // it was only read
	return archive.Messages(s.Ctx), archive.Last(), nil
}

// enterAtOnce is how many facts go into the index with one transaction.
const enterAtOnce = 4096

func (x *indexed) enter(messages iter.Seq2[eventlog.Message, error]) error {
	next, stop := iter.Pull2(messages)
	defer stop()
	for more := true; more; {
		if err := x.store.Update(func(tx kv.Tx) error {
			leaves := make([]merkle.Hash, 0, enterAtOnce)
			for len(leaves) < enterAtOnce {
				m, err, ok := next()
				if more = ok; !ok {
					break
				}
				if want := merkle.Size(tx) + fact.Seq(len(leaves)) + 1; err == nil && m.Seq != want {
					err = fmt.Errorf("log: found sequence %d, want %d", m.Seq, want)
				}
				if err == nil {
					err = evidence.Enter(tx, m)
				}
				if err != nil {
					return err
				}
				leaf, err := merkle.Leaf(m)
				if err != nil {
					return err
				}
				leaves = append(leaves, leaf)
			}
			return merkle.Append(tx, leaves...)
		}); err != nil {
			return err
		}
	}
	return nil
}

// checkpoint returns the checkpoint of the file that covers the sequence and is of this log. It prefers more cosignatures, then a smaller size.
func (x *indexed) checkpoint(s *cmdutil.Env, path string, known note.Verifiers, covers fact.Seq) (best merkle.Checkpoint, text string, err error) {
	texts, err := (&keptFile{path: path, stderr: s.Stderr}).read()
	if err != nil {
		return best, "", err
	}
	err = x.view(func(r kv.Reader) error {
		var mismatch error
		for _, t := range texts {
			c, err := merkle.OpenCheckpoint(t, x.games, known)
			if err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
			better := cmp.Or(cmp.Compare(countSignatures(t), countSignatures(text)), cmp.Compare(best.Size, c.Size)) > 0
			if c.Size < covers || c.Size > merkle.Size(r) || !better {
				continue
			}
			switch root, err := merkle.Root(r, c.Size); {
			case err != nil:
				return err
			case root == c.Root:
				best, text = c, t
			default: // a restore may have lost its facts; judging that is the job of audit verify
				mismatch = &unsoundError{fmt.Errorf("%s: the checkpoint of %d facts does not match this archive", path, c.Size)}
			}
		}
		if text == "" {
			return mismatch
		}
		return nil
	})
	if err == nil && text == "" {
		err = fmt.Errorf("%s: no checkpoint covers the award at sequence %d without exceeding the archive: save a newer checkpoint, then export again", path, covers)
	}
	return best, text, err
}
