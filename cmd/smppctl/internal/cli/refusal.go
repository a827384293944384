package cli

import (
	"errors"
	"fmt"
	"regexp"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
)

// commonRefusals maps a key of words/mistakes.yaml to the refusal of a mistyped argument.
// The submatches are the arguments of the sentence.
var commonRefusals = map[string]*regexp.Regexp{
	"mistake.account":     regexp.MustCompile(`^the node answers 404 Not Found: no such account$`),
	"mistake.number":      regexp.MustCompile(`^the node answers 400 Bad Request: number (\d+) of the list is not a mobile number$`),
	"mistake.full_number": regexp.MustCompile(`^the node answers 400 Bad Request: number (\d+) of the list is not a full mobile number; `),
	"mistake.phone":       regexp.MustCompile(`^the node answers 400 Bad Request: invalid query: phone must be a whole mainland `),
	"mistake.state":       regexp.MustCompile(`^the node answers 400 Bad Request: invalid query: state must be (.+) or (.+)$`),
	"mistake.time":        regexp.MustCompile(`\b(since|before):? ".*" is neither a time `),
	"mistake.file":        regexp.MustCompile(`^(?:open configuration: )?open ((?:[^:]|:\S)+): no such file or directory$`),
	"mistake.pause_kind":  regexp.MustCompile(`: invalid pause; use account, `),
	"mistake.prefix":      regexp.MustCompile(`: invalid pause; write the account and the prefix `),
	"mistake.last_node":   regexp.MustCompile(`^the node answers 409 Conflict: no other node accepts messages(.*); start or undrain `),
}

// missingLogin matches the node's demand for a login, unless more specific advice follows it.
var missingLogin = regexp.MustCompile(`the node answers 401 Unauthorized: no valid login: [^;\n]*$`)

// sudoWouldHelp reports whether err is a demand for a login that root would not get.
func sudoWouldHelp(err error) bool {
	return missingLogin.MatchString(err.Error()) && adminapi.HasAdminSocket(err)
}

// adviseSudo replaces a bare demand for a login. If the command has wrapped the demand, the advice
// follows instead, because the command's words and exit code must remain.
func adviseSudo(words *wording.Language, err error) error {
	isBare := missingLogin.FindString(err.Error()) == err.Error()
	if isBare {
		return errors.New(words.Text("mistake.sudo"))
	}
	return fmt.Errorf("%w\n%s", words.Translate(err), words.Text("mistake.sudo_instead"))
}

// explainRefusal returns a sentence that replaces a common refusal, or "" for any other error.
func explainRefusal(words *wording.Language, err error) string {
	for key, pattern := range commonRefusals {
		match := pattern.FindStringSubmatch(err.Error())
		if match == nil {
			continue
		}
		var args []any
		for _, submatch := range match[1:] {
			args = append(args, submatch)
		}
		return words.Text(key, args...)
	}
	return ""
}
