package wording

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"smppbridge/configs"
)

const maxFaults = 100 // that Explain lists

// chinesePhrases maps the English formats of errors and warnings to Chinese formats.
var chinesePhrases = sync.OnceValue(func() map[string]string { return readTable[string]("phrases/*.yaml") })

// A phrased error has kept its format and arguments, like a result of textfile.Errorf.
type phrased interface {
	Phrase() (format string, args []any)
}

// Explain translates an error or a warning about a policy or a node's configuration. It looks up
// the error's format in phrases/*.yaml. Parts without a known format stay English.
func (l *Language) Explain(err error) string {
	if l.Code == English {
		return err.Error()
	}
	switch e := err.(type) {
	case configs.Faults:
		return l.explainFaults(e)
	case phrased:
		return l.explainPhrase(err, e)
	case interface{ Unwrap() []error }:
		return strings.Join(l.ExplainEach(e.Unwrap()), "\n")
	}
	inner := errors.Unwrap(err)
	if inner == nil {
		return err.Error()
	}
	place, isPrefix := strings.CutSuffix(err.Error(), inner.Error())
	if !isPrefix {
		return err.Error()
	}
	if name, ok := strings.CutSuffix(place, ": "); ok {
		place = l.Word("document."+name, name) + "："
	}
	return place + l.Explain(inner)
}

// ExplainEach calls [Language.Explain] for each error. The result is never nil.
func (l *Language) ExplainEach(list []error) []string {
	lines := make([]string, len(list))
	for i, err := range list {
		lines[i] = l.Explain(err)
	}
	return lines
}

func (l *Language) explainPhrase(err error, p phrased) string {
	format, args := p.Phrase()
	if chinese, ok := chinesePhrases()[format]; ok {
		format = chinese
	} else if len(args) == 0 {
		return err.Error()
	}
	translated := make([]any, len(args))
	for i, arg := range args {
		translated[i] = arg
		if inner, ok := arg.(error); ok {
			translated[i] = errors.New(l.Explain(inner))
		}
	}
	return fmt.Errorf(format, translated...).Error() // Only Errorf knows %w.
}

func (l *Language) explainFaults(faults configs.Faults) string {
	var lines []string
	for i, f := range faults[:min(len(faults), maxFaults)] {
		var parts []string
		if name := l.Word("document."+f.File, f.File); f.Line > 0 && name != "" {
			parts = append(parts, l.Text("document_line", name, fmt.Sprint(f.Line)))
		} else if name != "" {
			parts = append(parts, name)
		}
		if f.Key != "" {
			parts = append(parts, f.Key)
		}
		lines = append(lines, strings.Join(append(parts, l.Explain(faults.Cause(i))), "："))
	}
	if more := len(faults) - maxFaults; more > 0 {
		lines = append(lines, l.Text("document_more", more))
	}
	return strings.Join(lines, "\n")
}

type languageKey struct{}

// NewContext returns a context for the requests of a person who reads l.
func NewContext(ctx context.Context, l *Language) context.Context {
	return context.WithValue(ctx, languageKey{}, l)
}

// FromContext returns the language of [NewContext], or English.
func FromContext(ctx context.Context) *Language {
	if l, ok := ctx.Value(languageKey{}).(*Language); ok {
		return l
	}
	return Languages()[English]
}
