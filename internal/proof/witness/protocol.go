package witness

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"pinfold/internal/domain/fact"
	"pinfold/internal/proof/merkle"
)

const (
	addCheckpointPath = "/add-checkpoint"
	maxResponse       = 64 << 10
)

// The failures that retrying does not fix.
var (
	errUnregistered = errors.New("the witness does not know this log or this gateway's key")
	errInconsistent = errors.New("the witness has cosigned a different history of this log")
	errWrongKey     = errors.New("the response has no valid cosignature by the configured key")
)

// conflictError reports that the witness's latest checkpoint does not have the size that the request assumed.
type conflictError struct{ size fact.Seq }

func (e *conflictError) Error() string {
	return fmt.Sprintf("the witness's latest checkpoint has %d facts (HTTP 409)", e.size)
}

// addCheckpoint submits a signed checkpoint with its consistency proof from the old size, and returns the verified cosignature line.
func (w Witness) addCheckpoint(ctx context.Context, client *http.Client, old fact.Seq, proof []merkle.Hash, checkpoint string) (string, error) {
	var body strings.Builder
	fmt.Fprintf(&body, "old %d\n", old)
	for _, h := range proof {
		fmt.Fprintln(&body, h)
	}
	fmt.Fprint(&body, "\n", checkpoint)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, w.URL+addCheckpointPath, strings.NewReader(body.String()))
	if err != nil {
		return "", err
	}
	request.Header["Idempotency-Key"] = nil // not sent, but lets net/http retry if the witness has closed an idle connection
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return "", err
	}
	return w.readResponse(response.StatusCode, string(text), checkpoint)
}

func (w Witness) readResponse(status int, body, checkpoint string) (cosignature string, err error) {
	switch status {
	case http.StatusOK:
		// A blank line would start a new note, whose cosignature covers other text than the checkpoint.
		if line := w.Key.cosignature(checkpoint + body); line != "" && w.Key.cosignature(checkpoint+line) == line {
			return line, nil
		}
		return "", errWrongKey
	case http.StatusConflict:
		if size, err := strconv.ParseUint(strings.TrimSpace(body), 10, 63); err == nil {
			return "", &conflictError{fact.Seq(size)}
		}
	case http.StatusForbidden, http.StatusNotFound:
		return "", fmt.Errorf("%w (HTTP %d)", errUnregistered, status)
	case http.StatusUnprocessableEntity:
		return "", fmt.Errorf("%w (HTTP %d)", errInconsistent, status)
	}
	return "", fmt.Errorf("unexpected response: HTTP %d %.80q", status, strings.TrimSpace(body))
}
