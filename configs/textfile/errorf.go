package textfile

import "fmt"

// Errorf is like fmt.Errorf, for an error or a warning about a document that a person has written.
// The error keeps its format and arguments, so that a program can show it in another language. Its
// method "Phrase() (format string, args []any)" returns them.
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
