package brand

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"iter"
)

// JPEG markers. Each follows a byte 0xff.
const (
	jpegBaseline     = 0xc0
	jpegProgressive  = 0xc2
	jpegFirstRestart = 0xd0
	jpegLastRestart  = 0xd7
	jpegEnd          = 0xd9
	jpegScan         = 0xda
	jpegExif         = 0xe1
	jpegICC          = 0xe2
)

// The decoder passes over the whole image for each scan, however short the scan is. libjpeg writes 10 scans for a progressive photo, and
// 18 in CMYK. Any other file needs at most one for each component.
const maxProgressiveScans, maxSequentialScans = 40, 4

// jpegSegments yields the marker and body of each segment before a JPEG file's first scan.
func jpegSegments(data []byte) iter.Seq2[byte, []byte] {
	return func(yield func(byte, []byte) bool) { walkJPEG(data, yield) }
}

// walkJPEG visits the segments before the first scan, and returns the rest of the file. Like package image/jpeg, it skips stray bytes.
func walkJPEG(data []byte, visit func(marker byte, body []byte) bool) []byte {
	rest, ok := bytes.CutPrefix(data, []byte{0xff, 0xd8})
	for ok && len(rest) >= 4 {
		marker := rest[1]
		if rest[0] != 0xff || marker == 0 || marker == 0xff || marker >= jpegFirstRestart && marker <= jpegLastRestart {
			rest = rest[1:]
			continue
		}
		end := 2 + int(binary.BigEndian.Uint16(rest[2:]))
		if marker == jpegScan || end < 4 || end > len(rest) || !visit(marker, rest[4:end]) {
			break
		}
		rest = rest[end:]
	}
	return rest
}

// limitScans refuses a JPEG file with too many scans. Otherwise it returns the file up to the end of its first image, because phones append
// previews and videos. It counts everything in that part that looks like a scan, so the decoder cannot find more.
func limitScans(data []byte) ([]byte, error) {
	limit := maxSequentialScans
	scans := walkJPEG(data, func(marker byte, _ []byte) bool {
		if marker == jpegProgressive {
			limit = maxProgressiveScans
		}
		return true
	})
	scans, appended, _ := bytes.Cut(scans, []byte{0xff, jpegEnd})
	if n := bytes.Count(scans, []byte{0xff, jpegScan}); n > limit {
		return nil, costError{fmt.Sprintf("the JPEG has %d scans, and the limit is %d: export it again as an ordinary JPEG or a PNG", n, limit)}
	}
	return data[:len(data)-len(appended)], nil
}
