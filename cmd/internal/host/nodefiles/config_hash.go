package nodefiles

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

// ConfigHash returns a hash of a valid configuration's settings, which shows whether a node has started
// with them. It depends only on the document's keys and values, so that all versions compute the same.
func ConfigHash(text string) string {
	var document yaml.Node
	if yaml.Unmarshal([]byte(text), &document) != nil || len(document.Content) == 0 {
		return ""
	}
	lines := settingLines("", document.Content[0])
	slices.Sort(lines)
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return hex.EncodeToString(sum[:8])
}

// settingLines returns a line with the path and value of n, and of each node below it.
func settingLines(path string, n *yaml.Node) (lines []string) {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	switch path {
	case ".callback.secret": // Viewers can read the hash.
	case ".cluster.bootstrap": // A backup changes this setting, which a running node no longer needs.
	case ".callback", ".cluster": // The section may exist only for one of the above.
	default:
		lines = append(lines, fmt.Sprintf("%q %q", path, n.Value))
	}
	for i, child := range n.Content {
		if n.Kind == yaml.SequenceNode {
			lines = append(lines, settingLines(fmt.Sprint(path, ".", i), child)...)
		} else if isValue := i%2 == 1; isValue {
			lines = append(lines, settingLines(path+"."+n.Content[i-1].Value, child)...)
		}
	}
	return lines
}

// ReadConfigHash returns the [ConfigHash] of a file, or "" if the file is not a valid configuration.
func ReadConfigHash(path string) string {
	// A pipe can be read only once.
	if !isRegular(path) {
		return ""
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	if _, err := configs.ParseNode(path, content); err != nil {
		return ""
	}
	text, _ := textfile.Decode(content) // ParseNode has decoded it.
	return ConfigHash(text)
}
