package templatecmd

import (
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/onboard/filing"
	"smppbridge/configs/i18n"
	"smppbridge/configs/shell"
)

type followAuditFlags struct {
	apiFlags
	node    adminapi.Client
	account string
}

func newTemplateFollow() *cobra.Command {
	var f followAuditFlags
	cmd := &cobra.Command{
		Use:   "follow DRAFTS",
		Short: "Save and print the review results of the submitted drafts",
		Long: `Save Alibaba Cloud's review results in the drafts file and print them. A rejected draft needs a new
review.

By default the results come from a node, which queries Alibaba Cloud every 10 minutes.
With --key-file or --endpoint, the command queries the API itself and needs no node.`,
		Args: cobra.ExactArgs(1),
		RunE: f.run,
	}
	f.add(cmd)
	cli.HTTPFlag(cmd, &f.node)
	cmd.Flags().StringVar(&f.account, "cloud-account", "", "the Alibaba Cloud account, if the node uses several")
	return cmd
}

func (f *followAuditFlags) run(cmd *cobra.Command, args []string) error {
	file, err := drafts.Open(args[0])
	if err != nil {
		return err
	}
	defer file.Close()
	f.Out, f.Words, f.Drafts = cmd.OutOrStdout(), cli.TerminalLanguage(cmd), shell.Quote(args[0])
	if f.keyFile == "" && !f.Simulator && !cmd.Flags().Changed("endpoint") {
		err = f.followNode(cmd, file)
	} else if err = f.connect(cmd); err == nil {
		_, err = f.Refresh(cmd.Context(), file)
	}
	if err == nil {
		f.PrintStates(&file.Content)
	}
	return err
}

func (f *followAuditFlags) followNode(cmd *cobra.Command, file *drafts.File) error {
	catalogs, err := fetchCatalog(cmd, f.node)
	if err != nil {
		return i18n.Errorf("%w; without a node, pass --key-file", err)
	}
	catalogs.Accounts = slices.DeleteFunc(catalogs.Accounts, isOtherProvider)
	var names []string
	for _, c := range catalogs.Accounts {
		if c.Account == f.account || f.account == "" && len(catalogs.Accounts) == 1 {
			fmt.Fprintln(f.Out, f.Words.Sprintf("The node's list is from %s (UTC+8).", cli.InChina(c.Seen).Format(time.DateTime)))
			filing.FollowCatalog(&file.Content, c.Catalog, c.Seen)
			return file.Save()
		}
		names = append(names, c.Account)
	}
	return i18n.Errorf("the node has lists of the accounts %q: choose one with --cloud-account, or pass --key-file", names)
}
