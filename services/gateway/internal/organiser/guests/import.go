package guests

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"pinfold/internal/organiser/attendees"
	"pinfold/internal/organiser/importer"
	"pinfold/internal/organiser/mailing"
	"pinfold/internal/organiser/notice"
	"pinfold/internal/platform/heap"
	"pinfold/internal/platform/retry"
	"pinfold/internal/serve"
	"pinfold/internal/vault"
	"pinfold/internal/vault/gueststore"
	"pinfold/internal/vault/jobstore"
	gatewayv1 "pinfold/proto/pinfold/gateway/v1"
	"pinfold/services/gateway/internal/core/guestlist"
)

// The limits of an import.
const (
	maxFile = 16 << 20
	maxRows = 25_000
	// importTime is also how long other imports wait after a crash.
	importTime = time.Minute
)

// importRequest is a whole request of ImportGuests.
type importRequest struct {
	*gatewayv1.ImportOptions
	list  string
	apply string
	file  []byte
}

// ImportGuests implements GuestService.
func (h *Handler) ImportGuests(stream grpc.ClientStreamingServer[gatewayv1.ImportGuestsRequest, gatewayv1.ImportGuestsResponse]) error {
	req, err := h.receiveImport(stream)
	if err != nil {
		return err
	}
	ctx := stream.Context()
	release, err := h.takeTurn(ctx)
	if err != nil {
		return err
	}
	response, err := func() (*gatewayv1.ImportGuestsResponse, error) {
		defer release()
		defer heap.CollectOften()()
		defer runtime.GC() // otherwise the heap grows to twice the import's peak before the next collection
		if req.apply == "" {
			return h.preview(ctx, req)
		}
		return h.apply(context.WithoutCancel(ctx), req)
	}()
	if err != nil {
		return err
	}
	return stream.SendAndClose(response)
}

// takeTurn waits until this gateway runs no other import or undo.
func (h *Handler) takeTurn(ctx context.Context) (release func(), err error) {
	select {
	case h.turn <- struct{}{}:
		return func() { <-h.turn }, nil
	case <-ctx.Done():
		return nil, status.FromContextError(ctx.Err()).Err()
	}
}

func (h *Handler) receiveImport(stream grpc.ClientStreamingServer[gatewayv1.ImportGuestsRequest, gatewayv1.ImportGuestsResponse]) (r importRequest, err error) {
	for first := true; ; first = false {
		m, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return r, err
		}
		if first {
			r.ImportOptions, r.apply = m.GetOptions(), m.GetApply()
		}
		if r.file = append(r.file, m.GetData()...); len(r.file) > maxFile {
			return r, tooLarge(maxFile>>20, "MiB")
		}
	}
	if r.list, err = h.ParseListName("options.list", r.GetList()); err != nil {
		return r, err
	}
	switch {
	case r.GetCount() > maxRows:
		return r, tooLarge(maxRows, "invitations")
	case len(r.file) == 0 && (r.GetCount() == 0 || r.GetSync()):
		return r, serve.Malformed("data", errors.New("the file is empty: send an attendee list, or only a count of anonymous invitations"))
	}
	return r, nil
}

func tooLarge(limit int, unit string) error {
	return serve.Errorf(codes.InvalidArgument, gatewayv1.Reason_REASON_UPLOAD_TOO_LARGE,
		"the import exceeds the limit of %d %s: split it into several lists", limit, unit)
}

// token identifies a preview by its request, and by the revision of the import lease that it saw.
func (r importRequest) token(epoch uint32, revision uint64) string {
	sum := sha256.New()
	fmt.Fprintf(sum, "%d %d %q %q %t %t %d\n", epoch, revision, gueststore.FoldName(r.list), attendees.ChoicesOf(r.GetChoices()),
		r.GetForgetChoices(), r.GetSync(), r.GetCount())
	sum.Write(r.file)
	return fmt.Sprint(revision, ".", hex.EncodeToString(sum.Sum(nil)[:16]))
}

func (h *Handler) preview(ctx context.Context, req importRequest) (*gatewayv1.ImportGuestsResponse, error) {
	if err := h.CheckOpen(ctx); err != nil {
		return nil, err
	}
	ctx, cancel := serve.ForUpload(ctx)
	defer cancel()
	token := req.token(h.Vault.Epoch, jobstore.Import.Revision(h.Vault))
	response, err := h.runImport(ctx, req, token)
	if err != nil && ctx.Err() != nil { // a vault call would report the timeout as transient
		return nil, serve.Stop(ctx)()
	}
	if err == nil && !response.HasProblem() {
		response.SetToken(token)
	}
	return response, err
}

