package textfile

import (
	"regexp"
	"unicode/utf8"
)

// separatorLine matches the first line with which a CSV file tells Excel its delimiter.
var separatorLine = regexp.MustCompile(`^(?i)"?sep=([\t;|,，])"?[\t;|, ]*(?m:\r?$)`)

// CutSeparatorLine returns the delimiter that a first line such as "sep=;" declares, or 0. In the
// rest, that line is empty, so that the others keep their numbers.
func CutSeparatorLine(text string) (delimiter rune, rest string) {
	match := separatorLine.FindStringSubmatch(text)
	if match == nil {
		return 0, text
	}
	delimiter, _ = utf8.DecodeRuneInString(match[1])
	return delimiter, text[len(match[0]):]
}

// FindDelimiter returns the delimiter of a CSV text: the declared one, unless that is 0, or else the
// one with the highest score. It returns 0 if no score is positive. The commas lose a tie, because
// they also occur in numbers, names and sentences.
func FindDelimiter(declared rune, score func(delimiter rune) int) rune {
	if declared != 0 {
		return declared
	}
	best, highest := rune(0), 0
	for _, delimiter := range "\t;|,，" {
		if points := score(delimiter); points > highest {
			best, highest = delimiter, points
		}
	}
	return best
}
