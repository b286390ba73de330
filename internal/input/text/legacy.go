package text

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
)

// decodeLegacy decodes text that is not valid UTF-8. Many byte sequences are valid in both Shift JIS and Windows-1252, so it checks which
// reading looks like writing, and refuses the file if that is unclear.
func decodeLegacy(data []byte) (string, error) {
	firstInvalid, mostlyUTF8 := surveyUTF8(data)
	if !mostlyUTF8 {
		alone, inWords := surveyShiftJIS(data)
		if alone > 0 {
			decoded, err := japanese.ShiftJIS.NewDecoder().Bytes(data)
			if err != nil || bytes.ContainsRune(decoded, utf8.RuneError) {
				alone = 0
			} else if alone > inWords {
				return string(decoded), nil
			}
		}
		if alone == 0 && looksWestern(data) {
			decoded, err := charmap.Windows1252.NewDecoder().Bytes(data)
			return string(decoded), err
		}
	}
	line := 1 + strings.Count(unixLines(string(data[:firstInvalid])), "\n")
	return "", AtLine(line, Because("encoding", errors.New(`unknown or mixed text encoding: save the file as UTF-8 ("CSV UTF-8" in Excel)`)))
}

// surveyUTF8 returns the offset of the first invalid byte, and whether the data is UTF-8 with some bytes of another encoding in it.
func surveyUTF8(data []byte) (firstInvalid int, mostlyUTF8 bool) {
	valid, invalid := 0, 0
	for i := 0; i < len(data); {
		r, size := utf8.DecodeRune(data[i:])
		if size > 1 {
			valid++
		} else if r == utf8.RuneError {
			if invalid++; invalid == 1 {
				firstInvalid = i
			}
		}
		i += size
	}
	return firstInvalid, valid >= invalid || bytes.HasPrefix(data, []byte(BOM))
}

// surveyShiftJIS counts the runs of non-ASCII characters in data, read as Shift JIS. Japanese words stand alone and contain kana or common
// kanji. Accented letters and curly apostrophes that are misread as kanji are inside Latin words.
func surveyShiftJIS(data []byte) (alone, inWords int) {
	for i := 0; i < len(data); i++ {
		start, common := i, 0
		for ; i < len(data) && data[i] >= 0x80; i++ {
			if data[i] < 0xa0 {
				common++
			}
			if data[i] < 0xa0 || data[i] >= 0xe0 {
				i++ // the second byte
			}
		}
		switch {
		case i == start:
		case common < 3 && (isLetter(data, start-1) || isLetter(data, i)):
			inWords++
		case common > 0:
			alone++
		}
	}
	return alone, inWords
}

func isLetter(data []byte, i int) bool {
	return i >= 0 && i < len(data) && data[i]|0x20 >= 'a' && data[i]|0x20 <= 'z'
}

// looksWestern reports whether data is plausible as Windows-1252. Cyrillic, Greek, Chinese and Korean encodings give whole words of accented
// letters. Mac Roman and DOS code pages give undefined bytes, or symbols and capitals such as Ž after a small letter.
// Central European and Baltic code pages give symbols inside words, as in "Micha³" for "Michał".
func looksWestern(data []byte) bool {
	const undefined, neverAfterSmall = "\x81\x8d\x8f\x90\x9d", "\x82\x83\x84\x87\x88\x89\x8a\x8c\x8e\x9f"
	const neverInWords = "\xa3\xa5\xaf\xb3\xb9\xbc\xbe"
	run := 0
	for i, b := range data {
		if b < 0x80 {
			run = 0
			continue
		}
		if b > 0xa0 {
			run++
		}
		afterSmall := isLetter(data, i-1) && data[i-1] >= 'a'
		if run > 3 || strings.IndexByte(undefined, b) >= 0 || afterSmall && strings.IndexByte(neverAfterSmall, b) >= 0 {
			return false
		}
		if strings.IndexByte(neverInWords, b) >= 0 && (isLetter(data, i+1) && data[i+1] >= 'a' || afterSmall && b == 0xb3 && isLetter(data, i-3)) {
			return false
		}
	}
	return true
}
