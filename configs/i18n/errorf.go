// Package i18n makes errors and warnings that can be shown in another language.
//
// The translations are in cmd/internal/wording/phrases, keyed by the English format.
package i18n

import "fmt"

// Errorf is like fmt.Errorf, for an error or a warning that a person reads. The error keeps its
// format and arguments, which its method "Phrase() (format string, args []any)" returns.
func Errorf(format string, args ...any) error {
	return &phrase{fmt.Errorf(format, args...), format, args}
}

type phrase struct {
	error
	format string
	args   []any
}

func (p *phrase) Unwrap() error                       { return p.error }
func (p *phrase) Phrase() (format string, args []any) { return p.format, p.args }
