package nodefiles

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"os"

	"smppbridge/configs"
)

// ConfigHash returns a hash of the settings, which shows whether a node has started with them. The
// paths in n must not be resolved, because they differ between the service and its operator.
func ConfigHash(n configs.Node) string {
	n.Callback.Secret = ""        // Viewers can read the hash.
	n.Cluster.Bootstrap = false   // A backup changes this setting, which a running node no longer needs.
	encoded, _ := json.Marshal(n) // Valid settings always encode.
	sum := sha256.Sum256(encoded)
	return hex.EncodeToString(sum[:8])
}

// ReadConfigHash returns the [ConfigHash] of a file, or "" if the file is not a valid configuration.
func ReadConfigHash(path string) string {
	// A pipe can be read only once.
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	content, err := os.ReadFile(path)
	if err != nil {
		return ""
	}
	n, err := configs.ParseNode(path, content)
	if err != nil {
		return ""
	}
	return ConfigHash(*n)
}
