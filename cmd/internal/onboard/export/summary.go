package export

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"smppbridge/cmd/internal/wording"
)

// These are the reasons for skipping a line, a row or a sheet.
const (
	SkipEmpty    = "empty texts"
	SkipLong     = "lines longer than 256 KiB"
	SkipEncoding = "binary messages or unknown encodings"
	SkipPartRows = "parts of long messages, marked like [1/2], whose other parts are missing"
	SkipTitle    = "titles and repeated headers"
	SkipTotal    = "rows of totals"
	SkipWide     = "rows with too many cells"
	SkipSheet    = "other sheets (choose one with --sheet)"

	SkipMissingSheet = "sheets whose content is missing from the file"
	SkipHole         = "damaged places that hold only zeros"
)

// A Summary says how a file was read. It contains no message text.
type Summary struct {
	Format      string
	Encodings   []string // non-ASCII encodings of the texts, in order of appearance
	Sheet       string
	Sheets      []string // all sheets of a workbook
	SameSheets  []string // the further sheets that were read, because they have the header of Sheet
	BlankSheets []string // the sheets that are known to have no rows
	Header      []string // the names of all columns, if the table has a header
	Column      int      // column of the texts, counted from 1 (0 without a table)
	ColumnName  string   // header of that column, or empty
	Texts       int
	Joined      int            // number of rows that were parts of long messages, and were joined
	SpilledAt   string         // the delimiter, if the texts have it without quotes
	WordsBeside bool           // the texts may go on in a neighbouring column
	Skipped     map[string]int // number of skipped items for each reason
}

// String formats the summary. The first line describes the file. Further lines say what was
// joined, and how many items were skipped for each reason.
func (s Summary) String() string { return s.In(wording.Languages()[wording.English]) }

// In is like String, in the given language.
func (s Summary) In(words *wording.Language) string {
	line := words.Sprintf("read as %s", s.Format)
	if len(s.Encodings) > 0 {
		line += words.Sprintf(", encoding %s", strings.Join(s.Encodings, words.Text("smppctl.and")))
	}
	if s.Sheet != "" {
		line += words.Sprintf(", sheet %q", s.Sheet)
	}
	if s.Column > 0 {
		line += words.Sprintf(", column %d", s.Column)
	}
	if s.ColumnName != "" {
		line += fmt.Sprintf(" %q", s.ColumnName)
	}
	lines := []string{words.Sprintf("%s; texts: %d", line, s.Texts)}
	return strings.Join(append(lines, s.Notes(words)...), "\n")
}

// Notes returns indented lines that say what was unusual, joined or skipped.
func (s Summary) Notes(words *wording.Language) (lines []string) {
	switch {
	case s.WordsBeside:
		lines = append(lines, words.Sprintf("  the neighbouring columns have words that were not read; if they belong to the texts, put the texts in quotes"))
	case s.SpilledAt != "":
		lines = append(lines, words.Sprintf("  the texts have %q without quotes, so the columns after column %d were joined to it", s.SpilledAt, s.Column))
	}
	if s.Joined > 0 {
		lines = append(lines, words.Sprintf("  joined parts of long messages: %d", s.Joined))
	}
	byCount := func(a, b string) int { return cmp.Or(s.Skipped[b]-s.Skipped[a], strings.Compare(a, b)) }
	for _, reason := range slices.SortedFunc(maps.Keys(s.Skipped), byCount) {
		lines = append(lines, words.Sprintf("  skipped %s: %d", errors.New(reason), s.Skipped[reason]))
	}
	return lines
}

// Doubts is like Notes, without the routine that loses no text.
func (s Summary) Doubts(words *wording.Language) []string {
	s.Joined, s.Skipped = 0, maps.Clone(s.Skipped)
	delete(s.Skipped, SkipTitle)
	delete(s.Skipped, SkipTotal)
	return s.Notes(words)
}

// UnreadSheets returns the sheets that were not read, and may have texts.
func (s Summary) UnreadSheets() []string {
	return slices.DeleteFunc(slices.Clone(s.Sheets), func(name string) bool {
		return name == s.Sheet || slices.Contains(s.SameSheets, name) || slices.Contains(s.BlankSheets, name)
	})
}

// AddEncoding notes an encoding of the texts.
func (s *Summary) AddEncoding(name string) {
	if !slices.Contains(s.Encodings, name) {
		s.Encodings = append(s.Encodings, name)
	}
}
