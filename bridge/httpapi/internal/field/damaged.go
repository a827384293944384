package field

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
)

// Some callers build JSON by joining strings, so a line break, quote or backslash in a text damages
// it. Nothing is sent from such a body, but its login and numbers show whose messages are lost.

// maxDamagedMembers limits the work, because each member can take a pass over the whole body.
const maxDamagedMembers = 64

var (
	memberStart = regexp.MustCompile(`,\s*"([^"]*)"\s*:\s*`)
	// memberEnd matches the next name or the end of the object. Before anything else, a quote may
	// be part of the value.
	memberEnd = regexp.MustCompile(`^\s*(,\s*"[^"]*"\s*:|[,}][^"]*$)`)
)

// readIntact passes the intact members of a damaged object to add. The text begins after the "{".
// It omits what is doubtful, because a misread password would lock its caller out.
func readIntact(text []byte, add func(name string, v Value)) {
	var names []string
	var afterDamage bool
	intact := map[string]Value{}
	rest := slices.Concat([]byte(","), text)
	for at := memberStart.FindSubmatchIndex(rest); at != nil; at = memberStart.FindSubmatchIndex(rest) {
		if len(names) == maxDamagedMembers {
			return
		}
		skipped := bytes.TrimSpace(rest[:at[0]])
		afterDamage = afterDamage || len(skipped) > 0
		name := string(rest[at[2]:at[3]])
		value := intactValue(rest[at[1]:])
		rest = rest[at[1]+len(value):]
		if slices.Contains(names, name) { // One of the two may be a piece of a text.
			delete(intact, name)
		} else if value != nil {
			v := jsonValue(value)
			v.AfterDamage = afterDamage
			intact[name] = v
		}
		names = append(names, name)
	}
	for _, name := range names {
		if v, ok := intact[name]; ok {
			add(name, v)
		}
	}
}

// intactValue returns the value at the start of text, or nil if it is damaged or may be incomplete.
func intactValue(text []byte) []byte {
	value, _ := cutJSON(text)
	after := text[len(value):]
	isLastString := len(after) == 0 && bytes.HasSuffix(value, []byte(`"`))
	complete := isLastString || memberEnd.Match(after)
	if !complete || !json.Valid(value) {
		return nil
	}
	return value
}

// WithoutCutField drops the last field from the beginning of a urlencoded form, because it could be
// half a password. In the other formats, a cut field is never read.
func WithoutCutField(beginning []byte) []byte {
	body, _ := TrimBody(beginning)
	hasPairs := !bytes.HasPrefix(body, []byte("{")) && !bytes.HasPrefix(body, []byte("--"))
	if i := bytes.LastIndexByte(beginning, '&'); hasPairs && i >= 0 {
		return beginning[:i]
	}
	return beginning
}

// WithCutField closes the string or list in which the beginning of a JSON object ends, so that it
// can be read. It leaves any other body as it is.
func WithCutField(beginning []byte) []byte {
	body, _ := TrimBody(beginning)
	body = bytes.TrimRight(body, ", \t\r\n")
	for _, end := range [...]string{`"}`, `"]}`, `]}`} {
		if closed := slices.Concat(body, []byte(end)); json.Valid(closed) {
			return closed
		}
	}
	return beginning
}
