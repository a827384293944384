package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A Position is a place in an input file. Line is 0 if the file is binary, or if the Position
// refers to the file as a whole.
type Position struct {
	File string
	Line int
}

func (p Position) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// A Kind classifies a Note.
type Kind int

// The kinds are ordered by importance.
const (
	Wider   Kind = iota // the generated policy allows more than the imported gateway configuration did
	Action              // the operator must check or complete the policy
	Omitted             // an imported setting has no equivalent in the policy
)

// String returns the kind's heading in the report.
func (k Kind) String() string {
	return [...]string{"Wider access than in the old gateway", "Check or complete", "No counterpart in the policy"}[k]
}

// A Note describes one difference between the old configuration and the policy.
type Note struct {
	Kind Kind
	At   Position
	Text string
}

func (n Note) String() string { return n.At.String() + ": " + n.Text }

func (c *conversion) note(kind Kind, at Position, format string, args ...any) {
	c.notes = append(c.notes, Note{kind, at, fmt.Sprintf(format, args...)})
}

func (c *conversion) skip(s *section, reason string) {
	s.skipped = true
	c.note(Action, s.at, "%s is not imported: %s", s.label(), reason)
}

var (
	// gatewayRestriction matches the keys that restrict messages or clients. These keys can
	// appear in any section of the old gateway's configuration.
	gatewayRestriction = regexp.MustCompile(`^(white-list|sendsms-(chars|interface|port-ssl))`)
	// ownRestriction matches the keys that restrict one user or one message centre.
	ownRestriction = regexp.MustCompile(`allow|den(y|ied)|forced|faked|max-|_cred|balance|quota|throughput|^system-type`)

	// nodeKeys maps settings of the old gateway to keys of the node configuration.
	nodeKeys = map[string]string{
		"opensmppbox opensmppbox-port": "smpp.listen", "smppbox smppbox-port": "smpp.listen",
		"[smpp-server] port": "smpp.listen", "[smpp-server] bind": "smpp.listen",
		"smsbox sendsms-port": "api.listen", "[http-api] port": "api.listen", "[http-api] bind": "api.listen",
	}
)

// noteUnused adds a Note for each setting of the old gateway that was not converted.
func (c *conversion) noteUnused() {
	for _, s := range c.sections {
		if s.kind == "mtinterceptor" {
			c.note(Wider, s.at, "mtinterceptor: the script is not run, so it cannot refuse messages")
		}
		covered := c.noteEffects(s)
		for key, v := range s.settings {
			switch nodeKey := nodeKeys[s.kind+" "+key]; {
			case v.used || s.skipped:
			case nodeKey != "":
				c.note(Action, v.at, "%s: %s belongs in %s of the node configuration", s.kind, key, nodeKey)
			case v.value != "" && strings.HasPrefix(key, "black-list"):
				c.note(Wider, v.at, "%s: %s is not enforced; to block its numbers for all accounts, run: smppctl blocklist add PHONE...", s.label(), key)
			case v.value != "" && (gatewayRestriction.MatchString(key) || s.imported && ownRestriction.MatchString(key)):
				c.note(Wider, v.at, "%s: %s is not enforced", s.label(), key)
			case !covered[key]:
				c.note(Omitted, v.at, "%s: %s", s.label(), key)
			}
		}
	}
}

func (c *conversion) sortNotes() {
	slices.SortFunc(c.notes, func(a, b Note) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.At.File, b.At.File),
			cmp.Compare(a.At.Line, b.At.Line), cmp.Compare(a.Text, b.Text))
	})
	c.notes = slices.Compact(c.notes)
}
