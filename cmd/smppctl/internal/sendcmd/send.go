// Package sendcmd has the command "smppctl send", with its clients for SMPP and CMPP.
package sendcmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppctl/internal/cli"
	"smppbridge/configs/i18n"
)

type sendFlags struct {
	addr, systemID, passwordFile string
	from, to, text, ucs2, cmpp   string
	wait                         time.Duration
	node                         adminapi.Client
}

// PasswordEnv is the environment variable that holds the password if --password-file is not
// set.
const PasswordEnv = "SMPP_PASSWORD"

// NewSend returns the command "smppctl send".
func NewSend() *cobra.Command {
	var f sendFlags
	cmd := &cobra.Command{
		Use:   "send --account SYSTEM_ID (--phone PHONE --text TEXT | --list FILE)",
		Short: "Send one message as an ESME and wait for its delivery receipt, or send in bulk",
		Long: `Send one message as an ESME and wait for its delivery receipt (DLR). The command binds as a
transceiver and submits the text, as concatenated parts if it is long. It prints each submit_sm_resp
and deliver_sm, and then unbinds. If the message is refused, the command queries the node's admin
listener (--http) for the reason.

The exit code is 0 only if every part was delivered (DELIVRD). With --wait 0s, the command requests
no receipt and succeeds when the message is accepted.

You can use the account of a client. The command takes only the receipts of its own message, and
the client keeps its receipts and replies.

The password is read from ` + PasswordEnv + ` or from --password-file, never from an argument.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return runSend(cmd, f) },
	}
	flags := cmd.Flags()
	flags.StringVar(&f.addr, "addr", "127.0.0.1:2775", "address of the node's SMPP listener")
	flags.StringVar(&f.systemID, "account", "", "system_id of the ESME account")
	flags.StringVar(&f.passwordFile, "password-file", "", "file with the password; default: the environment variable "+PasswordEnv)
	flags.StringVar(&f.from, "from", "", "sender (source_addr)")
	flags.StringVar(&f.to, "phone", "", "phone number of the recipient (destination_addr)")
	flags.StringVar(&f.text, "text", "", "text of the message")
	flags.StringVar(&f.ucs2, "ucs2", "auto", "when to use UCS-2: auto (if GSM 7-bit lacks a character), always or never")
	flags.StringVar(&f.cmpp, "cmpp", "", "use CMPP of this `version`, 2 or 3; the password is the secret, and --addr defaults to 127.0.0.1:7890")
	flags.DurationVar(&f.wait, "wait", time.Minute, "how long to wait for responses and receipts; 0s requests no receipt")
	cli.HTTPFlag(cmd, &f.node)
	for _, name := range []string{"account", "phone", "text"} {
		cli.Must(cmd.MarkFlagRequired(name))
	}
	addListMode(cmd, &f)
	cmd.MarkFlagsMutuallyExclusive("cmpp", "list")
	cmd.MarkFlagsMutuallyExclusive("cmpp", "ucs2")
	return cmd
}

func runSend(cmd *cobra.Command, f sendFlags) error {
	password, err := f.password()
	if err != nil {
		return err
	}
	if cmd.Flags().Changed("cmpp") {
		return sendCMPP(cmd, f, password)
	}
	message, err := newMessage(f)
	if err != nil {
		return err
	}
	ctx, cancel := cmd.Context(), context.CancelFunc(func() {})
	if f.wait > 0 {
		ctx, cancel = context.WithTimeoutCause(ctx, f.wait, i18n.Errorf("timed out after %v (--wait)", f.wait))
	}
	defer cancel()
	out := cmd.OutOrStdout()
	e, err := bindESME(ctx, f.addr, f.systemID, password)
	if err != nil {
		return err
	}
	defer e.close()
	words := cli.TerminalLanguage(cmd)
	fmt.Fprintln(out, words.Sprintf("bound to %s as %s", f.addr, f.systemID))
	err = e.submit(out, message)
	if err != nil && ctx.Err() != nil {
		return i18n.Errorf("wait for submit_sm_resp: %w; the message may have been accepted, so check with smppctl find", context.Cause(ctx))
	}
	if err == nil && f.wait != 0 {
		err = e.await(ctx, out)
	}
	if (refusesText(err) || e.textRefused) && explainRefusal(cmd, f) {
		return err
	}
	return suggestFindRefused(err, f.systemID)
}

// password reads the password from the environment or from --password-file. It ignores a line
// break at the end of the file.
func (f sendFlags) password() (string, error) {
	if f.passwordFile == "" {
		if p, ok := os.LookupEnv(PasswordEnv); ok {
			return p, nil
		}
		return "", i18n.Errorf("no password: set %s or --password-file", PasswordEnv)
	}
	file, err := os.Open(f.passwordFile)
	if err != nil {
		return "", i18n.Errorf("read password: %w", err)
	}
	defer file.Close()
	return cli.ReadPassword(file)
}

var errNotDelivered = i18n.Errorf("not delivered")

// await waits for a final receipt for each message_id. It returns errNotDelivered if any of
// these receipts has a stat other than DELIVRD.
func (e *esme) await(ctx context.Context, out io.Writer) error {
	open := make(map[string]bool, len(e.own))
	for _, id := range e.own {
		open[id] = true
	}
	var bad []string
	var failedID string
	for len(open) > 0 {
		if len(e.receipts) == 0 {
			if _, err := e.next(); err != nil {
				return e.missingReceipts(ctx, len(open), err)
			}
			continue
		}
		r := e.receipts[0]
		e.receipts = e.receipts[1:]
		fmt.Fprintf(out, "deliver_sm      %s\n", r)
		if !open[r.id] || !r.final() {
			continue
		}
		delete(open, r.id)
		if r.stat != statDelivered {
			bad, failedID = append(bad, r.stat), r.id
			e.textRefused = e.textRefused || r.refusesText()
		}
	}
	if len(bad) > 0 {
		return i18n.Errorf("%w: %s; smppctl where %s shows the reason", errNotDelivered, strings.Join(bad, ", "), failedID)
	}
	return nil
}

// missingReceipts explains why the wait for receipts has ended.
func (e *esme) missingReceipts(ctx context.Context, missing int, readErr error) error {
	what, where := i18n.Errorf("no receipt for %d of %d message_ids", missing, len(e.own)), suggestWhere(e.own[0])
	if ctx.Err() != nil {
		return i18n.Errorf("%v: %w; %v", what, context.Cause(ctx), where)
	}
	return i18n.Errorf("connection lost: %v: %w; %v", what, readErr, where)
}

func suggestWhere(messageID string) error {
	return i18n.Errorf("the message was accepted, and smppctl where %s shows its state", messageID)
}
