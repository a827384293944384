package journal

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// MaxNumberRanges limits Filter.Numbers, so that it fits into a URL.
const MaxNumberRanges = 200

func (s *search) addNumbers(ranges string) error {
	if ranges == "" {
		return nil
	}
	var terms []string
	for text := range strings.SplitSeq(ranges, ",") {
		from, to, _ := strings.Cut(text, "-")
		first, firstErr := strconv.ParseUint(from, 10, 63)
		last, lastErr := strconv.ParseUint(to, 10, 63)
		if cmp.Or(firstErr, lastErr) != nil || len(terms) == MaxNumberRanges {
			return fmt.Errorf("%w: numbers must have at most %d ranges, such as 41-60,75-75", ErrBadQuery, MaxNumberRanges)
		}
		terms = append(terms, fmt.Sprintf("number BETWEEN %d AND %d", first, last))
	}
	s.details = s.details.and("(" + strings.Join(terms, " OR ") + ")")
	return nil
}
