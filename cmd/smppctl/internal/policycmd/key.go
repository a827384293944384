package policycmd

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
)

// NewKey returns the command "smppctl key".
func NewKey() *cobra.Command {
	cmd := &cobra.Command{Use: "key", Short: "Manage an account's keys for webhooks and the HTTP API, and its CMPP secret"}
	cmd.Long = cmd.Short + `

For Alibaba Cloud's AccessKey, use "smppctl accesskey replace".`
	cmd.AddCommand(withKeyRequest(adminapi.CreateAccountKey, &cobra.Command{
		Use:   "new SYSTEM_ID",
		Short: "Create a key and print it once",
		Long: `Create a random key for an account and print it. The key cannot be shown again.
The previous key stays valid for 24 hours. During this time, webhooks carry both signatures.`,
	}), withKeyRequest(adminapi.DisableAccountKeys, &cobra.Command{
		Use:   "off SYSTEM_ID",
		Short: "Disable all keys of an account immediately",
		Long: `Disable all keys of an account immediately. Signed requests are refused, and webhook events wait for a new key.
The account's password stays valid.`,
	}), newKeyCMPP())
	return cmd
}

func newKeyCMPP() *cobra.Command {
	var node adminapi.Client
	var in adminapi.CMPPSecret
	cmd := &cobra.Command{
		Use:   "cmpp SYSTEM_ID",
		Short: "Read the secret of a CMPP account from standard input and store it",
		Long: `Read the shared secret of an account with "protocol: cmpp" from standard input and store it.
The secret cannot be shown again. The previous secret stays valid for 24 hours.`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if in.Secret, err = cli.InputPassword(cmd); err != nil {
				return err
			}
			if _, err := adminapi.SetCMPPSecret.Call(cmd.Context(), node, in, nil, args[0]); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "The CMPP secret of %s is set.\n", args[0])
			return err
		},
	}
	cli.HTTPFlag(cmd, &node)
	cmd.Flags().BoolVar(&in.Now, "now", false, "revoke the previous secrets immediately")
	return cmd
}

// withKeyRequest makes cmd call op for the account in its argument.
func withKeyRequest(op adminapi.Operation[adminapi.Empty, adminapi.AccountKey], cmd *cobra.Command) *cobra.Command {
	var node adminapi.Client
	cli.HTTPFlag(cmd, &node)
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		answer, err := op.Call(cmd.Context(), node, adminapi.Empty{}, nil, args[0])
		if err != nil {
			return err
		}
		_, err = fmt.Fprintln(cmd.OutOrStdout(), cmp.Or(answer.Key, "All keys of "+answer.SystemID+" are disabled."))
		return err
	}
	return cmd
}
