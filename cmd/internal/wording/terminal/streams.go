package terminal

import (
	"bytes"
	"io"
	"os"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/width"
)

// File returns the terminal behind a reader or writer, or nil if it has none.
func File(stream any) *os.File {
	switch s := stream.(type) {
	case *reader:
		return s.file
	case *writer:
		return File(s.out)
	case *os.File:
		if isTerminal(s) {
			return s
		}
	}
	return nil
}

// A reader converts typed lines to UTF-8. It does not read ahead, because the next line may be a
// password, which is read from the file itself.
type reader struct {
	file *os.File
	enc  encoding.Encoding
	rest bytes.Buffer
}

func (r *reader) Read(p []byte) (int, error) {
	if r.rest.Len() == 0 {
		var line [4096]byte // A terminal returns one line at a time, and none is longer.
		n, err := r.file.Read(line[:])
		if err != nil {
			return 0, err
		}
		r.rest.WriteString(decode(r.enc, string(line[:n])))
	}
	return r.rest.Read(p)
}

// A writer converts UTF-8 to a terminal's encoding.
type writer struct {
	out   io.Writer
	enc   encoding.Encoding
	paths *strings.Replacer // converts the paths of the command line to UTF-8

	mu      sync.Mutex
	partial string // guarded by mu; the incomplete character at the end of the last Write
}

func newWriter(out io.Writer, enc encoding.Encoding, paths []string) *writer {
	const shortest = 4 // Fewer bytes would also match inside other characters.
	var pairs []string
	for _, path := range paths {
		for name := range strings.SplitSeq(path, "/") {
			// A command may name its own files after the stem, as in NAME.failed.csv.
			for _, part := range stems(name) {
				if text := decodeArgument(enc, part); text != part && len(part) >= shortest {
					pairs = append(pairs, part, text)
				}
			}
		}
	}
	return &writer{out: out, enc: enc, paths: strings.NewReplacer(pairs...)}
}

// stems returns a file's name, and its beginnings that end with a dot. The longest comes first.
func stems(name string) []string {
	list := []string{name}
	for i := len(name) - 1; i > 0; i-- {
		if name[i] == '.' {
			list = append(list, name[:i+1])
		}
	}
	return list
}

func (w *writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	rest, encoded := w.paths.Replace(w.partial+string(p)), make([]byte, 0, len(p))
	for utf8.FullRuneInString(rest) {
		r, size := utf8.DecodeRuneInString(rest)
		encoded, rest = append(encoded, w.encode(r)...), rest[size:]
	}
	w.partial = rest
	if _, err := w.out.Write(encoded); err != nil {
		return 0, err
	}
	return len(p), nil
}

// encode returns the bytes of r or of its wide form, such as ￥ for ¥. If the encoding lacks both,
// it returns a question mark for each column.
func (w *writer) encode(r rune) string {
	if r < utf8.RuneSelf {
		return string(r)
	}
	for _, form := range []string{string(r), width.Widen.String(string(r))} {
		if encoded, err := w.enc.NewEncoder().String(form); err == nil {
			return encoded
		}
	}
	return strings.Repeat("?", runeWidth(r))
}

// DecodePaths converts the command line's paths in s to UTF-8, if out converts them back. A filter
// in front of out needs this, or else it sees invalid bytes.
func DecodePaths(out io.Writer, s string) string {
	if w, ok := out.(*writer); ok {
		return w.paths.Replace(s)
	}
	return s
}

// Width returns the number of columns that s takes on out. A nil out stands for UTF-8. In the
// Chinese encodings, each character with two bytes takes two columns, even … and “.
func Width(out io.Writer, s string) (columns int) {
	w, converts := out.(*writer)
	for _, r := range s {
		if converts && len(w.encode(r)) == 2 {
			columns += 2
		} else {
			columns += runeWidth(r)
		}
	}
	return columns
}

func runeWidth(r rune) int {
	switch kind := width.LookupRune(r).Kind(); {
	case r > unicode.MaxLatin1 && unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf): // combining accents and joiners
		return 0
	case kind == width.EastAsianWide, kind == width.EastAsianFullwidth:
		return 2
	}
	return 1
}
