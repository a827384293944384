package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/spf13/cobra"

	"smppbridge/bridge/policy"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/policycmd"
	"smppbridge/configs/textfile"
)

type explainFlags struct {
	node                  adminapi.Client
	policy, sign, account string
	candidates            int
}

func newExplain() *cobra.Command {
	var f explainFlags
	explain := &cobra.Command{
		Use:   "explain [--policy FILE] [--account ID] TEXT",
		Short: "Show which template a text matches, or why it matches none",
		Long: `Show the signature, template and parameters that a text would be sent with. For a refused text, show
the reason and the differences from the nearest templates. No message is sent.

The command uses the current policy of the node at --http, unless --policy names a file.
It exits with 1 if the text would be refused.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return runExplain(cmd, f, args[0]) },
	}
	explain.Flags().StringVar(&f.sign, "sign", "", "SignName for a text without a signature")
	explain.Flags().StringVar(&f.account, "account", "", "use the templates, signatures and sign_name of this system_id")
	explain.Flags().IntVar(&f.candidates, "candidates", adminapi.DefaultCandidates, "maximum number of similar templates to show")
	explain.Flags().StringVar(&f.policy, "policy", "", "policy file (default: the current policy of the running node)")
	cli.HTTPFlag(explain, &f.node)
	explain.MarkFlagsMutuallyExclusive("policy", "http")
	return explain
}

var errNoMatch = textfile.Errorf("no template matches the text")

// runExplain prints which template a text matches. It returns errNoMatch if the node would
// refuse the text.
func runExplain(cmd *cobra.Command, f explainFlags, text string) error {
	words := cli.TerminalLanguage(cmd)
	e, err := f.explain(cmd.Context(), words, text)
	if err != nil {
		return err
	}
	if err := printExplanation(cmd.OutOrStdout(), words, &e); err != nil || e.Match != nil {
		return err
	}
	if e.FallbackTemplate != "" {
		return textfile.Errorf("%w, nor does the account's fallback template: %s", errNoMatch, escapeInvisible(e.Why))
	}
	return errNoMatch
}

// explain matches text against the templates in the --policy file. Without that flag, the
// running node does the matching.
func (f explainFlags) explain(ctx context.Context, words *wording.Language, text string) (e adminapi.Explanation, err error) {
	if f.policy == "" {
		req := adminapi.ExplainRequest{Text: text, Account: f.account, SignName: f.sign, Candidates: f.candidates}
		f.node.Language = words.Code
		return adminapi.ExplainText.Call(ctx, f.node, req, nil)
	}
	x, err := f.loadExplainer(ctx)
	if err != nil {
		return e, err
	}
	return words.Explanation(x, text, x.Explain(text, f.candidates)), nil
}

// loadExplainer compiles the policy file, or else the policy in force, in the same way as a node.
func (f explainFlags) loadExplainer(ctx context.Context) (*policy.Explainer, error) {
	doc, err := policycmd.LoadPolicyOrInForce(ctx, f.node, f.policy)
	if err != nil {
		return nil, err
	}
	x, err := policy.NewExplainer(doc, f.account, f.sign)
	switch {
	case errors.Is(err, policy.ErrUnknownAccount) && f.policy == "":
		return nil, textfile.Errorf("the policy in force has no account %q", f.account)
	case errors.Is(err, policy.ErrUnknownAccount):
		return nil, textfile.Errorf("%s has no account %q", f.policy, f.account)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", cmp.Or(f.policy, policycmd.InForceName), err)
	}
	return x, nil
}

// printExplanation prints which template a text matches, or why no template matches. Scripts
// depend on the format of the first line.
func printExplanation(out io.Writer, words *wording.Language, e *adminapi.Explanation) error {
	var b strings.Builder
	linef := func(format string, args ...any) {
		b.WriteString(escapeInvisible(words.Sprintf(format, args...)) + "\n")
	}
	m := e.Match
	if m != nil && !m.Fallback {
		linef("match: template %s, signature %s, parameters %s", m.Template, m.SignName, m.Params)
		if m.SentParams != "" {
			linef("sent in half width: %s", m.SentParams)
		}
	} else {
		linef("no match: %s", e.Why)
	}
	linef("signature: %s", cmp.Or(e.SignName, words.Text("smppctl.no_signature")))
	linef("text: %q", e.Text)
	for _, c := range e.Candidates {
		linef("- %s %q: %s", c.Template, c.Text, cmp.Or(c.Difference, words.Text("smppctl.matches")))
	}
	if m != nil && m.Fallback {
		linef("fallback: template %s, signature %s, parameters %s", m.Template, m.SignName, m.Params)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// escapeInvisible escapes the characters that could control a terminal. It uses JSON escapes,
// so that template parameters stay valid JSON.
func escapeInvisible(s string) string {
	var b strings.Builder
	for _, c := range s {
		if unicode.IsGraphic(c) {
			b.WriteRune(c)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, c) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}