func (h *Handler) apply(ctx context.Context, req importRequest) (*gatewayv1.ImportGuestsResponse, error) {
	number, _, _ := strings.Cut(req.apply, ".")
	revision, _ := strconv.ParseUint(number, 10, 64) // the comparison refuses a malformed token
	outdated := serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
		"apply: the guest list, the file or the options have changed since the preview: preview the import again")
	if req.apply != req.token(h.Vault.Epoch, revision) {
		return nil, outdated
	}
	if err := h.CheckOpen(ctx); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, importTime)
	defer cancel()
	switch err := jobstore.Import.AcquireAt(ctx, h.Vault, req.apply, importTime, revision); {
	case errors.Is(err, jobstore.ErrOutdated):
		return nil, outdated
	case errors.Is(err, jobstore.ErrBusy):
		return nil, serve.Errorf(codes.FailedPrecondition, gatewayv1.Reason_REASON_STALE,
			"apply: another import or an undo is running: preview this one again in a minute")
	case err != nil:
		return nil, guestlist.Error(err)
	}
	defer func() { _ = jobstore.Import.Release(ctx, h.Vault, req.apply) }() // otherwise it expires
	response, err := h.runImport(limited, req, req.apply)
	if err != nil {
		return nil, err
	}
	if response.HasProblem() {
		return nil, serve.Malformed("data", errors.New(response.GetProblem().GetText()))
	}
	_, _ = h.Select(nil) // fills the cache for the organiser's next page
	h.Logger.Info("an organiser imported a list", "operator", operatorOf(ctx), "rows", response.GetAttendees(), "created", response.GetCreated())
	return response, nil
}

// runImport imports into an empty ledger, which the importer fills from the guest list.
func (h *Handler) runImport(ctx context.Context, req importRequest, token string) (*gatewayv1.ImportGuestsResponse, error) {
	r := &recorder{Handler: h}
	g := importer.Gateway{
		Connect: func(calls func(context.Context, importer.Server) error) error { return calls(ctx, r) },
		Retry:   retryCall,
		Stop:    serve.Stop(ctx),
	}
	target, err := g.FindList(req.list)
	if err != nil {
		return nil, err
	}
	target.Named, target.MayRepeat = true, true
	o := importer.Options{Target: target, Count: int(req.GetCount()), Seed: token, Sync: req.GetSync(), DryRun: req.apply == "", Epoch: h.Vault.Epoch}
	response := &gatewayv1.ImportGuestsResponse{}
	if len(req.file) > 0 {
		if o.File, err = readFile(req, target.Choices, g.Stop, response); err != nil || response.HasProblem() {
			return response, err
		}
	}
	i, err := g.Plan(&importer.Ledger{}, o)
	if err == nil && !o.DryRun {
		err = retryCall(ctx, func(ctx context.Context) error { return r.begin(ctx, o, req.file) })
	}
	if err == nil {
		err = i.Prepare()
	}
	if err == nil && !o.DryRun {
		err = retryCall(ctx, func(ctx context.Context) error { return h.storePending(ctx, target.Name, i.Pending(), r.updateGuests) })
	}
	if err == nil {
		err = i.Apply()
	}
	if err == nil && !o.DryRun {
		err = retryCall(ctx, r.end)
	}
	if err != nil {
		return nil, err
	}
	i.Report.Notices = append(i.Report.Notices, mailing.LocalLinks(h.URL)...)
	describeReport(response, i.Report)
	return response, nil
}

// retryCall repeats a call a few times while the vault is unavailable.
func retryCall(ctx context.Context, call func(context.Context) error) error {
	backoff := retry.Backoff{First: 100 * time.Millisecond, Max: time.Second}
	for try := 0; ; try++ {
		if err := call(ctx); status.Code(err) != codes.Unavailable || try == vault.Tries || !backoff.Wait(ctx, try) {
			return err
		}
	}
}

// readFile reads the attendee list, and describes it in the response. A mistake in the file becomes the response's problem.
func readFile(req importRequest, remembered attendees.Choices, stop func() error, response *gatewayv1.ImportGuestsResponse) (*attendees.List, error) {
	options, err := attendees.ChoicesOf(req.GetChoices()).Options()
	if err != nil {
		return nil, serve.Malformed("options.choices", err)
	}
	if options.MaxRows, options.MaxBytes, options.Stop = maxRows, maxFile, stop; !req.GetForgetChoices() {
		options.Remembered = remembered
	}
	list, err := attendees.Parse(req.file, options)
	switch {
	case stop() != nil:
		return nil, stop()
	case errors.Is(err, attendees.ErrTooManyRows):
		return nil, tooLarge(maxRows, "rows")
	case err != nil:
		response.SetProblem(notice.Of(err, "unreadable_file").Proto())
		response.SetLabels(attendees.Labels(req.file, options))
		response.SetSample(attendees.SampleOf(req.file, options).Proto())
		return nil, nil //nolint:nilnil // the response has the problem
	}
	if describeFile(response, list); len(list.Attendees) == 0 {
		response.SetProblem(notice.Of(fmt.Errorf("the file %w", importer.Nobody(list)), "").Proto())
		response.SetNotices(notice.Protos(list.Notices))
	}
	return list, nil
}
