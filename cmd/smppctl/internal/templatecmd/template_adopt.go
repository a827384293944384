package templatecmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/onboard/adopt"
	"smppbridge/cmd/smppctl/internal/onboard/source"
	"smppbridge/cmd/smppctl/internal/policycmd"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/configs/shell"
)

// adoptAttempts limits how often "template adopt" begins again because another change came first.
const adoptAttempts = 5

type adoptFlags struct {
	adopt.Options
	policycmd.EditFlags
	policy, texts string
	source        source.Options // how to read the texts
	show          bool
}

func newTemplateAdopt() *cobra.Command {
	var f adoptFlags
	cmd := &cobra.Command{
		Use:   "adopt [DRAFTS]",
		Short: "Add the approved drafts to the active policy, or to a file",
		Long: `Add the approved templates and signatures in the file DRAFTS (default drafts.yaml) to the active
policy. With --policy, the command changes a policy file or directory instead, and needs no node.
Comments and existing entries stay, so you can rerun the command after each approval.

The command also prints the lint findings and the coverage. Warnings do not change the exit code.
An invalid policy is never written.

Accounts and routes can list their templates and signatures. These lists are extended for --account
and --route, and for the only account and the only Alibaba Cloud route of a policy.`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, append(args, "drafts.yaml")[0]) },
	}
	f.Add(cmd)
	cmd.PreRunE = nil // Only the report of a node needs a known language.
	cmd.Flags().Var((*cli.NonEmpty)(&f.policy), "policy", "change this policy file or directory instead of the active policy")
	cmd.MarkFlagsMutuallyExclusive("policy", "http")
	cmd.MarkFlagsMutuallyExclusive("policy", "reason")
	cmd.Flags().StringArrayVar(&f.Accounts, "account", nil, "extend the lists of this system_id; can be repeated")
	cmd.Flags().StringArrayVar(&f.Routes, "route", nil, "extend the lists of this route; can be repeated")
	cmd.Flags().StringVar(&f.texts, "texts", "", "log, capture or export with messages for the coverage (default: the samples of the drafts)")
	f.source.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&f.show, "show", false, "with --texts: print real examples of the messages that do not match")
	cmd.Flags().BoolVar(&f.Rehearsal, "rehearsal", false, "accept the simulator's template codes (only for a test policy)")
	return cmd
}

func (f adoptFlags) run(cmd *cobra.Command, path string) error {
	file, err := drafts.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	f.Drafts = shell.Quote(path)
	if f.policy != "" {
		return f.changeFile(cmd, &file.Content)
	}
	if _, err := wording.For(cli.LanguageOf(cmd)); err != nil {
		return err
	}
	f.Node.Language = cli.LanguageOf(cmd) // for the warnings
	return f.changeInForce(cmd, &file.Content)
}

// changeInForce edits the document in force. If another change comes first, it begins again with
// the new document.
func (f adoptFlags) changeInForce(cmd *cobra.Command, content *drafts.Content) error {
	for attempt := 1; ; attempt++ {
		current, err := policycmd.FetchPolicy(cmd.Context(), f.Node, nil)
		if err != nil {
			return i18n.Errorf("%w; to change a policy file instead, pass --policy", err)
		}
		change, err := adopt.PrepareDocument(current.Document, content, f.Options)
		if err == nil && attempt == 1 { // --texts can be a pipe.
			err = f.printFindings(cmd, change, content)
		}
		if err != nil {
			return err
		}
		req := adminapi.EditedDocument{Document: change.Document(), Summary: "template adopt", EditOptions: f.EditOptions}
		req.Base = &current.Version
		done, err := adminapi.EditPolicy.Call(cmd.Context(), f.Node, req, nil)
		if _, refusal := adminapi.EditRefusalOf(err); refusal.Version != 0 && attempt < adoptAttempts {
			continue
		} else if err != nil {
			return f.Explain(cmd, err, f.DryRun)
		}
		lines := []string{cli.Translate(cmd, "edit.adopted", change.Added)}
		for _, d := range change.Adopted {
			t, _ := adminapi.TemplateOf(change.Policy, d.Code)
			t.Text = d.Text // The policy can have the clients' wording.
			lines = append(lines, describeTemplate(cmd, t, d.Code)...)
		}
		return f.Report(cmd, done, lines...)
	}
}

func (f adoptFlags) changeFile(cmd *cobra.Command, content *drafts.Content) error {
	change, err := adopt.Prepare(f.policy, content, f.Options)
	if err != nil {
		return err
	}
	out, words, diff := cmd.OutOrStdout(), cli.TerminalLanguage(cmd), change.Diff()
	fmt.Fprint(out, diff)
	if err := f.printFindings(cmd, change, content); err != nil {
		return err
	}
	added := cli.Noun("template").In(words).Count(change.Added)
	result := words.Sprintf("%s: %s would be added", f.policy, added)
	if !f.DryRun {
		if err := change.Write(); err != nil {
			return err
		}
		result = words.Sprintf("%s: %s added", f.policy, added)
	}
	_, err = fmt.Fprintln(out, result)
	if !f.DryRun && diff != "" {
		fmt.Fprintln(out, words.Sprintf("Next, if a node is running: smppctl policy apply %s", f.policy))
		fmt.Fprintln(out, words.Sprintf("If the policy in force is newer than the file, repeat this command without --policy instead."))
	}
	return err
}

func (f adoptFlags) printFindings(cmd *cobra.Command, change *adopt.Change, content *drafts.Content) error {
	out, words := cmd.OutOrStdout(), cli.TerminalLanguage(cmd)
	if err := errors.Join(f.lint(out, words, change.Policy), f.coverage(cmd, change.Policy, content)); err != nil {
		return err
	}
	for _, note := range change.Notes {
		fmt.Fprintln(out, cli.EscapeControls(words.Explain(note)))
	}
	return nil
}

func (f adoptFlags) lint(out io.Writer, words *wording.Language, p *configs.Policy) error {
	set, err := policycmd.Compile(p)
	if err != nil {
		return err
	}
	l := &linter{words: words, policy: p, set: set, users: newTemplateUsers(p.Accounts), auditRules: true}
	l.lint()
	if err := l.print(out, cmp.Or(f.policy, words.Sprintf("new policy"))); !errors.Is(err, ErrLint) {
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
	c := &coverage{words: cli.TerminalLanguage(cmd), explainer: x, matched: map[string]int{}, missed: map[missKey]*miss{}}
	if f.texts == "" {
		fmt.Fprintln(cmd.OutOrStdout(), adopt.Coverage(c.words, x, content))
		return nil
	}
	if err := c.read(cmd, f.texts, f.source); err != nil {
		return err
	}
	err = c.print(cmd.OutOrStdout(), coverageFlags{shapes: 10, show: f.show})
	if c.misses > 0 && !f.show {
		fmt.Fprintln(cmd.OutOrStdout(), c.words.Sprintf("The texts are masked: 9 means digits, a means letters, and 字 means Chinese characters. --show prints real examples."))
	}
	return err
}
