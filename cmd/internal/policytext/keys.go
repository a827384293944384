package policytext

import (
	"strconv"

	"go.yaml.in/yaml/v3"
)

// Keys returns the values of a document by their paths, such as "accounts.shop.rate". The layout
// and the comments make no difference. An entry of a list of names is a key of its own, such as
// "accounts.shop.templates.SMS_1".
func Keys(text string) map[string]string {
	keys := map[string]string{}
	addKeys(keys, "", Root(text))
	return keys
}

func addKeys(keys map[string]string, path string, n *yaml.Node) {
	below := func(step string) string {
		if path == "" {
			return step
		}
		return path + "." + step
	}
	switch n.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			addKeys(keys, below(n.Content[i].Value), n.Content[i+1])
		}
	case yaml.SequenceNode:
		for i, entry := range n.Content {
			addKeys(keys, below(entryName(entry, i)), entry)
		}
	case yaml.AliasNode: // It is not followed, because aliases can multiply a document.
		keys[path] = "*" + n.Value
	default:
		if n.Value != "" {
			keys[path] = n.Value
		}
	}
}

func entryName(entry *yaml.Node, index int) string {
	if entry.Kind == yaml.ScalarNode {
		return entry.Value
	}
	for _, key := range nameKeys {
		if i := keyIndex(entry, key); i >= 0 {
			return entry.Content[i+1].Value
		}
	}
	return strconv.Itoa(index)
}
