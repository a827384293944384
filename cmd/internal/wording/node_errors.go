package wording

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
)

// Refuse returns a refusal of the admin API. Its text is the English sentence "api_error.CAUSE".
func Refuse(status int, cause string, args ...any) error {
	s := &causeError{cause: cause}
	for _, arg := range args {
		s.args = append(s.args, fmt.Sprint(arg))
	}
	return adminapi.WithCause(status, cause, s, s.args...)
}

// A causeError is the sentence of a cause.
type causeError struct {
	cause string
	args  []string
}

func (e *causeError) Error() string { return Languages()[English].causeText(e.cause, e.args...) }

func (l *Language) causeText(cause string, args ...string) string {
	values := make([]any, len(args))
	for i, arg := range args {
		values[i] = arg
	}
	return l.Text("api_error."+cause, values...)
}

// APIError returns the sentence for an error of the admin API. Without arguments, the sentence gets the
// English error text as {1}. An unknown cause gives the sentence of the HTTP status, followed by that text.
func (l *Language) APIError(status int, r adminapi.Reason) string {
	isKnown := l.Word("api_error."+r.Cause, "") != ""
	switch {
	case r.Translation != "" && l.Code != English:
		return r.Translation
	case isKnown && len(r.Args) == 0:
		return l.causeText(r.Cause, r.Error)
	case isKnown:
		return l.causeText(r.Cause, r.Args...)
	case l.Code == English:
		return r.Error
	}
	sentence := l.Word(fmt.Sprint("api_status.", status), l.Text("api_status.other"))
	return l.Text("api_status.original", sentence, r.Error)
}

// RefusalError is like [Language.APIError], for an error within the node.
func (l *Language) RefusalError(err error) string {
	return l.APIError(adminapi.StatusOf(err), adminapi.ReasonOf(err))
}

// WithTranslation adds a translation to the response that a node gives for err. The field "error"
// stays English, because programs read it.
func (l *Language) WithTranslation(err error) error {
	translation, known := l.explain(err)
	if !known {
		translation = l.RefusalError(err)
	}
	return l.refusal(err, translation)
}

// WhileNotReady is like [Language.WithTranslation], for an error of a node that is not ready. The
// translation begins with the reason for that.
func (l *Language) WhileNotReady(err, reason error) error {
	if err.Error() == reason.Error() {
		return l.WithTranslation(err)
	}
	return l.refusal(err, l.Text("nodes.not_ready", l.Explain(reason), l.RefusalError(err)))
}

func (l *Language) refusal(err error, translation string) error {
	if refusal, _ := errors.AsType[*adminapi.Refusal](err); l.Code == English || refusal != nil && refusal.Body != nil {
		return err
	}
	body := adminapi.ReasonOf(err)
	body.Translation = translation
	return adminapi.WithBody(err, body)
}

// CallError translates the error of a call by an [adminapi.Client].
func (l *Language) CallError(err error) string {
	status := adminapi.StatusIn(err)
	if status == 0 || l.Code == English {
		return l.Explain(err)
	}
	p, ok := err.(phrased)
	if !ok {
		return l.responseError(status, err)
	}
	format, args := p.Phrase() // The caller has added its own advice to the node's refusal.
	args = slices.Clone(args)
	for i, arg := range args {
		if inner, ok := arg.(error); ok {
			args[i] = l.Translate(inner)
		}
	}
	return l.Sprintf(format, args...)
}

// responseError translates a node's response. If a caller has added text, the English follows.
func (l *Language) responseError(status int, err error) string {
	reason := adminapi.ReasonOf(err)
	sentence := l.APIError(status, reason)
	quotesError := strings.Contains(sentence, reason.Error)
	if adminapi.IsBareRefusal(err) || reason.Translation != "" || quotesError {
		return sentence
	}
	return l.Text("api_status.original", sentence, reason.Error)
}

// Translate returns an error that wraps err and has the text of [Language.CallError]. It returns nil
// and unknown errors unchanged, because their text may already be in this language.
func (l *Language) Translate(err error) error {
	if err == nil || l.Code == English {
		return err
	}
	status := adminapi.StatusIn(err)
	if _, known := l.explain(err); !known && status == 0 {
		return err
	}
	return translated{l.CallError(err), err}
}

type translated struct {
	text     string
	original error
}

func (t translated) Error() string { return t.text }
func (t translated) Unwrap() error { return t.original }

// ReportWarning translates an entry of accounts.Report.Warnings, which has the form "effect: error".
func (l *Language) ReportWarning(warning string) string {
	effect, cause, _ := strings.Cut(warning, ": ")
	if l.Code == English || chinesePhrases()[effect] == "" {
		return warning
	}
	return l.Text("api_status.original", chinesePhrases()[effect], cause)
}

// AuditFailure translates the HTTP status of a failed action, such as "400 Bad Request".
func (l *Language) AuditFailure(status string) string {
	code, _, _ := strings.Cut(status, " ")
	if l.Code == English {
		return status
	}
	return l.Word("error."+code, l.Text("error.other")) + "（" + code + "）"
}
