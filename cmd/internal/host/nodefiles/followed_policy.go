package nodefiles

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// SeenPolicyName is a file in the data directory. It has the [PolicyDigest] of the followed policy file
// that the node has last seen, and the policy version at that time.
const SeenPolicyName = "followed_policy"

// PolicyDigest identifies the content of a policy document.
func PolicyDigest(doc []byte) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(policytext.Text(doc))))
}

// CheckActivePolicy checks that the next start could use the active policy. It skips a policy that a
// changed followed file may replace at that start.
func CheckActivePolicy(cfg *configs.Node, active *configs.Policy) error {
	err := cfg.CheckPolicy(active)
	if err != nil && cfg.Policy.Follow && !hasSeenPolicyFile(cfg) {
		return nil
	}
	return err
}

// hasSeenPolicyFile reports whether the node has already applied or skipped the followed file's content.
func hasSeenPolicyFile(cfg *configs.Node) bool {
	doc, err := Policy(cfg)
	if err != nil {
		return false
	}
	record, err := os.ReadFile(filepath.Join(cfg.DataDir, SeenPolicyName))
	return err == nil && strings.HasPrefix(string(record), PolicyDigest(doc))
}
