package journal

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/configs/textfile"
	"smppbridge/store"
)

// groupSpan is an upper bound on how far apart the message numbers of one submit_multi can be.
// A message number is an internal serial number. A submit_multi has up to 255 destinations, and
// each gets its own number.
const groupSpan = 1024

// cleanID removes quotes and other extra characters from a pasted id. Users copy ids from
// receipts, URLs and spreadsheets.
func cleanID(id string) string {
	id = strings.ToLower(strings.Trim(textfile.Fold(id), " \t\r\n\"'=,;"))
	if plain, err := url.PathUnescape(id); err == nil {
		id = plain
	}
	return strings.TrimSpace(strings.TrimPrefix(id, "id:"))
}

// A formattedID is a message_id together with its format.
type formattedID struct {
	shape store.Shape
	id    string
}

// exactIDs returns the formats in which id is a valid message_id.
func exactIDs(id string) (list []formattedID) {
	for shape := range store.ShapeDec10 + 1 {
		if _, err := shape.Parse(id, 0); err == nil {
			list = append(list, formattedID{shape, id})
		}
	}
	return list
}

// convertedIDs returns the original message_ids that id may stand for. Some clients drop
// leading zeros, or convert between hexadecimal and decimal.
func convertedIDs(id string) (list []formattedID) {
	id, isHex := strings.CutPrefix(id, "0x")
	if !isHex && strings.HasPrefix(id, "0") && exactIDs(id) != nil {
		return nil // a converted id has no leading zeros
	}
	for _, base := range []int{16, 10} {
		n, err := strconv.ParseUint(id, base, 63)
		if err != nil || isHex && base == 10 {
			continue
		}
		list = append(list, formattedID{store.ShapeHex10, fmt.Sprintf("%010x", n)},
			formattedID{store.ShapeHex8, fmt.Sprintf("%08x", n)}, formattedID{store.ShapeDec10, fmt.Sprintf("%010d", n)})
	}
	return list
}

// receiptPrefix marks an id as the decimal form that receipts have with "receipt: {id: decimal}".
const receiptPrefix = "receipt:"

// hexadecimalIDs returns the message_ids that a receipt writes as this decimal number.
func hexadecimalIDs(decimal string) []formattedID {
	n, err := strconv.ParseUint(decimal, 10, 63)
	if err != nil || decimal[0] == '0' {
		return nil
	}
	return []formattedID{{store.ShapeHex10, fmt.Sprintf("%010x", n)}, {store.ShapeHex8, fmt.Sprintf("%08x", n)}}
}

// addID restricts the search to the messages whose message_id is f.ID, and reports whether
// there are any. If there are none, f.ID may be an id that the SMS provider assigned. The
// search then looks in the "steps" column, which lists each message's events.
func (s *search) addID(ctx context.Context, f Filter) (isMessageID bool, err error) {
	id := cleanID(f.ID)
	messageID, number := SplitRef(id)
	exact := exactIDs(messageID)
	decimal, fromReceipt := strings.CutPrefix(id, receiptPrefix)
	if fromReceipt {
		exact = hexadecimalIDs(cleanID(decimal))
	}
	for i, spellings := range [][]formattedID{exact, convertedIDs(messageID)} {
		rows, err := s.rowsWithID(ctx, spellings)
		rows = withNumber(rows, number)
		if err == nil && f.ExactID {
			err = checkExactID(rows, f.Account, i > 0)
		}
		if err != nil {
			return false, err
		}
		// Each pair is a message number and an id format. The number alone is not enough,
		// because another day's database may use it with a different format.
		var pairs []string
		for _, r := range rows {
			s.numbers = append(s.numbers, cmp.Or(r.whole, r.Number))
			pairs = append(pairs, fmt.Sprintf("(%d, %d)", cmp.Or(r.whole, r.Number), r.shape))
		}
		if s.numbers != nil {
			s.details = s.details.and("number IN (" + joinNumbers(s.numbers) + ") AND (number, shape) IN (VALUES " + strings.Join(pairs, ",") + ")")
			return true, nil
		}
	}
	if IsRef(id) || fromReceipt { // No provider assigns such an id, so the slow search below is needless.
		s.details = s.details.and("number IN ()")
		return true, nil
	}
	// An id from an upstream SMSC can look like one of the bridge's message_ids. With the
	// prefix "biz_id=", the user can force a search for the SMSC's id.
	s.providerID = cmp.Or(strings.TrimPrefix(id, "biz_id="), id)
	// The SQL function contains_id excludes most rows quickly. search.admits then checks the
	// remaining rows exactly.
	s.details = s.details.and("contains_id(steps)")
	return false, nil
}

