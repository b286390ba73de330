package brand

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"io"

	"golang.org/x/image/riff"
)

// maxProfileSize limits how much of an ICC profile is read. Those of RGB colour spaces have a few kilobytes.
const maxProfileSize = 1 << 20

// embeddedProfile returns the ICC profile of an image file, or as much of it as is readable.
func embeddedProfile(data []byte, format string) []byte {
	switch format {
	case "jpeg":
		return jpegProfile(data)
	case "png":
		return pngProfile(data)
	case "webp":
		return webpProfile(data)
	}
	return nil
}

func jpegProfile(data []byte) (icc []byte) {
	const numbering = 2 // each part starts with its number and the number of parts
	for marker, body := range jpegSegments(data) {
		part, ok := bytes.CutPrefix(body, []byte("ICC_PROFILE\x00"))
		if ok && marker == jpegICC && len(part) > numbering && len(icc)+len(part) <= maxProfileSize {
			icc = append(icc, part[numbering:]...)
		}
	}
	return icc
}

func pngProfile(data []byte) []byte {
	const signatureSize, headerSize, checksumSize = 8, 8, 4
	for chunk := skip(data, signatureSize); len(chunk) >= headerSize; {
		if string(chunk[4:headerSize]) == "iCCP" {
			_, compressed, _ := bytes.Cut(chunk[headerSize:], []byte{0, 0}) // the end of its name, and the compression method
			r, err := zlib.NewReader(bytes.NewReader(compressed))
			if err != nil {
				return nil
			}
			return readProfile(r)
		}
		chunk = skip(skip(chunk, headerSize+checksumSize), binary.BigEndian.Uint32(chunk))
	}
	return nil
}

func webpProfile(data []byte) []byte {
	_, chunks, err := riff.NewReader(bytes.NewReader(data))
	for err == nil {
		var id riff.FourCC
		var body io.Reader
		if id, _, body, err = chunks.Next(); err == nil && string(id[:]) == "ICCP" {
			return readProfile(body)
		}
	}
	return nil
}

func readProfile(r io.Reader) []byte {
	icc, _ := io.ReadAll(io.LimitReader(r, maxProfileSize)) // parseProfile detects what is missing
	return icc
}

// skip returns what follows the first n bytes, which may be nothing.
func skip(data []byte, n uint32) []byte { return data[min(int64(n), int64(len(data))):] }
