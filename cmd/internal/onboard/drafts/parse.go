package drafts

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

const (
	maxFile = 32 << 20
	// Each of the marks can begin a YAML node, which needs far more memory than its text.
	marks, maxMarks = "-:,[{?#", 1_000_000
	maxKeys         = 100 // in one mapping; the YAML package compares all pairs of keys
	maxFaults       = 100
)

func checkSize(data []byte) error {
	n := 0
	for _, mark := range []byte(marks) {
		n += bytes.Count(data, []byte{mark})
	}
	if len(data) > maxFile || n > maxMarks {
		return i18n.Errorf("a drafts file may have 32 MiB and 1,000,000 of the characters %s; use several files, or run template draft with --no-samples or a higher --min-percent", marks)
	}
	return nil
}

// A document is a parsed drafts file. A draft is a proposed SMS template.
type document struct {
	node     yaml.Node
	content  Content
	missing  bool // true if the file is missing or empty
	addedIDs bool // whether parsing has assigned new, unsaved draft IDs
}

// parse decodes and validates a file. Each draft without an ID gets a new ID that is greater
// than lastID.
func parse(path string, data []byte, lastID int) (*document, error) {
	if err := checkSize(data); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	doc := &document{missing: len(bytes.TrimSpace(data)) == 0}
	if doc.missing {
		data = []byte(emptyFile)
	}
	text, err := textfile.Decode(data)
	if err == nil {
		err = doc.decode(text)
	}
	if err == nil {
		err = errors.Join(doc.checkSignatures(), doc.checkDrafts(max(lastID, doc.content.highestID())))
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return doc, nil
}

// These patterns are used to reword errors of the YAML package. The original errors mention Go
// types, and they quote values that can be private.
var (
	unknownKey = regexp.MustCompile(`field (.*) not found in type .*`)
	wrongType  = regexp.MustCompile(`(?s)cannot unmarshal .* into (\S+)$`)
)

func (doc *document) decode(text string) error {
	if err := yaml.Unmarshal([]byte(text), &doc.node); err != nil {
		if i := slices.IndexFunc(strings.Split(text, "\n"), textfile.IsFence); i >= 0 {
			return i18n.Errorf("line %d: %w", i+1, textfile.ErrFence)
		}
		return err
	}
	if len(doc.node.Content) == 0 || doc.node.Content[0].Kind != yaml.MappingNode {
		return i18n.Errorf(`line 1: this is not a drafts file; want the key "drafts"`)
	}
	if err := checkNodes(&doc.node); err != nil {
		return err
	}
	dec := yaml.NewDecoder(strings.NewReader(text))
	dec.KnownFields(true)
	err := dec.Decode(&doc.content)
	if typed, ok := errors.AsType[*yaml.TypeError](err); ok {
		for i, msg := range typed.Errors {
			typed.Errors[i] = wrongType.ReplaceAllString(unknownKey.ReplaceAllString(msg, `unknown key "$1"`), "the value has the wrong type; want $1")
		}
		return errors.New(strings.Join(typed.Errors, "\n"))
	}
	if next := new(yaml.Node); err == nil && !errors.Is(dec.Decode(next), io.EOF) {
		return i18n.Errorf("line %d: a second YAML document is not allowed", next.Line)
	}
	return err
}

// checkNodes returns an error for an invalid time or an empty list entry. It also rejects YAML
// aliases and merge keys, because File.Save cannot update a file that uses them.
func checkNodes(n *yaml.Node) error {
	if n.Kind == yaml.MappingNode && len(n.Content) > 2*maxKeys {
		return i18n.Errorf("line %d: more than %d keys", n.Line, maxKeys)
	}
	if at := field(n, "filed_at"); at != nil && at.Decode(&new(Draft).FiledAt) != nil {
		return i18n.Errorf("line %d: filed_at must be a time such as 2026-01-02T09:30:00Z", at.Line)
	}
	for _, child := range n.Content {
		if child.Kind == yaml.AliasNode || keyIndex(child, "<<") >= 0 {
			return i18n.Errorf("line %d: aliases (*name) and merge keys (<<) are not supported", child.Line)
		}
		if n.Kind == yaml.SequenceNode && child.Tag == "!!null" {
			return i18n.Errorf("line %d: the list entry is empty", child.Line)
		}
		if err := checkNodes(child); err != nil {
			return err
		}
	}
	return nil
}

func (doc *document) checkSignatures() error {
	var faults []error
	seen := map[string]bool{}
	for i, s := range doc.content.Signatures {
		n := field(doc.node.Content[0], "signatures").Content[i]
		if seen[s.Name] {
			faults = append(faults, fault(n, "name", "is used twice"))
		}
		seen[s.Name] = true
		if err := checkState(n, s.State); err != nil {
			faults = append(faults, err)
		}
		if len(faults) >= maxFaults {
			break
		}
	}
	return errors.Join(faults...)
}

func (doc *document) checkDrafts(lastID int) error {
	var faults []error
	seen := map[int]bool{}
	for i, d := range doc.content.Drafts {
		n := field(doc.node.Content[0], "drafts").Content[i]
		d.Line = n.Line
		if d.ID == 0 {
			lastID++
			d.ID, doc.addedIDs = lastID, true
			removeField(n, "id")
			n.Content = append(n.Content, scalar("id"), scalar(""))
		}
		field(n, "id").Value = strconv.Itoa(d.ID)
		if seen[d.ID] {
			faults = append(faults, fault(n, "id", "is used twice; remove it from the copied draft"))
		}
		seen[d.ID] = true
		if d.Text == "" {
			faults = append(faults, fault(n, "text", "is empty"))
		}
		if !slices.Contains([]string{OTP, Notice, Promotion}, d.Class) {
			faults = append(faults, fault(n, "class", "must be otp, notice or promotion"))
		}
		if err := checkState(n, d.State); err != nil {
			faults = append(faults, err)
		}
		if len(faults) >= maxFaults {
			break
		}
	}
	return errors.Join(faults...)
}

func checkState(n *yaml.Node, s State) error {
	if slices.Contains([]State{Unfiled, Filing, InAudit, Approved, Rejected, Cancelled}, s) {
		return nil
	}
	return fault(n, "state", "must be empty, filing, in_audit, approved, rejected or cancelled")
}

func fault(n *yaml.Node, key, problem string) error {
	if value := field(n, key); value != nil {
		n = value
	}
	return i18n.Errorf("line %d: %s %s", n.Line, key, problem)
}

func (c *Content) highestID() (id int) {
	for _, d := range c.Drafts {
		id = max(id, d.ID)
	}
	return id
}
