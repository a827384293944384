package textfile

import (
	"bytes"
	"fmt"
	"strings"
)

// DecodeRecords is like Decode for a file whose records end with NUL. Line ends
// in a record stay as they are. UTF-16 needs its byte order mark.
func DecodeRecords(data []byte) ([]string, error) {
	end := "\x00"
	if utf16Order(data[:min(len(data), 2)]) == nil {
		end = "\x1e" // the record separator, because zero bytes would look like UTF-16
		data = bytes.ReplaceAll(data, []byte{0}, []byte(end))
	}
	text, complete := toUTF8(data)
	records := strings.Split(strings.TrimLeft(text, byteOrderMark), end)
	if !complete {
		return nil, fmt.Errorf("record %d: not text in UTF-8, UTF-16 or GB18030; save the file as UTF-8 text", len(records))
	}
	return records, nil
}
