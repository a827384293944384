package textfile

import (
	"bytes"
	"strings"
)

// DecodeLines returns the lines of a file, such as a log. The lines may have different
// encodings. A line in an unknown encoding is returned unchanged. Lines normally end with LF or
// CRLF. A file without such separators is split at each CR. The only possible error is an
// [EncodingError] for damaged UTF-16.
func DecodeLines(data []byte) ([]string, error) {
	text, err := decodeEach(data, "\n")
	if !strings.Contains(strings.TrimSuffix(text, "\n"), "\n") {
		text = strings.ReplaceAll(strings.TrimRight(text, "\r\n"), "\r", "\n")
	}
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n"), err
}

// DecodeRecords is like DecodeLines for a file whose records end with NUL. It does not change
// line ends inside a record. It detects UTF-16 only by the byte order mark.
func DecodeRecords(data []byte) ([]string, error) {
	end := "\x00"
	if utf16Order(data[:min(len(data), 2)]) == nil {
		// Replace the NUL separators. Otherwise decodeEach could mistake the file for UTF-16.
		end = "\x1e"
		data = bytes.ReplaceAll(data, []byte{0}, []byte(end))
	}
	text, err := decodeEach(data, end)
	return strings.Split(text, end), err
}

// decodeEach first tries to decode data as a whole. If that fails, it decodes each record
// separately.
func decodeEach(data []byte, end string) (string, error) {
	text, complete := toUTF8(data)
	switch {
	case complete:
		return strings.TrimLeft(text, byteOrderMark), nil
	case utf16Order(data) != nil:
		return "", EncodingError{Line: 1 + strings.Count(text, end)}
	}
	var records []string
	for record := range bytes.SplitSeq(data, []byte(end)) {
		if text, complete = toUTF8(record); !complete {
			text = string(record)
		}
		records = append(records, strings.TrimLeft(text, byteOrderMark))
	}
	return strings.Join(records, end), nil
}
