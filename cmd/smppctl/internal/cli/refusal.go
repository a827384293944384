package cli

import (
	"regexp"

	"smppbridge/cmd/internal/wording"
)

// commonRefusals maps a key of words/mistakes.yaml to a node's refusal of a mistyped argument.
// The submatch is the argument of the sentence.
var commonRefusals = map[string]*regexp.Regexp{
	"mistake.account":    regexp.MustCompile(`^the node answers 404 Not Found: no such account()$`),
	"mistake.not_paused": regexp.MustCompile(`^the node answers 404 Not Found: (.+) is not paused$`),
	"mistake.number":     regexp.MustCompile(`^the node answers 400 Bad Request: number (\d+) of the list is not a mobile number$`),
	"mistake.phone":      regexp.MustCompile(`^the node answers 400 Bad Request: invalid query: phone must be a whole mainland ()`),
}

// explainRefusal returns a sentence that replaces a common refusal, or "" for any other error.
func explainRefusal(words *wording.Language, err error) string {
	for key, pattern := range commonRefusals {
		if match := pattern.FindStringSubmatch(err.Error()); match != nil {
			return words.Text(key, match[1])
		}
	}
	return ""
}
