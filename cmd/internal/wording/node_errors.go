package wording

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"smppbridge/cmd/internal/adminapi"
)

// WithTranslation adds a translation to the response that a node gives for err. The field "error"
// stays English, because programs read it.
func (l *Language) WithTranslation(err error) error { return l.refusal(err, l.Explain(err)) }

// WhileNotReady is like [Language.WithTranslation], for an error of a node that is not ready. The
// translation begins with the reason for that.
func (l *Language) WhileNotReady(err, reason error) error {
	if err.Error() == reason.Error() {
		return l.WithTranslation(err)
	}
	return l.refusal(err, l.Text("nodes.not_ready", l.Explain(reason), l.APIError(adminapi.StatusOf(err), err.Error())))
}

func (l *Language) refusal(err error, translation string) error {
	if refusal, _ := errors.AsType[*adminapi.Refusal](err); l.Code == English || refusal != nil && refusal.Body != nil {
		return err
	}
	body := adminapi.TranslatedError{Error: err.Error(), Translation: translation}
	return &adminapi.Refusal{Status: adminapi.StatusOf(err), Err: err, Body: body}
}

// CallError translates the error of a call by an [adminapi.Client].
func (l *Language) CallError(err error) string {
	status, translation := adminapi.AnswerIn(err)
	if status == 0 || l.Code == English {
		return l.Explain(err)
	}
	p, ok := err.(phrased)
	if !ok {
		return cmp.Or(translation, l.APIError(status, err.Error()))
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

// Translate returns an error that wraps err and has the text of [Language.CallError]. It returns nil
// and unknown errors unchanged, because their text may already be in this language.
func (l *Language) Translate(err error) error {
	if err == nil || l.Code == English {
		return err
	}
	status, _ := adminapi.AnswerIn(err)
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
