package source

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"smppbridge/cmd/internal/wording"
)

// These are the reasons for skipping a line, a message or a packet.
const (
	skipOther     = "lines without a message"
	skipIncoming  = "receipts and incoming messages"
	skipFailed    = "failed or rejected messages"
	skipEmpty     = "empty texts"
	skipMalformed = "truncated or malformed records"
	skipLong      = "lines longer than 256 KiB"
	skipEncoding  = "binary messages or unknown encodings"
	skipParts     = "long messages with missing parts"
	skipPartRows  = "parts of long messages, marked like [1/2], whose other parts are missing"
	skipLost      = "texts that the log replaced with ? or dots"
	skipBearerbox = "bearerbox lines (read them with --from bearerbox)"
	skipSmsbox    = "smsbox lines (read them with --from smsbox)"
	skipNotLogged = "UCS-2 or UDH messages (use bearerbox's access log)"
	skipLogFormat = "lines without [msg:%L:%b] (see access-log-format)"
	skipPrivacy   = "texts hidden by log_privacy"
	skipJasminAPI = "lines of other Jasmin logs (use messages.log)"
	skipMasked    = "masked texts (trace with --unmasked)"
	skipTLS       = "TCP streams encrypted with TLS"
	skipGap       = "gaps in TCP streams"
	skipSnapped   = "truncated packets (capture with -s 0)"
	skipNotTCP    = "packets without a readable TCP header"
	skipTitle     = "titles and repeated headers"
	skipTotal     = "rows of totals"
	skipWide      = "rows with too many cells"
	skipSheet     = "other sheets (choose one with --sheet)"
)

// A Summary says how a file was read. It contains no message text.
type Summary struct {
	Format     string
	Encodings  []string // non-ASCII encodings of the texts, in order of appearance
	Sheet      string
	Column     int    // column of the texts, counted from 1 (0 without a table)
	ColumnName string // header of that column, or empty
	Texts      int
	Joined     int            // number of rows that were parts of long messages, and were joined
	Remark     string         // what is unusual about the columns, or empty
	Skipped    map[string]int // number of skipped items for each reason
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
	if s.Remark != "" {
		lines = append(lines, "  "+words.Explain(errors.New(s.Remark)))
	}
	if s.Joined > 0 {
		lines = append(lines, words.Sprintf("  joined parts of long messages: %d", s.Joined))
	}
	byCount := func(a, b string) int { return cmp.Or(s.Skipped[b]-s.Skipped[a], strings.Compare(a, b)) }
	for _, reason := range slices.SortedFunc(maps.Keys(s.Skipped), byCount) {
		lines = append(lines, words.Sprintf("  skipped %s: %d", errors.New(reason), s.Skipped[reason]))
	}
	return strings.Join(lines, "\n")
}

func (s *Summary) addEncoding(name string) {
	if !slices.Contains(s.Encodings, name) {
		s.Encodings = append(s.Encodings, name)
	}
}
