package outdir

import (
	"bufio"
	"encoding/json"
	"io"

	"pinfold/internal/platform/file"
)

// SaveLedger replaces a ledger atomically and durably. The file has the header as JSON on the first line, and one entry on each further line.
func SaveLedger[E any](path string, header any, entries []E) error {
	return file.Replace(path, 0o600, func(w io.Writer) error {
		out := bufio.NewWriter(w)
		lines := json.NewEncoder(out)
		if err := lines.Encode(header); err != nil {
			return err
		}
		for _, e := range entries {
			if err := lines.Encode(e); err != nil {
				return err
			}
		}
		return out.Flush()
	})
}
