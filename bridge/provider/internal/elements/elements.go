// Package elements bounds the memory for decoding JSON and XML from a provider. A limit in bytes
// is not enough, because an element of two bytes can become a struct of several hundred.
package elements

import (
	"bytes"
	"encoding/json"
	"iter"
)

// maxMarks is several times the count in the largest page that a provider returns.
const maxMarks = 100_000

// TooMany reports whether an answer has too many elements to be decoded as a whole. It counts
// the characters that can begin an element or an attribute.
func TooMany(body []byte) bool {
	marks := 0
	for _, mark := range []byte(",{[<=") {
		marks += bytes.Count(body, []byte{mark})
	}
	return marks > maxMarks
}

// Each decodes the elements of a JSON array one at a time, and yields each with its JSON text.
// Any other JSON value counts as one element. An element that does not fit T becomes a zero T.
// The next element overwrites the T. The body must be valid JSON.
func Each[T any](body []byte) iter.Seq2[*T, []byte] {
	return func(yield func(*T, []byte) bool) {
		decoder := json.NewDecoder(bytes.NewReader(body))
		if bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")) {
			_, _ = decoder.Token() // the bracket
		}
		var element, zero T
		for decoder.More() {
			start := decoder.InputOffset()
			if element = zero; decoder.Decode(&element) != nil {
				element = zero
			}
			text := bytes.TrimLeft(body[start:decoder.InputOffset()], ", \t\r\n")
			if len(text) == 0 || !yield(&element, text) {
				return
			}
		}
	}
}
