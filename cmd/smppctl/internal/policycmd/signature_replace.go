package policycmd

import (
	"errors"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

func newSignatureReplace() *cobra.Command {
	var f EditFlags
	var accounts []string
	cmd := &cobra.Command{
		Use:   "replace OLD NEW",
		Short: "Replace a signature without changing the clients",
		Long: `Replace the signature OLD with the approved signature NEW throughout the active policy, after confirmation.
Clients can keep submitting OLD: their messages, including queued ones, are sent with NEW.
OLD need not be in the policy. "smppctl policy rollback" undoes the change.
If a route's list of signatures changes too, the command needs the role admin.`,
		Example: "  smppctl signature replace 青禾商城 青禾科技",
		Args:    cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			req := adminapi.SignatureReplacement{Signature: args[0], Use: args[1], Accounts: accounts, EditOptions: f.EditOptions}
			if !f.yes && !f.DryRun {
				version, err := f.confirmReplacement(cmd, req)
				if err != nil {
					return err
				}
				req.Base = &version
			}
			done, err := adminapi.ReplaceSignature.Call(cmd.Context(), f.Node, req, nil)
			if err != nil {
				return f.Explain(cmd, err, f.DryRun)
			}
			return f.Report(cmd, done, cli.Translate(cmd, "replace.done", done.Replaced, done.Name), f.words(cmd).SignatureUsers(done))
		},

		ValidArgsFunction: cli.CompleteName("signature"),
	}
	f.Add(cmd)
	cmd.Flags().StringArrayVar(&accounts, "account", nil, "another `account` that may use NEW; can be repeated")
	return cmd
}

// confirmReplacement shows the preview, and returns the policy version that it is based on.
func (f *EditFlags) confirmReplacement(cmd *cobra.Command, req adminapi.SignatureReplacement) (version uint64, err error) {
	req.DryRun = true
	plan, err := adminapi.ReplaceSignature.Call(cmd.Context(), f.Node, req, nil)
	if err != nil || plan.Diff == "" {
		return plan.Version, f.Explain(cmd, err, true)
	}
	cmd.PrintErrln(plan.Diff + cli.Translate(cmd, "replace.effects"))
	for _, warning := range plan.Warnings {
		cmd.PrintErrln(cli.Translate(cmd, "edit.warning", warning))
	}
	yes, err := cli.AskYesOrNo(cmd, cli.Translate(cmd, "replace.question", plan.Replaced, plan.Name), false)
	if err == nil && !yes {
		err = errors.New(cli.Translate(cmd, "edit.not_confirmed"))
	}
	return plan.Version, err
}