// defineContainsID defines the SQL function contains_id(steps), which searches for s.providerID.
// It is faster than LIKE.
func (s *search) defineContainsID(conn *sqlite3.Conn) error {
	if s.providerID == "" {
		return nil
	}
	id := stepLine(nil).words(s.providerID)[1:]
	anchor := longestWithoutLetters(id)
	return conn.CreateFunction("contains_id", 1, 0, func(ctx sqlite3.Context, arg ...sqlite3.Value) {
		ctx.ResultBool(containsID(arg[0].RawBlob(), id, anchor))
	})
}

// longestWithoutLetters returns the longest substring of id that has no letters.
func longestWithoutLetters(id []byte) (longest []byte) {
	for part := range bytes.FieldsFuncSeq(id, unicode.IsLetter) {
		if len(part) > len(longest) {
			longest = part
		}
	}
	return longest
}

// containsID reports whether steps contains id, ignoring case. The anchor must be a substring
// of id without letters. Case does not matter for the anchor, so the fast bytes.Index can find
// the possible positions.
func containsID(steps, id, anchor []byte) bool {
	offset := bytes.Index(id, anchor)
	for len(steps) >= len(id) {
		i := bytes.Index(steps[offset:], anchor)
		if i < 0 || i+len(id) > len(steps) {
			break
		}
		if bytes.EqualFold(steps[i:i+len(id)], id) {
			return true
		}
		steps = steps[i+1:]
	}
	return false
}

// checkExactID returns an error if an id is ambiguous (see Filter.ExactID). The argument rows
// holds every message that matches the id. If these messages belong to several ESME accounts,
// the user must name the account. Other filters are ignored here, because they could select the
// wrong message.
func checkExactID(rows []foundRow, account string, converted bool) error {
	for _, r := range rows {
		switch {
		case converted:
			return BadQuery("short_id", "the id may be hexadecimal or decimal; give the whole message_id, as \"smppctl find\" shows it")
		case account == "" && r.Account != rows[0].Account:
			return BadQuery("shared_id", "several accounts have a message with this id; name the account")
		}
	}
	return nil
}

// hasProviderID reports whether id equals the event's OutId, RequestId or BizId. The suffix of
// a BizId is optional, so "123" matches "123^0".
func (e Event) hasProviderID(id string) bool {
	short, _, _ := strings.Cut(e.BizID, "^")
	return slices.ContainsFunc([]string{e.OutID, e.RequestID, e.BizID, short}, func(s string) bool { return strings.EqualFold(s, id) })
}

// rowsWithID returns the rows that have one of the given message_ids, from all days. The
// newest rows come first, but the destinations of a submit_multi keep their order.
func (s *search) rowsWithID(ctx context.Context, spellings []formattedID) (rows []foundRow, err error) {
	if spellings == nil {
		return nil, nil
	}
	rows, err = s.rowsInRanges(ctx, spellings)
	// A look at every file costs too much for each search, but "no such message" must be certain.
	if err == nil && len(rows) == 0 && s.journal.forgetStaleRanges() {
		return s.rowsInRanges(ctx, spellings)
	}
	return rows, err
}

// rowsInRanges is like rowsWithID, but trusts the known numberRanges.
func (s *search) rowsInRanges(ctx context.Context, spellings []formattedID) (rows []foundRow, err error) {
	days := s.journal.ranges.filter(s.journal.Days(), mayHaveID(spellings))
	for _, d := range slices.Backward(days) {
		err := s.read(ctx, d, func(conn *sqlite3.Conn) error {
			for _, sp := range spellings {
				if err := sp.each(conn, func(r foundRow) bool { rows = append(rows, r); return true }); err != nil {
					return err
				}
			}
			return s.journal.learnRange(conn, d)
		})
		if err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(rows, func(a, b foundRow) int { return b.AcceptedAt.Compare(a.AcceptedAt) })
	return withinScope(ctx, rows), nil
}

// mayHaveID returns a test for the ranges that contain a number with one of the message_ids.
func mayHaveID(spellings []formattedID) func(numberRange) bool {
	return func(r numberRange) bool {
		return slices.ContainsFunc(spellings, func(sp formattedID) bool {
			n, err := sp.shape.Parse(sp.id, r.high)
			return err == nil && r.has(n)
		})
	}
}

// The method "each" visits a day's rows that have this message_id. Short id formats wrap
// around, so several message numbers can have the same message_id.
func (sp formattedID) each(conn *sqlite3.Conn, visit func(foundRow) bool) error {
	for below := store.Number(math.MaxInt64); ; {
		last, err := selectInt(conn, fmt.Sprint("SELECT max(number) FROM messages WHERE number < ", uint64(below)))
		n, badID := sp.shape.Parse(sp.id, store.Number(last))
		if err != nil || badID != nil || n == 0 || n > store.Number(last) {
			return err
		}
		where := fmt.Sprintf("number BETWEEN %[1]d AND %[1]d + %d AND %[1]d IN (number, head) AND shape = %[3]d", n, groupSpan, sp.shape)
		if err := eachFoundRow(conn, condition{}.and(where), "number", visit); err != nil {
			return err
		}
		below = n
	}
}
