package drafts

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// encode converts c to YAML nodes. It sets their style so that each template variable is
// printed on one line.
func encode(c *Content) (*yaml.Node, error) {
	// The YAML package corrupts leading white space in block scalars. Encoding in flow style
	// avoids block scalars.
	var wrapper yaml.Node
	err := wrapper.Encode(struct {
		Content *Content `yaml:"content,flow"`
	}{c})
	if err != nil {
		return nil, err
	}
	root := wrapper.Content[1]
	setStyle(root)
	return root, nil
}

func setStyle(n *yaml.Node) {
	switch {
	case field(n, "name") != nil:
		return
	case n.Kind != yaml.ScalarNode, n.Style == yaml.SingleQuotedStyle && !strings.ContainsAny(n.Value, "\n\u0085\u2028\u2029"):
		n.Style = 0
	}
	for _, child := range n.Content {
		setStyle(child)
	}
}

// merge performs a three-way merge of YAML nodes, so that saving keeps the user's own edits.
// The differences between base and current are the program's changes. They are applied to the
// node "disk", which was read from the file. For a node that the program added, base is nil.
func merge(disk, base, current *yaml.Node) {
	if base == nil {
		base = &yaml.Node{}
	}
	switch {
	case equal(base, current):
	case disk.Kind == yaml.MappingNode && current.Kind == yaml.MappingNode:
		mergeFields(disk, base, current)
	case disk.Kind == yaml.SequenceNode && current.Kind == yaml.SequenceNode && len(disk.Content) > 0:
		mergeItems(disk, base, current)
	default:
		disk.Kind, disk.Style, disk.Tag, disk.Value, disk.Content = current.Kind, current.Style, current.Tag, current.Value, current.Content
	}
}

func mergeFields(disk, base, current *yaml.Node) {
	next := 0 // index at which a new key is inserted
	for pair := range slices.Chunk(current.Content, 2) {
		key, value := pair[0].Value, pair[1]
		if i := keyIndex(disk, key); i >= 0 {
			merge(disk.Content[i+1], field(base, key), value)
			next = i + 2
		} else if !equal(field(base, key), value) {
			disk.Content = slices.Insert(disk.Content, next, scalar(key), value)
			next += 2
		}
	}
	for pair := range slices.Chunk(base.Content, 2) {
		if field(current, pair[0].Value) == nil {
			removeField(disk, pair[0].Value)
		}
	}
}

// mergeItems merges lists. If the user deleted an entry that the program has changed, the entry
// is restored. That entry may be the only record that a template was submitted to the provider.
func mergeItems(disk, base, current *yaml.Node) {
	onDisk, before, after := byIdentity(disk), byIdentity(base), byIdentity(current)
	disk.Content = slices.DeleteFunc(disk.Content, func(n *yaml.Node) bool {
		return before[identity(n)] != nil && after[identity(n)] == nil
	})
	for _, item := range current.Content {
		if id := identity(item); onDisk[id] != nil {
			merge(onDisk[id], before[id], item)
		} else if !equal(before[id], item) {
			disk.Content = append(disk.Content, item)
		}
	}
}

func byIdentity(list *yaml.Node) map[string]*yaml.Node {
	items := map[string]*yaml.Node{}
	for _, n := range list.Content {
		items[identity(n)] = n
	}
	return items
}

// identity returns the key that identifies a list entry. For a mapping, the key is its "id" or
// "name" field. For a scalar, the key is its value.
func identity(n *yaml.Node) string {
	for _, key := range []string{"id", "name"} {
		if value := field(n, key); value != nil {
			return value.Value
		}
	}
	return n.Value
}

func equal(a, b *yaml.Node) bool {
	return a != nil && a.Kind == b.Kind && a.Value == b.Value && slices.EqualFunc(a.Content, b.Content, equal)
}

func keyIndex(n *yaml.Node, key string) int {
	for i := 0; n.Kind == yaml.MappingNode && i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return i
		}
	}
	return -1
}

func field(n *yaml.Node, key string) *yaml.Node {
	if i := keyIndex(n, key); i >= 0 {
		return n.Content[i+1]
	}
	return nil
}

// removeField removes a key and moves its comments above the mapping.
func removeField(n *yaml.Node, key string) {
	i := keyIndex(n, key)
	if i < 0 {
		return
	}
	for _, removed := range n.Content[i : i+2] {
		for _, comment := range []string{removed.HeadComment, removed.LineComment, removed.FootComment} {
			n.HeadComment = strings.TrimSpace(n.HeadComment + "\n" + comment)
		}
	}
	n.Content = slices.Delete(n.Content, i, i+2)
}

func scalar(value string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: value} }
