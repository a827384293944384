package wording

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"smppbridge/bridge/feature/billing"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

const maxFaults = 100 // that Explain lists

// chinesePhrases maps the English formats of errors and warnings to Chinese formats.
var chinesePhrases = sync.OnceValue(func() map[string]string { return readTable[string]("phrases/*.yaml") })

// A phrased error has kept its format and arguments, like a result of i18n.Errorf.
type phrased interface {
	Phrase() (format string, args []any)
}

// Explain translates an error or a warning about a document or a node. It looks up the error's
// format in phrases/*.yaml. An unknown error, such as one of the system, stays English and is
// marked as a technical detail.
func (l *Language) Explain(err error) string {
	if l.Code == English {
		return err.Error()
	}
	if text, known := l.explain(err); known {
		return text
	}
	return l.Text("api_status.original", "", err.Error())
}

func (l *Language) explain(err error) (text string, known bool) {
	switch e := err.(type) {
	case configs.Faults:
		return l.explainFaults(e), true
	case textfile.EncodingError:
		return l.Text("document_encoding", fmt.Sprint(e.Line)), true
	case *causeError:
		return l.causeText(e.cause, e.args...), true
	case phrased:
		return l.explainPhrase(e)
	case interface{ RefusalReason() string }:
		return l.Word("refusal."+e.RefusalReason(), e.RefusalReason()), true
	case translated:
		return e.text, true
	case *net.OpError:
		return "", false // Its cause can be an error about a file, but the rest is English.
	case headed:
		return l.Text("api_status.original", l.Text(e.key), err.Error()), true
	}
	if translation, ok := l.explainFileError(err); ok {
		return translation, true
	}
	if translation, ok := l.explainStored(err.Error()); ok {
		return translation, true
	}
	if joined, ok := err.(interface{ Unwrap() []error }); ok && errors.Join(joined.Unwrap()...).Error() == err.Error() {
		isKnown := func(part error) bool { _, known := l.explain(part); return known }
		return strings.Join(l.ExplainEach(joined.Unwrap()), "\n"), slices.ContainsFunc(joined.Unwrap(), isKnown)
	}
	inner := errors.Unwrap(err)
	if inner == nil {
		return "", false
	}
	place, isPrefix := strings.CutSuffix(err.Error(), inner.Error())
	if name, ok := strings.CutSuffix(place, ": "); ok {
		place = l.documentName(name) + "："
	}
	text, known = l.explain(inner)
	return place + text, known && isPrefix
}

// noteArgument matches what varies in the warnings about a draft: a variable, or a count.
var noteArgument = regexp.MustCompile(`\$\{\w+\}|\b\d+\b`)

// explainStored translates an error that has only its text. Drafts files store their warnings so.
func (l *Language) explainStored(text string) (translation string, known bool) {
	if whole, ok := chinesePhrases()[text]; ok {
		return whole, true
	}
	var args []any
	format := noteArgument.ReplaceAllStringFunc(text, func(argument string) string {
		if count, err := strconv.Atoi(argument); err == nil {
			args = append(args, count)
			return "%d"
		}
		args = append(args, strings.Trim(argument, "${}"))
		return "${%s}"
	})
	if _, ok := chinesePhrases()[format]; !ok {
		return "", false
	}
	return l.Sprintf(format, args...), true
}

// documentName translates the names that a node gives to a policy without a file.
func (l *Language) documentName(name string) string {
	if number, ok := strings.CutPrefix(strings.TrimPrefix(name, "policy "), "version "); ok {
		return l.Text("document_version", number)
	}
	return l.Word("document."+name, name)
}

// A headed error is the result of [WithHeading].
type headed struct {
	error
	key string
}

func (h headed) Unwrap() error { return h.error }

// WithHeading returns an error with the text of err. [Language.Explain] puts the sentence with the
// given key before that text.
func WithHeading(key string, err error) error { return headed{err, key} }

// ExplainEach calls [Language.Explain] for each error. The result is never nil.
func (l *Language) ExplainEach(list []error) []string {
	lines := make([]string, len(list))
	for i, err := range list {
		lines[i] = l.Explain(err)
	}
	return lines
}

func (l *Language) explainPhrase(p phrased) (text string, known bool) {
	format, args := p.Phrase()
	if chinesePhrases()[format] == "" && len(args) == 0 {
		return format, !strings.Contains(format, " ") // Only a sentence needs a translation.
	}
	return l.Sprintf(format, args...), true
}

// Sprintf is like fmt.Sprintf, but looks up the format in phrases/*.yaml. An argument that is an
// error or a [billing.Usage] is translated too. All other arguments stay as they are, so names and
// typed words are safe.
func (l *Language) Sprintf(format string, args ...any) string {
	if l.Code != English {
		format = cmp.Or(chinesePhrases()[format], format)
	}
	translated := make([]any, len(args))
	for i, arg := range args {
		switch arg := arg.(type) {
		case error:
			translated[i] = errors.New(l.Explain(arg))
		case billing.Usage:
			translated[i] = l.spending(arg)
		default:
			translated[i] = arg
		}
	}
	return fmt.Errorf(format, translated...).Error() // Only Errorf knows %w.
}

func (l *Language) spending(u billing.Usage) string {
	if u.Budget == 0 {
		return u.Spent.String()
	}
	return l.Text("limit.spent_of", u.Spent, u.Budget)
}

func (l *Language) explainFaults(faults configs.Faults) string {
	var lines []string
	for i, f := range faults[:min(len(faults), maxFaults)] {
		var parts []string
		if name := l.documentName(f.File); f.Line > 0 && name != "" {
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
