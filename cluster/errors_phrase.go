package cluster

import "fmt"

// phrasef is like fmt.Errorf, for an error that tells operators about the node's state. The error
// keeps its format and arguments, so that a program can show it in another language.
func phrasef(format string, args ...any) error {
	return &phrase{fmt.Errorf(format, args...), format, args}
}

type phrase struct {
	error
	format string
	args   []any
}

func (p *phrase) Unwrap() error                       { return p.error }
func (p *phrase) Phrase() (format string, args []any) { return p.format, p.args }
