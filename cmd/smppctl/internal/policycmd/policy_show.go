package policycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strconv"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// ErrCannotCompare makes "policy diff" exit with code 2.
var ErrCannotCompare = i18n.Errorf("cannot compare")

func newPolicyShow() *cobra.Command {
	var node adminapi.Client
	cmd := &cobra.Command{
		Use:   "show [VERSION]",
		Short: "Print the active policy, or an older version",
		Args:  cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := FetchPolicy(cmd.Context(), node, args)
			if err != nil {
				return err
			}
			out := cmd.OutOrStdout()
			if w, ok := out.(*cli.EscapingWriter); ok && !cli.IsTerminal(out) {
				// The output may be saved as a policy file, which needs the exact template
				// texts. So control characters are not escaped.
				out = w.Out
			}
			_, err = fmt.Fprintf(out, "%s\n%s", policytext.VersionLine(p.Version), p.Document)
			return err
		},
	}
	cli.HTTPFlag(cmd, &node)
	return cmd
}

// FetchPolicy fetches the policy whose version number is args[0]. If args is empty, it fetches
// the current policy.
func FetchPolicy(ctx context.Context, node adminapi.Client, args []string) (p adminapi.PolicyDocument, err error) {
	if len(args) > 0 && !isPolicyVersion(args[0]) {
		return p, i18n.Errorf(`%q is not a version: see "smppctl policy history"`, args[0])
	}
	return adminapi.GetPolicy.Call(ctx, node, adminapi.Empty{}, url.Values{"version": args[:min(len(args), 1)]})
}

func isPolicyVersion(arg string) bool {
	v, err := strconv.ParseUint(arg, 10, 64)
	return err == nil && v > 0
}

func newPolicyHistory() *cobra.Command {
	var f cli.ShowFlags
	return f.Add(&cobra.Command{
		Use:   "history",
		Short: "List the newest 100 versions with time, author and reason",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.Show(cmd, f, adminapi.ListPolicyVersions, func(out io.Writer, h *adminapi.PolicyHistory) error {
				return printPolicyHistory(out, cli.TerminalLanguage(cmd), *h, 0)
			}, withCommands())
		},
	})
}

// withCommands returns the query for a history that has each command apart from its reason.
func withCommands() url.Values { return url.Values{"command": {"true"}} }

func printPolicyHistory(out io.Writer, words *wording.Language, h adminapi.PolicyHistory, after uint64) error {
	table := cli.NewTableIn(out, words)
	table.Rowf("VERSION\tAT (UTC+8)\tBY\tREASON")
	for _, v := range h.Versions {
		if v.Version > after {
			table.Rowf("%d\t%s\t%s\t%s", v.Version, cli.TimeCell(v.At), words.Author(v.By), cmp.Or(words.ChangeReason(v), "-"))
		}
	}
	return table.Flush()
}

func newPolicyDiff() *cobra.Command {
	var node adminapi.Client
	trouble := func(cmd *cobra.Command, err error) error {
		return i18n.Errorf("%w: %w", ErrCannotCompare, err)
	}
	cmd := &cobra.Command{
		Use:   "diff [OLD] NEW",
		Short: "Compare two policies",
		Long: `Compare two policies. OLD and NEW are version numbers or files. The default for OLD is the active policy.
The exit code is 0 if they are equal, 1 if they differ, and 2 after an error.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			for _, arg := range args {
				warnOfSkippedFiles(cmd, arg)
			}
			diff, err := comparePolicies(cmd.Context(), node, args)
			if err != nil {
				return trouble(cmd, err)
			}
			if diff == "" {
				return nil
			}
			fmt.Fprint(cmd.OutOrStdout(), diff)
			return errors.New(cli.TerminalLanguage(cmd).Text("smppctl.policies_differ"))
		},
	}
	cmd.SetFlagErrorFunc(trouble)
	cli.HTTPFlag(cmd, &node)
	return cmd
}

func comparePolicies(ctx context.Context, node adminapi.Client, args []string) (string, error) {
	last := len(args) - 1
	if last != 0 && last != 1 {
		return "", i18n.Errorf("give one or two files or versions")
	}
	old, oldErr := comparedDocument(ctx, node, args[:last])
	next, nextErr := comparedDocument(ctx, node, args[last:])
	if err := errors.Join(oldErr, nextErr); err != nil || policytext.Same(old, next) {
		return "", err
	}
	return policytext.Diff(policytext.Text(old), policytext.Text(next), policytext.Parse(old), policytext.Parse(next)), nil
}

// comparedDocument is like FetchPolicy, but args[0] can also be a file name. A file is
// normalized in the same way as a stored policy.
func comparedDocument(ctx context.Context, node adminapi.Client, args []string) ([]byte, error) {
	if len(args) == 0 || isPolicyVersion(args[0]) {
		p, err := FetchPolicy(ctx, node, args)
		return []byte(p.Document), err
	}
	b, err := configs.ReadPolicy(args[0])
	if err == nil {
		_, b, err = configs.PolicyDocument(args[0], b)
	}
	return b, err
}
