package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/nodefiles"
	"smppbridge/configs"
)

func newConfig() *cobra.Command {
	var noSecrets bool
	check := &cobra.Command{
		Use:   "check FILE",
		Short: "Find every fault of a node's configuration, and of its policy, keys and certificates",
		Long: `Read a node's configuration, policy, keys and certificates as a start does. A warning names each part that needs the
service's environment. Ports and the data directory are left alone, so the node may be running.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return checkConfig(cmd, args[0], noSecrets) },
	}
	check.Flags().BoolVar(&noSecrets, "no-secrets", false, "on another machine: skip keys and certificates, and allow a missing policy file")
	config := &cobra.Command{Use: "config", Short: "The configuration of one node"}
	config.AddCommand(check)
	return config
}

func checkConfig(cmd *cobra.Command, path string, noSecrets bool) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	n, err := configs.ParseNode(path, b)
	if err != nil {
		return err
	}
	n.ResolveFiles(filepath.Dir(path))
	printWarnings(cmd, n.Warnings())
	if err := checkPolicyFits(cmd, n, path); err != nil {
		return err
	}
	if !noSecrets {
		warnings, err := nodefiles.Check(n)
		printWarnings(cmd, warnings)
		if err != nil {
			return err
		}
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), path+": ok")
	return err
}

// checkPolicyFits checks the policy file of the configuration n, which is in the file path, and prints its warnings.
func checkPolicyFits(cmd *cobra.Command, n *configs.Node, path string) error {
	policy := n.Policy.File
	if policy == "" || configs.IsUnresolved(policy) {
		return nil
	}
	p, err := loadPolicy(policy)
	if errors.Is(err, fs.ErrNotExist) {
		printWarnings(cmd, []string{"policy.file: " + policy + " does not exist; a start needs it"})
		return nil
	}
	if err != nil {
		return err
	}
	if err := n.CheckPolicy(p); err != nil {
		return fmt.Errorf("%s does not fit %s: %w", policy, path, err)
	}
	for _, w := range p.Warnings() {
		printWarnings(cmd, []string{policy + ": " + w})
	}
	return nil
}
