package policycmd

import (
	"errors"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/watchcmd"
)

func newAccountList() *cobra.Command {
	cmd := watchcmd.NewAccounts()
	cmd.Use, cmd.Short = "list [SYSTEM_ID]", `The same as "smppctl accounts"`
	return cmd
}

func newAccountRemove() *cobra.Command {
	var f EditFlags
	cmd := &cobra.Command{
		Use:   "remove SYSTEM_ID",
		Short: "Remove an account",
		Long: `Remove an account from the active policy, after confirmation. Its sessions are closed, and its own caps
and dialects are removed. Its records, keys, pauses and opt-outs stay under its name.
"smppctl policy rollback" restores it.`,
		Example: "  smppctl account remove crm",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, req := args[0], adminapi.AccountRemoval{EditOptions: f.EditOptions}
			if !f.yes && !f.DryRun {
				if err := f.confirmRemoval(cmd, id, req); err != nil {
					return err
				}
			}
			done, err := adminapi.RemoveAccount.Call(cmd.Context(), f.Node, req, nil, id)
			if err != nil {
				return f.Explain(cmd, err, f.DryRun)
			}
			return f.Report(cmd, done, cli.Translate(cmd, "edit.removed", id))
		},

		ValidArgsFunction: cli.FirstArgument(cli.CompleteName("account")),
	}
	f.Add(cmd)
	cmd.Flags().BoolVar(&f.EndWaiting, "end-waiting", false, "remove the account even if its queued messages will not be delivered")
	return cmd
}

// confirmRemoval asks only if the account can be removed.
func (f *EditFlags) confirmRemoval(cmd *cobra.Command, id string, req adminapi.AccountRemoval) error {
	req.DryRun = true
	plan, err := adminapi.RemoveAccount.Call(cmd.Context(), f.Node, req, nil, id)
	if err != nil {
		return f.Explain(cmd, err, true)
	}
	report, err := f.briefReport(cmd, id)
	if err != nil {
		return err
	}
	for _, effect := range append(f.words(cmd).RemovalEffects(&report.Accounts[0]), plan.Warnings...) {
		cmd.PrintErrln(effect)
	}
	if yes, err := cli.AskYesOrNo(cmd, cli.Translate(cmd, "edit.remove", id), false); yes || err != nil {
		return err
	}
	return errors.New(cli.Translate(cmd, "edit.not_confirmed"))
}
