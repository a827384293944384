package policycmd

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

// ErrPolicyConflict is returned if the cluster's policy changed after the diff was shown.
var ErrPolicyConflict = i18n.Errorf(`nothing was applied: your change is not based on the version in force; run "smppctl policy show" and repeat your edit`)

type applyFlags struct {
	node        adminapi.Client
	yes, dryRun bool
	request     adminapi.PolicyRequest
}

func newPolicyApply() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "apply FILE",
		Short: "Apply a policy to all nodes",
		Long: `Check a policy and show how it differs from the current policy. After you confirm, apply it to all
nodes. You can send the command to any node. The diff shows a number in place of each password hash.

If the file begins with the version line of "policy show", that version must still be active.
The command then updates the line. Without that line, it warns of each earlier change that the file undoes.

Exit codes:
  0  The policy was applied, or there was nothing to change.
  1  The policy was refused, or the command failed.
  3  The policy was changed in the meantime, for example by a rollback, a canary rollout or another person.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error { return f.run(cmd, args[0]) },
	}
	f.add(cmd)
	cmd.Flags().StringVar(&f.request.First, "first", "", "canary rollout: apply the change to this account first, and roll it back if too many messages fail")
	cmd.Flags().StringVar(&f.request.For, "for", "", "duration of the canary rollout with --first (default 10m)")
	return cmd
}

func newPolicyRollback() *cobra.Command {
	var f applyFlags
	cmd := &cobra.Command{
		Use:   "rollback [VERSION]",
		Short: "Restore an older policy as a new version",
		Long: `Restore an older policy as a new version. The default is the version before the active one.
