package templatecmd

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/cmd/smppctl/internal/onboard/filing"
	"smppbridge/configs/i18n"
	"smppbridge/configs/shell"
)

type filingFlags struct {
	dryRun bool
	apiFlags
	sign         aliyun.SignApplication
	endRehearsal bool
}

func newTemplateFile() *cobra.Command {
	var f filingFlags
	cmd := &cobra.Command{
		Use:   "file [DRAFTS]",
		Short: "Submit the agreed drafts, or a signature, to Alibaba Cloud for review",
		Long: `Submit the agreed drafts to Alibaba Cloud for review. The command prints its plan and asks first.
You can interrupt it and run it again. It needs no running node.
With "--key-file -", a script passes the answer as a line after the key.

A template needs an approved signature. Submit one with --sign; DRAFTS is then optional.

To rehearse, start "aliyunsim --approve" and pass --endpoint 127.0.0.1:18080 --plain.`,
		Args: cobra.MaximumNArgs(1),
		RunE: f.run,
	}
	f.add(cmd)
	flags := cmd.Flags()
	flags.IntVar(&f.Quota, "quota", filing.DailyQuota, "maximum number of templates per day (UTC+8)")
	flags.DurationVar(&f.Interval, "interval", filing.MinInterval, "time between two templates; with --plain, the default is 0")
	flags.BoolVar(&f.Wait, "wait", false, "when the quota is used up, wait for the next day instead of stopping")
	flags.StringVar(&f.Website, "website", "", "address of your company's website, for the reviewer")
	flags.StringVar(&f.Company, "company", "", "the company that owns the phone numbers in the templates")
	flags.StringVar(&f.CompanyReason, "company-reason", "", "why --company is not the company of the signature's qualification")
	flags.StringVar(&f.OrganizationCode, "organization-code", "", "unified social credit code of --company")
	flags.StringSliceVar(&f.Proofs, "proof", nil, "OSS object key of an uploaded proof that the recipients consented to promotional messages")
	flags.StringVar(&f.sign.Name, "sign", "", "submit this signature instead of the drafts")
	flags.StringVar(&f.sign.Qualification, "qualification", "", "with --sign: ID of the company's qualification, if the account has several")
	flags.StringVar(&f.sign.Trademark, "trademark", "", "with --sign: TrademarkId, if the signature is a trademark")
	flags.StringVar(&f.sign.Authorization, "authorization-letter", "", "with --sign: AuthorizationLetterId, if another company owns the signature")
	flags.StringVar(&f.sign.Remark, "description", "", "with --sign: purpose of the signature, for the reviewer")
	flags.BoolVar(&f.sign.Update, "update", false, "with --sign: submit an approved signature again")
	flags.BoolVar(&f.endRehearsal, "end-rehearsal", false, "remove the simulator's codes and results from DRAFTS, and submit nothing")
	flags.BoolVar(&f.dryRun, "dry-run", false, "print the plan, but submit nothing")
	cmd.MarkFlagsMutuallyExclusive("dry-run", "end-rehearsal")
	cmd.MarkFlagsRequiredTogether("company", "organization-code")
	cmd.MarkFlagsMutuallyExclusive("sign", "end-rehearsal")
	cmd.SetFlagErrorFunc(func(_ *cobra.Command, err error) error {
		var unknown *pflag.NotExistError
		if errors.As(err, &unknown) && unknown.GetSpecifiedName() == "yes" {
			return i18n.Errorf("unknown flag: --%s; this command always asks, so a script must answer: echo yes | smppctl template file DRAFTS", unknown.GetSpecifiedName())
		}
		return err
	})
	return cmd
}

// apiFlags holds the flags with which "file" and "follow" reach Alibaba Cloud.
type apiFlags struct {
	filing.Filer
	keyFile string
}

