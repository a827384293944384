package nodefiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// Policy reads the policy file or directory and checks that the node can use it. The check
// matters because an unusable policy is hard to replace once the cluster has stored it.
func Policy(cfg *configs.Node) ([]byte, error) {
	file := cfg.Policy.File
	b, err := configs.ReadPolicy(file)
	if err != nil {
		return nil, fmt.Errorf("policy.file: %w", err)
	}
	_, doc, err := CheckPolicy(cfg, file, b)
	return doc, err
}

// SkippedPolicyFiles returns a warning for each file in a policy directory that looks like YAML, but
// is not read. Reading it would let a stray file change a running site.
func SkippedPolicyFiles(path string) (warnings []error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return nil
	}
	entries, _ := os.ReadDir(path) // Reading the policy reports this error.
	for _, e := range entries {
		extension := filepath.Ext(e.Name())
		looksLikeYAML := strings.EqualFold(extension, ".yml") || strings.EqualFold(extension, ".yaml")
		hidden := strings.HasPrefix(e.Name(), ".")
		if looksLikeYAML && extension != ".yaml" && !hidden && !e.IsDir() {
			warnings = append(warnings, i18n.Errorf("%s is not part of the policy, because its name does not end in .yaml", filepath.Join(path, e.Name())))
		}
	}
	return warnings
}

// CheckPolicy parses a policy document and checks that a node with this configuration can use
// it. It returns the parsed policy and the bytes to store.
func CheckPolicy(cfg *configs.Node, name string, doc []byte) (*configs.Policy, []byte, error) {
	p, doc, err := configs.PolicyDocument(name, doc)
	if err != nil {
		return nil, nil, err
	}
	if err := errors.Join(cfg.CheckPolicy(p), policy.Check(p)); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return p, doc, nil
}
