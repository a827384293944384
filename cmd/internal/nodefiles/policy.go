package nodefiles

import (
	"errors"
	"fmt"

	"smppbridge/bridge"
	"smppbridge/configs"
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

// CheckPolicy parses a policy document and checks that a node with this configuration can use
// it. It returns the parsed policy and the bytes to store.
func CheckPolicy(cfg *configs.Node, name string, doc []byte) (*configs.Policy, []byte, error) {
	p, doc, err := configs.PolicyDocument(name, doc)
	if err != nil {
		return nil, nil, err
	}
	if err := errors.Join(cfg.CheckPolicy(p), bridge.CheckPolicy(p)); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", name, err)
	}
	return p, doc, nil
}
