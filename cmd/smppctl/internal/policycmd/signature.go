package policycmd

import (
	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewSignature returns the command "smppctl signature".
func NewSignature() *cobra.Command {
	var f EditFlags
	var accounts []string
	add := &cobra.Command{
		Use:   "add NAME",
		Short: "Add an approved signature to the active policy",
		Long: `Add a signature that Alibaba Cloud has approved to the active policy.
Accounts without a list of signatures can use it immediately. Specify the other accounts with --account.
"smppctl account set SYSTEM_ID sign=NAME" makes it the signature for messages without one.
If the signature must be added to a route's list too, the command needs the role admin.`,
		Example: "  smppctl signature add 青禾体检",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			req := adminapi.NewSignature{Signature: args[0], Accounts: accounts, EditOptions: f.EditOptions}
			done, err := adminapi.AddSignature.Call(cmd.Context(), f.Node, req, nil)
			if err != nil {
				return f.Explain(cmd, err, f.DryRun)
			}
			return f.Report(cmd, done, cli.Translate(cmd, "edit.signature_added", cli.OneLine(done.Name)), f.words(cmd).SignatureUsers(done))
		},

		ValidArgsFunction: cobra.NoFileCompletions,
	}
	f.Add(add)
	add.Flags().StringArrayVar(&accounts, "account", nil, "an `account` that may use the signature; can be repeated")
	cmd := &cobra.Command{Use: "signature", Short: "Add or replace a signature"}
	cmd.AddCommand(add, newSignatureReplace())
	return cmd
}
