package policytext

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A Path leads to a key of a document, as in {"accounts", "shop", "bind", "from"}. In a list, a
// step selects the entry with that system_id, code or name.
type Path []string

// ErrLayout means that a document is valid YAML, but the edit cannot be made without rewriting
// other lines.
var ErrLayout = errors.New("the layout is too unusual")

// Set gives a key a value, which is YAML on one line. Missing keys on the path are added. If a
// list replaces a list, the entries that stay keep their places and comments.
//
// Like [Append] and [Remove], Set changes only the lines of that key.
func Set(text string, path Path, value string) (string, error) {
	return edit(text, path, func(e *editor, parent *yaml.Node, rest Path) {
		old, next := Field(parent, rest[0]), nested(rest[1:], Root(value))
		switch {
		case old == nil:
			e.addKey(parent, rest[0], next)
		case old.Kind == yaml.SequenceNode && next.Kind == yaml.SequenceNode && len(next.Content) > 0:
			e.setList(parent, old, next.Content)
		case !equal(old, next):
			e.replace(parent, old, next)
		}
	})
}

// Append adds entries to the list of a key. An entry is YAML in block style, and can have
// several lines. A missing list is added.
func Append(text string, path Path, entries ...string) (string, error) {
	return edit(text, path, func(e *editor, parent *yaml.Node, rest Path) {
		switch list := Field(parent, rest[0]); {
		case len(rest) > 1:
			e.fault = fmt.Errorf("the document has no %q", rest[0])
		case list == nil:
			e.addList(parent, rest[0], entries)
		default:
			e.appendTo(parent, list, entries)
		}
	})
}

// AppendAnyway is like [Append], but formats the whole document anew if its layout is too unusual.
// Comments stay.
func AppendAnyway(text string, path Path, entries ...string) (string, error) {
	next, err := Append(text, path, entries...)
	var doc yaml.Node
	if !errors.Is(err, ErrLayout) || yaml.Unmarshal([]byte(text), &doc) != nil {
		return next, err
	}
	var usual strings.Builder
	enc := yaml.NewEncoder(&usual)
	enc.SetIndent(2)
	if errors.Join(enc.Encode(&doc), enc.Close()) != nil || !equal(Root(usual.String()), doc.Content[0]) {
		return text, err
	}
	return Append(usual.String(), path, entries...)
}

// Remove deletes a key, if the document has it. Comments stay.
func Remove(text string, path Path) (string, error) {
	return edit(text, path, func(e *editor, parent *yaml.Node, rest Path) {
		if i := keyIndex(parent, rest[0]); i >= 0 && len(rest) == 1 {
			e.remove(parent, i, 2)
		}
	})
}

// RemoveEntry deletes the entry with a name from the list of a key.
func RemoveEntry(text string, path Path, name string) (string, error) {
	return edit(text, path, func(e *editor, parent *yaml.Node, rest Path) {
		list := Field(parent, rest...)
		if list == nil || entryNamed(list, name) == nil {
			e.fault = fmt.Errorf("%s has no entry %q", rest[0], name)
			return
		}
		e.remove(list, slices.Index(list.Content, entryNamed(list, name)), 1)
	})
}

// edit follows the path through its mappings, and calls change with the last one and the remaining
// steps. The function change edits both the text and the tree. The result is valid only if the new
// text gives that tree.
func edit(text string, path Path, change func(e *editor, parent *yaml.Node, rest Path)) (string, error) {
	body, marked := strings.CutPrefix(text, "\uFEFF")
	e, err := newEditor(body)
	if err != nil {
		return text, err
	}
	parent, rest := e.root, path
	for len(rest) > 1 {
		next, steps := Field(parent, rest[0]), 1
		if next != nil && next.Kind == yaml.SequenceNode {
			if next, steps = entryNamed(next, rest[1]), 2; next == nil || len(rest) == 2 {
				return text, fmt.Errorf("%s has no entry %q", rest[0], rest[1])
			}
		}
		if next != nil && next.Kind == yaml.AliasNode {
			return text, fmt.Errorf("line %d: %w: an alias (*name) stands for other lines", next.Line, ErrLayout)
		}
		if next == nil || next.Kind != yaml.MappingNode {
			break
		}
		parent, rest = next, rest[steps:]
	}
	if change(e, parent, rest); e.fault != nil {
		return text, e.fault
	}
	if !equal(Root(e.text), e.root) {
		return text, fmt.Errorf("line %d: %w to change only %q; write each key and each entry on a line of its own", parent.Line, ErrLayout, rest[0])
	}
	if marked {
		return "\uFEFF" + e.text, nil
	}
	return e.text, nil
}

// Root returns the top node of a document. An empty or invalid document gives an empty node.
func Root(text string) *yaml.Node {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(text), &doc) != nil || len(doc.Content) == 0 {
		return new(yaml.Node)
	}
	return doc.Content[0]
}

// Field returns the node at the end of a path, or nil.
func Field(n *yaml.Node, path ...string) *yaml.Node {
	for _, step := range path {
		if n.Kind == yaml.SequenceNode {
			n = entryNamed(n, step)
		} else if i := keyIndex(n, step); i >= 0 {
			n = n.Content[i+1]
		} else {
			n = nil
		}
		if n == nil {
			break
		}
	}
	return n
}

// Values returns the value at the end of a path, or the entries of its list.
func Values(n *yaml.Node, path ...string) []string {
	values := []string{}
	if n = Field(n, path...); n == nil {
		return values
	}
	for _, n := range append([]*yaml.Node{n}, n.Content...) {
		if n.Value != "" && n.Tag != "!!null" {
			values = append(values, n.Value)
		}
	}
	return values
}

func keyIndex(mapping *yaml.Node, key string) int {
	for i := 0; i+1 < len(mapping.Content); i += 2 {
		if mapping.Content[i].Value == key {
			return i
		}
	}
	return -1
}

// nameKeys are the keys that name the entries of lists.
var nameKeys = []string{"system_id", "code", "name"}

func entryNamed(list *yaml.Node, name string) *yaml.Node {
	for _, entry := range list.Content {
		for _, key := range nameKeys {
			if i := keyIndex(entry, key); i >= 0 && entry.Content[i+1].Value == name {
				return entry
			}
		}
	}
	return nil
}

func equal(a, b *yaml.Node) bool {
	return a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, equal)
}

func scalar(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }

// nested wraps a value in one mapping for each key.
func nested(keys Path, value *yaml.Node) *yaml.Node {
	for _, key := range slices.Backward(keys) {
		value = &yaml.Node{Kind: yaml.MappingNode, Content: []*yaml.Node{scalar(key), value}}
	}
	return value
}

var plainWord = regexp.MustCompile(`^\pL[\pL\d_-]*$`)

// Quote returns a text as a YAML value that is valid in block style and in flow style.
func Quote(s string) string {
	if plainWord.MatchString(s) && Root(s).Tag == "!!str" {
		return s
	}
	return strconv.Quote(s)
}

// inline writes a node on one line, in flow style.
func inline(n *yaml.Node) string {
	var parts []string
	switch {
	case n.Kind == yaml.SequenceNode:
		for _, entry := range n.Content {
			parts = append(parts, inline(entry))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case n.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			parts = append(parts, inline(pair[0])+": "+inline(pair[1]))
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case n.Tag == "!!str":
		return Quote(n.Value)
	}
	return n.Value
}
