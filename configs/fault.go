package configs

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs/i18n"
)

// A Fault is one error in a YAML document, such as a node configuration or a policy.
type Fault struct {
	File string // name of the document, or "" for a struct built in Go
	Line int    // line number; 0 = unknown
	// Key is a path such as accounts[0].rate. It is empty for an error that concerns the whole
	// document.
	Key string
	Msg string // describes the problem and the allowed values
}

// Error returns "file:line: key: message" and omits the unknown parts.
func (f Fault) Error() string {
	var b strings.Builder
	if f.File != "" {
		b.WriteString(f.File)
		if f.Line > 0 {
			fmt.Fprintf(&b, ":%d", f.Line)
		}
		b.WriteString(": ")
	}
	if f.Key != "" {
		b.WriteString(f.Key + ": ")
	}
	b.WriteString(f.Msg)
	return b.String()
}

// Faults lists the errors of a document, sorted by line. The functions that parse or validate a
// document return this type. They stop after 1,000 errors.
type Faults []Fault

const (
	maxShown  = 100  // maximum number of errors that Faults.Error prints
	maxFaults = 1000 // number of errors at which a check stops
	maxMsg    = 2000 // maximum length of Fault.Msg in bytes; a message can list the document's names
)

// Error returns the first 100 errors, one per line.
func (fs Faults) Error() string {
	lines := make([]string, 0, min(len(fs), maxShown+1))
	for i, f := range fs {
		if i == maxShown {
			format := "and %d more"
			if len(fs) >= maxFaults {
				format = "and at least %d more"
			}
			lines = append(lines, fmt.Sprintf(format, len(fs)-i))
			break
		}
		lines = append(lines, f.Error())
	}
	return strings.Join(lines, "\n")
}

// A checker collects the errors of one document.
type checker struct {
	file   string
	lines  map[string]int  // line of each key in the document
	faulty map[string]bool // keys that have an error
	faults Faults
	causes causes

	structs map[reflect.Type]map[string]int // cached results of fieldsByKey

	text    []byte       // the document in UTF-8
	notYAML bool         // the document has a syntax error
	stored  bool         // true for a policy that was read from the cluster's store
	padded  []*yaml.Node // numbers with leading zeros, in the order of the document
}

func newChecker(file string) *checker {
	return &checker{file: file, lines: map[string]int{}, faulty: map[string]bool{}, causes: causes{}, structs: map[reflect.Type]map[string]int{}}
}

// addf records an error for key. It keeps only the first error of each key, because later
// errors usually result from the first.
func (c *checker) addf(key, format string, args ...any) {
	if c.faulty[key] {
		return
	}
	c.faulty[key] = true
	if c.full() {
		return
	}
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = shortened(text) // The cause must not keep a long list of names in memory.
		}
	}
	c.addAt(c.line(key), key, i18n.Errorf(format, args...))
}

// addAt records an error at the given line, even if key already has an error.
func (c *checker) addAt(line int, key string, cause error) {
	if !c.full() {
		c.faults = append(c.faults, c.newFault(line, key, cause))
	}
}

// newFault returns a fault whose message is the text of cause.
func (c *checker) newFault(line int, key string, cause error) Fault {
	msg := shortened(cause.Error())
	c.causes[msg] = cause
	return Fault{File: c.file, Line: line, Key: key, Msg: msg}
}

// shortened cuts a text that is longer than maxMsg.
func shortened(text string) string {
	if len(text) <= maxMsg {
		return text
	}
	return strings.ToValidUTF8(text[:maxMsg], "") + "…"
}

// full reports whether further errors are dropped. A loop over a long list should then stop.
func (c *checker) full() bool { return len(c.faults) >= maxFaults }

// The line method returns the line number of key. For a key that is missing from the document,
// the nearest enclosing key is used.
func (c *checker) line(key string) int {
	for {
		if line, ok := c.lines[key]; ok {
			return line
		}
		i := strings.LastIndexAny(key, ".[")
		if i < 0 {
			return c.lines[""]
		}
		key = key[:i]
	}
}

// err returns the errors sorted by line, or nil.
func (c *checker) err() error {
	if len(c.faults) == 0 {
		return nil
	}
	c.nameLookalikes()
	slices.SortStableFunc(c.faults, func(a, b Fault) int { return a.Line - b.Line })
	return c.causes.keepBeside(c.faults)
}

// oneOf reports an error unless value is one of the allowed values.
func (c *checker) oneOf(key, value string, allowed ...string) {
	if !slices.Contains(allowed, value) {
		c.addf(key, "%s is not known; allowed: %s", quote(value), strings.Join(allowed, ", "))
	}
}

// The between method records an error unless lo <= value <= hi.
func (c *checker) between(key string, value, lo, hi int) {
	if value < lo || value > hi {
		c.addf(key, "%d is out of range; allowed: %d to %d", value, lo, hi)
	}
}

// durationBetween reports an error unless the duration is in the range lo to hi.
func (c *checker) durationBetween(key string, value, lo, hi Duration) {
	if value < lo || value > hi {
		c.addf(key, "%s is out of range; allowed: %s to %s", value, lo, hi)
	}
}

// quote shortens and quotes a value for an error message.
func quote(s string) string {
	const maxLength = 40
	if r := []rune(s); len(r) > maxLength {
		s = string(r[:maxLength]) + "…"
	}
	return fmt.Sprintf("%q", s)
}