func (f *apiFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.keyFile, "key-file", "", "file with the AccessKey for submitting drafts, such as AccessKey.csv from Alibaba Cloud's console; - for standard input")
	cmd.Flags().StringVar(&f.Endpoint, "endpoint", "dysmsapi.aliyuncs.com", "host[:port] of the SMS API")
	cmd.Flags().BoolVar(&f.Simulator, "plain", false, "use HTTP instead of HTTPS (only for the simulator)")
	cmd.Flags().DurationVar(&f.ListLag, "list-lag", time.Hour, "a call without a response counts as not executed if its template is still missing after this time")
}

// connect reads the AccessKey as init does.
func (f *apiFlags) connect(cmd *cobra.Command) (err error) {
	if f.keyFile != "" {
		if f.Keys, err = f.readKey(cmd); err != nil {
			return errors.New(cli.Translate(cmd, "init.bad_key_file", err))
		}
		f.Flags = " --key-file " + shell.Quote(f.keyFile)
	}
	if cmd.Flags().Changed("endpoint") {
		f.Flags += " --endpoint " + f.Endpoint
	}
	if f.Simulator {
		f.Flags += " --plain"
	}
	return f.Connect()
}

var finalAnswer = regexp.MustCompile(`(?i)\n(y|yes|n|no)\s*$`)

func (f *apiFlags) readKey(cmd *cobra.Command) (aliyun.Credentials, error) {
	content, err := cli.ReadKeyFile(cmd, f.keyFile)
	if err != nil {
		return nil, err
	}
	if f.keyFile == "-" || f.keyFile == "/dev/stdin" { // The answer follows the key, or is typed.
		if answer := finalAnswer.Find(content); answer != nil {
			content = bytes.TrimSuffix(content, answer)
			cmd.SetIn(bytes.NewReader(bytes.TrimSpace(answer)))
		} else if terminal, err := os.Open("/dev/tty"); err == nil {
			cmd.SetIn(terminal)
		}
	} else if info, err := os.Stat(f.keyFile); err == nil && info.Mode().IsRegular() {
		// A private file is watched, so a temporary key can be renewed during --wait.
		if watched, err := aliyun.FromFile(f.keyFile); err == nil {
			return watched, nil
		}
	}
	keys, err := aliyun.ParseKeys(content)
	return aliyun.Given(keys), err
}

func (f *filingFlags) run(cmd *cobra.Command, args []string) (err error) {
	var file *drafts.File
	switch {
	case f.sign.Name == "" && (f.sign != aliyun.SignApplication{} || cmd.Flags().Changed("sign")):
		return i18n.Errorf("the flags for a signature need --sign NAME")
	case len(args) == 1:
		if file, err = drafts.Open(args[0]); err != nil {
			return err
		}
		defer file.Close()
		f.Drafts = shell.Quote(args[0])
	case f.sign.Name == "":
		return i18n.Errorf("name a drafts file, or pass --sign")
	}
	if f.endRehearsal {
		return filing.EndRehearsal(file)
	}
	if f.Simulator && !cmd.Flags().Changed("interval") {
		f.Interval = 0
	}
	f.Out, f.Confirm = cmd.OutOrStdout(), func() bool { return confirmFiling(cmd) }
	f.Words = cli.TerminalLanguage(cmd)
	if f.dryRun {
		planned := false
		f.Confirm = func() bool { planned = true; return false }
		defer func() {
			if planned { // The error only says that the plan was not confirmed.
				err = nil
			}
		}()
	}
	if err := f.connect(cmd); err != nil {
		return err
	}
	if f.sign.Name != "" {
		return f.Signature(cmd.Context(), file, f.sign)
	}
	return f.Templates(cmd.Context(), file)
}

// confirmFiling asks the user to confirm the submission to Alibaba Cloud. It also changes the
// handling of Ctrl-C. From then on, smppctl finishes the current API call before exiting.
func confirmFiling(cmd *cobra.Command) bool {
	fmt.Fprint(cmd.OutOrStdout(), cli.Translate(cmd, "draft.go_on"), " [y/N] ")
	line, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n') // Missing input counts as "no".
	fmt.Fprintln(cmd.OutOrStdout())
	cli.FinishAfterInterrupt(cmd.Context())
	return slices.Contains([]string{"y", "yes"}, strings.ToLower(strings.TrimSpace(line)))
}
