package main

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
)

func newKey() *cobra.Command {
	cmd := &cobra.Command{Use: "key", Short: "Manage the keys that sign an account's webhooks and its calls to the HTTP API"}
	cmd.AddCommand(withKeyRequest(http.MethodPost, &cobra.Command{
		Use:   "new SYSTEM_ID",
		Short: "Create a key and print it once",
		Long: `Create a random key for an account and print it. The key cannot be shown again.
The previous key stays valid for 24 hours. During this time, webhooks carry both signatures.`,
	}), withKeyRequest(http.MethodDelete, &cobra.Command{
		Use:   "off SYSTEM_ID",
		Short: "Disable all keys of an account immediately",
		Long: `Disable all keys of an account immediately. Signed requests are refused, and webhook events wait for a new key.
The account's password stays valid.`,
	}))
	return cmd
}

// withKeyRequest makes cmd send a request with the given HTTP method to
// /v1/accounts/SYSTEM_ID/keys.
func withKeyRequest(method string, cmd *cobra.Command) *cobra.Command {
	var node adminapi.Client
	httpFlag(cmd, &node)
	cmd.Args = cobra.ExactArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		var answer adminapi.AccountKey
		if err := node.Ask(cmd.Context(), method, "/v1/accounts/"+url.PathEscape(args[0])+"/keys", nil, &answer); err != nil {
			return err
		}
		_, err := fmt.Fprintln(cmd.OutOrStdout(), cmp.Or(answer.Key, "All keys of "+answer.SystemID+" are disabled."))
		return err
	}
	return cmd
}