The checks and exit codes are those of "policy apply".`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := FetchPolicy(cmd.Context(), f.node, args)
			if err != nil {
				return err
			}
			f.request.Version = p.Version
			if len(args) == 0 {
				f.request.Version, f.request.Base = p.Version-1, &p.Version
			}
			if f.request.Version == 0 {
				return i18n.Errorf("there is no version before version 1")
			}
			if out := cmd.OutOrStdout(); cli.IsTerminal(out) {
				words := cli.TerminalLanguage(cmd)
				fmt.Fprintln(out, words.Sprintf("rollback to version %d", f.request.Version))
			}
			_, err = f.change(cmd)
			return err
		},
	}
	f.add(cmd)
	return cmd
}

func (f *applyFlags) add(cmd *cobra.Command) {
	cli.HTTPFlag(cmd, &f.node)
	cmd.Flags().BoolVar(&f.yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "check and show the difference, but change nothing")
	cmd.Flags().StringVar(&f.request.Reason, "reason", "", "reason for the change, shown in the history")
	cmd.Flags().BoolVar(&f.request.EndWaiting, "end-waiting", false, "apply the change even if queued messages will not be delivered")
}

func (f *applyFlags) run(cmd *cobra.Command, path string) error {
	// An unset shell variable can make --first empty. Refuse an empty value, because the change
	// would then apply to all accounts.
	if cmd.Flags().Changed("first") && f.request.First == "" {
		return i18n.Errorf("--first needs a system_id")
	}
	warnOfSkippedFiles(cmd, path)
	doc, err := readPolicyText(path)
	if err != nil {
		return err
	}
	_, base := policytext.CutVersionLine(doc)
	f.request.Document, f.request.Base = doc, base
	version, err := f.change(cmd)
	if version != 0 && base != nil && version != *base && !f.dryRun {
		if err := updateVersionLine(path, *base, version); err != nil {
			words := cli.TerminalLanguage(cmd)
			printWarnings(cmd, []string{words.Sprintf("cannot update the first line of the policy file to version %d: %v", version, err)})
		}
	}
	return err
}

// change shows the diff, asks for confirmation and sends f.request. It returns the version
// number under which the cluster stores the requested policy. It returns 0 if that policy was
// not applied.
func (f *applyFlags) change(cmd *cobra.Command) (version uint64, err error) {
	out, words, req := cmd.OutOrStdout(), cli.TerminalLanguage(cmd), f.request
	f.node.Language = words.Code // for the warnings and refusals
	req.DryRun = true
	plan, err := f.post(cmd, req)
	if err != nil {
		return 0, err
	}
	question := words.Sprintf("Apply to all nodes?")
	unchanged := words.Sprintf("nothing to change: the document is in force as version %d", plan.Version)
	if req.First != "" {
		question = words.Sprintf("Apply to %s now, and to all accounts if the trial passes?", req.First)
		unchanged = words.Sprintf("nothing to change: the document is on trial or in force as version %d", plan.Version)
	}
	if plan.Diff == "" {
		_, err := fmt.Fprintln(out, unchanged)
		return plan.Version, err
	}
	fmt.Fprint(out, plan.Diff)
	printWarnings(cmd, words.WarningsBesideTodos(plan))
	printTodos(cmd, f.node, plan)
	if f.dryRun {
		if cli.IsTerminal(out) {
			fmt.Fprintln(out, words.Sprintf("dry run: nothing was applied"))
		}
		return 0, nil
	}
	if !f.yes && !cli.PromptForYes(cmd, question+words.Sprintf(cli.ConfirmHint)) {
		return 0, i18n.Errorf(`nothing was applied: answer "yes", or use --yes`)
	}
	req.DryRun, req.Base = false, &plan.Version
	done, err := f.post(cmd, req)
	if err != nil {
		return 0, err
	}
	if req.First != "" {
		fmt.Fprintln(out, words.Sprintf(`only %s is changed so far; see "smppctl policy trial"`, req.First))
	}
	return done.Version, printApplied(out, words, done)
}

// updateVersionLine updates the version number in the first line of a policy file. The file is
// overwritten in place, so it keeps its owner, mode and links. It is truncated only after the
// write, so a full disk cannot leave it empty.
func updateVersionLine(path string, from, to uint64) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	n, err := file.Write(policytext.ReplaceVersionLine(b, from, to))
	if err == nil {
		err = file.Truncate(int64(n))
	}
	return errors.Join(err, file.Close())
}

// readPolicyText reads a policy file, validates it and returns its text. It reads the file only
// once, so the file can be a pipe.
func readPolicyText(path string) (string, error) {
	b, err := configs.ReadPolicy(path)
	if err != nil {
		return "", err
	}
	text, err := textfile.Decode(b)
	if err != nil {
		return "", fmt.Errorf("%s: %w", path, err)
	}
	_, err = configs.ParsePolicy(path, []byte(text))
	return text, err
}

func (f *applyFlags) post(cmd *cobra.Command, req adminapi.PolicyRequest) (adminapi.PolicyChange, error) {
	answer, err := adminapi.ApplyPolicy.Call(cmd.Context(), f.node, req, nil)
	switch {
	// Status 409 has several causes. Read the policy history to see whether the cause was a
	// concurrent change.
	case adminapi.HasStatus(err, http.StatusConflict):
		h, _ := adminapi.ListPolicyVersions.Call(cmd.Context(), f.node, adminapi.Empty{}, withCommands())
		if req.Base != nil && len(h.Versions) > 0 && h.Versions[0].Version != *req.Base {
			err = errors.Join(ErrPolicyConflict, printPolicyHistory(cmd.OutOrStdout(), cli.TerminalLanguage(cmd), h, min(*req.Base, h.Versions[0].Version-1)))
		}
	case adminapi.ReasonOf(err).Cause == adminapi.CauseNoQuorum: // Nothing was attempted.
	case err != nil && !req.DryRun:
		err = i18n.Errorf(`%w; the policy may have been applied: see "smppctl policy history"`, err)
	}
	return answer, err
}

// printApplied prints which cluster members use the new policy. It returns an error if a member
// is reachable but does not use the new policy.
func printApplied(out io.Writer, words *wording.Language, done adminapi.PolicyChange) error {
	byState := make(map[string][]string)
	for _, node := range slices.Sorted(maps.Keys(done.Nodes)) {
		byState[done.Nodes[node]] = append(byState[done.Nodes[node]], node)
	}
	if nodes := byState[adminapi.PolicyInForce]; nodes != nil {
		fmt.Fprintln(out, words.Sprintf("version %d is in force on %s", done.Version, strings.Join(nodes, ", ")))
	}
	for _, node := range byState[adminapi.PolicyNotReached] {
		fmt.Fprintln(out, words.Sprintf("%s was not reached; it gets the policy when it is back", node))
	}
	if nodes := byState[adminapi.PolicyNotInForce]; nodes != nil {
		return i18n.Errorf("version %d is stored, but not in force on %s: see the log there", done.Version, strings.Join(nodes, ", "))
	}
	return nil
}
