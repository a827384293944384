package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppctl/internal/onboard/adopt"
	"smppbridge/cmd/smppctl/internal/onboard/source"
	"smppbridge/configs"
)

type adoptFlags struct {
	adopt.Options
	policy, texts string
	dryRun, show  bool
}

func newTemplateAdopt() *cobra.Command {
	var f adoptFlags
	cmd := &cobra.Command{
		Use:   "adopt DRAFTS --policy FILE",
		Short: "Add the approved drafts to a policy file",
		Long: `Add the approved templates and signatures in the file DRAFTS to a policy file or directory.
Comments and existing entries stay, so you can repeat the command after each approval.

The command prints the diff, the lint findings and the coverage. Warnings do not change the exit
code. An invalid policy is never written. Use "smppctl policy apply" to put the result into force.

Accounts and routes can list their templates and signatures. These lists are extended for --account
and --route, and for the only account and the only Alibaba Cloud route of a policy.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	policyFlag(cmd, &f.policy)
	cmd.Flags().StringArrayVar(&f.Accounts, "account", nil, "extend the lists of this system_id; can be repeated")
	cmd.Flags().StringArrayVar(&f.Routes, "route", nil, "extend the lists of this route; can be repeated")
	cmd.Flags().StringVar(&f.texts, "texts", "", "log, capture or export with texts for the coverage (default: the samples of the drafts)")
	cmd.Flags().BoolVar(&f.show, "show", false, "with --texts: print real examples of the texts that do not match")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "print the result without writing the policy")
	cmd.Flags().BoolVar(&f.Rehearsal, "rehearsal", false, "accept the simulator's template codes (only for a test policy)")
	return cmd
}

func (f adoptFlags) run(cmd *cobra.Command, path string) error {
	file, err := drafts.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	change, err := adopt.Prepare(f.policy, &file.Content, f.Options)
	if err != nil {
		return err
	}
	out, diff := cmd.OutOrStdout(), change.Diff()
	fmt.Fprint(out, diff)
	if err := errors.Join(f.lint(out, change.Policy), f.coverage(cmd, change.Policy, &file.Content)); err != nil {
		return err
	}
	for _, note := range change.Notes {
		fmt.Fprintln(out, escapeControls(note))
	}
	result := "would be added"
	if !f.dryRun {
		if err := change.Write(); err != nil {
			return err
		}
		result = "added"
	}
	_, err = fmt.Fprintf(out, "%s: %s %s\n", f.policy, noun("template").countFor(out, change.Added), result)
	if !f.dryRun && diff != "" {
		fmt.Fprintln(out, "Next, if a node is running: smppctl policy apply", f.policy)
	}
	return err
}

func (f adoptFlags) lint(out io.Writer, p *configs.Policy) error {
	set, err := compile(p)
	if err != nil {
		return err
	}
	l := &linter{policy: p, set: set, users: newTemplateUsers(p.Accounts), auditRules: true}
	l.lint()
	if err := l.print(out, f.policy); !errors.Is(err, errLint) {
		return err
	}
	return nil
}

func (f adoptFlags) coverage(cmd *cobra.Command, p *configs.Policy, content *drafts.Content) error {
	var account, sign string
	if len(f.Accounts) == 1 {
		account = f.Accounts[0]
	} else if len(p.Signatures) > 0 {
		sign = p.Signatures[0]
	}
	x, err := policy.NewExplainer(p, account, sign)
	if err != nil {
		return err
	}
	c := &coverage{explainer: x, matched: map[string]int{}, missed: map[missKey]*miss{}}
	if f.texts == "" {
		fmt.Fprintln(cmd.OutOrStdout(), adopt.Coverage(x, content))
		return nil
	}
	if err := c.read(cmd, f.texts, source.Options{}); err != nil {
		return err
	}
	err = c.print(cmd.OutOrStdout(), coverageFlags{shapes: 10, show: f.show})
	if c.misses > 0 && !f.show {
		fmt.Fprintln(cmd.OutOrStdout(), "The texts are masked: 9 means digits, a means letters, and 字 means Chinese characters. --show prints real examples.")
	}
	return err
}
